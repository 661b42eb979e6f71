package history

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// WaveFormat is the format version of a wave's file. In format 1, a group belongs to one wave, and the moves alternate
// in direction. In format 2, a move may take only some of the wave's groups, be given up, or be rolled back. In format
// 3, it may take only consumers, or only producers. Format 4 tells a group that has joined from one that has resumed,
// and lists the Kafka Streams applications. Format 5 adds unavoidable obstacles, and counts missing records.
// Format 6 adds drills, which an older release would take for failovers. Format 7 adds what was exported after a failover,
// and whether that was replayed. In format 8, a shortfall may be a group that got no offsets.
const WaveFormat = 8

// Wave is a set of groups that move together, with the history of their moves. It holds no secrets.
type Wave struct {
	SchemaVersion int       `json:"schemaVersion"`
	Command       string    `json:"command"` // always "cutover"
	Name          string    `json:"name"`
	Flow          string    `json:"flow"` // "a->b", the direction of the first move
	Selection     Selection `json:"selection"`
	// IsConsumersOnly is set if the wave leaves its producers running.
	IsConsumersOnly bool    `json:"consumersOnly,omitempty"`
	Moves           []*Move `json:"moves"`  // oldest first
	Digest          string  `json:"digest"` // SHA-256 of the other fields
}

// LastMove returns the wave's latest move. A stored wave has at least one.
func (w *Wave) LastMove() *Move { return w.Moves[len(w.Moves)-1] }

// realMovesOf returns the moves of a wave that were no drills, oldest first.
func (h *History) realMovesOf(w *Wave) []Entry {
	return slices.DeleteFunc(entriesOf([]*Wave{w}), func(e Entry) bool { return h.KindOf(e).IsDrill() })
}

// HasWritten reports whether any move of a wave, other than a drill, has written its offsets.
func (h *History) HasWritten(w *Wave) bool {
	return slices.ContainsFunc(h.realMovesOf(w), Entry.IsWritten)
}

// HasAnyWritten is History.HasWritten for all waves, between whichever clusters.
func HasAnyWritten(waves []*Wave) bool {
	drills := calledDrillsIn(waves)
	return slices.ContainsFunc(entriesOf(waves), func(e Entry) bool { return e.IsWritten() && !drills.kindOf(e).IsDrill() })
}

// EndsWithDrill reports whether a wave's last move counts as a drill.
func (h *History) EndsWithDrill(w *Wave) bool {
	return h.KindOf(Entry{Move: w.LastMove(), Wave: w, Number: len(w.Moves)}).IsDrill()
}

// IsTurnedBackBy reports whether a move in this direction goes against the wave's last one that has written its offsets.
func (h *History) IsTurnedBackBy(w *Wave, isReverse bool) bool {
	for _, e := range slices.Backward(h.realMovesOf(w)) {
		if e.IsWritten() {
			return e.IsReverse != isReverse
		}
	}
	return false
}

// GroupsOf returns the groups of a wave's moves that were neither abandoned nor drills, sorted.
func (h *History) GroupsOf(w *Wave) (ids []string) {
	for _, e := range h.realMovesOf(w) {
		if !e.IsGivenUp() {
			ids = append(ids, e.GroupIDs()...)
		}
	}
	return sorted.Set(ids)
}

// FailoverWave is the name that all commands suggest for a failover.
const FailoverWave = "failover"

// IsReusable reports whether the wave can be run again with another selection of groups, which is true only of
// FailoverWave. Other waves keep the selection with which they were started.
func (w *Wave) IsReusable() bool { return w.Name == FailoverWave }

// ExportFile returns the name of the file to which the unreplicated records of failover m are exported, such as
// failover-1-lost-20260102T150405Z.jsonl.
//
// The name must be unique, because an export overwrites its file, which may be all that is left of those records. The
// move's number is not enough, since a new history counts from 1 again.
func (w *Wave) ExportFile(m *Move) string {
	number := slices.Index(w.Moves, m) + 1
	return fmt.Sprintf("%s-%d-lost-%s.jsonl", w.Name, number, m.Times.Written.UTC().Format("20060102T150405Z"))
}
