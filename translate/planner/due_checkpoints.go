package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// markDueCheckpoints sets Row.DueCheckpoints. MirrorMaker 2 commits the checkpoint that it has at the end of a round, which
// is the present one or its translation of the group's last commit.
func (d *Draft) markDueCheckpoints(g *groupDraft) {
	if !d.maySyncSoon(g) {
		return
	}
	for _, x := range g.rows {
		if checkpoint, exists := x.checkpoint.Value(); exists {
			x.addIfDue(checkpoint.Downstream)
		}
		if x.awaitsCheckpoint() {
			x.addIfDue(*x.row.MM2Offset)
		}
	}
}

// maySyncSoon reports whether a round of group offset sync that includes the group may be under way.
func (d *Draft) maySyncSoon(g *groupDraft) bool {
	if mode := d.syncModeFor(g); mode != syncOn && mode != syncUnknown {
		return false
	}
	runs, _ := activity.StatusOf(d.groupSyncFlow).RunsCheckpoints()
	return runs != tristate.No && !d.cannotSync(g)
}

func (x *rowDraft) addIfDue(checkpoint int64) {
	r := x.row
	if r.Action != plan.ActionCommit || slices.Contains(r.DueCheckpoints, checkpoint) {
		return
	}
	isUncommitted := r.CurrentCommit == nil || r.CurrentCommit.Offset < checkpoint
	if isUncommitted && checkpoint < *r.TargetOffset {
		r.DueCheckpoints = append(r.DueCheckpoints, checkpoint)
	}
}

// awaitsCheckpoint reports whether Row.MM2Offset will be in a checkpoint. MirrorMaker 2 translates only the group's own
// commit, and only under the group's own id.
func (x *rowDraft) awaitsCheckpoint() bool {
	return x.row.MM2Offset != nil && x.row.SourceOrigin == plan.FromCommit && x.groupID() == x.owner.group.TargetGroup
}
