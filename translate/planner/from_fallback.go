package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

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
	// The target offset for --fallback timestamp:TIME could not be looked up.
	unreadTimestamp struct {
		*rowDraft
		failure string
	}
)

// checkFallback returns nil if --fallback may be applied to an offset that has no translation, and otherwise the
// problem that refuses the offset. A temporary read failure refuses it in spite of --fallback, since a retry may find
// the translation.
func (d *Draft) checkFallback(x *rowDraft, t *TranslationResult, why noTranslation) problem {
	fallback := d.sel.Options.Fallback
	hasCommit := x.row.SourceCommit != nil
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
	row, fallback := x.row, d.sel.Options.Fallback
	choiceAt := func(offset int64) *choice {
		c := uncheckedChoice(row, plan.ByFallback, offset, "the group's translated offset is unknown")
		c.evidence = fmt.Sprintf("%s %s: %s", option.Fallback, fallback, d.describeNoTranslation(x, why))
		c.sync = row.Sync
		return c
	}
	switch fallback {
	case plan.FallbackEarliest:
		c := choiceAt(row.TargetLogStart)
		c.offset = proof.LogStart(row.TargetLog()) // the log start is known to skip nothing
		return c
	case plan.FallbackLatest:
		return choiceAt(row.TargetLogEnd)
	}
	return choiceAt(*t.OffsetAtTimestamp)
}
