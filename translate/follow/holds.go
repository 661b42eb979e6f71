package follow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Turn is the time in which follow may commit without getting in the way of cutover.
type Turn struct {
	// StatusOf returns why a group, named as on the target, must be left alone. It is zero if the group may be written.
	StatusOf func(group string) GroupStatus
	End      func()
}

// takeTurn removes from a plan the groups that a move has taken. The round has looked at the history before, but
// planning can take longer than a whole failover.
func (f *Follower) takeTurn(p *plan.Plan) (end func(), _ error) {
	if f.config.TakeTurn == nil {
		return func() {}, nil
	}
	turn, err := f.config.TakeTurn(f.Clusters())
	if err != nil {
		return nil, err
	}
	p.Groups = slices.DeleteFunc(p.Groups, func(planned plan.Group) bool {
		status := turn.StatusOf(planned.TargetGroup)
		if status.State == "" {
			return false
		}
		g := f.groups[planned.Group]
		g.planned, g.isDue = 0, true
		g.status.worsen(status)
		return true
	})
	return turn.End, nil
}
