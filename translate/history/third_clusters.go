package history

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// journeys has, by group, its last move between each pair of clusters, oldest first. A History knows only one pair.
type journeys map[string][]*Move

func (s Store) journeysOf(waves []*Wave, assumedDrills []MoveID) journeys {
	all := journeys{}
	for _, h := range OfEachPair(s, waves, mm2.FlowID{}, assumedDrills...) {
		for group, arrivals := range h.arrivals {
			all[group] = append(all[group], arrivals[len(arrivals)-1].Move)
		}
	}
	for _, moves := range all {
		slices.SortStableFunc(moves, func(a, b *Move) int { return a.Times.Written.Compare(b.Times.Written) })
	}
	return all
}

// movedElsewhere returns the groups that have left a flow's source for another cluster than its target, sorted. They may have
// moved on from there.
func (all journeys) movedElsewhere(f *flow.Flow) (moved []snapshot.MovedGroup) {
	ids := clusterIDs{f.Source: f.Src.ID.OrZero()}
	for _, group := range slices.Sorted(maps.Keys(all)) {
		at, hasPassedThirdCluster := f.Source, false
		for _, m := range all[group] {
			switch {
			case ids.contradictsMove(m):
			case m.To.Alias == f.Source:
				at, hasPassedThirdCluster = f.Source, false
			case m.From.Alias == at:
				at, hasPassedThirdCluster = m.To.Alias, hasPassedThirdCluster || m.To.Alias != f.Target
			}
		}
		if hasPassedThirdCluster {
			moved = append(moved, snapshot.MovedGroup{Group: group, Cluster: at})
		}
	}
	return moved
}
