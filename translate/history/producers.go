package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// ProducerLocation names the cluster on which the producers of a topic should run, according to the recorded moves.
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

	// A move of consumers only adds its groups to Readers. Any other move takes the producers of their topics along.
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

// ProducersLeftOn returns the topics whose producers still run on a cluster although groups that consume them have
// moved away, together with those groups.
func (h *History) ProducersLeftOn(alias string) (left Set) {
	for topic := range h.producers {
		if ahead := h.GroupsAheadOf(alias, topic); len(ahead) > 0 {
			left.Groups = append(left.Groups, ahead...)
			left.Topics = append(left.Topics, topic)
		}
	}
	return Set{Groups: sorted.Set(left.Groups), Topics: sorted.Set(left.Topics)}
}

// GroupsAheadOf returns, sorted, the groups that have moved away from a cluster while the producers of one of the given
// topics, which they consume, still run there.
func (h *History) GroupsAheadOf(alias string, topics ...string) (groups []string) {
	for _, topic := range topics {
		if place := h.producers[topic]; place.Cluster == alias {
			groups = append(groups, place.Readers...)
		}
	}
	return slices.DeleteFunc(sorted.Set(groups), func(id string) bool { return h.Location(id) == alias })
}
