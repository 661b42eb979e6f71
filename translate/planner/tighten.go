package planner

import (
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// tighten narrows the bounds of c, a candidate for the target offset that is not based on compared records, and updates
// the estimates of duplicates and skipped records. Checkpoints of MirrorMaker 2 3.4.1 or later raise the lower bound;
// the state file's translations of later offsets reduce the upper bound. For example, a checkpoint at 140 and a later
// offset that was translated to 170 narrow [100, 200] to [140, 170].
func (d *Draft) tighten(x *rowDraft, t *TranslationResult, c *choice) *choice {
	row := x.row
	isRange := c.bound[0] < c.bound[1]
	if isRange && c.verdict != exactness.Unverified && c.obstacle == nil {
		if above := d.storedUpperBound(x); above != nil && above.Target >= c.proposed {
			c.bound[1] = min(c.bound[1], above.Target)
		}
		c = d.raisedByCheckpoint(x, t, c)
		c.maxDuplicates = min(c.maxDuplicates, c.bound[1]-c.proposed)
	}

	repeats := d.possibleRepeats(row, t, c)
	c.maxDuplicates += repeats

	// Estimate from the new bounds what would happen if the group kept its current commit.
	low, high := row.ClampToTargetLog(c.bound[0]), row.ClampToTargetLog(c.bound[1])
	if impact := row.CurrentImpact; impact != nil && !impact.IsExact {
		current := row.ClampToTargetLog(impact.Offset)
		duplicates := max(0, high-current) + repeats
		impact.Duplicates = min(duplicates, row.TargetLogEnd-current)
		impact.Skipped = max(0, current-low)
	}
	return c
}

// raisedByCheckpoint returns c with the offset of a checkpoint, if that is higher, within c's bounds and skips no
// record. A checkpoint that is only assumed to skip nothing is ignored in two cases: with --require-proof, and if it
// has advanced further beyond the state file's translation than the group has advanced on the source.
func (d *Draft) raisedByCheckpoint(x *rowDraft, t *TranslationResult, c *choice) *choice {
	checkpoint := d.lowerBoundCheckpoint(x, t)
	if checkpoint == nil || checkpoint.Downstream <= c.proposed || checkpoint.Downstream > c.bound[1] {
		return c
	}

	raised := *c
	raised.proposed = checkpoint.Downstream
	raised.basis = plan.ByCheckpoint
	raised.bound = &[2]int64{checkpoint.Downstream, c.bound[1]}
	d.withCheckedOffset(x, t, &raised)

	isDoubtful := !raised.assumesNothing() && d.advancesBeyondStored(x, t, raised.proposed)
	if raised.obstacle != nil || isDoubtful || d.sel.Options.LacksRequiredProof(raised.offset.Grade()) {
		return c
	}

	raised.evidence += "; " + d.describeCheckpoint(checkpoint) + ", gives a tighter bound"
	if checkpoint.Group == x.groupID() {
		raised.sync = nil
	} else {
		raised.basis = c.basis
	}
	return &raised
}

// storedUpperBound returns the state file's lowest exact translation of x's source offset or a later one, or nil.
func (d *Draft) storedUpperBound(x *rowDraft) *statefile.Entry {
	row := x.row
	if d.sel.Reverse || row.SourceCommit == nil {
		return nil
	}

	offsets := d.storedOffsetsOf(x)
	first := offsets.firstAbove(row.SourceOffset() - 1)
	switch lowest := offsets.lowest[first]; {
	case lowest == nil || d.hasNoUsableEntry(offsets, row):
		return nil
	case !d.isNewerThanRow(lowest, row):
		return lowest
	}

	// The lowest entry was saved after the source offset was read, so search the entries that are old enough.
	var lowestOfOlder *statefile.Entry
	for _, entry := range offsets.stored[first:] {
		if !d.isNewerThanRow(entry, row) {
			lowestOfOlder = tighterUpperBound(lowestOfOlder, entry)
		}
	}
	return lowestOfOlder
}

// possibleRepeats returns how many duplicates to add to the estimate from offset syncs, in case records were replicated
// twice.
func (d *Draft) possibleRepeats(row *plan.Row, t *TranslationResult, c *choice) int64 {
	wereCounted := c.basis == plan.ByState && c.verdict != exactness.LowerBound
	switch bounds := t.SyncBounds; {
	case bounds == nil, wereCounted && !bounds.IsReplicatedAgain:
		return 0
	case t.mayRepeatAboveRange():
		return row.TargetLogEnd // any record may repeat; the sum is later capped at the records that remain
	case bounds.SnapshotTime > 0 && d.sel.SavedSnapshot != nil: // records appended after the saved snapshot are unknown
		savedEnd := max(0, logEndOffset(d.capturedTarget(), row.TargetTopic, row.Partition))
		return max(0, row.TargetLogEnd-savedEnd)
	}
	return 0
}
