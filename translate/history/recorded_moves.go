package history

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// AddMoves sets Moves and Drills on each flow of a snapshot between whose clusters a wave (a named set of groups) has
// moved, and MovedElsewhere on each flow whose source a wave has left for a third cluster. It reports whether there was any such flow.
// assumedDrills is as for New.
func (s Store) AddMoves(snap *snapshot.Snapshot, waves []*Wave, assumedDrills ...MoveID) (isUsed bool) {
	return s.addMoves(snap, waves, memory{lateCommits{}, leftBehindCache{}}, assumedDrills)
}

// memory is what a Reader keeps from one snapshot to the next.
type memory struct {
	late       lateCommits
	leftBehind leftBehindCache
}

func (s Store) addMoves(snap *snapshot.Snapshot, waves []*Wave, kept memory, assumedDrills []MoveID) (isUsed bool) {
	if len(waves) == 0 {
		return false
	}
	// Copies of a snapshot share these slices.
	snap.Flows, snap.UnselectedFlows = slices.Clone(snap.Flows), slices.Clone(snap.UnselectedFlows)
	journeys := s.journeysOf(waves, assumedDrills)
	for _, f := range flow.NewModel(snap).AllFlows {
		id := mm2.FlowID{Source: f.Source, Target: f.Target}
		f.MovedElsewhere = journeys.movedElsewhere(id, f.Src.ID.OrZero())
		isUsed = isUsed || len(f.MovedElsewhere) > 0
		h := New(s, waves, id, assumedDrills...)
		if len(h.Waves) == 0 || !h.isAboutClustersOf(f) {
			continue
		}
		f.Moves, f.Drills = nil, h.Drills()
		if len(h.Written) > 0 {
			f.Moves = h.movesAlong(id)
			f.Moves.Dir = s.DirFlag()
			f.Moves.Unconfirmed = kept.late.unconfirmedMoves(h, f)
			f.Moves.LeftBehind = h.leftBehindAlong(f, kept.leftBehind)
		}
		isUsed = isUsed || f.Moves != nil || len(f.Drills) > 0
	}
	return isUsed
}

// FailoversAlong returns, by source partition, the planned offsets of the groups whose last move was a failover along a
// flow. They show which records the source still held unreplicated. Call it after AddMoves.
func (s Store) FailoversAlong(f *snapshot.Flow, waves []*Wave) planner.Failovers {
	if f.Moves == nil {
		return nil
	}
	h := New(s, waves, mm2.FlowID{Source: f.Source, Target: f.Target})
	return h.failoversFrom(f.Source, f.Moves.FailedOver)
}

// isAboutClustersOf reports whether the aliases in the history lead to the flow's clusters, as far as their IDs are
// known.
func (h *History) isAboutClustersOf(f *flow.Flow) bool {
	ids := clusterIDs{f.Source: f.Src.ID.OrZero(), f.Target: f.Dst.ID.OrZero()}
	return !slices.ContainsFunc(entriesOf(h.Waves), func(e Entry) bool { return ids.contradictsMove(e.Move) })
}

// movesAlong returns which groups and producers the recorded moves have left on the source and on the target of a flow.
// The history must have at least one move that has written its offsets.
func (h *History) movesAlong(id mm2.FlowID) *snapshot.RecordedMoves {
	moves := &snapshot.RecordedMoves{OnTarget: h.GroupsOn(id.Target), Returned: h.GroupsOn(id.Source)}
	moves.IsReturnFlow = id != h.Home && !h.Written[0].IsTwoWay

	for _, topic := range slices.Sorted(maps.Keys(h.producers)) {
		switch h.producers[topic].Cluster {
		case id.Source:
			moves.ProducedOnSource = append(moves.ProducedOnSource, topic)
		case id.Target:
			moves.ProducedOnTarget = append(moves.ProducedOnTarget, topic)
		}
	}

	for _, group := range moves.OnTarget {
		last, _ := h.LastArrival(group)
		written := last.Group(group).Offsets
		if last.IsRecordedLater || written == nil || written.MaxSkipped > 0 || written.Evidence.Unverified > 0 {
			moves.MayHaveSkipped = append(moves.MayHaveSkipped, group)
		}
		if last.IsFailover() {
			moves.FailedOver = append(moves.FailedOver, group)
		} else if written != nil && written.MaxDuplicates > 0 {
			moves.Behind = append(moves.Behind, group)
		}
	}
	return moves
}
