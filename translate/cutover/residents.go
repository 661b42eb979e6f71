package cutover

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// isResident reports whether a group lives on the move's target, or on both clusters by design.
func (r *route) isResident(group string) bool {
	f := r.forwardFlow()
	if f == nil {
		return r.pair.runsOnBothByDesign(group)
	}
	return r.pair.showsHomes && residence.IsResident(f, group, r.isSourceLost())
}

// leftOutResidents returns the groups that a move without --group leaves out because they live on the target, and a
// note that names them.
func (r *route) leftOutResidents(view *sourceView, moving []string) (ids, notes []string) {
	f := r.forwardFlow()
	if f == nil || len(r.wave.Selection.Groups) > 0 {
		return nil, nil
	}
	for id := range view.topicsOf {
		if r.isResident(id) && !sortedContains(moving, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	if len(ids) > 0 {
		notes = append(notes, planner.DescribeResidents(f, ids, r.isSourceLost()))
	}
	return ids, notes
}

// noteResidents names the groups that the move leaves out, and those that run away from their home.
func (r *route) noteResidents(ready *Readiness, view *sourceView) {
	ids, notes := r.leftOutResidents(view, ready.Groups)
	ready.Residents = ids
	ready.Notes = append(ready.Notes, notes...)
	if f := r.forwardFlow(); f != nil {
		if away := planner.DescribeGroupsAway(f, slices.Concat(ready.Groups, ids)); away != nil {
			ready.note(away.Message)
		}
	}
}

// withResidents adds the groups that live on the target to an error that says that no group is left to move.
func (r *route) withResidents(err error, view *sourceView) error {
	if _, notes := r.leftOutResidents(view, nil); len(notes) > 0 && errors.Is(err, errNoGroupLeft) {
		return refusef("%w: %s", errNoGroupLeft, notes[0])
	}
	return err
}

// addSurvivors adds the target's own groups to what is known of a lost source, so that --exclude-group can name them.
func (r *route) addSurvivors(view *sourceView) {
	if f := r.forwardFlow(); f != nil && len(r.wave.Selection.Groups) == 0 {
		for _, id := range planner.Survivors(f) {
			view.topicsOf[id] = []string{}
		}
	}
}
