package planner

import (
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// These problems come from a replicator that writes records to another partition than the one that they came from.
type (
	// The offset would skip records if any were written to another partition, which could not be ruled out.
	mayBeMisplaced struct {
		*rowDraft
		evidence string
	}
	misplacedSibling struct{ *rowDraft }       // records of another partition of the topic are misplaced
	misplacedRecords struct{ topics []string } // a warning: the offsets allow for it
)

// isMisplaced reports whether records that are missing from the row's target partition were found in another one.
func (x *rowDraft) isMisplaced(answers []TranslationResult) bool {
	found := x.answerIn(answers).RecordMatch
	return found != nil && found.Misplaced == search.FoundInOtherPartition
}

// refuseIfRecordsMoved refuses a group's offsets that were translated partition by partition, if the result for another
// partition of the topic shows that records change partitions. The follow command may have cached such offsets before
// that was known.
func (g *groupDraft) refuseIfRecordsMoved(answers []TranslationResult) {
	hasMisplaced := map[string]bool{}
	for _, x := range g.rows {
		if x.isMisplaced(answers) {
			hasMisplaced[x.row.Topic] = true
		}
	}
	for _, x := range g.rows {
		usesTranslation := x.problem == nil && x.override == nil
		if hasMisplaced[x.row.Topic] && usesTranslation && !x.isMisplaced(answers) {
			x.problem = misplacedSibling{x}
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
		return &choice{problem: mayBeMisplaced{x, found.Reason}}
	}
	c := uncheckedChoice(r, plan.ByRecords, found.Offset, "records may have been replicated to a different partition")
	c.evidence = found.Reason
	c.bound = &[2]int64{r.TargetLogStart, found.High}
	c.maxDuplicates = found.MaxDuplicates
	return c
}

// reportMisplacedRecords warns of the topics that have accepted offsets, and records replicated to another partition.
func (d *Draft) reportMisplacedRecords(answers []TranslationResult) {
	var topics []string
	for x := range d.acceptedRows {
		if x.isMisplaced(answers) {
			topics = append(topics, x.row.Topic)
		}
	}
	if len(topics) > 0 {
		d.warn(misplacedRecords{topics})
	}
}
