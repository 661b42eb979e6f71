package standing

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/selection"
)

// Roster lists the groups of a flow's source that the flow does not protect, by the reason.
type Roster struct {
	// Departed have moved to the target, and the flow no longer looks after their offsets.
	Departed []string
	// CutOff read a topic that was replicated once, and is excluded now. A failback under IdentityReplicationPolicy ends so.
	CutOff []string
	// LeftWithoutStandby have moved to a third cluster, from which no flow leads to a standby.
	LeftWithoutStandby []string
	// AwaitingPurpose would need offsets along a flow that only looks like a return flow.
	AwaitingPurpose []string
	// Excluded consume a replicated topic, and the user's group filter excludes them although they have not moved.
	Excluded []string
	// AllRunOnTarget and AllLiveElsewhere are set if groups of the source are known, and each has members on the target, or lives
	// on a third cluster. Nobody then has to fail over if the source is lost.
	AllRunOnTarget, AllLiveElsewhere bool
}

var rosterCache flow.Cache[Roster]

// RosterOf returns lists that all callers share, and that must not be modified.
func RosterOf(f *flow.Flow) Roster {
	return rosterCache.PerFlow(f, func(f *flow.Flow) Roster {
		return Roster{
			Departed:           residence.DepartedGroups(f),
			CutOff:             residence.GroupsWithoutStandby(f),
			LeftWithoutStandby: residence.GroupsLeftWithoutStandby(f),
			AwaitingPurpose:    residence.GroupsAwaitingPurpose(f),
			Excluded:           selection.ExcludedConsumers(f),
			AllRunOnTarget:     residence.AllKnownGroupsRunOnTarget(f),
			AllLiveElsewhere:   residence.AllKnownGroupsLiveElsewhere(f),
		}
	})
}
