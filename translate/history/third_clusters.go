package history

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// journeys has, by group, its last move between each pair of clusters, oldest first. A History knows only one pair.
type journeys map[string][]leg

type leg struct {
	*Move
	isWayBack bool // it undoes the pair's earlier moves, and takes along nothing that has come from other clusters
}

func (s Store) journeysOf(waves []*Wave, assumedDrills []MoveID) journeys {
	all := journeys{}
	for _, h := range OfEachPair(s, waves, mm2.FlowID{}, assumedDrills...) {
		for group, arrivals := range h.arrivals {
			last := arrivals[len(arrivals)-1].Move
			all[group] = append(all[group], leg{last, last.To.Alias == h.Origin(group)})
		}
	}
	for _, moves := range all {
		slices.SortStableFunc(moves, func(a, b leg) int { return a.Times.Written.Compare(b.Times.Written) })
	}
	return all
}

// movedElsewhere returns the groups that have left a flow's source for another cluster than its target, sorted. They may have
// moved on from there.
func (all journeys) movedElsewhere(f mm2.FlowID, sourceID string) (moved []snapshot.MovedGroup) {
	ids := clusterIDs{f.Source: sourceID}
	for _, group := range slices.Sorted(maps.Keys(all)) {
		at, hasPassedThirdCluster := f.Source, false
		for _, m := range all[group] {
			switch {
			case ids.contradictsMove(m.Move):
			case m.To.Alias == f.Source:
				at, hasPassedThirdCluster = f.Source, false
			case m.From.Alias == at && !m.isWayBack:
				at, hasPassedThirdCluster = m.To.Alias, hasPassedThirdCluster || m.To.Alias != f.Target
			}
		}
		if hasPassedThirdCluster {
			moved = append(moved, snapshot.MovedGroup{Group: group, Cluster: at})
		}
	}
	return moved
}

// HostsBeyond returns, by group, where those run that have left a flow's source for a third cluster. sourceID may be empty.
func HostsBeyond(store Store, waves []*Wave, id mm2.FlowID, sourceID string) map[string]string {
	hosts := map[string]string{}
	for _, moved := range store.journeysOf(waves, nil).movedElsewhere(id, sourceID) {
		hosts[moved.Group] = moved.Cluster
	}
	return hosts
}
