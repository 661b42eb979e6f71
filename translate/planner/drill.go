package planner

import "github.com/mm2doctor/mm2doctor/internal/snapshot"

// What test consumers have read on the standby does not count as consumed. A move rewinds their offsets there, and no plan
// carries them to the cluster on which production runs.

// drillOnTarget returns the recorded drill that has last used a group on the plan's target, or nil.
func (in *inputs) drillOnTarget(g *groupDraft) *snapshot.RecordedDrill {
	return in.flow.Drills.On(in.to.Alias, g.group.TargetGroup)
}

// awaitsTestConsumers reports whether a group's consumers on the target are those of a drill, for which a move waits.
func (in *inputs) awaitsTestConsumers(g *groupDraft) bool {
	return in.sel.Move != nil && in.drillOnTarget(g).IsUnderWay()
}

// mayRewind reports whether the operator has allowed any rewind of a row, with --allow-rewind or by declaring a drill.
func (d *Draft) mayRewind(x *rowDraft) bool {
	return d.sel.Options.AllowRewind || d.awaitsTestConsumers(x.owner)
}

// wouldCarryDrillHome is the problem that a row would raise a group's offset where its production may run, by the
// progress of what may be test consumers.
type wouldCarryDrillHome struct {
	*rowDraft
	disputed *snapshot.UnconfirmedMove // nil for a recorded drill
}

// checkDrillOnSource returns that problem, unless the operator has chosen the offset or allows records to be skipped.
func (d *Draft) checkDrillOnSource(x *rowDraft) problem {
	id, current := x.groupID(), x.row.CurrentCommit
	isRaised := *x.row.TargetOffset > x.row.TargetLogStart && (current == nil || *x.row.TargetOffset > current.Offset)
	isAsked := d.sel.Options.AllowSkip || x.override != nil || x.owner.group.TargetGroup != id
	if !isRaised || isAsked {
		return nil
	}
	if d.flow.Drills.On(d.from.Alias, id).IsUnderWay() {
		return wouldCarryDrillHome{rowDraft: x}
	}
	// A move has had the operator settle the dispute before it plans.
	if move := d.flow.Moves.UnconfirmedMoveOf(id); move.IsDisputed() && move.From == d.to.Alias && d.sel.Move == nil {
		return wouldCarryDrillHome{rowDraft: x, disputed: move}
	}
	return nil
}
