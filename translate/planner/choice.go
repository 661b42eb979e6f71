package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// choice is a candidate for a group's target offset in one partition, with its evidence and its record counts. Each way
// of finding an offset (records, offset syncs, state file, checkpoint, fallback) returns one, and fillRow copies the
// chosen one into the plan.
type choice struct {
	offset proof.Offset
	// proposed is the offset before it was clamped to the target log.
	proposed int64
	// obstacle is set if offset was lowered so that no record is skipped, and says why.
	obstacle *account.Obstacle
	// isStoredHold is set if the state file has the obstacle. It was reported before the disaster, and refuses no group now.
	isStoredHold bool
	// problem is set if no offset may be committed. The other fields then only describe the case.
	problem problem

	basis       plan.TranslationMethod
	verdict     exactness.Verdict
	evidence    string
	notCompared string // why comparing records did not give the offset
	bound       *[2]int64
	sync        *plan.SyncRef

	duplicates, maxDuplicates     int64
	skipped                       int64
	skippedIsAtMost               string // why skipped is only an upper bound; "" if it is exact
	deletedOnTarget, unreplicated int64
}

// uncheckedChoice returns a choice for an offset that was not checked, so that it may skip any record below it. doubt
// says why the number of skipped records is only an upper bound.
func uncheckedChoice(r *plan.Row, basis plan.TranslationMethod, offset int64, doubt string) *choice {
	at := r.ClampToTargetLog(offset)
	return &choice{
		offset:          proof.Unchecked(at),
		proposed:        offset,
		basis:           basis,
		verdict:         exactness.Unverified,
		skipped:         at - r.TargetLogStart,
		skippedIsAtMost: doubt,
		maxDuplicates:   r.TargetLogEnd - at,
	}
}

// assumesNothing reports whether the offset is known to skip no record: its evidence level is proved or bounded.
func (c *choice) assumesNothing() bool { return !c.offset.Grade().IsAssumedOrUnverified() }

func (c *choice) mayBeRaisedTo(offset int64) bool {
	return c.obstacle == nil && c.problem == nil && c.offset.Value() < offset
}

// lowerTo replaces the offset by a lower one that skips no record. o gives the reason, and the duplicates that this
// adds.
func (c *choice) lowerTo(safe proof.Offset, o *account.Obstacle) {
	c.offset = safe
	c.proposed = safe.Value()
	c.obstacle = o
	c.verdict, c.bound = exactness.LowerBound, &[2]int64{safe.Value(), c.bound[1]}
	c.duplicates, c.maxDuplicates = o.Duplicates.Min, c.maxDuplicates+o.Duplicates.Max
	c.evidence = search.DescribeObstacle(o) + "; " + c.evidence
}

// fillRow copies a choice into the row. The row gets no offset if the choice has a problem.
func fillRow(r *plan.Row, c *choice) {
	r.Basis = c.basis
	r.Verdict = c.verdict
	r.Bound = c.bound
	r.Evidence, r.NotComparedReason = c.evidence, c.notCompared
	r.Duplicates, r.MaxDuplicates = c.duplicates, c.maxDuplicates
	r.DeletedOnTarget, r.Unreplicated = c.deletedOnTarget, c.unreplicated
	r.Obstacle, r.Sync = c.obstacle, c.sync
	r.Skipped = c.skipped
	if c.skipped > 0 && c.skippedIsAtMost != "" {
		r.MarkUnknown("skipped", "at most: "+c.skippedIsAtMost)
	}
	if c.basis == plan.ByFile {
		r.SourceOrigin = plan.FromFile
	}
	if c.problem != nil {
		r.Grade = c.offset.Grade()
		return
	}
	if c.offset.Value() < r.TargetLogStart {
		c.offset = proof.LogStart(r.TargetLog())
	}
	r.SetOffset(c.offset.AtMost(r.TargetLogEnd))
	if c.proposed < r.TargetLogStart {
		r.DeletedOnTarget = max(r.DeletedOnTarget, r.TargetLogStart-c.proposed)
	}
	r.ClampNote = describeClamp(r, c.proposed)
	r.MaxDuplicates = max(r.Duplicates, min(r.MaxDuplicates, r.TargetLogEnd-*r.TargetOffset))
}
