package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// If a topic has the same name on both clusters, a failover leaves a log such as A B u X on the cluster that was lost: u was
// never replicated, and X has come back since. A group that returns has consumed X but not u. It either starts at u, and
// gets X again, or passes u. The number of duplicates grows while the applications run, so the operator chooses with
// --accept, and not with a limit.

type (
	// undecidedLeftBehind is the problem that starting before those records causes more than --max-duplicates.
	undecidedLeftBehind struct{ *rowDraft }
	// readLeftBehind and passedLeftBehind are the warnings about the accepted offsets.
	readLeftBehind   struct{ plan.LeftBehindTotals }
	passedLeftBehind struct{ plan.LeftBehindTotals }
)

// recordedMoves returns what the history says about the two clusters, or nil.
func (in *inputs) recordedMoves() *snapshot.RecordedMoves { return in.flow.Moves }

// withLeftBehind notes in c whether its obstacle is what a failover has left behind. With --accept pass-left-behind, it
// returns the choice above those records.
func (d *Draft) withLeftBehind(x *rowDraft, c *choice) *choice {
	if c.obstacle == nil {
		return c
	}
	c.leftBehind = d.leftBehindAt(x, c)
	isFreeToRead := c.obstacle.Duplicates.Max == 0
	if !d.sel.Options.Accepts(plan.AcceptPassLeftBehind) || !c.canPassLeftBehind() || isFreeToRead {
		return c
	}
	return beyondLeftBehind(c)
}

// leftBehindAt combines what the compared records and the history show of the records at c's lowered offset. It returns
// nil unless a failover has left them behind.
func (d *Draft) leftBehindAt(x *rowDraft, c *choice) *plan.LeftBehind {
	offset, found := c.offset.Value(), c.obstacle.LeftBehind
	left := &plan.LeftBehind{Duplicates: loss.Count(c.obstacle.Duplicates)}
	if found == nil { // an earlier failover, or a flow that is not planned as a failback
		failover := d.recordedMoves().LeftAt(x.To.Cluster, x.To.TopicPartition, offset)
		if failover == nil {
			return nil
		}
		known := failover.RangeIn(x.To.TopicPartition)
		left.Range, left.IsLocated, left.Records, left.Unread = known.Source, known.IsLocated, known.Records, known.From(offset)
		left.IsFromHistory = true
		return left
	}

	left.Range, left.IsLocated = found.Range, found.IsLocated
	left.Records, left.Unread = loss.Count(found.Records), loss.Count(found.Unread)
	if saved := d.lastSavedRange(x); saved != nil && saved.Source.Intersect(found.Range).Len() > 0 {
		hasAll := found.IsLocated && found.Range.End <= saved.Source.End && !x.Syncs.Topics.IsCompacted
		left.Records = narrowed(left.Records, saved.From(found.Range.Start), hasAll)
		left.Unread = narrowed(left.Unread, saved.From(offset), hasAll)
	}
	return left
}

// narrowed tightens a count by that of an export, which hasAll of the records or only some.
func narrowed(count, saved loss.Count, hasAll bool) loss.Count {
	count.Min = max(count.Min, min(saved.Min, count.Max))
	if hasAll {
		count.Max = max(count.Min, min(count.Max, saved.Max))
	}
	return count
}

// lastSavedRange returns what the export of the last failover has of the row's target partition, or nil.
func (d *Draft) lastSavedRange(x *rowDraft) *snapshot.LeftRange {
	failovers := d.recordedMoves().LeftOn(x.To.Cluster, x.To.TopicPartition)
	if len(failovers) == 0 {
		return nil
	}
	if last := failovers[len(failovers)-1].RangeIn(x.To.TopicPartition); (last.IsSaved || last.WasSaved) && !last.StaysBehind {
		return last
	}
	return nil
}

// endWhenLost returns an offset of the target beyond which no group can have read before that cluster was lost.
func (d *Draft) endWhenLost(x *rowDraft) int64 {
	end := x.row.TargetLogEnd
	if left := x.row.LeftBehind; left != nil && !left.IsFromHistory {
		return min(left.Range.End, end)
	}
	// The export of a compacted topic may end below the log, since it leaves out superseded records.
	if saved := d.lastSavedRange(x); saved != nil && x.Syncs.Topics.Failover.HasHappened && !x.Syncs.Topics.IsCompacted {
		return min(saved.Source.End, end)
	}
	return end
}

// canPassLeftBehind reports whether c was lowered for records that a failover has left behind, and the offset above them is
// known.
func (c *choice) canPassLeftBehind() bool {
	return c.leftBehind != nil && !c.leftBehind.IsPassed && c.obstacle.LeftBehind != nil
}

// readsLeftBehind reports whether the operator has accepted whatever it costs to start at c's offset.
func (d *Draft) readsLeftBehind(c *choice) bool {
	return c.leftBehind != nil && !c.leftBehind.IsPassed && d.sel.Options.Accepts(plan.AcceptReadLeftBehind)
}

// beyondLeftBehind returns the choice that skips the records which the failover has left behind, and no others. It is lower
// than the translation if other records that only the target has lie between them.
func beyondLeftBehind(safe *choice) *choice {
	c, passed := *safe, safe.obstacle.LeftBehind.Passed
	c.leftBehind = new(*safe.leftBehind)
	c.leftBehind.IsPassed = true
	c.offset, c.proposed, c.obstacle = passed.Safe, passed.Safe.Value(), passed.Obstacle
	c.verdict, c.evidence = exactness.Ambiguous, "above the records that the failover left behind"
	c.bound = &[2]int64{c.proposed, safe.obstacle.Proposed}

	var remaining account.Count
	if passed.Obstacle != nil {
		remaining = passed.Obstacle.Duplicates
	}
	c.duplicates, c.maxDuplicates = remaining.Min, safe.maxDuplicates-safe.obstacle.Duplicates.Max+remaining.Max

	unread := c.leftBehind.Unread
	c.skipped, c.acceptedSkips = unread.Max, unread.Max
	if unread.Min < unread.Max {
		c.skippedIsAtMost = notAllCompared
	}
	return &c
}

// reportLeftBehind warns of the offsets that lie before such records, and of those that the operator has chosen to set
// above them. It says nothing while that choice is open.
func (d *Draft) reportLeftBehind() {
	for x := range d.rows {
		if _, isOpen := x.problem.(undecidedLeftBehind); isOpen {
			return
		}
	}

	var read, passed plan.LeftBehindTotals
	for x := range d.acceptedRows {
		switch r := x.row; {
		case r.LeftBehind == nil:
		case !r.LeftBehind.IsPassed:
			read.Add(x.groupID(), r)
		case !r.IsHeldByLeftBehind(): // otherwise --allow-skip has passed them, which has its own warning
			passed.Add(x.groupID(), r)
		}
	}
	if read.Offsets > 0 {
		d.warn(readLeftBehind{read})
	}
	if passed.Offsets > 0 {
		d.warn(passedLeftBehind{passed})
	}
}
