package history

import (
	"slices"
	"time"
)

// Arrival sums up the moves that have brought some groups to a cluster. Their next move begins from there.
type Arrival struct {
	From, To string
	// Topics has the log end offsets at which the producers changed clusters.
	Topics []TopicMove
	// MayMissEarlyWrites is set if producers may have written before those offsets were read, at the time confirmed.
	MayMissEarlyWrites bool
	Confirmed          time.Time
	// WasReplicated is set if a flow has replicated records along with one of the moves.
	WasReplicated bool
}

// arrivalOn returns how groups came to a cluster, or nil if no move has brought any of them there.
func (h *History) arrivalOn(alias string, groups []string) *Arrival {
	var a *Arrival
	isCarried, isSeen := map[string]bool{}, map[*Move]bool{}
	groups = sortedSet(slices.Clone(groups))
	for _, id := range groups {
		for _, e := range h.arrivals[id] {
			if e.To.Alias != alias || isSeen[e.Move] {
				continue
			}
			if isSeen[e.Move] = true; a == nil {
				a = &Arrival{From: e.From.Alias, To: alias}
			}
			followsFlow := e.From.Alias == h.Home.Source || !e.IsReverse && !e.IsFailover()
			a.WasReplicated = a.WasReplicated || followsFlow || e.UsesReturnFlow
			for _, topic := range h.topicsCarriedBy(e.Move, groups) {
				isCarried[topic] = true
			}
		}
	}
	if a != nil {
		h.addHandovers(a, isCarried)
	}
	return a
}

// ArrivalBefore returns how the groups of a move came to its source. For a move of producers, it takes their consumers.
func (h *History) ArrivalBefore(from string, set Set) *Arrival {
	readers := h.GroupsAheadOf(from, set.Topics...)
	if len(set.Groups) > 0 {
		readers = set.Groups
	}
	return h.arrivalOn(from, readers)
}

// topicsCarriedBy returns the topics of a move, without those that only its other groups consume, and without those
// that none consumes and whose producers have gone back since. groups is sorted.
func (h *History) topicsCarriedBy(m *Move, groups []string) (topics []string) {
	isOwn := map[string]bool{} // lacks the topics that no group consumes
	for _, g := range m.Groups {
		for _, topic := range slices.Concat(g.SourceTopics, g.Topics) {
			isOwn[topic] = isOwn[topic] || sortedContains(groups, g.ID)
		}
	}
	for _, t := range m.Topics {
		ownsSource, isSourceConsumed := isOwn[t.Topic]
		ownsTarget, isTargetConsumed := isOwn[t.TargetTopic]
		hasGoneBack := t.Producers == ProducersMove && h.producers[t.producersTopic()].Cluster == m.From.Alias
		if ownsSource || ownsTarget || !isSourceConsumed && !isTargetConsumed && !hasGoneBack {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// addHandovers finds, for each of the topics, the move at which its producers changed clusters. Several waves can share
// a topic, and a wave can be moved once more. The earliest of these moves counts, unless the source has grown after it:
// the producers were then still there.
func (h *History) addHandovers(a *Arrival, topics map[string]bool) {
	type handover struct {
		TopicMove
		move *Move
	}
	handovers := map[string]handover{}
	for _, e := range h.Written {
		for _, t := range e.Topics {
			earlier, hasEarlier := handovers[t.Topic]
			switch {
			case t.Producers != ProducersMove:
				if e.To.Alias == a.To && topics[t.Topic] && earlier.move == nil {
					handovers[t.Topic] = handover{TopicMove: t}
				}
			case e.To.Alias != a.To:
				if hasEarlier {
					earlier.move = nil // the producers have gone back since
					handovers[t.Topic] = earlier
				}
			case !topics[t.Topic]:
			case earlier.move == nil, t.SourceEnds != nil && earlier.SourceEnds != nil && !slices.Equal(t.SourceEnds, earlier.SourceEnds):
				handovers[t.Topic] = handover{t, e.Move}
			}
		}
	}
	for _, x := range handovers {
		a.Topics = append(a.Topics, x.TopicMove)
		if x.move != nil && x.move.MayMissEarlyWrites {
			a.MayMissEarlyWrites, a.Confirmed = true, laterTime(a.Confirmed, x.move.Times.Confirmed)
		}
	}
	SortTopics(a.Topics)
}

// FirstArrivalOn returns the earliest of the moves with which the groups last came to a cluster.
func (h *History) FirstArrivalOn(alias string, groups []string) (first Entry, hasArrived bool) {
	for _, id := range groups {
		last, hasMoved := h.LastArrival(id)
		if hasMoved && last.To.Alias == alias && (!hasArrived || last.Times.Written.Before(first.Times.Written)) {
			first, hasArrived = last, true
		}
	}
	return first, hasArrived
}
