package plan

import "github.com/mm2doctor/mm2doctor/internal/finding/codes"

// StandbyRewinds sums up the groups that are refused only because the plan would lower offsets that no consumer has
// committed.
type StandbyRewinds struct {
	Groups      []string
	MaxDistance int64 // the longest of those rewinds, in offsets
	IsAll       bool  // no other group is refused for a rewind
}

func (p *Plan) StandbyRewinds() StandbyRewinds {
	found := StandbyRewinds{IsAll: true}
	for _, g := range p.Groups {
		var isRewound, isOfConsumer bool
		for _, r := range g.Rows {
			if r.RefusalCode == codes.PlanWouldRewind && r.RefusedOffset != nil && r.CurrentCommit != nil && *r.RefusedOffset < r.CurrentCommit.Offset {
				isRewound, isOfConsumer = true, isOfConsumer || !r.RewindsOnlyStandby
				found.MaxDistance = max(found.MaxDistance, r.CurrentCommit.Offset-*r.RefusedOffset)
			}
		}
		if isOfConsumer {
			found.IsAll = false
		} else if isRewound {
			found.Groups = append(found.Groups, g.Group)
		}
	}
	return found
}
