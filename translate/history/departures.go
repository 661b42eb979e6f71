package history

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// AddDepartures adds proofs for the groups' way back to a snapshot that AddMoves has completed. A group has consumed
// all records below the offsets at which it left a cluster. Its present commits there prove nothing, since a drill may
// have made them.
func (s Store) AddDepartures(snap *snapshot.Snapshot, waves []*Wave) {
	if len(waves) == 0 {
		return
	}
	for i, f := range flow.NewModel(snap).Flows {
		if f.Moves == nil {
			continue
		}
		h := New(s, waves, mm2.FlowID{Source: f.Source, Target: f.Target})
		for _, group := range f.Moves.Returned {
			snap.Flows[i].StoredProofs = append(snap.Flows[i].StoredProofs, h.departuresFromTarget(f, group)...)
		}
	}
}

// departuresFromTarget pairs the offsets at which a group arrived on a flow's source with those at which it left the
// flow's target. It skips a topic that was recreated since.
func (h *History) departuresFromTarget(f *flow.Flow, group string) (proofs []snapshot.StoredProof) {
	last, hasMoved := h.LastArrival(group)
	if !hasMoved || h.PlanOf(last).Group(group) == nil {
		return nil
	}
	planned := h.PlanOf(last).Group(group)
	stay := stayBefore(last, planned)
	for _, row := range planned.Rows {
		left, wasObserved := stay.Departure[kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}]
		if !wasObserved {
			continue
		}
		isSameTopic := left.TopicID != "" && left.TopicID == f.Dst.TopicID(row.Topic)
		if isSameTopic && row.TargetOffset != nil && f.IsReplicatedFromTarget(row.TargetTopic) {
			proofs = append(proofs, snapshot.StoredProof{
				Group:        group,
				Topic:        row.TargetTopic,
				Partition:    row.Partition,
				SourceOffset: *row.TargetOffset,
				SafeOffset:   left.Offset,
			})
		}
	}
	return proofs
}
