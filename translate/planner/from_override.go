package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// fromOverride returns the target offset given with --from-file, with the duplicates and skipped records that it would
// cause. translated is the group's own translation, or nil.
func fromOverride(x *rowDraft, t *TranslationResult, translated *choice) *choice {
	const fromOffsets = "calculated from offsets"
	row, given := x.row, *x.override
	clamped := row.ClampToTargetLog(given)
	low := row.TargetLogStart // the lowest possible translation
	c := &choice{
		offset:          proof.Unchecked(clamped),
		proposed:        given,
		basis:           plan.ByFile,
		sync:            row.Sync,
		skippedIsAtMost: fromOffsets,
	}

	if translated != nil {
		x.ownTranslation = translated
		c.bound = translated.bound
		c.sync = translated.sync
		c.verdict = translated.verdict
	}
	if c.bound != nil {
		low = c.bound[0]
		c.evidence = fmt.Sprintf("based on %s, the translated offset is in [%d, %d]", translated.basis.Label(), c.bound[0], c.bound[1])
	}

	// Use the counts that the lookup made for the given offset. Without them, assume the worst: if the translation lies
	// in [100, 120] and the file gives 130, up to 30 records are skipped.
	switch impact := t.impactAt(given); {
	case impact != nil && impact.IsExact:
		c.duplicates = impact.Duplicates
		c.maxDuplicates = impact.Duplicates
		c.skipped = impact.Skipped
		c.skippedIsAtMost = ""
	case impact != nil:
		c.maxDuplicates = impact.Duplicates
		c.skipped = impact.Skipped
		c.evidence = "upper bound, " + fromOffsets
	case c.bound != nil:
		c.skipped = max(0, clamped-low)
	default:
		c.skipped = clamped - low
		c.maxDuplicates = row.TargetLogEnd - clamped
		c.evidence = "the group's translated offset is unknown: the number of skipped records is an upper bound, " + fromOffsets
	}
	return c
}

// reportClampedOverrides adds a caveat on the offsets of --from-file that were moved into the target's log.
func (d *Draft) reportClampedOverrides() {
	var clamped []*rowDraft
	for x := range d.acceptedRows {
		if x.override != nil && *x.override != x.row.ClampToTargetLog(*x.override) {
			clamped = append(clamped, x)
		}
	}
	if len(clamped) > 0 {
		d.addCaveat(clampedOffsetsCaveat(clamped))
	}
}
