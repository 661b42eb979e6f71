package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// LeadsToLostSource reports whether the flow's target is unreachable, and is the source of the opposite flow. A return
// flow implies such a flow, even if the input lacks it.
func LeadsToLostSource(f *flow.Flow) bool {
	if f.Dst.ConnectionFailure == nil || f.Src.ConnectionFailure != nil {
		return false
	}
	if opposite := f.ReverseFlow(); opposite != nil {
		return !MayBeReturnFlow(opposite)
	}
	return MayBeReturnFlow(f)
}

// HasRecordedFailover reports whether the history has groups whose last move was a failover along this flow.
func HasRecordedFailover(f *flow.Flow) bool { return f.Moves != nil && len(f.Moves.FailedOver) > 0 }

// AllKnownGroupsRunOnTarget reports whether groups of the source are known, and each has members on the target.
func AllKnownGroupsRunOnTarget(f *flow.Flow) bool {
	ids, isComplete := groupsSeenOnSource(f)
	hasNoMembers := func(id string) bool { return !f.Dst.GroupHasMembers(id) }
	return isComplete && len(ids) > 0 && !slices.ContainsFunc(ids, hasNoMembers)
}
