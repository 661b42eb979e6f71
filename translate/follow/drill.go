package follow

import (
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// follow leaves a group alone during a drill, and while it is open whether the group's last move was one. Its offsets are
// still translated, so that the state file stays current.

// forgetTestConsumers keeps the commits of a drill from being taken for those of a failover.
func (g *group) forgetTestConsumers() {
	g.hasFailedOver, g.usedOnTarget, g.consumedAt = false, false, time.Time{}
	clear(g.foreign)
}

// explainEarlierMembers must follow the group's evaluation. The target remembers that a group has had members, but not when.
// If they have left nothing that follow would not write, a recorded drill explains them. The group would otherwise count
// as moved when Kafka expires it there, which it does a week after the drill, whatever was committed since.
func (f *Follower) explainEarlierMembers(g *group) {
	if !g.hadMembersBeforeStart {
		return
	}
	g.hadMembersBeforeStart = false
	isAboveTranslation := func(t translation) bool { return !t.isCurrent || g.targetOffsets(t.to())[0] > t.Target }
	wasDrilled := f.pair != nil && f.pair.Drills.On(f.pair.Target, g.id) != nil
	if wasDrilled && !g.hasFailedOver && !slices.ContainsFunc(g.translations, isAboveTranslation) {
		g.usedOnTarget = false
	}
}

// drillStatus returns the status of a group that is in a drill, or whose last move is unconfirmed.
func drillStatus(v *flow.Flow, group string) GroupStatus {
	if drill := v.Drills.Of(group); drill.IsUnderWay() {
		return GroupStatus{
			State:  StateInUseOnTarget,
			Code:   codes.DrillUnderWay,
			Reason: fmt.Sprintf("it is in a drill on %s, so it is left unchanged", drill.Standby),
			Fix:    "after the test, end the drill: " + repair.EndDrillCommand(v, drill),
		}
	}
	move := v.Moves.UnconfirmedMoveOf(group)
	reason := fmt.Sprintf("wave %s failed it over to %q, and nothing shows yet that this was no drill", move.Wave, move.To)
	if move.IsDisputed() {
		reason = standing.DescribeDispute(move)
	}
	return GroupStatus{
		State:  StateRefused,
		Code:   codes.MoveDisputed,
		Reason: reason + ", so it is left unchanged",
		Fix: fmt.Sprintf("if that move was a drill: %s; if it was real: %s",
			repair.EndMoveAsDrillCommand(v, move.Wave), repair.ConfirmMoveCommand(v, move.Wave)),
	}
}
