package links

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// isCheckpointOwed reports whether a working task would advance the checkpoint, and could have done so with an offset
// sync from before cutoff (Unix ms).
func isCheckpointOwed(row flow.GroupPartition, cutoff int64) bool {
	checkpoint, commit := row.Checkpoint().OrZero(), row.SourceOffset().ValueOr(-1)
	syncs, hasSyncs := row.SyncSummary().Value()
	if !hasSyncs {
		return false
	}
	hasAllSyncs := offsetbounds.HasAllSyncs(row.Flow)
	if isGapCompacted := !hasAllSyncs && syncs.Oldest.Upstream > checkpoint.Upstream; isGapCompacted && hasOutrunSpacing(row) {
		return true
	}
	passed := syncsPassedSinceCheckpoint(row)
	hasPassedOldSync := hasOldSync(row.Flow, passed, cutoff)
	if expected, isKnown := offsetbounds.ExpectedCheckpoint(row, commit); isKnown {
		return expected.TargetOffset > checkpoint.Downstream && (hasPassedOldSync || expected.Sync.Time < cutoff)
	}
	if hasNoTask := !row.IsAssignedToCheckpointTask().ValueOr(true); hasNoTask || !hasPassedOldSync {
		return hasPassedOldSync
	}
	// It is not certain which older syncs the task holds, and after compaction only their spacing is known.
	translated, _, _ := row.SimulateTranslation(commit)
	widestGap := syncs.Newest.Upstream - passed[0].Upstream
	isPredicted := translated.Known && translated.TargetOffset > checkpoint.Downstream
	if !isPredicted && !mayBeExcludedJob(row) || !hasAllSyncs {
		widestGap *= offsetbounds.MaxSyncSpacing
	}
	return !translated.Untranslatable && passed[0].Upstream-checkpoint.Upstream > widestGap
}

// syncsPassedSinceCheckpoint returns those that would advance it, newest first.
func syncsPassedSinceCheckpoint(row flow.GroupPartition) (passed []snapshot.Sync) {
	checkpoint, commit := row.Checkpoint().OrZero(), row.SourceOffset().ValueOr(-1)
	for _, slot := range row.SyncSummary().OrZero().TwoPointerSlots {
		if s := slot.Sync; checkpoint.Upstream < s.Upstream && s.Upstream <= commit && s.Downstream > checkpoint.Downstream {
			passed = append(passed, s)
		}
	}
	return passed
}

// mayBeExcludedJob reports whether a group is at rest, and nothing shows that the group filter lets it pass. Such a group gets no
// benefit of the doubt: unlike one that runs, it does not move further from its checkpoint, so no later diagnosis would notice.
func mayBeExcludedJob(row flow.GroupPartition) bool {
	return !row.IsRunningOnSource() && row.MayHaveBeenExcluded()
}

// hasOutrunSpacing reports whether the group has advanced so much further than it lags that a running task holds an
// offset sync in between, even if the topic no longer does. A task that has started since has only what was left.
func hasOutrunSpacing(row flow.GroupPartition) bool {
	f, commit, newest := row.Flow, row.SourceOffset().OrZero(), row.SyncSummary().OrZero().Newest
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	emitsAtLagMax, isKnown := f.EmitsSyncEveryLagMax()
	start, _ := f.LastCheckpointTaskStartTime()
	hasKeptSyncs := start < row.CheckpointTime() || start < row.SyncSummary().OrZero().Oldest.Time-f.CheckpointDeadlineMs()
	advance := min(commit, newest.Upstream) - row.Checkpoint().OrZero().Upstream
	return (emitsAtLagMax || !isKnown) && hasKeptSyncs && advance/offsetbounds.MaxSyncSpacing > max(newest.Upstream-commit, lagMax)
}

// hasOldSync reports whether the oldest of the syncs has had its time. The store drops syncs between two that it keeps,
// so of several, half the deadline is enough: that is still more than one interval.
func hasOldSync(f *flow.Flow, newestFirst []snapshot.Sync, cutoff int64) bool {
	if len(newestFirst) > 1 {
		cutoff += max(0, f.CheckpointDeadlineMs()/2-2*flow.DeadlineMarginMs)
	}
	return len(newestFirst) > 0 && newestFirst[len(newestFirst)-1].Time < cutoff
}
