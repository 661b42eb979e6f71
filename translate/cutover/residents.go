package cutover

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// isResident reports whether a group lives on the move's target, or on both clusters by design.
func (r *route) isResident(group string) bool {
	f := r.pair.flows[r.fromInfo.Alias]
	if f == nil {
		return r.pair.runsOnBothByDesign(group)
	}
	return r.pair.showsHomes && residence.IsResident(f, group, r.isSourceLost())
}

// leftOutResidents returns the groups that a move without --group leaves out because they live on the target, and a
// note that names them.
func (r *route) leftOutResidents(view *sourceView, moving []string) (ids, notes []string) {
	f := r.pair.flows[r.fromInfo.Alias]
	if f == nil || len(r.wave.Selection.Groups) > 0 {
		return nil, nil
	}
	for id := range view.topicsOf {
		if r.isResident(id) && !sortedContains(moving, id) {
			ids = append(ids, id)
		}
	}
	if slices.Sort(ids); len(ids) > 0 {
		notes = append(notes, planner.DescribeResidents(f, ids, r.isSourceLost()))
	}
	return ids, notes
}

func (r *route) noteResidents(ready *Readiness, view *sourceView) {
	ids, notes := r.leftOutResidents(view, ready.Groups)
	ready.Residents, ready.Notes = ids, append(ready.Notes, notes...)
	if f := r.pair.flows[r.fromInfo.Alias]; f != nil {
		if away := planner.DescribeGroupsAway(f, slices.Concat(ready.Groups, ids)); away != nil {
			ready.Notes = append(ready.Notes, away.Message)
		}
	}
}

// withResidents names them in an error that says that no group is left.
func (r *route) withResidents(err error, view *sourceView) error {
	if _, notes := r.leftOutResidents(view, nil); len(notes) > 0 && errors.Is(err, errNoGroupLeft) {
		return problem.Errorf(problem.WriteRefused, "%w: %s", errNoGroupLeft, notes[0])
	}
	return err
}

// addSurvivors adds the target's own groups to what is known of a lost source, so that --exclude-group can name them.
func (r *route) addSurvivors(view *sourceView) {
	if f := r.pair.flows[r.fromInfo.Alias]; f != nil && len(r.wave.Selection.Groups) == 0 {
		for _, id := range planner.Survivors(f) {
			view.topicsOf[id] = []string{}
		}
	}
}
