package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// checkTargetGroup refuses a group if, on the target, it has members, has an incompatible type, or its state is unknown.
func (p *drafter) checkTargetGroup(w *groupDraft) {
	id := w.group.TargetGroup
	f := flow.LookupGroup(p.to, id)
	there, st := f.Get()
	switch st {
	case snapshot.Unknown:
		w.refusals = append(w.refusals, refusalForUnknown(codes.RefusedActiveGroup, fmt.Sprintf("whether group %s exists and has members on %s", id, p.to.Alias), f.Reason()))
		return
	case snapshot.Absent:
		w.group.TargetState = string(kafka.StateDead)
		p.checkTargetType(w, "")
		return
	}
	g := &there
	w.target = g
	state := g.State.ValueOr("")
	w.group.TargetState = string(state)
	if state != kafka.StateEmpty {
		r := activeGroupRefusal(p.to.Alias, id, string(state), g.Members.ValueOr(nil))
		r.Fix = p.withHomeFirst(w, r.Fix)
		w.refusals = append(w.refusals, r)
	}
	kind, ok := g.EffectiveType()
	if !ok {
		w.refusals = append(w.refusals, refusalForUnknown(codes.RefusedGroupType, fmt.Sprintf("the type of group %s on %s", id, p.to.Alias), g.Type.Reason()))
		return
	}
	w.group.TargetType = string(kind)
	p.checkTargetType(w, kind)
	if state == kafka.StateEmpty {
		if r := p.checkOutsideCommits(g); r != nil {
			r.Fix = p.withHomeFirst(w, r.Fix)
			w.refusals = append(w.refusals, r)
		}
	}
	p.noteOffsetExpiry(w, g, kind)
}

// checkTargetType refuses incompatible group types (KIP-932, KIP-848, KIP-1071), and types whose offsets the brokers cannot set.
func (p *drafter) checkTargetType(w *groupDraft, dst kafka.GroupType) {
	src, to := kafka.GroupType(w.group.Type), p.to.Alias
	version, known := p.to.Version.Get()
	old, read := isBeforeKafka42(version)
	told := known == snapshot.Known && read
	refuse := func(because, next string) {
		w.refusals = append(w.refusals, &plan.Refusal{Code: codes.RefusedGroupType, Reason: because, Fix: next})
	}
	switch {
	case dst != "" && flow.GroupTypesIncompatible(src, dst, version):
		refuse(fmt.Sprintf("group %s is a %s group on %s, but group %s is a %s group on %s, and these types cannot be converted", w.group.Group, src, p.from.Alias, w.group.TargetGroup, dst, to),
			fmt.Sprintf("give the application a different group id there (--group-map %s=NEW), or delete the group on %s while it is empty, then plan again", w.group.Group, to))
	case dst == kafka.TypeStreams && !p.sel.Options.IncludeStreams:
		refuse(fmt.Sprintf("group %s is a streams group on %s", w.group.TargetGroup, to), "streams groups are changed only with --include-streams")
	case told && old && (src == kafka.TypeShare || src == kafka.TypeStreams && dst == ""):
		refuse(fmt.Sprintf("%s runs Kafka %s, and %s", to, version, map[kafka.GroupType]string{kafka.TypeShare: "brokers before 4.2 report success when a share group's offsets are set, but change nothing", kafka.TypeStreams: "before 4.2, a group created there by setting offsets prevents the streams application from joining"}[src]),
			"upgrade the brokers of "+to+" to 4.2 or later, or let the application start there from its own offset reset policy")
	case !told && (src == kafka.TypeShare || src == kafka.TypeStreams && dst == ""):
		w.refusals = append(w.refusals, refusalForUnknown(codes.RefusedGroupType, fmt.Sprintf("the Kafka version of %s, and so whether it can set offsets for a %s group", to, src), cmp.Or(p.to.Version.Reason(), notAsked)))
	}
}

func isBeforeKafka42(version string) (old, ok bool) {
	var major, minor int
	if _, err := fmt.Sscanf(version, "%d.%d", &major, &minor); err != nil {
		return false, false
	}
	return major < 4 || major == 4 && minor < 2, true
}

// checkOutsideCommits refuses a target group without members whose offsets changed since mm2doctor last read them, unless MirrorMaker 2
// changed them. Such commits come from consumers that use assign(), or from another tool.
func (p *drafter) checkOutsideCommits(g *snapshot.Group) *plan.Refusal {
	var looks []*snapshot.Group
	for _, x := range []*flow.Cluster{p.first, p.earlier} {
		if x != nil && x.Group(g.ID) != nil && !x.Group(g.ID).State.ValueOr("").Active() { // an active group's own members may have made the commits
			looks = append(looks, x.Group(g.ID))
		}
	}
	for _, e := range looks {
		was := map[kafka.TopicPartition]int64{}
		for _, o := range e.Offsets.ValueOr(nil) {
			was[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}] = o.Offset
		}
		for _, o := range g.Offsets.ValueOr(nil) {
			tp := kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}
			b, ok := was[tp]
			if !ok || b == o.Offset || committer.AuthorOf(p.evidenceOf(g, o)).Is(committer.MirrorMaker) {
				continue
			}
			return &plan.Refusal{
				Code:   codes.CommitsWithoutMembers,
				Reason: fmt.Sprintf("group %s has no members on %s, but its offset in %s moved from %d to %d between two checks, and not by MirrorMaker 2: consumers that use assign(), or a tool, are committing to it", g.ID, p.to.Alias, tp, b, o.Offset),
				Fix:    "find and stop whatever commits to it (a stream processor, a connector that stores its offsets in Kafka, a job without subscribe()), then plan again",
			}
		}
	}
	return nil
}

// authorOf says who may have committed a row's current offset on the target.
func (p *drafter) authorOf(g *groupDraft, r *plan.Row) committer.Author {
	commit, hasCommit := p.to.CommittedOffset(g.group.TargetGroup, r.TargetTopic, r.Partition).Value()
	if !hasCommit || r.CurrentCommit == nil || g.target == nil {
		return 0
	}
	evidence := p.evidenceOf(g.target, commit)
	_, evidence.FollowsOwnWrite = p.sel.Move.stayOf(g.group.Group)
	return committer.AuthorOf(evidence)
}

// evidenceOf takes a commit on the target. If that cluster's groups were read twice, only the first read has times.
func (p *drafter) evidenceOf(g *snapshot.Group, commit snapshot.CommittedOffset) committer.Commit {
	if p.first != nil {
		first, wasRead := p.first.CommittedOffset(g.ID, commit.Topic, commit.Partition).Value()
		if wasRead && first.Offset == commit.Offset && first.LeaderEpoch == commit.LeaderEpoch {
			g, commit = p.first.Group(g.ID), first
		}
	}
	return flow.CommitEvidence(g, commit, p.groupSyncFlow)
}

// noteOffsetExpiry warns that a commit does not extend offset retention for an empty classic group that once had members (KIP-211).
func (p *drafter) noteOffsetExpiry(w *groupDraft, g *snapshot.Group, kind kafka.GroupType) {
	if kind != kafka.TypeClassic || g.ProtocolType == "" || g.State.ValueOr("") != kafka.StateEmpty || p.sel.Options.RetentionMs > 0 {
		return
	}
	since := ""
	if g.StateSince > 0 {
		since = fmt.Sprintf(" (for %s now)", finding.FormatAge(p.now-g.StateSince))
	}
	w.group.Remarks = append(w.group.Remarks, fmt.Sprintf("the group once had members on %s and is empty%s: its offset retention period runs from when it became empty, and a commit does not extend it; --keep 30d gives the offsets their own retention period", p.to.Alias, since))
}

func isStreamsApplication(w *groupDraft) bool {
	return w.group.Type == string(kafka.TypeStreams) || slices.ContainsFunc(w.rows, func(x *rowDraft) bool {
		return x.row.SourceCommit != nil && kafka.IsStreamsMetadata(x.row.SourceCommit.Metadata)
	})
}
