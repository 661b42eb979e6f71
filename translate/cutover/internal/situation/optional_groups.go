package situation

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// IsOptional reports whether the move can do without a group: an ignore entry covers it, and the wave's --group does not name
// it. The end of a drill, and the record of an earlier failover, must cover every group that has run on the target.
func (s *Situation) IsOptional(group string) bool {
	if !s.Optional.Has(s.Direction(), group) {
		return false
	}
	followsConsumers := s.Drill == cutover.EndDrill || slices.Contains(s.Accept, cutover.AcceptAlreadyMoved)
	return !followsConsumers && !nameset.MatchAnyOf(s.Wave.Selection.Groups)(group)
}

// OptionalInMove is IsOptional for the planner.
func (s *Situation) OptionalInMove() plan.OptionalGroups {
	return func(_ mm2.FlowID, group string) bool { return s.IsOptional(group) }
}

// RequiredGroups returns those of the groups that are not optional.
func (s *Situation) RequiredGroups(groups []string) []string {
	return nameset.Filter(groups, func(id string) bool { return !s.IsOptional(id) })
}

// StaysBehind reports whether a group leaves the move, because it is optional and the plan has no offsets for it.
func (s *Situation) StaysBehind(group string, p *plan.Plan) bool {
	return s.IsOptional(group) && !p.HasGroup(group)
}
