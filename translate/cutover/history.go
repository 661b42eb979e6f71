package cutover

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// History says where each group has run, by the moves of all waves between two clusters. A group may be in several
// waves, such as a planned one and a later failover. The history says what to expect; the clusters say what is true.
type History struct {
	store Store
	Waves []*Wave
	// Home is the flow of the first wave. On a one-way pair, a group that has never moved is on its source.
	Home mm2.FlowID

	Written    []Entry            // oldest first
	arrivals   map[string][]Entry // by group, oldest first, without the moves that were rolled back for it
	rolledBack map[string]Entry   // the groups whose last move was rolled back
	pending    map[string]Entry   // the groups in a move that has not written its offsets yet

	producers map[string]ProducerLocation // by the name under which they write their topic

	plans map[*Move]*StoredPlan
}

// Entry is one move of one wave.
type Entry struct {
	*Move
	Wave   *Wave
	Number int // from 1
}

// StoredPlan is the plan that a move has applied, or why it cannot be read.
type StoredPlan struct {
	*plan.Plan
	groups map[string]*plan.Group
	Err    error
}

// Group returns a group's part of the plan. It is nil if the plan lacks the group, or could not be read.
func (p *StoredPlan) Group(id string) *plan.Group { return p.groups[id] }

// NewHistory returns the history of the waves that move along a flow or against it.
func NewHistory(store Store, all []*Wave, id mm2.FlowID) *History {
	h := &History{
		store:      store,
		Home:       id,
		arrivals:   map[string][]Entry{},
		rolledBack: map[string]Entry{},
		pending:    map[string]Entry{},
		producers:  map[string]ProducerLocation{},
		plans:      map[*Move]*StoredPlan{},
	}
	for _, w := range all {
		if len(w.Moves) > 0 && (w.Flow == id.String() || w.Flow == id.Reversed().String()) {
			h.Waves = append(h.Waves, w)
		}
	}
	for _, w := range h.Waves {
		for i, m := range w.Moves {
			if m.IsWritten() {
				h.Written = append(h.Written, Entry{Move: m, Wave: w, Number: i + 1})
			}
		}
	}
	slices.SortStableFunc(h.Written, func(a, b Entry) int { return a.Times.Written.Compare(b.Times.Written) })
	if len(h.Written) > 0 {
		h.Home = mm2.FlowID{Source: h.Written[0].From.Alias, Target: h.Written[0].To.Alias}
	}
	for _, e := range h.Written {
		h.addWritten(e)
		h.addProducers(e)
	}
	for _, w := range h.Waves {
		if m := w.LastMove(); m.IsPending() {
			h.addPending(Entry{Move: m, Wave: w, Number: len(w.Moves)})
		}
	}
	return h
}

func (h *History) addWritten(e Entry) {
	undone := e.NamesIn(RolledBackOffsets)
	for _, g := range e.Groups {
		if sortedContains(undone, g.ID) {
			h.rolledBack[g.ID] = e
			continue
		}
		delete(h.rolledBack, g.ID)
		h.arrivals[g.ID] = append(h.arrivals[g.ID], e)
	}
}

// addPending leaves out the groups that a failover has taken away since the move was checked.
func (h *History) addPending(e Entry) {
	for _, g := range e.Groups {
		if last, hasMoved := h.LastArrival(g.ID); !hasMoved || last.Times.Written.Before(e.Times.Checked) {
			h.pending[g.ID] = e
		}
	}
}

// IsUnderWay reports whether a move is unfinished, and still the last one of any of its groups.
func (h *History) IsUnderWay(m *Move) bool {
	if m.IsProducersOnly() {
		expected := m.From.Alias
		if m.IsWritten() {
			expected = m.To.Alias
		}
		isAsLeft := func(t TopicMove) bool { return h.producers[t.producersTopic()].Cluster == expected }
		return !m.IsFinished() && !m.IsGivenUp() && slices.ContainsFunc(m.Topics, isAsLeft)
	}
	return !m.IsFinished() && slices.ContainsFunc(m.Groups, func(g GroupMove) bool {
		last, _ := h.LastArrival(g.ID)
		return h.pending[g.ID].Move == m || last.Move == m || h.rolledBack[g.ID].Move == m
	})
}

func (h *History) LastArrival(group string) (_ Entry, hasMoved bool) {
	arrivals := h.arrivals[group]
	if len(arrivals) == 0 {
		return Entry{}, false
	}
	return arrivals[len(arrivals)-1], true
}

// PendingMove returns the move that has taken a group, and has yet to write its offsets.
func (h *History) PendingMove(group string) (_ Entry, isPending bool) {
	e, isPending := h.pending[group]
	return e, isPending
}

// Location returns the alias of the cluster on which a group should run.
func (h *History) Location(group string) string {
	if last, hasMoved := h.LastArrival(group); hasMoved {
		return last.To.Alias
	}
	if undone, ok := h.rolledBack[group]; ok {
		return undone.From.Alias
	}
	if e, isPending := h.pending[group]; isPending {
		return e.From.Alias
	}
	return h.Home.Source
}

// Origin returns the alias of the cluster on which a group ran before its first move.
func (h *History) Origin(group string) string {
	if arrivals := h.arrivals[group]; len(arrivals) > 0 {
		return arrivals[0].From.Alias
	}
	return h.Location(group)
}

// HasMoved reports whether any move has ever written offsets for the group.
func (h *History) HasMoved(group string) bool {
	_, wasRolledBack := h.rolledBack[group]
	return wasRolledBack || len(h.arrivals[group]) > 0
}

// WasRolledBack reports whether the group's last move was rolled back.
func (h *History) WasRolledBack(group string) bool {
	_, found := h.rolledBack[group]
	return found
}

// GroupsOn returns the groups that a move has brought to a cluster, and that are still there, sorted.
func (h *History) GroupsOn(alias string) (groups []string) {
	for id := range h.arrivals {
		if h.Location(id) == alias {
			groups = append(groups, id)
		}
	}
	return sortedSet(groups)
}

// NextTime returns a time to record for a new step: now, unless the host's clock is behind that of an earlier step. The
// order of these times is the order of the moves.
func (h *History) NextTime(now time.Time) time.Time {
	if n := len(h.Written); n > 0 {
		return laterTime(now, h.Written[n-1].Times.Written.Add(time.Millisecond)).UTC()
	}
	return now.UTC()
}

func (h *History) PlanOf(e Entry) *StoredPlan {
	if h.plans[e.Move] == nil {
		stored := &StoredPlan{groups: map[string]*plan.Group{}}
		if stored.Plan, stored.Err = h.store.readPlan(e.Wave, e.Number); stored.Err == nil {
			for i := range stored.Groups {
				stored.groups[stored.Groups[i].Group] = &stored.Groups[i]
			}
		}
		h.plans[e.Move] = stored
	}
	return h.plans[e.Move]
}

// PlanErrors returns the errors of the plans that PlanOf has failed to read so far, oldest move first.
func (h *History) PlanErrors() (errs []error) {
	for _, e := range h.Written {
		if stored := h.plans[e.Move]; stored != nil && stored.Err != nil {
			errs = append(errs, stored.Err)
		}
	}
	return errs
}

// StaysOn returns the last stay on a cluster of each of the groups that has been there. Without the plan of its move,
// the offsets at which a group left count as not observed.
func (h *History) StaysOn(alias string, groups []string) map[string]planner.Stay {
	stays := map[string]planner.Stay{}
	for _, id := range groups {
		last, hasMoved := h.LastArrival(id)
		if !hasMoved {
			continue
		}
		planned := h.PlanOf(last).Group(id)
		if last.To.Alias == alias { // it is moved there once more
			stays[id] = planner.Stay{Topics: last.Group(id).Topics, HasRun: last.Group(id).HasRun()}
		} else {
			stays[id] = stayBefore(last, planned)
		}
	}
	return stays
}

// failoversFrom returns, by partition, the planned offsets of the groups whose last move was a failover from a cluster.
func (h *History) failoversFrom(alias string, groups []string) planner.Failovers {
	rows := planner.Failovers{}
	for _, id := range groups {
		last, hasMoved := h.LastArrival(id)
		if !hasMoved || !last.IsFailover() || last.From.Alias != alias || h.PlanOf(last).Group(id) == nil {
			continue
		}
		for _, row := range h.PlanOf(last).Group(id).Rows {
			tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}
			rows[tp] = append(rows[tp], &row)
		}
	}
	return rows
}

// stayBefore returns the stay that ended with a move. planned is nil if the move's plan is missing.
func stayBefore(e Entry, planned *plan.Group) planner.Stay {
	stay := planner.Stay{HasRun: true, WasLost: e.IsFailover()}
	if planned == nil {
		return stay
	}
	if !e.IsFailover() {
		stay.Departure = map[kafka.TopicPartition]planner.Departure{}
	}
	for _, row := range planned.Rows {
		stay.Topics = append(stay.Topics, row.Topic)
		if row.SourceCommit != nil && (row.SourceOrigin == plan.FromCommit || row.SourceOrigin == plan.FromLogEnd) {
			offset := row.SourceCommit.Offset
			if row.ResumeAt != nil {
				offset = *row.ResumeAt
			}
			tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}
			stay.Departure[tp] = planner.Departure{Offset: offset, TopicID: row.TopicID}
		}
	}
	stay.Topics = sortedSet(stay.Topics)
	return stay
}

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

// HasMovedOn reports whether another of the waves has since moved any of the groups of a wave's last move.
func HasMovedOn(w *Wave, waves []*Wave) bool {
	h, m := NewHistory(Store{}, waves, mm2.ParseFlowID(w.Flow)), w.LastMove()
	return slices.ContainsFunc(m.Groups, func(g GroupMove) bool {
		last, hasMoved := h.LastArrival(g.ID)
		return hasMoved && last.Times.Written.After(laterTime(m.Times.Written, m.Times.Checked))
	})
}
