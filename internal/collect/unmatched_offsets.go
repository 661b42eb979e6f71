package collect

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// What an offset means that a group has on only one cluster of a flow depends on its age. This file chooses the reads that
// show it. A flow whose groups have the same partitions on both clusters needs none.

// dateUnmatchedOffsets must be called after the groups are read, and before anything writes to them in the background.
func (c *collector) dateUnmatchedOffsets(flows []snapshot.Flow) {
	for i := range flows {
		f := &flows[i]
		src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
		policy := f.ReplicationPolicy(mm2.Version{})
		targetName := func(topic string) string { return policy.TargetTopicName(f.Source, topic) }
		onTarget, targetGroups := map[string]*snapshot.Group{}, dst.targetGroups()
		for n := range targetGroups {
			onTarget[targetGroups[n].ID] = &targetGroups[n]
		}

		groups := src.out.Groups.OrZero()
		for n := range groups {
			g, counterpart := &groups[n], onTarget[groups[n].ID]
			if counterpart == nil {
				continue
			}
			pair := groupPair{g, counterpart, targetName}
			if pair.lacksUnsubscribedOffset(dst) {
				src.groupsToDate = append(src.groupsToDate, g.ID)
			}
			for _, topic := range pair.topicsWithLostCommit() {
				src.needsOldestTime[topic] = true
			}
		}
	}
}

// groupPair is a group on the source and on the target of a flow.
type groupPair struct {
	source, target *snapshot.Group
	targetName     func(sourceTopic string) string
}

// lacksUnsubscribedOffset reports whether the target lacks an offset in a replicated topic to which the members do not subscribe.
func (p groupPair) lacksUnsubscribedOffset(target *cluster) bool {
	if len(p.source.Subscriptions) == 0 {
		return false
	}
	for _, commit := range p.source.Offsets.OrZero() {
		if commit.Offset <= 0 || slices.Contains(p.source.Subscriptions, commit.Topic) {
			continue
		}
		name := p.targetName(commit.Topic)
		isCounterpart := func(o snapshot.CommittedOffset) bool { return o.Partition == commit.Partition && o.Topic == name }
		if target.topics[name] != nil && !slices.ContainsFunc(p.target.Offsets.OrZero(), isCounterpart) {
			return true
		}
	}
	return false
}

// topicsWithLostCommit returns the consumed topics in which a group without members has an offset only on the target.
func (p groupPair) topicsWithLostCommit() (topics []string) {
	if len(p.source.Subscriptions) > 0 {
		return nil
	}
	sourceTopics, isCommitted := map[string]string{}, map[kafka.TopicPartition]bool{} // both by the name on the target
	for _, commit := range p.source.Offsets.OrZero() {
		name := p.targetName(commit.Topic)
		sourceTopics[name], isCommitted[kafka.TopicPartition{Topic: name, Partition: commit.Partition}] = commit.Topic, true
	}
	for _, o := range p.target.Offsets.OrZero() {
		topic, isConsumed := sourceTopics[o.Topic]
		if isConsumed && o.Offset > 0 && !isCommitted[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}] {
			topics = append(topics, topic)
		}
	}
	return topics
}
