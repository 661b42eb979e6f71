package history

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A History covers one pair of clusters. This file reads the moves of all other pairs, for the groups that run in several
// regions or have moved more than one hop.

// FlowsOf returns the flows along which the waves have moved.
func FlowsOf(waves []*Wave) (flows []mm2.FlowID) {
	for _, w := range waves {
		if id := mm2.ParseFlowID(w.Flow); len(w.Moves) > 0 && !slices.Contains(flows, id) {
			flows = append(flows, id)
		}
	}
	return flows
}

// OfEachPair returns one History for each pair of clusters between which the waves have moved. Until a move has written offsets,
// a history has no direction of its own: it takes that of preferred, or of its first wave. assumedDrills is as for New.
func OfEachPair(store Store, waves []*Wave, preferred mm2.FlowID, assumedDrills ...MoveID) (pairs []*History) {
	for _, id := range FlowsOf(waves) {
		if id == preferred.Reversed() {
			id = preferred
		}
		if !slices.ContainsFunc(pairs, func(h *History) bool { return h.isBetween(id) }) {
			pairs = append(pairs, New(store, waves, id, assumedDrills...))
		}
	}
	return pairs
}

// PartsBeside returns what the moves between other clusters than those of a flow have left of each group. Only the parts
// that have come to the flow's source have their departures.
func PartsBeside(store Store, waves []*Wave, own mm2.FlowID) planner.Parts {
	pairs := OfEachPair(store, waves, own)
	parts := planner.Parts{}
	for _, h := range pairs {
		if h.isBetween(own) {
			continue
		}
		for _, id := range sorted.Set(slices.AppendSeq(slices.Collect(maps.Keys(h.arrivals)), maps.Keys(h.drills))) {
			parts[id] = append(parts[id], h.partOf(id, own.Source, pairs))
		}
	}
	return parts
}

func (h *History) isBetween(id mm2.FlowID) bool { return h.Home == id || h.Home == id.Reversed() }

func (h *History) partOf(group, source string, pairs []*History) planner.Part {
	part := planner.Part{Home: h.Origin(group), Host: h.OtherCluster(h.Origin(group))}
	if !h.IsGuestOn(part.Host, group) {
		return part
	}

	last, _ := h.LastArrival(group)
	part.Topics = last.OwnTopicsOf(group)
	part.ProducerTopics = slices.DeleteFunc(slices.Sorted(maps.Keys(h.producers)), func(topic string) bool {
		return h.producers[topic].Cluster != part.Host
	})
	if part.Host == source {
		part.Departure = stayBefore(last, h.PlanOf(last).Group(group)).Departure
		part.Arrival = targetOffsetsOf(h.PlanOf(last).Group(group))
	}

	// A move that is no way back takes all parts along.
	part.IsOnHost = !slices.ContainsFunc(pairs, func(other *History) bool {
		next, _ := other.LastArrival(group)
		hasLeftHost := other.Origin(group) == part.Host && other.IsGuestOn(other.OtherCluster(part.Host), group)
		return hasLeftHost && next.Times.Written.After(last.Times.Written)
	})
	return part
}

// IsGuestOn reports whether a move has brought a group to a cluster on which it did not run at first.
func (h *History) IsGuestOn(alias, group string) bool {
	last, hasMoved := h.LastArrival(group)
	return hasMoved && last.To.Alias == alias && h.Origin(group) != alias
}

// OwnTopicsOf returns the topics that a group must consume on the target because of this move. It leaves out those that
// other parts of the group read there already.
func (m *Move) OwnTopicsOf(group string) []string {
	g := m.Group(group)
	from, to := TopicNames(m.Topics)
	own := sorted.Set(slices.Concat(from, to, g.SourceTopics, g.MissingTopics))
	return slices.DeleteFunc(slices.Clone(g.Topics), func(topic string) bool { return !sorted.Contains(own, topic) })
}
