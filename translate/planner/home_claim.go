package planner

import "github.com/mm2doctor/mm2doctor/internal/flow/residence"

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
func (in *inputs) claimToTarget(g *groupDraft) (homeClaim, residence.Residence) {
	// A wave is the operator's word that its groups have yet to arrive.
	if in.sel.Move != nil || g.group.TargetGroup != g.group.Group {
		return noClaim, residence.Residence{}
	}
	home, target := residence.Of(in.flow, g.group.Group), residence.OnTarget
	if in.sel.Reverse {
		target = residence.OnSource
	}
	isRecordedThere := home.Assigned == residence.Assignment{Home: target, By: residence.History}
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
