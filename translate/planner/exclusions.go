package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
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

	// These exclude a whole group.
	nonConsumerGroup
	consoleConsumer
	residentGroup // its consumers belong on the target already
	ignoredGroup  // its type keeps it from being set, and an ignore entry accepts that
	filteredGroup
	groupFilteredByDefault
	groupWithoutOffsets
	groupWithoutSavedOffsets
	groupMissingFromState

	// These exclude a single offset.
	negativeOffset
	unselectedLine    // of an offsets file
	foreignCheckpoint // its topic's name does not fit the replication policy

	// These exclude a group's offsets in one topic.
	unselectedTopic
	internalTopic
	emptyTopic // it has no target topic, and needs none
	topicFromTarget
	topicOfOtherFlow
	topicOfOtherPart // the offsets are those of consumers that belong to a third cluster
	filteredTopic
	topicNotReplicatedBack
	topicWithoutTarget
)

// exclude records that something is excluded from the plan. name is what the plan shows for it, usually a group id.
func (p *drafter) exclude(kind exclusionKind, name string) {
	e := exclusion{kind: kind}
	p.exclusions[e] = append(p.exclusions[e], name)
}

// excluded returns a new list of the names that were left out for any of these reasons.
func (p *drafter) excluded(kinds ...exclusionKind) []string {
	return lists.FlatMap(kinds, func(kind exclusionKind) []string { return p.exclusions[exclusion{kind: kind}] })
}

// exclusionOf returns why a group is excluded from the plan, or notExcluded. MirrorMaker 2's group filter applies only
// if the operator has neither named groups nor asked for all of them.
func (p *drafter) exclusionOf(g *snapshot.Group) exclusionKind {
	kind, _ := g.EffectiveType()
	switch {
	case kind == kafka.TypeClassic && !mayBeOfConsumers(g):
		return nonConsumerGroup
	case kafka.IsConsoleConsumer(g.ID) && !slices.Contains(p.sel.Groups, g.ID):
		return consoleConsumer
	case p.isLeftOutAsResident(g.ID):
		return residentGroup
	case len(p.sel.Groups) > 0, p.sel.Options.AllGroups:
		return notExcluded
	case isUnseenByMM2(kind):
		return p.applyWrittenGroupFilter(g.ID)
	case p.sel.State != nil && p.sel.State.Index().IsExcluded[g.ID]:
		return filteredGroup
	}
	return p.applyGroupFilter(g.ID)
}

// mayBeOfConsumers reports whether a group may have the committed offsets of consumers, unlike that of Connect workers,
// for example. A group that has never had a member has no protocol type, and counts as one.
func mayBeOfConsumers(g *snapshot.Group) bool {
	return g.ProtocolType == "" || g.ProtocolType == "consumer" || g.ProtocolType == string(kafka.TypeStreams)
}

// applyGroupFilter returns the exclusion that MirrorMaker 2's group filter gives a group, or notExcluded. A failback
// uses the filter of the reverse flow if there is one. An unknown filter excludes nothing, and is noted in
// unknownFilter.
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

// excludesCommit reports whether a committed offset is excluded, for its topic or for being negative, and notes why.
func (p *drafter) excludesCommit(at rowKey, offset int64) bool {
	if p.excludesTopic(at.group, at.topic) {
		return true
	}
	if offset < 0 {
		p.exclude(negativeOffset, fmt.Sprintf("%s %s-%d", at.group, at.topic, at.part))
	}
	return offset < 0
}

// summariseExclusions completes the plan's scope with a count and a few examples for each reason of exclusion, and with
// the number of groups that remain.
func (p *drafter) summariseExclusions() {
	const maxExamples = 10
	scope := &p.draft.scope
	for _, e := range p.exclusionsAsListed() {
		names := sorted.Set(p.exclusions[e])
		scope.Exclusions = append(scope.Exclusions, plan.Exclusion{
			Reason:   p.describeExclusion(e),
			Count:    len(names),
			Examples: names[:min(len(names), maxExamples)],
		})
	}
	scope.Groups = len(p.draft.groups)
}
