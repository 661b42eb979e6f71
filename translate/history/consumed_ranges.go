package history

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// ConsumedOn returns what the groups have read on a cluster, in each stay that a planned move has ended. A failover ends
// one without reading the offsets there, and a drill is no stay. A stay is left out if one of its plans cannot be read.
func (h *History) ConsumedOn(alias string) planner.ConsumedRanges {
	all := planner.ConsumedRanges{}
	for group, moves := range h.arrivals {
		for i, departure := range moves {
			if departure.From.Alias != alias || departure.IsFailover() {
				continue
			}
			arrived, isKnown := h.arrivalRows(group, alias, moves[:i])
			left := h.PlanOf(departure).Group(group)
			if !isKnown || left == nil {
				continue
			}
			for n := range left.Rows {
				row := &left.Rows[n]
				at := planner.GroupInPartition{Group: group, TopicPartition: kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}}
				if consumed := consumedBetween(arrived[at.TopicPartition], row, all[at]); consumed.Len() > 0 {
					all[at] = append(all[at], consumed)
				}
			}
		}
	}
	return all
}

// arrivalRows returns the offsets that the last of a group's earlier moves has set on a cluster, by partition. There are
// none if the group has always run there.
func (h *History) arrivalRows(group, alias string, earlier []Entry) (_ map[kafka.TopicPartition]*plan.Row, isKnown bool) {
	if len(earlier) == 0 {
		return nil, true
	}
	last := earlier[len(earlier)-1]
	planned := h.PlanOf(last).Group(group)
	if last.To.Alias != alias || planned == nil || !h.PlanOf(last).IsCertified {
		return nil, false
	}
	rows := map[kafka.TopicPartition]*plan.Row{}
	for i := range planned.Rows {
		rows[planned.Rows[i].TargetPartition()] = &planned.Rows[i]
	}
	return rows, true
}

// consumedBetween returns the range from a group's arrival in a partition to its departure. arrival is nil if no move has
// given it an offset there, so that its commit says, as it always does, that it needs nothing below.
func consumedBetween(arrival, departure *plan.Row, earlier []planner.ConsumedRange) (consumed planner.ConsumedRange) {
	hasCommit := departure.SourceCommit != nil && departure.SourceOrigin == plan.FromCommit
	if !hasCommit || !departure.HasAcceptedOffset() {
		return consumed
	}
	log := statefile.LogVersion{TopicID: departure.TopicID, Epoch: departure.SourceCommit.LeaderEpoch}
	if arrival != nil {
		if !arrival.HasAcceptedOffset() || arrival.TargetTopicID != departure.TopicID {
			return consumed
		}
		consumed.Start = consumedFrom(arrival, earlier)
		// Some clients commit no leader epoch. That of the arrival then confirms the range up to the next election.
		if log.Epoch < 0 && arrival.TargetLeaderEpoch != nil {
			log.Epoch = *arrival.TargetLeaderEpoch
		}
	}
	consumed.End, consumed.Log = departure.SourceOffset(), log
	consumed.NextTopic, consumed.NextOffset = departure.TargetTopic, *departure.TargetOffset
	return consumed
}

// consumedFrom returns the offset from which a group needs no record up to its arrival. That is the arrival itself, unless
// its plan has accounted for the log below. earlier are the group's ranges from the stays before.
//
// It matters because a compacted log may have no pair of records near the arrival, so that the range which cannot be
// explained begins lower.
func consumedFrom(arrival *plan.Row, earlier []planner.ConsumedRange) int64 {
	const harmless = proof.AssumeDeletedOriginsConsumed | proof.AssumeSourceNotTruncated
	switch doubts := arrival.Assumptions &^ harmless; {
	case arrival.WithDefaultLevel().Level == proof.Unverified, arrival.Skipped > 0:
	case doubts == 0:
		return 0
	case doubts == proof.AssumeConsumedEarlier && len(earlier) > 0:
		return earlier[len(earlier)-1].Start
	}
	return *arrival.TargetOffset
}

// ConsumedOnTarget is History.ConsumedOn for the target of a flow. It reads the plans again only if a file has changed,
// since follow asks in every round. The result must not be modified.
func (r *Reader) ConsumedOnTarget(id mm2.FlowID) planner.ConsumedRanges {
	r.mu.Lock()
	defer r.mu.Unlock()
	_ = r.refresh() // AddMoves reports the error
	if r.consumed == nil {
		r.consumed = map[mm2.FlowID]planner.ConsumedRanges{}
	}
	if r.consumed[id] == nil {
		r.consumed[id] = New(r.Store, r.waves, id).ConsumedOn(id.Target)
	}
	return r.consumed[id]
}
