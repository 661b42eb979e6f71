package links

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// judgeFirstCheckpoint takes a partition that has a commit on the source, and no checkpoint.
func judgeFirstCheckpoint(row flow.GroupPartition) Link {
	f := row.Flow
	isOwed := isFirstCheckpointOwed(row)
	mayBeUndiscovered := !row.IsAssignedToCheckpointTask().ValueOr(true) || !row.TargetPartition().Known()
	switch {
	case isOwed && hasKeptItsCommit(row):
		return Link{State: Late}
	case isOwed && wasAlwaysTranslatable(row):
		return inDoubt("the group is assigned to a checkpoint task and its committed offset is translatable, but it has no " +
			"checkpoint. Either its first commit is very recent, or the task writes no checkpoint (MM2D-214). One snapshot cannot show which")
	case AwaitsFirstRound(f), mayBeUndiscovered, isCheckpointCurrent(f, f.LastCheckpointTime()):
		return Link{State: Waiting, IsDelayed: f.CheckpointSummary.Absent()} // without its topic, nothing shows that a checkpoint can come
	}
	return unknown(snapshot.Undetermined("it has no checkpoint, and no other group has got one lately"))
}

// isFirstCheckpointOwed reports whether the group's offset is translatable, and its task has had the time for that.
func isFirstCheckpointOwed(row flow.GroupPartition) bool {
	f := row.Flow
	if !row.PassesCheckpointFilters().OrZero() || !row.IsAssignedToCheckpointTask().OrZero() || AwaitsFirstRound(f) {
		return false
	}
	if c := f.CheckpointSummary.OrZero(); c.BadCount > 0 && len(c.Newest) == 0 {
		return false // the checkpoint may be among the unreadable records (MM2D-210)
	}
	translation, state, _ := row.SimulateTranslation(row.SourceOffset().OrZero())
	isTranslatable := state == snapshot.Known && translation.Known && !translation.Untranslatable && translation.TargetOffset >= 0
	return isTranslatable && !isCheckpointCurrent(f, translation.Sync.Time)
}

// hasKeptItsCommit rules out a very recent commit.
func hasKeptItsCommit(row flow.GroupPartition) bool {
	previous, exists := row.InPreviousSnapshot()
	hadTime := row.Flow.MsSincePreviousSnapshot() >= row.Flow.CheckpointDeadlineMs()
	return exists && hadTime && previous.SourceOffset().ValueOr(-1) == row.SourceOffset().OrZero()
}

// wasAlwaysTranslatable reports whether the offset syncs cover the whole log, and the group was assigned at a known time. Since
// 3.4.1, that happens only after it has committed. Connect's REST API does not report the time.
func wasAlwaysTranslatable(row flow.GroupPartition) bool {
	translation, _, _ := row.SimulateTranslation(row.SourceOffset().OrZero())
	start, isStartKnown := row.SourcePartition().OrZero().Start.Value()
	return row.Flow.AssignedGroups.OrZero().Time != 0 && isStartKnown && translation.OldestSync.Upstream <= start
}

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

// IsDiscoveryLate takes a group that AwaitsDiscovery, and reports whether it had an offset in a snapshot since which the
// connector has had time to refresh its groups. Kafka does not report the age of a group, so one snapshot cannot show this.
func IsDiscoveryLate(f *flow.Flow, group string) bool {
	if f.MsSincePreviousSnapshot() <= f.GroupDiscoveryDeadlineMs() || f.Settings().UnknownReason != nil {
		return false
	}
	return slices.ContainsFunc(f.PartitionsOfGroup(group), func(row flow.GroupPartition) bool {
		before, ok := row.InPreviousSnapshot()
		return ok && row.KnownToPassCheckpointFilters() && before.SourceOffset().ValueOr(-1) >= 0
	})
}
