package loops

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ApplicationsHome returns where the applications of a topic run. A loop must be cut in the flow that leads there, so
// that their new records still reach the other cluster.
//
// The producers decide, if the history has them. Otherwise the consumers stand in for them. The result is HomeUnknown
// or OnBoth if nobody can tell.
func ApplicationsHome(f *flow.Flow, topic string) standing.Home {
	moves := cmp.Or(f.Moves, &snapshot.RecordedMoves{})
	_, isOnSource := slices.BinarySearch(moves.ProducedOnSource, topic)
	_, isOnTarget := slices.BinarySearch(moves.ProducedOnTarget, topic)
	if isOnSource || isOnTarget {
		return standing.HomeOn(isOnSource, isOnTarget)
	}
	homes := consumerHomesCache.PerFlow(f, consumerHomesByTopic)[topic]
	if earlier := f.InPreviousSnapshot(); earlier != nil && len(homes) == 0 { // a recheck reads only some groups
		return ApplicationsHome(earlier, topic)
	}
	if slices.Contains(homes, standing.OnBoth) {
		return standing.OnBoth
	}
	return standing.HomeOn(slices.Contains(homes, standing.OnSource), slices.Contains(homes, standing.OnTarget))
}

var consumerHomesCache flow.Cache[map[string][]standing.Home]

func consumerHomesByTopic(f *flow.Flow) map[string][]standing.Home {
	homes := map[string][]standing.Home{}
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
func consumerHome(f *flow.Flow, group string) standing.Home {
	switch r := standing.GroupOf(f, group); {
	case r.IsAway():
		return standing.OnBoth
	case r.Assigned.Home != standing.HomeUnknown:
		return r.Assigned.Home
	case len(f.Model.Snap.Scope.Groups) > 0:
		return standing.HomeUnknown // the groups that --group leaves unread may run on the other cluster
	default:
		return r.Home
	}
}
