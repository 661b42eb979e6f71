package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// addGrouplessOffsets adds the --position offsets to the group given by --group, or else to an unnamed group that is only printed.
func (p *drafter) addGrouplessOffsets() error {
	g := &groupDraft{group: plan.Group{Rows: []plan.Row{}}, isUnnamed: true}
	if !p.sel.HasOffsetsWithoutGroup() {
		id := p.sel.Groups[0]
		g = p.newGroup(id, p.groupTypeFor(id, id))
		p.draft.scope.TotalGroups, p.draft.scope.Rule = 1, "only the offsets given with --position"
	}
	given := map[kafka.TopicPartition]int64{}
	for _, x := range p.sel.GrouplessOffsets {
		if p.from.Partition(x.Topic, x.Partition).Absent() {
			return p.noSuchPartitionError(x.TopicPartition)
		}
		if !slices.Contains(p.sel.Topics, x.Topic) {
			p.sel.Topics = append(slices.Clip(p.sel.Topics), x.Topic) // naming the topic bypasses the topic filters
		}
		if before, twice := given[x.TopicPartition]; twice && before != x.Offset {
			return fmt.Errorf("%s is given two offsets, %d and %d: keep only one", x.TopicPartition, before, x.Offset)
		} else if twice {
			continue
		}
		given[x.TopicPartition] = x.Offset
		from := &plan.CommittedOffset{Offset: x.Offset, LeaderEpoch: kafka.NoLeaderEpoch}
		if p.route(x.Topic).exclusion != "" {
			no := &plan.Refusal{
				Code:   codes.Untranslatable,
				Reason: p.whyNotReplicated(x.Topic),
				Fix:    "if it has a target topic, specify it: --topic-map " + x.Topic + "=NAME" + p.byContentHint(),
			}
			p.addRoutedRow(route{refusal: no}, g, x.Topic, x.Partition, from, plan.FromFile, 0)
		} else {
			p.addRow(g, x.Topic, x.Partition, from, plan.FromFile, 0)
		}
	}
	p.addRepartitionedRows(g, plan.FromFile)
	p.draft.groups, p.unpaired = []*groupDraft{g}, nil
	return nil
}

func (p *drafter) noSuchPartitionError(partition kafka.TopicPartition) error {
	advice := "check the topic name, the partition and the Describe ACL on the topic"
	if p.from.LookupTopic(partition.Topic).Absent() {
		advice = didYouMean(p.from.Topics.OrZero(), func(t snapshot.Topic) string { return t.Name }, partition.Topic) + advice
	}
	return fmt.Errorf("%s does not exist on %s, or is not visible to this user; %s", partition, p.from.Alias, advice)
}
