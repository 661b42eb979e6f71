package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Expectation is a translated offset that the checkpoint task should emit. Certain is set if the translation needs no offset sync
// that the task may have discarded at startup.
type Expectation struct {
	flow.SimulatedTranslation
	Certain bool
}

// ExpectedCheckpoint returns the translated offset that the checkpoint task should emit for a source offset.
//
// Every task holds the newest offset sync. Older syncs can be predicted only from 3.7.1 on, and only if the offset-syncs topic was never
// compacted. Certain is false if the sync predates the task's start: a task that cannot read its checkpoints discards such syncs.
func ExpectedCheckpoint(row flow.GroupPartition, sourceOffset int64) (Expectation, bool) {
	f := row.Flow
	ps, st := row.SyncSummary().Get()
	if st != snapshot.Known {
		return Expectation{}, false
	}
	translated, _, _ := row.SimulateTranslation(sourceOffset)
	if !translated.Known || translated.Untranslatable || translated.TargetOffset < 0 {
		return Expectation{}, false
	}
	if sourceOffset >= ps.Newest.Upstream {
		return Expectation{translated, true}, true
	}
	sy, _ := f.Syncs.Get()
	g, one := f.PossibleReleases().TranslationGenerations.SingleMember()
	keepsHistory := one && g == mm2.Gen371
	if !keepsHistory || !HasAllSyncs(f) || ps.Rewinds > 0 {
		return Expectation{}, false
	}
	start, ok := f.LastCheckpointTaskStartTime()
	if !ok || sy.TaskStart != start || len(ps.TwoPointerSlotsSinceStart) == 0 {
		return Expectation{translated, false}, true
	}
	since := flow.NewTranslator(mm2.Gen371, ps.TwoPointerSlotsSinceStart).Translate(sourceOffset)
	if !since.Known || since.Untranslatable {
		return Expectation{translated, false}, true
	}
	if since.TargetOffset < translated.TargetOffset {
		translated.TargetOffset, translated.Sync = since.TargetOffset, since.Sync
	}
	return Expectation{translated, true}, true
}

// HasAllSyncs reports whether neither compaction nor retention has removed an offset sync.
func HasAllSyncs(f *flow.Flow) bool {
	topic := f.Syncs.OrZero()
	return topic.Start <= 0 && topic.Records >= topic.End-topic.Start
}

// PendingCheckpoint reports whether the source offset translates to a higher offset than the current checkpoint, so that a new one is pending.
func PendingCheckpoint(row flow.GroupPartition, sourceOffset int64) (_ Expectation, isPending bool) {
	checkpoint, exists := row.Checkpoint().Value()
	if !exists || sourceOffset < 0 {
		return Expectation{}, false
	}
	expected, isKnown := ExpectedCheckpoint(row, sourceOffset)
	return expected, isKnown && expected.TargetOffset > checkpoint.Downstream
}

// MaxSyncSpacing allows for the gaps in a task's store of offset syncs, which grow exponentially since 3.4.1
// (KAFKA-14666). With evenly spaced syncs, a gap is below twice its distance from the newest. The rest is for bursts.
const MaxSyncSpacing = 4

// HasPassedCheckpoint reports whether the group has consumed further on the source since its checkpoint.
func HasPassedCheckpoint(row flow.GroupPartition) bool {
	return row.Checkpoint().Known() && row.SourceOffset().ValueOr(-1) > row.Checkpoint().OrZero().Upstream
}

// HasConsumedPastTargetOffset is HasPassedCheckpoint for a group without members on the target, whose offset there is from that
// checkpoint or an earlier one. If MirrorMaker 2 cannot translate the new source offset, that offset stays where it is.
func HasConsumedPastTargetOffset(row flow.GroupPartition) bool {
	isFromCheckpoint := row.TargetOffset().ValueOr(flow.UnboundedOffset) <= row.Checkpoint().OrZero().Downstream
	return HasPassedCheckpoint(row) && isFromCheckpoint && !row.ActiveOnTarget()
}
