package scope

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// IsResident reports whether a group is a resident: one that already runs on the move's target, or on both clusters by
// design, and so need not be moved.
//
// In a failback, the input may have no enabled flow in the move's direction. Only groups that run on both clusters by
// design are then recognized, through the opposite flow.
func IsResident(s *situation.Situation, group string) bool {
	f := s.ForwardFlow()
	if f == nil {
		return s.RunsOnBothByDesign(group)
	}
	if !s.ShowsHomes || !standing.GroupOf(f, group).IsResident(s.IsSourceLost()) {
		return false
	}
	isAssignedThere := standing.GroupOf(f, group).Assigned.Home.Includes(standing.OnTarget)
	return isAssignedThere || !thirdcluster.RunsOnlyOtherParts(s, f.Target, group, flow.LookupGroup(f.Dst, group).OrZero().Subscriptions)
}

// mayLeaveOutResidents reports whether the move chooses its groups without --group, and has a flow in its direction
// by which to tell where they live.
func mayLeaveOutResidents(s *situation.Situation) bool {
	return s.ForwardFlow() != nil && len(s.Wave.Selection.Groups) == 0
}

// leftOutResidents returns the groups that a move without --group leaves out because they live on the target, sorted.
func leftOutResidents(s *situation.Situation, view *situation.SourceView, moving []string) (ids []string) {
	if !mayLeaveOutResidents(s) {
		return nil
	}
	for id := range view.TopicsOf {
		if IsResident(s, id) && !sorted.Contains(moving, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// UnmovedResidents returns the residents that a report names as left out.
func UnmovedResidents(s *situation.Situation, view *situation.SourceView, moving []string) []string {
	return slices.DeleteFunc(leftOutResidents(s, view, moving), func(id string) bool { return keepsOffsetsOfThisWave(s, id) })
}

// keepsOffsetsOfThisWave reports whether a run that sets offsets again passes over a group only because the wave has already
// moved it. Such a group need not have been started yet.
func keepsOffsetsOfThisWave(s *situation.Situation, group string) bool {
	last, hasMoved := s.History.LastArrival(group)
	return s.MovesAgain && hasMoved && last.Wave == s.Wave
}

// DescribeResidents returns the text that tells the operator why these groups are not moved.
func DescribeResidents(s *situation.Situation, ids []string) string {
	return planner.DescribeResidents(s.ForwardFlow(), ids, s.IsSourceLost())
}

// withResidents adds the groups that live on the target to an error that says that no group is left to move.
func withResidents(s *situation.Situation, err error, view *situation.SourceView) error {
	ids := leftOutResidents(s, view, nil)
	if len(ids) > 0 && errors.Is(err, ErrNoGroupLeft) {
		return cutover.Refusef("%w: %s", ErrNoGroupLeft, DescribeResidents(s, ids))
	}
	return err
}

// addSurvivors adds the survivors to view, which lists the groups of a lost source. Survivors are residents of the
// target that consume a topic of that source. The state file may lack them, and --exclude-group must be able to name
// them.
func addSurvivors(s *situation.Situation, view *situation.SourceView) {
	if !mayLeaveOutResidents(s) {
		return
	}
	for _, id := range nameset.Filter(planner.Survivors(s.ForwardFlow()), func(group string) bool { return IsResident(s, group) }) {
		view.TopicsOf[id] = []string{}
	}
}
