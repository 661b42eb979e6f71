package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storedDuplicates returns the maximum number of duplicates for a translation from the state file. Older files lack this number. For them,
// all records up to the target's log end count, unless the translation is exact.
func storedDuplicates(s *statefile.Entry, targetEnd int64) int64 {
	if s.Level == "" && !s.IsExact() {
		return targetEnd - s.Target
	}
	return s.MaxDuplicates
}

// possibleRepeats returns how many duplicates to add to the estimate from offset syncs, in case records were replicated twice.
func (d *Draft) possibleRepeats(r *plan.Row, t *TranslationResult, c *choice) int64 {
	switch b := t.SyncBounds; {
	case b == nil || c.basis == plan.ByState && c.verdict != exactness.LowerBound && !b.IsReplicatedAgain:
		return 0
	case t.mayRepeatAboveRange():
		return r.TargetLogEnd
	case b.SnapshotTime > 0 && d.sel.SavedSnapshot != nil: // records appended after the saved snapshot are unknown
		return max(0, r.TargetLogEnd-max(0, logEndOffset(d.capturedTarget(), r.TargetTopic, r.Partition)))
	}
	return 0
}

// rewindCost returns a sentence, to append to a refusal, on how many duplicates a rewind would cause. It returns "" unless the translated
// offset is only a lower bound.
func (x *rowDraft) rewindCost() string {
	r := x.row
	isLowerBound := r.Basis == plan.ByFallback || r.Bound != nil && r.Bound[0] < r.Bound[1]
	if !isLowerBound || x.override != nil {
		return ""
	}
	return fmt.Sprintf(". %d is only a lower bound: rewinding causes %d to %d duplicates in this partition%s", *r.TargetOffset, r.Duplicates, r.MaxDuplicates, x.owner.replayWarning())
}

// replayWarning returns a clause, to append to a message about duplicates, on their effect on a Kafka Streams
// application. It returns "" for other groups.
func (g *groupDraft) replayWarning() string {
	if !g.isStreams {
		return ""
	}
	return ", and Kafka Streams replays its input and repartition topics into the state stores, so that aggregates count records twice"
}
