package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file judges target offsets that follow commits in place of MirrorMaker 2. A state file does not show that anything
// is committed, so it serves only as the measure for the offsets that were read from the target.

// CurrentSavedMs is the age up to which a saved offset shows where its group should be: three rounds of watch.
const CurrentSavedMs = 90_000

// currentSavedOffset returns the group's saved translation if it is recent and nothing speaks against it, or nil.
func currentSavedOffset(row flow.GroupPartition) *snapshot.SavedOffset {
	saved := freshSavedOffset(row)
	if saved == nil || row.SourceOffset().ValueOr(-1) < 0 {
		return nil
	}
	isRecent := row.Flow.Model.Snap.StartedAt-saved.Time <= CurrentSavedMs
	if !isRecent || GradeOfSaved(saved).Assumptions&proof.Suspect != 0 {
		return nil
	}
	return saved
}

// KeepsUp reports whether the target offset has reached a current saved translation. A busy group's newest one may be just
// about to be committed, so the one that the previous snapshot saw is enough. It does not say that the offset is safe.
func KeepsUp(row flow.GroupPartition) bool {
	saved, offset := currentSavedOffset(row), row.TargetOffset().ValueOr(-1)
	if saved == nil {
		return false
	}
	hasReachedPrevious := saved.PreviousTargetOffset != nil && offset >= *saved.PreviousTargetOffset
	return offset >= saved.TargetOffset || hasReachedPrevious
}

// PreviousSavedTarget returns the value for SavedOffset.PreviousTargetOffset.
func PreviousSavedTarget(row flow.GroupPartition) *int64 {
	earlier, exists := row.InPreviousSnapshot()
	if !exists || currentSavedOffset(earlier) == nil {
		return nil
	}
	return new(currentSavedOffset(earlier).TargetOffset)
}

// KeepsUpWithinLimit is KeepsUp for a translation that itself causes at most --max-duplicates, unlike that of a held group.
// What a busy group consumes between two rounds of follow does not count.
func KeepsUpWithinLimit(row flow.GroupPartition) bool {
	return KeepsUp(row) && currentSavedOffset(row).MaxDuplicates <= row.Flow.Model.MaxDuplicates()
}

// MayCatchUp reports whether only a second snapshot can show if the target offset keeps up.
func MayCatchUp(row flow.GroupPartition) bool {
	isFirstSnapshot := row.Flow.InPreviousSnapshot() == nil
	return isFirstSnapshot && currentSavedOffset(row) != nil && row.TargetOffset().Known() && !KeepsUp(row)
}

// IsAheadOfSaved reports whether a newer state file might confirm the target offset of a group that runs on the source.
func IsAheadOfSaved(row flow.GroupPartition) bool {
	if !row.TargetOffset().Known() || !row.SourceOffset().Known() || row.ActiveOnTarget() {
		return false
	}
	saved := currentSavedOffset(row)
	return saved == nil || saved.SourceOffset < row.SourceOffset().OrZero() && saved.TargetOffset < row.TargetOffset().OrZero()
}

// IsTargetOffsetConfirmed reports whether a current saved translation shows that the group's target offset skips no record.
func IsTargetOffsetConfirmed(row flow.GroupPartition) bool {
	offset, hasOffset := row.TargetOffset().Value()
	return hasOffset && currentSavedOffset(row) != nil && isConfirmedBySaved(row, Of(row, row.SourceOffset().OrZero()), offset)
}

// isConfirmedBySaved reports whether the current saved translation shows that a target offset skips no record. It may be
// that of a commit which was read after the snapshot's: the group has then consumed that far.
func isConfirmedBySaved(row flow.GroupPartition, b *Bounds, offset int64) bool {
	saved := currentSavedOffset(row)
	if saved == nil || b.SourceOffset != row.SourceOffset().OrZero() {
		return false
	}
	// An offset may lie above an offset sync whose record compaction has removed.
	isRefuted := offset > b.ProvenHigh && !b.mayBeEmptyAbove
	return offset <= saved.TargetOffset && !isRefuted
}
