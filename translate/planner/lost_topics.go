package planner

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Without the source, nothing says which topics a group consumes, apart from those in which an offset is known. This file
// names the topics in which a plan leaves the groups to auto.offset.reset.

// reportTopicsWithoutOffsets adds caveats for a plan without the source. A move has its own.
func (p *drafter) reportTopicsWithoutOffsets() {
	if !p.sel.SourceLost || p.sel.Move != nil || p.sel.givesOffsets() || len(p.draft.groups) == 0 {
		return
	}
	var missing []plan.CaveatSubject
	isPlanned := map[string]bool{}
	for _, g := range p.draft.groups {
		for topic := range g.rowsByTopic {
			isPlanned[topic] = true
			lacksProducerTopic := p.to.LookupTopic(topic).Absent() && p.isRenamed(topic)
			if lacksProducerTopic && !kafka.IsRepartitionTopic(topic, g.group.Group) {
				missing = append(missing, plan.CaveatSubject{Group: g.group.Group, Topic: topic, Partitions: p.partitionsOfReplica(topic)})
			}
		}
	}
	missing = append(missing, p.missingUnconsumedTopics(isPlanned)...)
	if len(missing) > 0 {
		p.draft.addCaveat(p.ownTopicsCaveat(plan.CaveatMissingProducerTopics, missing))
	}

	// A saved file lists what the groups consume, and a selection may leave out the groups of the other topics.
	if p.sel.State != nil || p.sel.SavedSnapshot != nil || !p.sel.selectsAll() {
		return
	}
	var unknown []plan.CaveatSubject
	for _, topic := range p.flow.TopicsReplicatedToTarget() {
		if !isPlanned[topic] {
			unknown = append(unknown, plan.CaveatSubject{Topic: topic})
		}
	}
	if len(unknown) > 0 {
		p.draft.addCaveat(p.topicsWithoutCheckpointsCaveat(unknown))
	}
}

// missingUnconsumedTopics returns the replicated topics that no group is known to read, and that their producers will not find on
// the target. Kafka Streams creates its own topics, with the settings that they need.
func (p *drafter) missingUnconsumedTopics(isPlanned map[string]bool) (missing []plan.CaveatSubject) {
	if !p.sel.selectsAll() {
		return nil
	}
	for _, topic := range p.flow.TopicsReplicatedToTarget() {
		isOfStreams := strings.HasSuffix(topic, "-changelog") || strings.HasSuffix(topic, "-repartition")
		if !isPlanned[topic] && !isOfStreams && p.to.LookupTopic(topic).Absent() && p.isRenamed(topic) {
			missing = append(missing, plan.CaveatSubject{Topic: topic, Partitions: p.partitionsOfReplica(topic)})
		}
	}
	return missing
}

// partitionsOfReplica returns the partitions that a source topic had, as far as its replica shows.
func (p *drafter) partitionsOfReplica(topic string) (ids []int32) {
	for id := range int32(partitionsOf(p.to, p.route(topic).target)) {
		ids = append(ids, id)
	}
	return ids
}

// groupsWithoutCheckpoints returns the groups that MirrorMaker 2 had discovered, and of which no offset is known.
func (p *drafter) groupsWithoutCheckpoints() []string {
	hasOffsets := lists.SetOf(p.flow.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) string { return c.Group })
	for _, g := range p.draft.groups {
		hasOffsets[g.group.Group] = true
	}
	return slices.DeleteFunc(slices.Clone(p.flow.AssignedGroups.OrZero().Groups), func(id string) bool { return hasOffsets[id] })
}
