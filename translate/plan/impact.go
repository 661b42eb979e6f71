package plan

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func SkipsNothing(counts []OffsetImpact, at int64) bool {
	return slices.ContainsFunc(counts, func(c OffsetImpact) bool { return c.Offset == at && c.Skipped == 0 })
}

// IsKnownToSkipAt reports whether a consumer starting at the given target offset would certainly skip unconsumed records. It is false for
// an offset within the bounds of an inexact translation. Pass this partition's TranslationResult.Impacts as counts.
func (r *Row) IsKnownToSkipAt(at int64, counts []OffsetImpact) bool {
	if r.Bound == nil || at <= r.TargetLogEnd && SkipsNothing(counts, at) {
		return false
	}
	to := r.TranslatedOffset()
	return at > r.Bound[1] || r.Basis != ByFile && to != nil && at > *to && r.Verdict.FoundFirstUnconsumed()
}

// MaySkipAt reports whether a target offset is above the translated offset, unless counts show that it skips no record.
func (r *Row) MaySkipAt(at int64, counts []OffsetImpact) bool {
	to := r.TranslatedOffset()
	return to != nil && at > *to && !(at <= r.TargetLogEnd && SkipsNothing(counts, at))
}

// UndoesLoweringAt reports whether a target offset passes records for whose sake the translated offset was lowered.
func (r *Row) UndoesLoweringAt(at int64, counts []OffsetImpact) bool {
	return r.Obstacle != nil && r.MaySkipAt(at, counts)
}

// OffsetImpact is the number of duplicates and skipped records for a consumer that starts at a target offset. If the records could not be
// counted, IsExact is false and both are upper bounds from offset differences, or -1 if the target's log offsets are unknown too.
type OffsetImpact struct {
	Offset     int64 `json:"offset"`
	Duplicates int64 `json:"reRead"`
	Skipped    int64 `json:"skipped"`
	IsExact    bool  `json:"known"`
	// Safe is Offset with its evidence level. It is set only if Offset is above the translated offset and was checked
	// to skip no record.
	Safe *proof.Offset `json:"-"`
}
