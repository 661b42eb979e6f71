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
	// isStoredHold is set if the offset had already been lowered when the state file was saved. The duplicates that
	// this causes were reported then, so --max-duplicates does not refuse the offset now.
	isStoredHold bool
	// leftBehind is set if the obstacle is, or was until the operator chose to pass it, what a failover has left behind.
	leftBehind *plan.LeftBehind
	// problem is set if no offset may be committed. The other fields then only describe the case.
	problem problem

	basis       plan.TranslationMethod
	verdict     exactness.Verdict
	evidence    string
	notCompared string        // why comparing records did not give the offset
	bound       *[2]int64     // the lowest and highest possible translation; may be nil
	sync        *plan.SyncRef // the offset sync that the translation used; may be nil

	duplicates, maxDuplicates     int64
	skipped                       int64
	acceptedSkips                 int64  // the part of skipped that needs no --allow-skip
	skippedIsAtMost               string // why skipped is only an upper bound; "" if it is exact
	deletedOnTarget, unreplicated int64
}

// uncheckedChoice returns a choice for an offset that was not checked, so that it may skip any record below it. doubt
// says why the number of skipped records is only an upper bound.
func uncheckedChoice(row *plan.Row, basis plan.TranslationMethod, offset int64, doubt string) *choice {
	clamped := row.ClampToTargetLog(offset)
	return &choice{
		offset:          proof.Unchecked(clamped),
		proposed:        offset,
		basis:           basis,
		verdict:         exactness.Unverified,
		skipped:         clamped - row.TargetLogStart,
		skippedIsAtMost: doubt,
		maxDuplicates:   row.TargetLogEnd - clamped,
	}
}

// assumesNothing reports whether the offset is known to skip no record: its evidence level is proved or bounded.
func (c *choice) assumesNothing() bool { return !c.offset.Grade().IsAssumedOrUnverified() }

// mayBeRaisedTo reports whether a higher offset may replace c's. It may not if c is refused, or was lowered on purpose.
func (c *choice) mayBeRaisedTo(offset int64) bool {
	return c.obstacle == nil && c.problem == nil && c.offset.Value() < offset
}

// lowerTo replaces the offset by a lower one that skips no record. obstacle gives the reason, and the duplicates
// between the two offsets; only these are certain. c must have bounds.
func (c *choice) lowerTo(safe proof.Offset, obstacle *account.Obstacle) {
	c.offset = safe
	c.proposed = safe.Value()
	c.obstacle = obstacle
	c.verdict = exactness.LowerBound
	c.bound = &[2]int64{safe.Value(), c.bound[1]}
	c.duplicates = obstacle.Duplicates.Min
	c.maxDuplicates = c.maxDuplicates + obstacle.Duplicates.Max
	c.evidence = search.DescribeObstacle(obstacle) + "; " + c.evidence
}

// fillRow copies a choice into a row, the plan's entry for one group and partition, with the offset clamped to the
// target log. That may raise c.offset too. The row gets no offset if the choice has a problem.
func fillRow(row *plan.Row, c *choice) {
	row.Basis = c.basis
	row.Verdict = c.verdict
	row.Bound = c.bound
	row.Evidence = c.evidence
	row.NotComparedReason = c.notCompared
	row.Duplicates = c.duplicates
	row.MaxDuplicates = c.maxDuplicates
	row.DeletedOnTarget = c.deletedOnTarget
	row.Unreplicated = c.unreplicated
	row.Obstacle = c.obstacle
	row.LeftBehind = c.leftBehind
	row.Sync = c.sync
	row.Skipped = c.skipped
	if c.skipped > 0 && c.skippedIsAtMost != "" {
		row.MarkUnknown("skipped", "at most: "+c.skippedIsAtMost)
	}
	if c.basis == plan.ByFile {
		row.SourceOrigin = plan.FromFile
	}

	if c.problem != nil {
		row.Grade = c.offset.Grade()
		return
	}

	if c.offset.Value() < row.TargetLogStart {
		c.offset = proof.LogStart(row.TargetLog())
	}
	row.SetOffset(c.offset.AtMost(row.TargetLogEnd))
	if c.proposed < row.TargetLogStart {
		row.DeletedOnTarget = max(row.DeletedOnTarget, row.TargetLogStart-c.proposed)
	}
	row.ClampNote = describeClamp(row, c.proposed)

	// The upper bound on duplicates need not exceed the number of records that are left to read.
	remaining := row.TargetLogEnd - *row.TargetOffset
	row.MaxDuplicates = max(row.Duplicates, min(row.MaxDuplicates, remaining))
}
