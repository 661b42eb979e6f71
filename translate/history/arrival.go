package history

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Arrival sums up the moves (cutovers, failovers or failbacks) that have brought some consumer groups to a cluster.
// Their next move uses it to tell which records were produced there since.
type Arrival struct {
	From, To string
	// Topics has the log end offsets at which the producers changed clusters.
	Topics []TopicMove
	// MayMissEarlyWrites is set if producers may have written before those offsets were read, at the time Confirmed.
	MayMissEarlyWrites bool
	Confirmed          time.Time
	// WasReplicated is set if a flow has replicated records along with one of the moves.
	WasReplicated bool
}

// arrivalOn returns how groups came to a cluster, or nil if no move has brought any of them there.
func (h *History) arrivalOn(alias string, groups []string) *Arrival {
	groups = sorted.Set(groups)
	moves := h.movesTo(alias, groups)
	if len(moves) == 0 {
		return nil
	}

	a := &Arrival{From: moves[0].From.Alias, To: alias}
	isCarried := map[string]bool{}
	for _, m := range moves {
		followsFlow := m.From.Alias == h.Home.Source || !m.IsReverse && !m.IsFailover()
		if followsFlow || m.UsesReturnFlow {
			a.WasReplicated = true
		}
		for _, topic := range h.topicsCarriedBy(m, groups) {
			isCarried[topic] = true
		}
	}

	for _, handover := range h.handoversTo(alias, isCarried) {
		a.Topics = append(a.Topics, handover.topic)
		if m := handover.move; m != nil && m.MayMissEarlyWrites {
			a.MayMissEarlyWrites = true
			a.Confirmed = LaterTime(a.Confirmed, m.Times.Confirmed)
		}
	}
	SortTopics(a.Topics)
	return a
}

// movesTo returns each move that has ever brought one of the groups to a cluster.
func (h *History) movesTo(alias string, groups []string) (moves []*Move) {
	for _, id := range groups {
		for _, e := range h.arrivals[id] {
			if e.To.Alias == alias && !slices.Contains(moves, e.Move) {
				moves = append(moves, e.Move)
			}
		}
	}
	return moves
}

// ArrivalBefore returns how the groups in set came to the cluster from, which they are about to leave, or nil if no
// move brought them there. If set has no groups, only producers move, and the groups that have left those producers
// behind are used instead.
func (h *History) ArrivalBefore(from string, set Set) *Arrival {
	readers := h.GroupsAheadOf(from, set.Topics...)
	if len(set.Groups) > 0 {
		readers = set.Groups
	}
	return h.arrivalOn(from, readers)
}

// topicsCarriedBy returns the source topics that move m took along for the given groups, which must be sorted. These
// are the topics that one of the groups consumes, and the topics that no group of the move consumes, unless their
// producers have since gone back.
func (h *History) topicsCarriedBy(m *Move, groups []string) (topics []string) {
	isConsumed, isOwn := map[string]bool{}, map[string]bool{}
	for _, g := range m.Groups {
		for _, topic := range slices.Concat(g.SourceTopics, g.Topics) {
			isConsumed[topic] = true
			isOwn[topic] = isOwn[topic] || sorted.Contains(groups, g.ID)
		}
	}

	for _, t := range m.Topics {
		isOfGroups := isOwn[t.Topic] || isOwn[t.TargetTopic]
		hasNoConsumer := !isConsumed[t.Topic] && !isConsumed[t.TargetTopic]
		hasGoneBack := t.Producers == ProducersMove && h.producers[t.producersTopic()].Cluster == m.From.Alias
		if isOfGroups || hasNoConsumer && !hasGoneBack {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// handover is the point in a topic's logs at which its producers changed clusters.
type handover struct {
	topic TopicMove
	move  *Move // nil if the producers have stayed behind, or have gone back since
}

// handoversTo finds, for each of the topics, the move at which its producers came to a cluster.
//
// Several moves can include one topic, because groups that share it can move separately, and a move can be repeated.
// The earliest move counts, unless the source topic grew after it, which shows that the producers had not left yet.
func (h *History) handoversTo(alias string, topics map[string]bool) map[string]handover {
	handovers := map[string]handover{}
	for _, e := range h.Written {
		for _, t := range e.Topics {
			if !topics[t.Topic] {
				continue
			}

			earlier, hasEarlier := handovers[t.Topic]
			switch {
			case e.To.Alias != alias:
				// The move leaves the cluster. If it takes the producers, a later arrival replaces the earlier one.
				if hasEarlier && t.Producers == ProducersMove {
					handovers[t.Topic] = handover{topic: earlier.topic}
				}
			case t.Producers != ProducersMove:
				if earlier.move == nil {
					handovers[t.Topic] = handover{topic: t}
				}
			case earlier.move == nil || t.hasGrownSince(earlier.topic):
				handovers[t.Topic] = handover{topic: t, move: e.Move}
			}
		}
	}
	return handovers
}

// FirstArrivalOn returns the earliest of the moves with which the groups last came to a cluster.
func (h *History) FirstArrivalOn(alias string, groups []string) (first Entry, hasArrived bool) {
	for _, id := range groups {
		last, hasMoved := h.LastArrival(id)
		if !hasMoved || last.To.Alias != alias {
			continue
		}
		if !hasArrived || last.Times.Written.Before(first.Times.Written) {
			first, hasArrived = last, true
		}
	}
	return first, hasArrived
}
