package history

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// AddDepartures adds a stored proof, which is a translation known to skip no record, for each partition of the groups
// that have moved from a flow's target to its source. Call it after AddMoves.
//
// For example, a group left cluster a at offset 500 and was given offset 480 on b. It has consumed all records on a
// below 500, so for the flow b->a, 500 is a safe translation of 480 and of any higher offset. The group's current
// commits on a prove nothing, since a failover drill may have made them.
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
		// The move went against this flow, so the plan's source is the flow's target.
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
