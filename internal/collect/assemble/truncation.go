package assemble

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
)

// Pasted command output that is cut off between two lines looks complete, so a missing table row at the end of a file proves nothing. This
// file detects such truncation by comparing what different commands printed.

// listingCoverage records how much of a cluster's group or topic list the user pasted, to tell a nonexistent name from a cut-off one.
type listingCoverage struct {
	complete bool
	upTo     string // a sorted listing is complete up to this name, even if truncated
}

func (l *listingCoverage) add(o *toolOutput) {
	l.complete, l.upTo = l.complete || !o.MayBeTruncated, max(l.upTo, o.LastNameIfSorted())
}

// wouldContain reports whether the pasted listing would show name if it existed: the listing is complete, or it is
// sorted and was cut off only after that name's position.
func (l listingCoverage) wouldContain(name string) bool { return l.complete || name < l.upTo }

// addListings fills c.groupList and c.topicList from the pasted listings. Call it after all command outputs have been added to c.
func (c *cluster) addListings() {
	for _, o := range c.outputs {
		switch {
		case !o.ListsAllGroupsOrTopics():
		case o.Tool == paste.ToolConsumerGroups:
			c.groupList.add(o)
		case o.Tool == paste.ToolTopics:
			c.topicList.add(o)
		}
	}
}

// markAbsentOnTarget marks a group or topic as absent on the target if a sorted listing, although truncated, extends past its name and lacks it.
func (f *flowBuilder) markAbsentOnTarget() {
	for id := range f.source.groups {
		if list := f.target.groupList; f.target.groups[id] == nil && !list.complete && list.wouldContain(id) {
			g := f.target.group(id)
			g.State, g.Committed = snapshot.AbsentFact[kafka.GroupState](), map[kafka.TopicPartition]int64{}
		}
	}
	lookFor := func(copied string) {
		if !f.target.topicList.complete && f.target.lacksTopic(copied) {
			f.target.topic(copied).Absent = true
		}
	}
	for name := range f.source.topics {
		lookFor(f.targetTopic(name))
	}
	for _, c := range f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest {
		lookFor(c.Topic)
	}
}

func (g *group) mayBeTruncated() bool {
	return g.Partial != nil || g.from.MayBeTruncated && g.from.LastPrintedName() == g.ID
}

func (g *group) hasRows() bool { return g != nil && len(g.Committed) > 0 }

func (g *group) hasRow(tp kafka.TopicPartition) bool {
	_, committed := g.Committed[tp]
	return committed || g.Uncommitted[tp]
}

// expectRow checks that the group's pasted offsets table has a row for tp. If not, it marks the offsets as incomplete and warns once.
func (g *group) expectRow(tp kafka.TopicPartition, why string) {
	if g.isTruncated || g.hasRow(tp) {
		return
	}
	g.isTruncated = true
	g.Partial = notPastedReason(g.from.cluster, "the table for group %s has no row for %s-%d, %s: it may be truncated", g.ID, tp.Topic, tp.Partition, why)
	if g.from.MayBeTruncated {
		g.Partial.Why += "; paste it together with the shell prompt that follows it"
	}
	g.from.text.AddMissingDataNote(g.from.Line, g.Partial.Why)
}

// findMissingRows detects truncated kafka-consumer-groups tables: a partition known from a checkpoint or another command has no row.
func (f *flowBuilder) findMissingRows() {
	for _, c := range f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest {
		topic, isCopy := f.SourceTopicNameOf(c.Topic, f.version)
		if g := f.source.groups[c.Group]; g.hasRows() && isCopy && !f.source.lacksTopic(topic) {
			g.expectRow(kafka.TopicPartition{Topic: topic, Partition: c.Partition}, "which is known on the target")
		}
		// Expect a target row for each checkpoint, unless the group is active (MirrorMaker 2 skips it) or the topic was deleted.
		if g := f.target.groups[c.Group]; g.hasRows() && g.mayBeTruncated() && !g.isActiveOnOtherTopics(c.Topic) && !f.target.lacksTopic(c.Topic) {
			g.expectRow(kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}, "which has a checkpoint")
		}
	}
	last := f.lastPartitions()
	for _, id := range slices.Sorted(maps.Keys(f.source.groups)) {
		g := f.source.groups[id]
		if g.hasRows() && g.mayBeTruncated() {
			g.expectAllPartitions(last)
		}
		if onTarget := f.target.groups[id]; onTarget != nil && len(onTarget.Uncommitted) > 0 && f.coversSourceRows(onTarget, g) {
			onTarget.Partial = nil
		}
	}
}

func (g *group) isActiveOnOtherTopics(topic string) bool {
	return g.State.ValueOr("").Active() && g.from.Topics[topic] == nil
}

func (g *group) expectAllPartitions(last map[string]int32) {
	for _, tp := range slices.SortedFunc(maps.Keys(g.Committed), kafka.TopicPartition.Compare) {
		for _, id := range []int32{0, min(tp.Partition+1, last[tp.Topic])} {
			g.expectRow(kafka.TopicPartition{Topic: tp.Topic, Partition: id}, "which is a partition of the topic")
		}
	}
}

// lastPartitions returns, for each source topic, the highest partition number that any pasted command shows.
func (f *flowBuilder) lastPartitions() map[string]int32 {
	last := map[string]int32{}
	for name, t := range f.source.topics {
		for id := range t.Partitions {
			last[name] = max(last[name], id)
		}
	}
	for _, p := range f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
		last[p.Topic] = max(last[p.Topic], p.Partition)
	}
	return last
}

// coversSourceRows reports whether a group's pasted target offsets include every partition on which it has a source offset.
func (f *flowBuilder) coversSourceRows(target, source *group) bool {
	for tp := range source.Committed {
		if !target.hasRow(f.targetPartition(tp)) {
			return false
		}
	}
	return true
}
