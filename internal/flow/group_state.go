package flow

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// IsGroupOffsetSyncOn reports whether sync.group.offsets.enabled is true.
func (f *Flow) IsGroupOffsetSyncOn() tristate.Value {
	return *f.commitsGroups.get(f.readSyncEnabled)
}

func (f *Flow) readSyncEnabled() tristate.Value {
	if f.NeverHadCheckpointConnector() {
		return tristate.No
	}
	on, _, known := f.BoolSetting(CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
	if !known {
		return tristate.Unknown
	}
	return tristate.Of(on)
}

func (c *Cluster) GroupHasMembers(group string) bool {
	g, st := LookupGroup(c, group).Get()
	return st == snapshot.Known && g.State.ValueOr("").Active()
}

// GroupHasRun reports whether the group has had members on the cluster. A group that only tools commit to has no
// protocol type.
func (c *Cluster) GroupHasRun(group string) bool {
	return LookupGroup(c, group).OrZero().ProtocolType != ""
}

func (row GroupPartition) ActiveOnTarget() bool {
	return row.group.activeOnTarget
}

// PreviousSourceOffset returns the committed source offset in the previous snapshot, and whether it has changed since.
func (row GroupPartition) PreviousSourceOffset() (before int64, moved bool) {
	e, ok := row.InPreviousSnapshot()
	if !ok {
		return 0, false
	}
	before, was := e.SourceOffset().Get()
	u, is := row.SourceOffset().Get()
	return before, was == snapshot.Known && is == snapshot.Known && before != u
}

func (model *Model) FormatCheckpoint(c snapshot.Checkpoint) string {
	if c.Time == 0 {
		return finding.FormatOffsetPair(c.Upstream, c.Downstream)
	}
	return fmt.Sprintf("%s, written %s ago", finding.FormatOffsetPair(c.Upstream, c.Downstream), finding.FormatAge(model.SnapshotEndMs-c.Time))
}

// IsIdleOnSource reports whether the group is Empty or nonexistent on the source.
func (row GroupPartition) IsIdleOnSource() bool {
	g, st := LookupGroup(row.Flow.Src, row.Group).Get()
	return st == snapshot.Absent || st == snapshot.Known && g.State.ValueOr("") == kafka.StateEmpty
}

// IsRunningOnSource reports whether the group has members on the source, or commits there without any, as a consumer
// that uses assign() does. A single snapshot shows that by a checkpoint that is much newer than the group's members on the
// target: from 3.4.1 on, only a changed offset, a new offset sync below it or a starting task writes one.
func (row GroupPartition) IsRunningOnSource() bool {
	if _, advances := row.PreviousSourceOffset(); advances || !row.IsIdleOnSource() {
		return true
	}
	f, joined := row.Flow, row.TargetGroup().OrZero().StateSince
	if mayRepeatCheckpoints, _ := f.ExtrapolatesOffsets(); mayRepeatCheckpoints || joined == 0 || !row.ActiveOnTarget() {
		return false
	}
	taskStart, isStartKnown := f.LastCheckpointTaskStartTime()
	checkpoint := row.Checkpoint().OrZero()
	lastSyncBelow := row.ReplicatedBeyondSince(checkpoint.Downstream - 1)
	expectedUntil := max(joined, lastSyncBelow, taskStart+f.TaskStartupMs()) + f.CheckpointDeadlineMs()
	hasConsumed := checkpoint.Upstream > 0 // an empty partition gets its first checkpoint with its first record
	return hasConsumed && isStartKnown && lastSyncBelow > 0 && checkpoint.Time > expectedUntil
}

// HasRunOnTarget reports whether the group has had members on the target. A group that only tools commit to has no protocol type.
func (row GroupPartition) HasRunOnTarget() bool {
	return row.TargetGroup().ValueOr(snapshot.Group{}).ProtocolType != ""
}

func (f *Flow) IsRecordedOnTarget(group string) bool {
	return f != nil && f.Moves != nil && f.Moves.IsOnTarget(group)
}

// SourceRowsOf returns the partitions in which a group has an offset on the source, whatever the filters say. It omits
// internal topics, and those that came from the target.
func (f *Flow) SourceRowsOf(group string) (rows []GroupPartition) {
	for _, o := range LookupGroup(f.Src, group).OrZero().Offsets.OrZero() {
		if f.isApplicationTopicOfSource(o.Topic) {
			rows = append(rows, f.ResolveGroupPartition(group, o.Topic, o.Partition))
		}
	}
	return rows
}

// ConsumesSourceTopic reports whether one of the topics of SourceRowsOf satisfies is. It is much cheaper than resolving the rows.
func (f *Flow) ConsumesSourceTopic(group string, is func(topic string) bool) bool {
	return slices.ContainsFunc(LookupGroup(f.Src, group).OrZero().Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		return f.isApplicationTopicOfSource(o.Topic) && is(o.Topic)
	})
}

func (f *Flow) isApplicationTopicOfSource(topic string) bool {
	return !f.IsKafkaOrMM2InternalTopic(topic) && !f.IsReplicatedFromTarget(topic)
}

// HasGroupsOfItsOwn reports whether the flow writes checkpoints for a group that no recorded move has brought to its
// source. It is then one half of an active/active pair, whichever way the first move went.
func (f *Flow) HasGroupsOfItsOwn() bool {
	for group := range f.checkpointsByGroup {
		hasMoved := f.Moves.HasReturned(group) || f.Moves.IsOnTarget(group)
		if !hasMoved && f.Src.GroupHasRun(group) && !f.Dst.GroupHasRun(group) {
			return true
		}
	}
	return false
}
