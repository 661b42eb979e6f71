package residence

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var blockingGroupsCache flow.Cache[map[string]bool]

// Moved says whether the group has left the source and continued to consume this partition on the target. It is unknown if the
// group has stopped there, and nothing shows who committed, or on which cluster it consumed last.
func Moved(row flow.GroupPartition) tristate.Value {
	f := row.Flow
	assigned := assignmentOf(f, row.Group)
	if assigned.Home == OnSource && assigned.By != History {
		return tristate.No // any run on the target is a drill
	}
	hasArrived := assigned.Home == OnTarget && Of(f, row.Group).Home == OnTarget
	isStandalone := isConsumedWithoutMembers(row) || hasArrived && mayBeOfStandalone(row)
	mayHaveArrived := row.ActiveOnTarget() || row.HasRunOnTarget() || hasArrived || isStandalone
	if !mayHaveArrived || !row.SourceOffset().Known() || row.IsRunningOnSource() || !isWithinTargetLog(row) {
		return tristate.No
	}
	if row.ActiveOnTarget() {
		hasResumed := !row.Checkpoint().Unknown() && !blockingGroupsCache.PerFlow(f, groupsBlockingCommit)[row.Group]
		return decideMove(Partition{HasMembers: true, HasResumed: hasResumed, HasReturned: f.Moves.HasReturned(row.Group)})
	}
	targetOffset := row.TargetOffset().OrZero()
	repeatsCheckpoints, _ := f.ExtrapolatesOffsets()
	isSyncOff := f.IsGroupOffsetSyncOn() == tristate.No
	return decideMove(Partition{
		Author:             TargetAuthor(row),
		CommitTime:         row.TargetCommit().OrZero().Time,
		HasArrived:         hasArrived,
		IsDeclaredOnTarget: declaredHome(f, row.Group) == OnTarget,
		IsStandalone:       isStandalone,
		HasReturned:        f.Moves.HasReturned(row.Group),
		IsPastCheckpoint:   continuedFromCheckpoint(row),
		IsAheadWithoutSync: isSyncOff && targetOffset > offsetbounds.Of(row, row.SourceOffset().OrZero()).High,
		CheckpointTime:     row.Checkpoint().OrZero().Time,
		RepeatsCheckpoints: repeatsCheckpoints,
	})
}

// wasConsumedOnTarget reports whether one of the group's consumers is known to have committed its offset on the target.
func wasConsumedOnTarget(row flow.GroupPartition) bool {
	return TargetAuthor(row).Is(committer.Consumer)
}

// groupsBlockingCommit returns the groups that have members on the target but are behind their translated offset in
// some partition. Such a group did not resume where it left off on the source, and its members keep MirrorMaker 2 from
// committing the translated offset.
func groupsBlockingCommit(f *flow.Flow) map[string]bool {
	blocking := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if row.Part < 0 || !row.ActiveOnTarget() {
			continue
		}
		if sourceOffset := row.SourceOffset().ValueOr(-1); sourceOffset >= 0 && row.TargetOffset().ValueOr(-1) < row.PendingCommit(sourceOffset) {
			blocking[row.Group] = true
		}
	}
	return blocking
}

// continuedFromCheckpoint reports whether the group's offset on the target is above its checkpoint, and the group was
// not rewound on the source. It is false unless group offset sync is enabled, because the consumers may otherwise have
// started according to auto.offset.reset, and so have skipped records.
func continuedFromCheckpoint(row flow.GroupPartition) bool {
	checkpoint, state := row.Checkpoint().Get()
	syncs := row.SyncSummary().ValueOr(nil)
	if state != snapshot.Known || syncs == nil || syncs.DownstreamRewinds > 0 || row.Flow.IsGroupOffsetSyncOn() != tristate.Yes {
		return false
	}
	return row.TargetOffset().ValueOr(-1) > checkpoint.Downstream && checkpoint.Upstream <= row.SourceOffset().ValueOr(-1)
}

// HasLeftSource reports whether the group is idle on the source, and runs on the target or was placed there.
func HasLeftSource(row flow.GroupPartition) bool {
	return row.IsIdleOnSource() && (row.ActiveOnTarget() || assignmentOf(row.Flow, row.Group).Home == OnTarget)
}
