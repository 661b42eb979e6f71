package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// exclusion is a reason for which groups or offsets are not in a plan's scope. The zero value is none.
type exclusion struct {
	kind exclusionKind
	flow string // for topicOfOtherFlow and topicNotReplicatedBack
}

type exclusionKind int

const (
	notExcluded exclusionKind = iota

	nonConsumerGroup
	consoleConsumer
	residentGroup // it lives on the target
	streamsGroup
	filteredGroup
	groupFilteredByDefault
	groupWithoutOffsets
	groupWithoutSavedOffsets
	groupMissingFromState

	negativeOffset
	unselectedLine    // of an offsets file
	foreignCheckpoint // its topic's name does not fit the replication policy

	unselectedTopic
	internalTopic
	emptyTopic // it has no target topic, and needs none
	topicFromTarget
	topicOfOtherFlow
	filteredTopic
	topicNotReplicatedBack
	topicWithoutTarget
)

// exclude takes a name by which the plan can show what was left out, usually a group id.
func (p *drafter) exclude(kind exclusionKind, name string) {
	e := exclusion{kind: kind}
	p.exclusions[e] = append(p.exclusions[e], name)
}

// excluded returns a new list of the names that were left out for any of these reasons.
func (p *drafter) excluded(kinds ...exclusionKind) (names []string) {
	for _, kind := range kinds {
		names = append(names, p.exclusions[exclusion{kind: kind}]...)
	}
	return names
}

// exclusionOf says whether a group is omitted from the plan. If that depends on a group filter that is unknown, it is not.
func (p *drafter) exclusionOf(g *snapshot.Group) exclusionKind {
	kind, _ := g.EffectiveType()
	switch {
	case kind == kafka.TypeClassic && !mayBeOfConsumers(g):
		return nonConsumerGroup
	case kafka.IsConsoleConsumer(g.ID) && !slices.Contains(p.sel.Groups, g.ID):
		return consoleConsumer
	case p.isLeftOutAsResident(g.ID):
		return residentGroup
	case kind == kafka.TypeStreams && !p.sel.Options.IncludeStreams:
		return streamsGroup
	case len(p.sel.Groups) > 0, p.sel.Options.AllGroups:
		return notExcluded
	case p.sel.State != nil && p.sel.State.Index().IsExcluded[g.ID]:
		return filteredGroup
	}
	return p.applyGroupFilter(g.ID)
}

// mayBeOfConsumers includes the groups that have never had a member, and so have no protocol type.
func mayBeOfConsumers(g *snapshot.Group) bool {
	return g.ProtocolType == "" || g.ProtocolType == "consumer"
}

func (p *drafter) applyGroupFilter(group string) exclusionKind {
	f := p.flow
	if p.sel.Reverse && p.reverseFlow != nil {
		f = p.reverseFlow
	}
	switch filter := f.ExplainGroupFilter(group); {
	case !filter.Known:
		p.unknownFilter = &filter
		return notExcluded
	case filter.Passes:
		return notExcluded
	case filter.ByDefault:
		return groupFilteredByDefault
	}
	return filteredGroup
}

// excludesTopic reports whether a group's offsets in a topic are left out, and notes why.
func (p *drafter) excludesTopic(group, topic string) bool {
	switch {
	case len(p.sel.Topics) > 0 && !p.isTopicNamed(topic):
		p.exclude(unselectedTopic, group)
		return true
	case p.flow.IsKafkaOrMM2InternalTopic(topic) && !p.sel.namesTopic(topic):
		p.exclude(internalTopic, group)
		return true
	}
	return false
}

// excludesCommit is excludesTopic for one offset.
func (p *drafter) excludesCommit(at rowKey, offset int64) bool {
	if p.excludesTopic(at.group, at.topic) {
		return true
	}
	if offset < 0 {
		p.exclude(negativeOffset, fmt.Sprintf("%s %s-%d", at.group, at.topic, at.part))
	}
	return offset < 0
}

func (p *drafter) summariseExclusions() {
	const maxExamples = 10
	scope := &p.draft.scope
	for _, e := range p.exclusionsAsListed() {
		names := sortedSet(p.exclusions[e])
		scope.Exclusions = append(scope.Exclusions, plan.Exclusion{
			Reason:   p.describeExclusion(e),
			Count:    len(names),
			Examples: names[:min(len(names), maxExamples)],
		})
	}
	scope.Groups = len(p.draft.groups)
}
