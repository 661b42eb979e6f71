package outcome

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// AwaitsDiscovery reports whether the checkpoint connector has yet to assign a group to a task, and nothing is known to
// keep it from that. It lists the groups only at startup and every refresh.groups.interval.seconds.
func AwaitsDiscovery(f *flow.Flow, group string) bool {
	if f.AssignedGroups.Unknown() || f.CheckpointTaskHasGroup(group) {
		return false
	}
	if flow.UnsupportedGroupIDReason(group) != "" || activity.ConnectorDownReason(f, flow.CheckpointConnectorClass) != "" {
		return false
	}
	if g := f.Src.Group(group); g == nil || g.State.Absent() {
		return false
	}
	return slices.ContainsFunc(f.PartitionsOfGroup(group), flow.GroupPartition.KnownToPassCheckpointFilters)
}

// IsFirstCheckpointOverdue reports whether a group partition with a translatable offset should have a checkpoint by
// now. Normally the previous snapshot must show the same offset, to rule out a very recent commit. If every offset in
// the log is translatable, one snapshot is enough: since 3.4.1, a group is assigned to a checkpoint task only after it
// has committed. needTwoSnapshots disables that shortcut.
func IsFirstCheckpointOverdue(row flow.GroupPartition, needTwoSnapshots bool) bool {
	f := row.Flow
	if !row.PassesCheckpointFilters().OrZero() || !row.IsAssignedToCheckpointTask().OrZero() {
		return false
	}
	if c := f.CheckpointSummary.OrZero(); c.BadCount > 0 && len(c.Newest) == 0 {
		return false // the checkpoint may be among the unreadable records (MM2D-210)
	}
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 {
		return false
	}
	translation, state, _ := row.SimulateTranslation(sourceOffset)
	if state != snapshot.Known || !translation.Known || translation.Untranslatable || translation.TargetOffset < 0 {
		return false
	}
	if !taskHadTimeToCheckpoint(f, translation.Sync) {
		return false
	}
	hasAssignmentTime := f.AssignedGroups.OrZero().Time != 0 // the Connect REST API does not report it
	if !needTwoSnapshots && hasAssignmentTime {
		if start, known := row.SourcePartition().OrZero().Start.Value(); known && translation.OldestSync.Upstream <= start {
			return true // the offset syncs cover the whole log, so even the group's first commit was translatable
		}
	}
	previous, ok := row.InPreviousSnapshot()
	if !ok || f.MsSincePreviousSnapshot() < f.CheckpointDeadlineMs() {
		return false
	}
	return previous.SourceOffset().ValueOr(-1) == sourceOffset
}

// taskHadTimeToCheckpoint reports whether the checkpoint task has had time to write a checkpoint from the given offset
// sync. The task's start, the assignment of its groups, and the sync must all be old enough.
func taskHadTimeToCheckpoint(f *flow.Flow, sync snapshot.Sync) bool {
	cutoff := f.Model.SnapshotStartMs - f.CheckpointDeadlineMs()
	if start, known := f.LastCheckpointTaskStartTime(); known && start > cutoff {
		return false
	}
	return f.AssignedGroups.OrZero().Time < cutoff && sync.Time < cutoff
}
