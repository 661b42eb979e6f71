package flow

import "slices"

// LeadsToLostSource reports whether the flow's target is unreachable, and is the source of the opposite flow. A return
// flow implies such a flow, even if the input lacks it.
func (f *Flow) LeadsToLostSource() bool {
	if f.Dst.ConnectionFailure == nil || f.Src.ConnectionFailure != nil {
		return false
	}
	if opposite := f.ReverseFlow(); opposite != nil {
		return !opposite.MayBeReturnFlow()
	}
	return f.MayBeReturnFlow()
}

// HasRecordedFailover reports whether the history has groups whose last move was a failover along this flow.
func (f *Flow) HasRecordedFailover() bool { return f.Moves != nil && len(f.Moves.FailedOver) > 0 }

// AllKnownGroupsRunOnTarget reports whether groups of the source are known, and each has members on the target.
func (f *Flow) AllKnownGroupsRunOnTarget() bool {
	ids, isComplete := f.groupsSeenOnSource()
	hasNoMembers := func(id string) bool { return !f.Dst.GroupHasMembers(id) }
	return isComplete && len(ids) > 0 && !slices.ContainsFunc(ids, hasNoMembers)
}
