package cutover

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// isResident reports whether a group is a resident: one that already runs on the move's target, or on both clusters by
// design, and so need not be moved.
//
// In a failback, the input may have no enabled flow in the move's direction. Only groups that run on both clusters by
// design are then recognized, through the opposite flow.
func (r *route) isResident(group string) bool {
	f := r.forwardFlow()
	if f == nil {
		return r.pair.runsOnBothByDesign(group)
	}
	if !r.pair.showsHomes || !residence.IsResident(f, group, r.isSourceLost()) {
		return false
	}
	isAssignedThere := residence.Of(f, group).Assigned.Home.Includes(residence.OnTarget)
	return isAssignedThere || !r.runsOnlyOtherParts(f.Target, group, flow.LookupGroup(f.Dst, group).OrZero().Subscriptions)
}

// mayLeaveOutResidents reports whether the move chooses its groups without --group, and has a flow in its direction
// by which to tell where they live.
func (r *route) mayLeaveOutResidents() bool {
	return r.forwardFlow() != nil && len(r.wave.Selection.Groups) == 0
}

// leftOutResidents returns the groups that a move without --group leaves out because they live on the target, sorted.
func (r *route) leftOutResidents(view *sourceView, moving []string) (ids []string) {
	if !r.mayLeaveOutResidents() {
		return nil
	}
	for id := range view.topicsOf {
		if r.isResident(id) && !sorted.Contains(moving, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// describeResidents returns the text that tells the operator why these groups are not moved.
func (r *route) describeResidents(ids []string) string {
	return planner.DescribeResidents(r.forwardFlow(), ids, r.isSourceLost())
}

// unmovedResidents returns the residents that a report names as left out.
func (r *route) unmovedResidents(view *sourceView, moving []string) []string {
	return slices.DeleteFunc(r.leftOutResidents(view, moving), func(id string) bool { return r.keepsOffsetsOfThisWave(id) })
}

// residentsNotes returns a note on the residents that the move leaves out. Another note names the groups that run on a cluster
// other than their usual one, as in a failover drill.
func (r *route) residentsNotes(moving, residents []string) (notes []string) {
	if len(residents) > 0 {
		notes = append(notes, r.describeResidents(residents))
	}
	if f := r.forwardFlow(); f != nil {
		if away := planner.DescribeGroupsAway(f, slices.Concat(moving, residents)); away != nil {
			notes = append(notes, away.Message)
		}
	}
	return notes
}

// keepsOffsetsOfThisWave reports whether a run that sets offsets again passes over a group only because the wave has already
// moved it. Such a group need not have been started yet.
func (r *route) keepsOffsetsOfThisWave(group string) bool {
	last, hasMoved := r.history.LastArrival(group)
	return r.movesAgain && hasMoved && last.Wave == r.wave
}

// withResidents adds the groups that live on the target to an error that says that no group is left to move.
func (r *route) withResidents(err error, view *sourceView) error {
	ids := r.leftOutResidents(view, nil)
	if len(ids) > 0 && errors.Is(err, errNoGroupLeft) {
		return refusef("%w: %s", errNoGroupLeft, r.describeResidents(ids))
	}
	return err
}

// addSurvivors adds the survivors to view, which lists the groups of a lost source. Survivors are residents of the
// target that consume a topic of that source. The state file may lack them, and --exclude-group must be able to name
// them.
func (r *route) addSurvivors(view *sourceView) {
	if !r.mayLeaveOutResidents() {
		return
	}
	for _, id := range filter(planner.Survivors(r.forwardFlow()), r.isResident) {
		view.topicsOf[id] = []string{}
	}
}
