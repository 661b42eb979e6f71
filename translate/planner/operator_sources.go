package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// fromOverride returns the target offset given with --from-file, with the duplicates and skipped records that it would
// cause. translated is the group's own translation, or nil.
func fromOverride(x *rowDraft, t *TranslationResult, translated *choice) *choice {
	const fromOffsets = "calculated from offsets"
	r, given := x.row, *x.override
	to, low := r.ClampToTargetLog(given), r.TargetLogStart
	c := &choice{offset: proof.Unchecked(to), proposed: given, basis: plan.ByFile, sync: r.Sync, skippedIsAtMost: fromOffsets}
	if translated != nil {
		c.bound = translated.bound
		c.sync = translated.sync
		c.verdict = translated.verdict
	}
	if c.bound != nil {
		low = c.bound[0]
		c.evidence = fmt.Sprintf("based on %s, the translated offset is in [%d, %d]", translated.basis.Label(), c.bound[0], c.bound[1])
	}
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
		c.skipped = max(0, to-low)
	default:
		c.skipped, c.maxDuplicates = to-low, r.TargetLogEnd-to
		c.evidence = "the group's translated offset is unknown: the number of skipped records is an upper bound, " + fromOffsets
	}
	return c
}

// These problems are offsets without a translation, for which --fallback gives none either.
type (
	untranslatable struct {
		*rowDraft
		why noTranslation
	}
	// A read has failed, so there may be a translation after all.
	unreadTranslation struct {
		*rowDraft
		failure string
	}
	unreadTimestamp struct {
		*rowDraft
		failure string
	}
)

// checkFallback takes a row that has no translation, and objects unless --fallback may decide about it.
func (d *Draft) checkFallback(x *rowDraft, t *TranslationResult, why noTranslation) problem {
	fallback, hasCommit := d.sel.Options.Fallback, x.row.SourceCommit != nil
	_, isTimestamp := fallback.Timestamp()
	mayWorkNextTime := t.Failure != nil && !t.Failure.IsLasting()
	switch {
	case mayWorkNextTime && x.hasSourceOffset():
		return unreadTranslation{x, t.Failure.Reason}
	case isTimestamp && t.OffsetAtTimestamp == nil:
		return unreadTimestamp{x, t.Reason}
	case fallback == plan.FallbackLeave && t.SourceError != nil && hasCommit:
		return unreadTranslation{x, t.SourceError.Error()}
	case isTimestamp, fallback == plan.FallbackEarliest, fallback == plan.FallbackLatest, fallback == plan.FallbackLeave:
		return nil
	}
	return untranslatable{x, why}
}

// fromFallback returns the offset for --fallback earliest, latest or timestamp:TIME, once checkFallback has allowed it.
func (d *Draft) fromFallback(x *rowDraft, t *TranslationResult, why noTranslation) *choice {
	r, fallback := x.row, d.sel.Options.Fallback
	at := func(offset int64) *choice {
		c := uncheckedChoice(r, plan.ByFallback, offset, "the group's translated offset is unknown")
		c.evidence = fmt.Sprintf("%s %s: %s", option.Fallback, fallback, d.describeNoTranslation(x, why))
		c.sync = r.Sync
		return c
	}
	switch fallback {
	case plan.FallbackEarliest:
		c := at(r.TargetLogStart)
		c.offset = proof.LogStart(r.TargetLog())
		return c
	case plan.FallbackLatest:
		return at(r.TargetLogEnd)
	}
	return at(*t.OffsetAtTimestamp)
}
