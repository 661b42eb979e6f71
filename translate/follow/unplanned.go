package follow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// evaluateUnplanned sets the group's status for problems that the plan does not list: a missing target topic,
// or a group named by --group with nothing to translate. before holds the previous polling round's translations.
func (f *Follower) evaluateUnplanned(g *group, before []translation) {
	var lost []translation
	for i := range before {
		if t := &before[i]; f.hasLostTargetTopic(g, t) {
			t.Target, t.Verdict, t.isCurrent, t.isCommitted, t.distance = kafka.NoOffset, "", false, false, unknownDistance
			t.Grade, t.MaxDuplicates, t.IsCertified, t.Obstacle = proof.Grade{}, 0, false, ""
			if t.TargetTopic != "" {
				f.target.inUse[t.TargetTopic] = true // keep polling the missing topic, to notice if it is recreated
			}
			lost = append(lost, *t)
		}
	}
	if len(lost) > 0 {
		g.translations = append(g.translations, lost...)
		slices.SortFunc(g.translations, func(a, b translation) int { return a.from().Compare(b.from()) })
		g.status.worsen(GroupStatus{StateRefused, codes.Untranslatable, lost[0].Topic + " no longer has a target topic", "replicate it again, and it will be followed again"})
	}
	switch g.status.State {
	case StateInUseOnTarget, StateFailedOver:
	case "":
		if len(g.source) > 0 && slices.Contains(f.config.Selection.Groups, g.id) {
			g.status = GroupStatus{StateRefused, codes.Untranslatable, "it has no committed offset that can be translated", "the first lines of the log show what is not followed; for topics that MirrorMaker 2 does not replicate, use --by-content"}
		}
	default:
		g.status.worsen(f.unpairedTopicStatus(g))
	}
}

func (f *Follower) hasLostTargetTopic(g *group, t *translation) bool {
	if g.translationFor(t.Topic, t.Partition) != nil {
		return false
	}
	_, isCommitted := findCommitted(g.source, t.Topic, t.Partition)
	copies, isSampled := f.config.Selection.TargetCandidates[t.Topic]
	return isCommitted && (isSampled && len(copies) == 0 || !f.target.has(t.TargetTopic))
}

// unpairedTopicStatus returns a refusal if comparing records found no target topic for one of the group's topics. That includes
// topics that are intentionally not replicated.
func (f *Follower) unpairedTopicStatus(g *group) GroupStatus {
	for _, o := range g.source {
		if copies, isSampled := f.config.Selection.TargetCandidates[o.Topic]; isSampled && len(copies) == 0 {
			return GroupStatus{StateRefused, codes.Untranslatable, o.Topic + " has no target topic", "its other topics are followed; if this one should not be replicated, select the others with --topic"}
		}
	}
	return GroupStatus{}
}
