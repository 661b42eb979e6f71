package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// A lost source may have been only the standby of a group that runs on the target. The group's saved offsets are then mere
// translations of its earlier offsets on the target, and committing them could undo a rewind by its owner.

// mayLiveOnTarget reports whether that may be so for a group. saved has the partitions in which it has saved offsets.
func (p *drafter) mayLiveOnTarget(g *groupDraft, saved []rowKey) bool {
	id := g.group.Group
	stay, hasStay := p.sel.Move.stayOf(id) // zero without a move
	hasLeftTarget := stay.hasEnded()
	isRenamed := g.group.TargetGroup != id
	if p.sel.Reverse || hasLeftTarget || isRenamed {
		return false
	}

	topics := lists.Map(saved, func(key rowKey) string { return key.topic })
	isTwoWay := p.sel.Move != nil && p.sel.Move.IsTwoWay
	// An earlier move has brought the group there, and its offsets are set again before it has started.
	if hasStay && !stay.HasRun && !isTwoWay && !p.to.GroupHasConsumed(id) {
		return false
	}
	return standing.MayHaveLostOnlyStandby(p.flow, id, topics, isTwoWay)
}

// withoutAdvance keeps a group that may live on the target at its commit there.
func (d *Draft) withoutAdvance(g *groupDraft, x *rowDraft, c *choice) *choice {
	held := x.heldAtCurrentCommit(c, "the group may live on "+d.to.Alias)
	if held != c {
		g.remark(d.notAdvancedRemark())
	}
	return held
}

// heldAtCurrentCommit lowers a translated offset to the group's commit on the target. The result is only a lower bound, and
// the records in between become possible duplicates. It returns c if that is no higher.
func (x *rowDraft) heldAtCurrentCommit(c *choice, why string) *choice {
	row := x.row
	if row.CurrentCommit == nil || x.override != nil || c.problem != nil {
		return c
	}
	current := row.ClampToTargetLog(row.CurrentCommit.Offset)
	translated := c.offset.Value()
	if translated <= current {
		return c
	}

	held := *c
	held.offset = c.offset.AtMost(current).AsLowerBound()
	held.proposed = current
	held.obstacle = nil // it explained the higher offset
	held.duplicates = 0 // none is certain
	held.maxDuplicates = c.maxDuplicates + translated - current
	held.skipped = min(c.skipped, current-row.TargetLogStart)
	held.evidence = fmt.Sprintf("not advanced to %d, because %s", translated, why)
	if c.verdict != exactness.Unverified {
		held.verdict = exactness.LowerBound
	}
	if c.bound != nil {
		held.bound = &[2]int64{min(current, c.bound[0]), c.bound[1]}
	}
	return &held
}
