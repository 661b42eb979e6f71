package causes

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/accuracy"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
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

// staleRows returns one row for each of staleOffsets.
func (j *rowJudge) staleRows() (rows []Row) {
	causes, doubts := map[string]*candidate{}, map[string]*candidate{}
	for _, c := range j.candidates {
		switch {
		case c.subject.Flow != j.flow || c.finding.Code != codes.WouldSkipRecords:
		case c.finding.Kind == accuracy.KindWithoutCommit:
			causes[c.subject.Group] = c.rootCause()
		case c.finding.Kind == accuracy.KindMayHaveExpired:
			doubts[c.subject.Group] = c.rootCause()
		}
	}
	for _, stale := range staleOffsets(j.flow) {
		decision := stale.Decide()
		r := rulingOfFacts(decision.Assessment)
		switch cause, doubt := causes[stale.Row.Group], doubts[stale.Row.Group]; {
		case decision.IsFault() && cause != nil:
			r = rulingByCause(decision.Assessment, cause, j.severityOf(cause))
		case stale.Effect == uncommitted.SkipsUnlessExpired && doubt != nil:
			r = rulingByCause(decision.Assessment, doubt, j.severityOf(doubt))
		}
		rows = append(rows, j.newRow(stale.Row, decision, r))
	}
	return rows
}
