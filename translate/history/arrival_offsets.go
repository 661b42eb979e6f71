package history

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// ArrivalsOn returns, for the groups whose last move took them to a cluster, when and at which offsets they arrived.
func (h *History) ArrivalsOn(alias string) map[string]planner.Arrival {
	arrivals := map[string]planner.Arrival{}
	for _, id := range h.GroupsOn(alias) {
		last, hasMoved := h.LastArrival(id)
		if !hasMoved || last.To.Alias != alias {
			continue
		}
		arrivals[id] = planner.Arrival{Time: last.Times.Written.UnixMilli(), Offsets: targetOffsetsOf(h.PlanOf(last).Group(id))}
	}
	h.addOffsetsOfDrills(arrivals, alias)
	return arrivals
}

// targetOffsetsOf returns the offsets that a move has set for a group. planned is nil if the move's plan cannot be read.
func targetOffsetsOf(planned *plan.Group) map[kafka.TopicPartition]int64 {
	offsets := map[kafka.TopicPartition]int64{}
	if planned == nil {
		return offsets
	}
	for i := range planned.Rows {
		if row := &planned.Rows[i]; row.HasAcceptedOffset() {
			offsets[row.TargetPartition()] = *row.TargetOffset
		}
	}
	return offsets
}

// addOffsetsOfDrills adds the offsets that each group's last drill has read on a cluster.
func (h *History) addOffsetsOfDrills(arrivals map[string]planner.Arrival, alias string) {
	for id, e := range h.drills {
		hasReadCluster := e.IsDrill() && e.Drill.ReadsSource && e.IsWritten() && e.From.Alias == alias
		if !hasReadCluster || h.PlanOf(e.Entry).Group(id) == nil {
			continue
		}
		arrival := arrivals[id]
		readAfter := e.Times.Checked.Truncate(time.Second) // translate saves its time in whole seconds
		arrival.Drill = &planner.Arrival{Time: readAfter.UnixMilli(), Offsets: sourceOffsetsOf(h.PlanOf(e.Entry).Group(id))}
		arrivals[id] = arrival
	}
}

// ArrivalsOnSource is History.ArrivalsOn for the source of a flow, by the waves that AddMoves has last used.
func (r *Reader) ArrivalsOnSource(id mm2.FlowID) map[string]planner.Arrival {
	return New(r.Store, r.Waves(), id).ArrivalsOn(id.Source)
}
