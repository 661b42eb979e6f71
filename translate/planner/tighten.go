package planner

import (
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// tighten narrows the bounds of a translation that is not based on compared records. Checkpoints of MirrorMaker 2 3.4.1
// or later raise the lower bound; stored translations of later offsets reduce the upper bound.
func (d *Draft) tighten(x *rowDraft, t *TranslationResult, c *choice) *choice {
	r := x.row
	if c.bound[0] < c.bound[1] && c.verdict != exactness.Unverified && c.obstacle == nil {
		if above := d.storedUpperBound(x); above != nil && above.Target >= c.proposed {
			c.bound[1] = min(c.bound[1], above.Target)
		}
		c = d.raisedByCheckpoint(x, t, c)
		c.maxDuplicates = min(c.maxDuplicates, c.bound[1]-c.proposed)
	}
	repeats := d.possibleRepeats(r, t, c)
	c.maxDuplicates += repeats
	low, high := r.ClampToTargetLog(c.bound[0]), r.ClampToTargetLog(c.bound[1])
	if impact := r.CurrentImpact; impact != nil && !impact.IsExact {
		now := r.ClampToTargetLog(impact.Offset)
		impact.Duplicates = min(max(0, high-now)+repeats, r.TargetLogEnd-now)
		impact.Skipped = max(0, now-low)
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
	raised.proposed, raised.basis = checkpoint.Downstream, plan.ByCheckpoint
	raised.bound = &[2]int64{checkpoint.Downstream, c.bound[1]}
	d.withCheckedOffset(x, t, &raised)
	isDoubtful := !raised.assumesNothing() && d.advancesBeyondStored(x, raised.proposed)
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
	r := x.row
	if d.sel.Reverse || r.SourceCommit == nil {
		return nil
	}
	l := d.storedOffsetsOf(x)
	first := l.firstAbove(r.SourceOffset() - 1)
	switch lowest := l.lowest[first]; {
	case lowest == nil || d.hasNoUsableEntry(l, r):
		return nil
	case !d.isNewerThanRow(lowest, r):
		return lowest
	}
	var lowestOfOlder *statefile.Entry
	for _, s := range l.stored[first:] {
		if !d.isNewerThanRow(s, r) {
			lowestOfOlder = tighterUpperBound(lowestOfOlder, s)
		}
	}
	return lowestOfOlder
}

// possibleRepeats returns how many duplicates to add to the estimate from offset syncs, in case records were replicated
// twice.
func (d *Draft) possibleRepeats(r *plan.Row, t *TranslationResult, c *choice) int64 {
	wereCounted := c.basis == plan.ByState && c.verdict != exactness.LowerBound
	switch b := t.SyncBounds; {
	case b == nil, wereCounted && !b.IsReplicatedAgain:
		return 0
	case t.mayRepeatAboveRange():
		return r.TargetLogEnd
	case b.SnapshotTime > 0 && d.sel.SavedSnapshot != nil: // records appended after the saved snapshot are unknown
		return max(0, r.TargetLogEnd-max(0, logEndOffset(d.capturedTarget(), r.TargetTopic, r.Partition)))
	}
	return 0
}
