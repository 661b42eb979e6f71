package cutover

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// isResident reports whether a group lives on the move's target, or on both clusters by design.
//
// The input may have no enabled flow in the move's direction, as on the way back. Only the opposite flow is then left,
// and it is asked only whether the group runs on both clusters.
func (r *route) isResident(group string) bool {
	f := r.forwardFlow()
	if f == nil {
		return r.pair.runsOnBothByDesign(group)
	}
	return r.pair.showsHomes && residence.IsResident(f, group, r.isSourceLost())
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
		if r.isResident(id) && !sortedContains(moving, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func (r *route) describeResidents(ids []string) string {
	return planner.DescribeResidents(r.forwardFlow(), ids, r.isSourceLost())
}

// noteResidents names the groups that the move leaves out, and those that run away from their home, in
// ready.Notes. It also sets ready.Residents.
func (r *route) noteResidents(ready *Readiness, view *sourceView) {
	ids := r.leftOutResidents(view, ready.Groups)
	ready.Residents = ids
	if len(ids) > 0 {
		ready.Notes = append(ready.Notes, r.describeResidents(ids))
	}
	if f := r.forwardFlow(); f != nil {
		if away := planner.DescribeGroupsAway(f, slices.Concat(ready.Groups, ids)); away != nil {
			ready.note(away.Message)
		}
	}
}

// withResidents adds the groups that live on the target to an error that says that no group is left to move.
func (r *route) withResidents(err error, view *sourceView) error {
	ids := r.leftOutResidents(view, nil)
	if len(ids) > 0 && errors.Is(err, errNoGroupLeft) {
		return refusef("%w: %s", errNoGroupLeft, r.describeResidents(ids))
	}
	return err
}

// addSurvivors adds the target's own groups to what is known of a lost source, so that --exclude-group can name them.
func (r *route) addSurvivors(view *sourceView) {
	if !r.mayLeaveOutResidents() {
		return
	}
	for _, id := range planner.Survivors(r.forwardFlow()) {
		view.topicsOf[id] = []string{}
	}
}
