package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// misplacement says whether records that are missing from x's target partition were found in another partition.
func (x *rowDraft) misplacement(answers []TranslationResult) search.OtherPartitionSearchResult {
	if x.lookupIndex < 0 || x.lookupIndex >= len(answers) || answers[x.lookupIndex].RecordMatch == nil {
		return search.NotFoundInOtherPartition
	}
	return answers[x.lookupIndex].RecordMatch.Misplaced
}

// refuseIfRecordsMoved refuses offsets that were translated partition by partition although some of the topic's records were replicated to
// a different partition. The follow command may have cached such offsets.
func (g *groupDraft) refuseIfRecordsMoved(answers []TranslationResult) {
	hasStrays := map[string]bool{}
	for _, x := range g.rows {
		if x.misplacement(answers) == search.FoundInOtherPartition {
			hasStrays[x.row.Topic] = true
		}
	}
	for _, x := range g.rows {
		if hasStrays[x.row.Topic] && x.refusal == nil && x.override == nil && x.misplacement(answers) != search.FoundInOtherPartition {
			x.refusal = &plan.Refusal{
				Code:   codes.Untranslatable,
				Slug:   slugs.RecordsMoved,
				Topics: []string{x.row.Topic},
				Reason: fmt.Sprintf("unconsumed records of %s were replicated to a different partition, and may be skipped in %s-%d", x.row.Topic, x.row.TargetTopic, x.row.Partition),
				Fix:    "migrate the group with mm2doctor translate, which translates all partitions together",
			}
		}
	}
}

// fromPossiblyMoved handles an offset that would skip records if the replicator has moved any to another partition. It
// accepts the offset with --allow-skip, and refuses it otherwise. It returns nil if --fallback or --from-file decides
// instead, or if a read has failed.
func (d *Draft) fromPossiblyMoved(x *rowDraft, t *TranslationResult) *choice {
	r, found := x.row, t.RecordMatch
	if t.Failure != nil || d.sel.Options.Fallback != plan.NoFallback || x.override != nil {
		return nil
	}
	if !d.sel.Options.AllowSkip {
		return &choice{refusal: &plan.Refusal{
			Code:   codes.Untranslatable,
			Slug:   slugs.RecordsMayHaveMoved,
			Reason: fmt.Sprintf("%s-%d: %s", r.Topic, r.Partition, found.Reason),
			Fix:    "if mm2doctor compare finds no moved records, --allow-skip accepts the offsets that were found; --fallback earliest reprocesses the whole partition",
		}}
	}
	c := uncheckedChoice(r, plan.ByRecords, found.Offset, "records may have been replicated to a different partition")
	c.evidence, c.bound, c.maxDuplicates = found.Reason, &[2]int64{r.TargetLogStart, found.High}, found.MaxDuplicates
	return c
}
