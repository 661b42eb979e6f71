package planner

import (
	"fmt"
	"slices"
)

// rewindsOnlyStandby reports whether a failover would lower an offset that no consumer has committed. follow or
// MirrorMaker 2 wrote it after the last offset that is known, and without the source it cannot be verified.
func (d *Draft) rewindsOnlyStandby(g *groupDraft, x *rowDraft) bool {
	row, id := x.row, g.group.TargetGroup
	isRewind := row.CurrentCommit != nil && *row.TargetOffset < row.CurrentCommit.Offset
	if !isRewind || !d.sel.SourceLost || x.override != nil || g.mayLiveOnTarget || g.isShare {
		return false
	}
	_, hasStayed := d.sel.Move.stayOf(g.group.Group)
	wasSeenThere := d.sel.State != nil && slices.Contains(d.sel.State.UsedOnTarget, g.group.Group)
	isDescribed := g.target != nil && g.target.State.Known()
	return isDescribed && !hasStayed && !wasSeenThere && !d.to.GroupHasConsumed(id)
}

// noteStandbyRewind marks such a row. The group may have consumed up to the higher offset on the source, so the
// difference counts as duplicates. isAllowed is set for a move, if that is within the budget.
func (d *Draft) noteStandbyRewind(g *groupDraft, x *rowDraft) (isAllowed bool) {
	if !d.rewindsOnlyStandby(g, x) {
		return false
	}
	row := x.row
	distance := row.ClampToTargetLog(row.CurrentCommit.Offset) - *row.TargetOffset
	row.RewindsOnlyStandby = true
	if d.sel.Move == nil {
		return false
	}
	row.MaxDuplicates = max(row.MaxDuplicates, distance)
	return distance <= d.sel.Options.DuplicatesLimit()
}

func (d *Draft) standbyRewindAdvice() string {
	return fmt.Sprintf("Add --allow-rewind. The group has had no members on %s, so its offset there comes from follow or "+
		"MirrorMaker 2, and cannot be verified without %s. The lower offset only causes duplicates", d.to.Alias, d.from.Alias)
}
