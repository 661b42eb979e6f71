package render

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// DescribeLateSync says which groups MirrorMaker 2 may still give a lower offset, and what that would cost.
func DescribeLateSync(s plan.LateSync) string {
	return fmt.Sprintf("MirrorMaker 2 may commit lower checkpoints for %s after the write, if its group offset sync was under way. "+
		"That would cause up to %s", formatIDs(s.Groups), finding.CountWithNoun(int(s.MaxDuplicates), "duplicate"))
}

// lateSyncAdvice introduces the command translate verify, with --after.
const lateSyncAdvice = "To rule that out, run this before you start the consumers. If it fails, set the offsets again:"

// caveatOf returns the warning for an outcome's first line, or "".
func caveatOf(out *apply.Outcome) string {
	if out.Caveat == "" && !out.LateSync.IsZero() {
		return "MirrorMaker 2 may still lower offsets"
	}
	return out.Caveat
}

// noteLateSync explains the upper end of a plan's duplicates. After a write, the outcome does that.
func (t *printer) noteLateSync() {
	if late := t.plan.LateSync((*plan.Group).LateSyncDuplicates); !late.IsZero() && !t.opts.IsBeingApplied {
		t.note(DescribeLateSync(late) + ", which the counts include")
	}
}
