package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// GroupPartition holds the offsets, checkpoint and offset syncs of one consumer group in one source partition. Copies share their data, so
// do not modify the fields. IsSet is the only method that may be called on the zero value.
type GroupPartition struct{ *rowData }

func (row GroupPartition) IsSet() bool { return row.rowData != nil }

func (row GroupPartition) FindingSubject() finding.Subject {
	p := row.Part
	return finding.Subject{Group: row.Group, Topic: row.Topic, Partition: &p}
}

func (row GroupPartition) SourceOffset() snapshot.Fact[int64] {
	return row.source.offset
}

func (row GroupPartition) TargetOffset() snapshot.Fact[int64] {
	return row.target.offset
}

func (row GroupPartition) TargetCommit() snapshot.Fact[snapshot.CommittedOffset] {
	return row.target.fact()
}

func (row GroupPartition) SourceCommit() snapshot.Fact[snapshot.CommittedOffset] {
	return row.source.fact()
}

// commit is a group's committed offset in one partition of one cluster.
type commit struct {
	offset snapshot.Fact[int64]
	record *snapshot.CommittedOffset // nil unless the offset is known
}

func newCommit(c snapshot.Fact[*snapshot.CommittedOffset]) commit {
	if v, st := c.Get(); st == snapshot.Known {
		return commit{snapshot.KnownFact(v.Offset), v}
	}
	return commit{offset: snapshot.ConvertMissingFact[int64](c)}
}

func (c *commit) fact() snapshot.Fact[snapshot.CommittedOffset] {
	if c.record == nil {
		return snapshot.ConvertMissingFact[snapshot.CommittedOffset](c.offset)
	}
	return snapshot.KnownFact(*c.record)
}

func (row GroupPartition) Checkpoint() snapshot.Fact[snapshot.Checkpoint] {
	if c := row.checkpoint; c != nil {
		return snapshot.KnownFact(*c)
	}
	if reason := row.partition.remoteUnknown; reason != nil && len(row.group.checkpoints) > 0 {
		return snapshot.UnknownFact[snapshot.Checkpoint](reason) // it may be among those with other names
	}
	return deref(entryFact[snapshot.Checkpoint](row.Flow.CheckpointSummary, nil))
}

func (row GroupPartition) SyncSummary() snapshot.Fact[*snapshot.PartitionSyncs] {
	return row.partition.syncs
}

func (row GroupPartition) SourceTopic() snapshot.Fact[*snapshot.Topic] {
	return row.partition.sourceTopic
}

func (row GroupPartition) TargetTopic() snapshot.Fact[*snapshot.Topic] {
	return row.partition.targetTopic
}

func (row GroupPartition) SourcePartition() snapshot.Fact[snapshot.Partition] {
	return row.partition.source
}

func (row GroupPartition) TargetPartition() snapshot.Fact[snapshot.Partition] {
	return row.partition.target
}

// TargetEnd returns the log end offset of the target partition.
func (row GroupPartition) TargetEnd() snapshot.Fact[int64] { return row.partition.targetEnd }

// TargetEndOf is like TargetEnd for a source partition, and saves looking up a group's offsets.
func (f *Flow) TargetEndOf(topic string, part int32) snapshot.Fact[int64] {
	return f.resolvePartition(topic, part).targetEnd
}

// ListedOnTarget returns the group as the target lists it, or nil.
func (row GroupPartition) ListedOnTarget() *snapshot.Group { return row.group.target }

// TargetGroup returns the group on the target, or absent if it does not exist there.
func (row GroupPartition) TargetGroup() snapshot.Fact[snapshot.Group] {
	return row.group.onTarget
}

func (row GroupPartition) GroupFilterDecision() *FilterDecision {
	return row.group.filter.get(func() FilterDecision { return row.Flow.GroupFilterDecision(row.Group) })
}

// TopicFilterDecision applies the checkpoint connector's topics and topics.exclude settings to the source topic.
func (row GroupPartition) TopicFilterDecision() *FilterDecision {
	return row.partition.filter.get(func() FilterDecision { return row.Flow.CheckpointTopicFilterDecision(row.Topic) })
}

func (row GroupPartition) IsAssignedToCheckpointTask() snapshot.Fact[bool] {
	f := row.Flow
	if f.AssignedGroups.Unknown() {
		return snapshot.UnknownFact[bool](f.AssignedGroups.Reason())
	}
	return snapshot.KnownFact(f.CheckpointTaskHasGroup(row.Group))
}

// InPreviousSnapshot returns the same group and partition in the previous snapshot, and false if there is no such snapshot.
func (row GroupPartition) InPreviousSnapshot() (GroupPartition, bool) {
	if row.Flow.InPreviousSnapshot() == nil {
		return row, false
	}
	if row.earlier == nil {
		row.earlier = row.Flow.InPreviousSnapshot().ResolveGroupPartition(row.Group, row.Topic, row.Part).rowData
	}
	return GroupPartition{row.earlier}, true
}

// ReturnedPartition is a group's offset in a source topic that was replicated from the target, such as b.orders in a->b.
// After a failover, the group reads the origin of that topic, orders on b. MirrorMaker 2 never translates an offset
// that way (KIP-1098 is a proposal), so the row has no checkpoint, no offset syncs and no replication lag of its own.
type ReturnedPartition struct{ Row GroupPartition }
