package history

import "slices"

// ProducerLocation is where the history has the producers of a topic.
type ProducerLocation struct {
	Cluster string
	// Readers are the groups that have moved without these producers.
	Readers []string
}

// ProducersOf returns where the producers of a topic run. It is zero if no move has recorded that.
func (h *History) ProducersOf(topic string) ProducerLocation { return h.producers[topic] }

// addProducers records where a move has left the producers of its topics. Moves must be added oldest first.
func (h *History) addProducers(e Entry) {
	if e.IsRolledBack() {
		return
	}
	for _, t := range e.Topics {
		name := t.producersTopic()
		switch {
		case t.Producers == ProducersMove:
			h.producers[name] = ProducerLocation{Cluster: e.To.Alias}
		case t.Producers == ProducersStay && h.producers[name].Cluster == "":
			h.producers[name] = ProducerLocation{Cluster: e.From.Alias}
		}
	}
	for _, g := range e.Groups { // a topic without records, or of a lost cluster, may be missing from e.Topics
		for _, name := range g.Topics {
			if place, isKnown := h.producers[name]; isKnown && e.IsConsumersOnly {
				h.producers[name] = ProducerLocation{Cluster: place.Cluster, Readers: append(place.Readers, g.ID)}
			} else if isKnown {
				h.producers[name] = ProducerLocation{Cluster: e.To.Alias}
			}
		}
	}
}

// ProducersLeftOn returns the topics whose producers are still on a cluster, and the groups that have gone ahead of
// them.
func (h *History) ProducersLeftOn(alias string) (left Set) {
	for topic := range h.producers {
		if ahead := h.GroupsAheadOf(alias, topic); len(ahead) > 0 {
			left.Groups = append(left.Groups, ahead...)
			left.Topics = append(left.Topics, topic)
		}
	}
	return Set{Groups: sortedSet(left.Groups), Topics: sortedSet(left.Topics)}
}

// GroupsAheadOf returns the groups that have left the producers of the topics behind on a cluster.
func (h *History) GroupsAheadOf(alias string, topics ...string) (groups []string) {
	for _, topic := range topics {
		if place := h.producers[topic]; place.Cluster == alias {
			groups = append(groups, place.Readers...)
		}
	}
	return slices.DeleteFunc(sortedSet(groups), func(id string) bool { return h.Location(id) == alias })
}
