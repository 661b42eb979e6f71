package planner

import "github.com/mm2doctor/mm2doctor/internal/flow/standing"

// homeClaim is the evidence that the target is a group's home: the cluster on which it normally runs. Advice to stop or
// rewind the group there must then come with a warning.
type homeClaim int

const (
	noClaim           homeClaim = iota
	mayHaveMovedThere           // only the clusters suggest it
	assignedThere               // by a declaration or by the history
	movedThere                  // according to the history, and it does not run elsewhere
)

// claimToTarget returns that evidence, and all that is known of where the group lives.
func (in *inputs) claimToTarget(g *groupDraft) (homeClaim, standing.Residence) {
	// A wave is the operator's word that its groups have yet to arrive.
	if in.sel.Move != nil || g.group.TargetGroup != g.group.Group {
		return noClaim, standing.Residence{}
	}
	home, target := standing.GroupOf(in.flow, g.group.Group).Residence, standing.OnTarget
	if in.sel.Reverse {
		target = standing.OnSource
	}
	isRecordedThere := home.Assigned == standing.Assignment{Home: target, By: standing.History}
	switch {
	case isRecordedThere && !home.IsAway():
		return movedThere, home
	case home.Assigned.Home.Includes(target):
		return assignedThere, home
	case !in.sel.Reverse && home.MayBelongOnTarget():
		return mayHaveMovedThere, home
	}
	return noClaim, home
}
