package loops

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ApplicationsHome returns where the applications of a topic run. A loop must be cut in the flow that leads there, so
// that their new records still reach the other cluster.
//
// The producers decide, if the history has them. Otherwise the consumers stand in for them. The result is HomeUnknown
// or OnBoth if nobody can tell.
func ApplicationsHome(f *flow.Flow, topic string) residence.Home {
	moves := cmp.Or(f.Moves, &snapshot.RecordedMoves{})
	_, isOnSource := slices.BinarySearch(moves.ProducedOnSource, topic)
	_, isOnTarget := slices.BinarySearch(moves.ProducedOnTarget, topic)
	if isOnSource || isOnTarget {
		return residence.HomeOn(isOnSource, isOnTarget)
	}
	homes := consumerHomesCache.PerFlow(f, consumerHomesByTopic)[topic]
	if earlier := f.InPreviousSnapshot(); earlier != nil && len(homes) == 0 { // a recheck reads only some groups
		return ApplicationsHome(earlier, topic)
	}
	if slices.Contains(homes, residence.OnBoth) {
		return residence.OnBoth
	}
	return residence.HomeOn(slices.Contains(homes, residence.OnSource), slices.Contains(homes, residence.OnTarget))
}

var consumerHomesCache flow.Cache[map[string][]residence.Home]

func consumerHomesByTopic(f *flow.Flow) map[string][]residence.Home {
	homes := map[string][]residence.Home{}
	for _, groups := range [][]snapshot.Group{f.Src.Groups().OrZero(), f.Dst.Groups().OrZero()} {
		for _, g := range groups {
			for _, o := range g.Offsets.OrZero() {
				if home := consumerHome(f, g.ID); !slices.Contains(homes[o.Topic], home) {
					homes[o.Topic] = append(homes[o.Topic], home)
				}
			}
		}
	}
	return homes
}

// consumerHome is OnBoth for a group that runs away from its assigned home, since that may be a drill or a move.
func consumerHome(f *flow.Flow, group string) residence.Home {
	switch r := residence.Of(f, group); {
	case r.IsAway():
		return residence.OnBoth
	case r.Assigned.Home != residence.HomeUnknown:
		return r.Assigned.Home
	case len(f.Model.Snap.Scope.Groups) > 0:
		return residence.HomeUnknown // the groups that --group leaves unread may run on the other cluster
	default:
		return r.Home
	}
}
