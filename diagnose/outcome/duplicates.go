package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// Excess says why the duplicates of a safe offset are a fault. MirrorMaker 2 causes many by design: the offset on the
// target trails by two intervals of traffic, and is rounded down to an offset sync, the further the more the group lags.
type Excess int

const (
	NoExcess Excess = iota
	// OverLimit means that the limit was given, or that the offset does not follow MirrorMaker 2's checkpoints.
	OverLimit
	// Frozen means that the group runs on the source, while its offset rests on an old offset sync.
	Frozen
	// Coarse means that neither the group's lag nor recent traffic explains the rounding.
	Coarse
)

// ExcessOf judges the duplicates that remain once the pending checkpoint is committed.
func ExcessOf(row flow.GroupPartition) Excess {
	model, prediction := row.Flow.Model, Predict(row)
	if prediction.Outcome != finding.OutcomeResumes || !ExceedsDuplicatesLimit(row) {
		return NoExcess
	}
	lasting := prediction.DuplicatesAfterSync
	switch {
	case !IsJudgedByDesign(row):
		if willDuplicatesFitLimit(lasting, HasReplicationLag(row), model.MaxDuplicates()) {
			return NoExcess
		}
		return OverLimit
	case lasting.IsAtMost(model.MaxDuplicates()), SplitDuplicates(row).Total() <= model.MaxDuplicates():
		return NoExcess
	case standing.ChainOf(row).Checkpoint.IsOutrun && (standing.JobsOf(row.Flow).Checkpoints.IsIdle || row.MayHaveBeenExcluded()):
		return NoExcess // the duplicates are only a symptom, and the late checkpoint keeps the outcome in doubt
	}
	return excessOfRounding(row, lasting)
}

// excessOfRounding takes more duplicates than the default limit, which no pending checkpoint removes.
func excessOfRounding(row flow.GroupPartition, lasting *finding.CountRange) Excess {
	f, ageMs := row.Flow, standing.AgeOfBasisMs(row)
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	lag := row.SyncSummary().OrZero().Newest.Upstream - row.SourceOffset().OrZero()
	// Since 3.7.0, each offset flush writes an offset sync whatever the setting says (KAFKA-15906).
	hasMissedFlush := standing.DeadlinesOf(f).OffsetSync.IsExceededBy(ageMs-f.CheckpointRound().Ms()) || f.Model.IsFromPaste()
	isFromLagMax := lagMax > flow.DefaultOffsetLagMax && lasting.IsAtMost(lagMax) && hasMissedFlush
	isOld := ageMs > frozenAfterMs(f) || f.Model.IsFromPaste() // until then, a burst explains any rounding (KAFKA-14610)
	switch {
	case row.IsRunningOnSource() && (isOld || staysAtItsPace(row, frozenAfterMs(f)-ageMs)):
		return Frozen
	case isFromLagMax, isOld && !lasting.IsAtMost(offsetbounds.MaxSyncSpacing*lag):
		return Coarse
	}
	return NoExcess
}

// staysAtItsPace reports whether a group advances, but too slowly to reach another offset sync within the given time.
func staysAtItsPace(row flow.GroupPartition, withinMs int64) bool {
	const leastRounds = 3 // over less time, a pause would look like a slow pace
	commit, checkpoint := row.SourceOffset().OrZero(), row.Checkpoint().OrZero()
	consumed, elapsedMs := commit-checkpoint.Upstream, row.Flow.Model.SnapshotStartMs-row.CheckpointTime()
	if consumed <= 0 || elapsedMs < leastRounds*max(row.Flow.CheckpointRound().Ms(), defaultIntervalMs) {
		return false
	}
	reached := commit + int64(float64(consumed)*float64(withinMs)/float64(elapsedMs))
	return reached < row.SyncSummary().OrZero().Newest.Upstream && row.PendingCommit(reached) <= checkpoint.Downstream
}

// ExceedsDuplicatesLimit reports whether a failover now may cause more duplicates than --max-duplicates, normal or not.
func ExceedsDuplicatesLimit(row flow.GroupPartition) bool {
	model, duplicates := row.Flow.Model, Predict(row).Duplicates
	if duplicates == nil || duplicates.IsAtMost(model.MaxDuplicates()) || offsetbounds.KeepsUpWithinLimit(row) {
		return false
	}
	// The offset syncs give only a range, and translate has already chosen the best offset in it.
	mayBeExact := duplicates.Min <= model.MaxDuplicates() && offsetbounds.HasItsTranslation(row)
	return !mayBeExact || model.HasGivenDuplicatesLimit()
}

// willDuplicatesFitLimit reports whether the number of duplicates will be at most budget (--max-duplicates) once the
// pending checkpoints are committed. later is the range of duplicates at that point. While replication lags (waits is
// true), only the minimum of that range counts, because new offset syncs will narrow it.
func willDuplicatesFitLimit(later *finding.CountRange, waits bool, budget int64) bool {
	return later.IsAtMost(budget) || waits && later != nil && later.Min <= budget
}

// IsJudgedByDesign reports whether the duplicates are measured by what MirrorMaker 2 causes, and not by a fixed limit. That
// needs an offset which keeps up with the checkpoints. Pasted output has no times, so a running group may be frozen.
func IsJudgedByDesign(row flow.GroupPartition) bool {
	f := row.Flow
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	mayBeFrozenUnseen := f.Model.IsFromPaste() && (!row.IsIdleOnSource() || row.SourceOffset().OrZero() != checkpoint.Upstream)
	if f.Model.HasGivenDuplicatesLimit() || mayBeFrozenUnseen || !hasCheckpoint || !row.SyncSummary().Known() {
		return false
	}
	reachesCheckpoint := standing.ChainOf(row).Commit.State != standing.Off || row.TargetOffset().ValueOr(-1) >= checkpoint.Downstream
	return reachesCheckpoint && !row.ActiveOnTarget()
}

const defaultIntervalMs = 1000 * flow.DefaultCheckpointIntervalSeconds

// frozenAfterMs is ten intervals. Shorter intervals do not shorten it, since they do not change how far a group lags.
func frozenAfterMs(f *flow.Flow) int64 {
	const intervals = 10
	return intervals * max(f.CheckpointRound().Ms(), defaultIntervalMs)
}

var duplicatePartsCache flow.Cache[finding.DuplicateParts]

// SplitDuplicates sorts the parts of the chain's difference by what would shrink them.
func SplitDuplicates(row flow.GroupPartition) finding.DuplicateParts {
	return duplicatePartsCache.PerGroupPartition(row, splitDuplicates)
}

func splitDuplicates(row flow.GroupPartition) (parts finding.DuplicateParts) {
	f := row.Flow
	isCommitted := standing.ChainOf(row).Commit.State != standing.Off
	isCheckpointOld := !f.Model.IsFromPaste() && !standing.DeadlinesOf(f).Checkpoint.Covers(row.CheckpointTime())
	for _, part := range SplitDifference(row) {
		isRounding := part.Reason == finding.ReasonRounding || part.Reason == finding.ReasonTranslation
		isProgress := part.Reason == finding.ReasonSinceCheckpoint
		switch {
		case part.Offsets < 0, part.Reason == finding.ReasonNumbering:
		case isProgress && !isCheckpointOld, part.Reason == finding.ReasonUncommitted && isCommitted:
			parts.Intervals += part.Offsets
		case isProgress && standing.ChainOf(row).Checkpoint.IsOverdue():
			parts.Other += part.Offsets
		case isProgress && isCheckpointDue(row) && !standing.ChainOf(row).Checkpoint.IsOutrun:
			parts.Intervals += part.Offsets
		case isProgress, isRounding: // a task writes no checkpoint while it has no nearer offset sync
			parts.Rounding += part.Offsets
		default:
			parts.Other += part.Offsets
		}
	}
	return parts
}

func isCheckpointDue(row flow.GroupPartition) bool {
	return row.PendingCommit(row.SourceOffset().OrZero()) > row.Checkpoint().OrZero().Downstream
}

// WasFrozenBeforeStop reports whether a group's offset was frozen already when the flow wrote its last checkpoint. Ending a stop would
// not renew it.
func WasFrozenBeforeStop(row flow.GroupPartition) bool {
	f := row.Flow
	return standing.AgeOfBasisMs(row)-(f.Model.SnapshotStartMs-f.LastCheckpointTime()) > frozenAfterMs(f) && ExcessOf(row) >= Frozen
}
