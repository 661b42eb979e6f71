// Package history keeps the record of cutovers, failovers and failbacks, and says what follows from it.
//
// A Wave is a named set of consumer groups, and a Move takes it to the other cluster. A Store is the directory with
// their files. A History merges the moves of all waves between two clusters: it knows where each group and each topic's
// producers should run and, given what was read from the clusters, what is left to do.
//
// The package never contacts a cluster. Moves are made by translate/cutover.
package history

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// History says where each group has run, by the moves of all waves between two clusters. A group may be in several
// waves, such as a planned one and a later failover. The history says what to expect; the clusters say what is true.
type History struct {
	// Home is the direction of the first move. On a one-way pair, a group that has never moved is on its source.
	Home    mm2.FlowID
	Waves   []*Wave // in the order in which they were started
	Written []Entry // the moves that have written their offsets, oldest first, without drills

	arrivals   map[string][]Entry          // by group, oldest first, without the moves that were rolled back for it
	rolledBack map[string]Entry            // the groups whose last move was rolled back
	pending    map[string]Entry            // the groups in a move that has not written its offsets yet
	producers  map[string]ProducerLocation // by the name under which they write their topic
	drills     map[string]drillOfGroup     // the groups that have had a drill since their last move
	lastWrite  time.Time                   // of any move or drill
	stopped    map[string]bool             // the waves with a pending move that no process runs; only Reader.Between knows them

	calledDrills calledDrills

	store Store
	plans map[*Move]*StoredPlan // read from the store on first use
}

// Entry is one move of one wave.
type Entry struct {
	*Move
	Wave   *Wave
	Number int // from 1
}

// New returns the history of the waves that move along a flow or against it. It takes the moves in assumedDrills for
// drills that are under way, whatever their files say.
func New(store Store, all []*Wave, id mm2.FlowID, assumedDrills ...MoveID) *History {
	h := &History{
		store:      store,
		Home:       id,
		arrivals:   map[string][]Entry{},
		rolledBack: map[string]Entry{},
		pending:    map[string]Entry{},
		producers:  map[string]ProducerLocation{},
		drills:     map[string]drillOfGroup{},
		plans:      map[*Move]*StoredPlan{},
	}
	for _, w := range all {
		isOfPair := w.Flow == id.String() || w.Flow == id.Reversed().String()
		if isOfPair && len(w.Moves) > 0 {
			h.Waves = append(h.Waves, w)
		}
	}

	written := slices.DeleteFunc(entriesOf(h.Waves), func(e Entry) bool { return !e.IsWritten() })
	slices.SortStableFunc(written, func(a, b Entry) int { return a.Times.Written.Compare(b.Times.Written) })
	h.calledDrills = append(calledDrillsIn(h.Waves), assumedDrills...)
	for _, e := range written {
		h.lastWrite = e.Times.Written
		if kind := h.KindOf(e); kind.IsDrill() {
			h.addDrill(drillOfGroup{Entry: e, hasEnded: kind == DrillEnd})
			continue
		}
		h.Written = append(h.Written, e)
		h.addWritten(e)
		h.addProducers(e)
	}
	if len(h.Written) > 0 {
		h.Home = h.Written[0].Direction()
	}

	for _, w := range h.Waves {
		switch e := (Entry{Move: w.LastMove(), Wave: w, Number: len(w.Moves)}); {
		case !e.IsPending():
		case e.IsDrill():
			h.addPendingDrill(e)
		default:
			h.addPending(e)
		}
	}
	return h
}

// entriesOf returns all moves, wave by wave.
func entriesOf(waves []*Wave) (entries []Entry) {
	for _, w := range waves {
		for i, m := range w.Moves {
			entries = append(entries, Entry{Move: m, Wave: w, Number: i + 1})
		}
	}
	return entries
}

// addWritten records a move that has written its offsets: for each of its groups, either as an arrival on the target or
// as rolled back. Moves must be added oldest first.
func (h *History) addWritten(e Entry) {
	undone := e.NamesIn(RolledBackOffsets)
	for _, g := range e.Groups {
		if sorted.Contains(undone, g.ID) {
			h.rolledBack[g.ID] = e
			continue
		}
		delete(h.rolledBack, g.ID)
		delete(h.drills, g.ID)
		h.arrivals[g.ID] = append(h.arrivals[g.ID], e)
	}
}

// addPending records a move that has yet to write its offsets. It leaves out the groups that a failover has taken away
// since the move was checked.
func (h *History) addPending(e Entry) {
	for _, g := range e.Groups {
		if last, hasMoved := h.LastArrival(g.ID); !hasMoved || last.Times.Written.Before(e.Times.Checked) {
			h.pending[g.ID] = e
		}
	}
}

// IsUnderWay reports whether a move is unfinished, and still the last one of any of its groups. A move of producers
// only is under way until it is finished or abandoned, or other moves have taken the producers of all its topics
// elsewhere.
func (h *History) IsUnderWay(m *Move) bool {
	if m.IsProducersOnly() && !m.IsDrill() {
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

// LastArrival returns the last move that has written a group's offsets, and was not rolled back.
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
	if drill, wasDrilled := h.drills[group]; wasDrilled {
		return drill.From.Alias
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

// groupsWithOrigin returns those of the groups that ran on a cluster before their first move.
func (h *History) groupsWithOrigin(alias string, groups []string) []string {
	return slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return h.Origin(id) != alias })
}

// HasMoved reports whether any move has ever written offsets for the group.
func (h *History) HasMoved(group string) bool {
	return h.WasRolledBack(group) || len(h.arrivals[group]) > 0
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
	return sorted.Set(groups)
}

// NextTime returns a time to record for a new step: now, unless the host's clock is behind that of an earlier step. The
// order of these times is the order of the moves.
func (h *History) NextTime(now time.Time) time.Time {
	return LaterTime(now, h.lastWrite.Add(time.Millisecond)).UTC()
}

// OtherCluster returns the alias of the pair's other cluster.
func (h *History) OtherCluster(alias string) string {
	if alias == h.Home.Source {
		return h.Home.Target
	}
	return h.Home.Source
}

// CameByFailover reports whether a group's last move was a failover.
func (h *History) CameByFailover(group string) bool {
	last, hasMoved := h.LastArrival(group)
	return hasMoved && last.IsFailover()
}

// HasReturnedToOrigin reports whether a wave's last move has taken any group to the cluster on which it first ran.
func HasReturnedToOrigin(w *Wave, waves []*Wave) bool {
	h := New(Store{}, waves, mm2.ParseFlowID(w.Flow))
	m := w.LastMove()
	return len(h.groupsWithOrigin(m.To.Alias, m.GroupIDs())) > 0
}

// HasMovedOn reports whether another of the waves has since moved or drilled any of the groups of a wave's last move.
func HasMovedOn(w *Wave, waves []*Wave) bool {
	h := New(Store{}, waves, mm2.ParseFlowID(w.Flow))
	m := w.LastMove()
	return slices.ContainsFunc(m.Groups, func(g GroupMove) bool {
		return h.lastWriteOf(g.ID).After(LaterTime(m.Times.Written, m.Times.Checked))
	})
}

// LaterTime returns the later of two times, or a if they are equal.
func LaterTime(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
