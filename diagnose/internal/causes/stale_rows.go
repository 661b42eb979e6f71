package causes

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/accuracy"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/uncommitted"
)

// staleOffsets returns the partitions in which a group has no commit on the source, and a target offset that may skip
// records, or no target partition.
func staleOffsets(f *flow.Flow) (stale []outcome.Uncommitted) {
	byGroup := outcome.UncommittedOf(f)
	for _, group := range slices.Sorted(maps.Keys(byGroup)) {
		for _, u := range byGroup[group] {
			if u.HasOutcome() {
				stale = append(stale, u)
			}
		}
	}
	return stale
}

// buildStaleRows writes the result of each of staleOffsets to the first elements of into.
func (e *Explainer) buildStaleRows(f *flow.Flow, into []finding.PartitionResult) (rows []Row) {
	causes, doubts := map[string]*candidate{}, map[string]*candidate{}
	for _, c := range e.candidates {
		switch {
		case c.subject.Flow != f || c.finding.Code != codes.WouldSkipRecords:
		case c.finding.Kind == accuracy.KindWithoutCommit:
			causes[c.subject.Group] = c.rootCause()
		case c.finding.Kind == accuracy.KindMayHaveExpired:
			doubts[c.subject.Group] = c.rootCause()
		}
	}
	usual := map[string]string{"exact": notCompared}
	for i, stale := range staleOffsets(f) {
		decision := stale.Decide()
		a, row := decision.Assessment, &into[i]
		*row = baseRow(f, stale.Row, a, usual)
		switch cause := causes[row.Group]; {
		case decision.IsFault() && cause != nil:
			attachCause(row, a, cause)
		case stale.Effect == uncommitted.SkipsUnlessExpired && doubts[row.Group] != nil:
			attachCause(row, a, doubts[row.Group])
		case a.Status == finding.PartitionUnknown:
			e.recordUnknownRow(f, stale.Row, a)
		}
		setOutcome(row, decision)
		rows = append(rows, Row{Result: row, Partition: stale.Row, Stage: a.Stage})
	}
	return rows
}
