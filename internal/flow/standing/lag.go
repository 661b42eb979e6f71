package standing

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Lag says how far a group is behind the records that were replicated last. Whether its offset on the target follows the saved
// translations is another question, which offsetbounds.KeepsUp answers.
type Lag int

const (
	// MayLag means that the group is idle on the source, or that no recent offset sync shows where it is.
	MayLag Lag = iota
	// AtRecentRecords means that it runs, and has reached records that were replicated within the last few intervals.
	AtRecentRecords
)

// LagOf allows the time for an offset sync and a checkpoint, since the group's position shows only through them.
func LagOf(row flow.GroupPartition) Lag {
	if !row.IsRunningOnSource() || !row.SyncSummary().Known() {
		return MayLag
	}
	deadlines := DeadlinesOf(row.Flow)
	if deadlines.OffsetSync.Then(deadlines.Checkpoint).IsExceededBy(AgeOfBasisMs(row)) {
		return MayLag
	}
	return AtRecentRecords
}

// AgeOfBasisMs returns the least age of the offset sync on which the group's next offset on the target rests. A snapshot
// keeps only some offset syncs, so a later one or the checkpoint may have to stand in for it. The partition's offset syncs must be known.
func AgeOfBasisMs(row flow.GroupPartition) int64 {
	model := row.Flow.Model
	offset := max(row.TargetOffset().OrZero(), row.PendingCommit(row.SourceOffset().OrZero()))
	writtenAt := model.WriteTime(cmp.Or(row.ReplicatedBeyondSince(offset-1), row.SyncSummary().OrZero().Newest.Time))
	if checkpoint, exists := row.Checkpoint().Value(); exists && checkpoint.Downstream == offset {
		writtenAt = min(writtenAt, row.CheckpointTime())
	}
	return model.SnapshotStartMs - writtenAt
}
