package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// fromOverride returns the target offset given with --from-file, with the duplicates and skipped records that it would cause.
// translated is the group's own translation, or nil.
func fromOverride(x *rowDraft, t *TranslationResult, translated *choice) *choice {
	const fromOffsets = "calculated from offsets"
	r, given := x.row, *x.override
	to, low := r.ClampToTargetLog(given), r.TargetLogStart
	c := &choice{offset: proof.Unchecked(to), proposed: given, basis: plan.ByFile, sync: r.Sync, skippedIsAtMost: fromOffsets}
	if translated != nil {
		c.bound, c.sync, c.verdict = translated.bound, translated.sync, translated.verdict
	}
	if c.bound != nil {
		low = c.bound[0]
		c.evidence = fmt.Sprintf("based on %s, the translated offset is in [%d, %d]", translated.basis.Label(), c.bound[0], c.bound[1])
	}
	switch impact := t.impactAt(given); {
	case impact != nil && impact.IsExact:
		c.duplicates, c.maxDuplicates, c.skipped, c.skippedIsAtMost = impact.Duplicates, impact.Duplicates, impact.Skipped, ""
	case impact != nil:
		c.maxDuplicates, c.skipped, c.evidence = impact.Duplicates, impact.Skipped, "upper bound, "+fromOffsets
	case c.bound != nil:
		c.skipped = max(0, to-low)
	default:
		c.skipped, c.maxDuplicates = to-low, r.TargetLogEnd-to
		c.evidence = "the group's translated offset is unknown: the number of skipped records is an upper bound, " + fromOffsets
	}
	return c
}

// fromFallback applies --fallback to an offset that could not be translated. It returns a refusal without that flag, or
// if a failed read may have hidden the translation. For --fallback leave, both results are nil.
func (d *Draft) fromFallback(x *rowDraft, t *TranslationResult, why string) (*choice, *plan.Refusal) {
	r, fallback := x.row, d.sel.Options.Fallback
	unread := func(what, reason string) *plan.Refusal {
		return refusalForUnknown(codes.Untranslatable, what, &snapshot.UnknownReason{Code: "failed", Why: reason})
	}
	translation := func() string {
		return fmt.Sprintf("the translation of offset %d of %s-%d to %s", r.SourceCommit.Offset, r.Topic, r.Partition, d.to.Alias)
	}
	take := func(offset int64) *choice {
		c := uncheckedChoice(r, plan.ByFallback, offset, "the group's translated offset is unknown")
		c.evidence, c.sync = "--fallback "+string(fallback)+": "+why, r.Sync
		return c
	}
	hasFailed := t.Failure != nil && !t.Failure.IsLasting() // a translation may exist, so do not fall back
	switch ms, isTimestamp := fallback.Timestamp(); {
	case hasFailed && r.SourceCommit != nil:
		return nil, unread(translation(), t.Failure.Reason)
	case hasFailed && x.topicOffsets != nil:
		return nil, unread("the location of the unconsumed records of "+r.Topic+" on "+d.to.Alias, t.Failure.Reason)
	case fallback == plan.FallbackEarliest:
		c := take(r.TargetLogStart)
		c.offset = proof.LogStart(r.TargetLog())
		return c, nil
	case fallback == plan.FallbackLatest:
		return take(r.TargetLogEnd), nil
	case isTimestamp && t.OffsetAtTimestamp != nil:
		return take(*t.OffsetAtTimestamp), nil
	case isTimestamp:
		return nil, unread(fmt.Sprintf("the first offset of %s-%d at or after %s", r.TargetTopic, r.Partition, formatTime(ms)), cmp.Or(t.Reason, "no response"))
	case fallback == plan.FallbackLeave && t.SourceUnreadReason != "" && r.SourceCommit != nil:
		return nil, unread(translation(), t.SourceUnreadReason)
	case fallback == plan.FallbackLeave:
		return nil, nil
	}
	return nil, &plan.Refusal{
		Code:   codes.Untranslatable,
		Reason: fmt.Sprintf("the offset in %s-%d cannot be translated to %s-%d: %s", r.Topic, r.Partition, r.TargetTopic, r.Partition, why),
		Fix: "Choose a start with --fallback. Its value earliest reads the whole partition again, latest and " +
			"timestamp:TIME skip all earlier records, and leave sets no offset, so that auto.offset.reset applies",
	}
}
