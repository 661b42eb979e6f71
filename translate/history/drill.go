package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// In a drill, test consumers run on the standby while production stays at home. It is recorded as two moves in the same
// direction: one sets the standby's offsets, and the other rewinds them after the test. Neither changes where a group
// lives, and nothing that the test consumers read counts as consumed.

// Drill holds what only the moves of a drill have.
type Drill struct {
	IsEnd bool `json:"end,omitempty"`
	// ReadsSource is set if the offsets came from the source itself, rather than from a state file or from checkpoints.
	ReadsSource bool `json:"readsSource,omitempty"`
	// LogEnds has, for each topic of the standby that the applications may write, the sum of its log end offsets.
	LogEnds map[string]int64 `json:"logEnds,omitempty"`
	// Produced says, at the end, by how many offsets those topics have grown during the drill.
	Produced map[string]int64 `json:"produced,omitempty"`
	// Unmeasured lists, at the end, the topics whose growth says nothing about the test: MirrorMaker 2 writes them too, or
	// their size at the start was not recorded.
	Unmeasured []string `json:"unmeasured,omitempty"`
	// Deleted lists, at the end, the groups that the source no longer has. There is nothing to rewind them to.
	Deleted []string `json:"deleted,omitempty"`
}

// MoveID names a move among those of all waves.
type MoveID struct {
	Wave   string `json:"wave"`
	Number int    `json:"move"` // from 1
}

// ID returns the name by which another move refers to this one.
func (e Entry) ID() MoveID { return MoveID{Wave: e.Wave.Name, Number: e.Number} }

// DropUnwrittenDrill takes back the wave's last move if that is part of a drill, and has not begun to write. It reports
// whether it has changed the wave.
func (w *Wave) DropUnwrittenDrill(now time.Time) bool {
	if len(w.Moves) == 0 {
		return false
	}
	last := w.LastMove()
	switch {
	case !last.IsDrill() || !last.IsPending() || last.HasBegunToWrite():
		return false
	case len(w.Moves) == 1: // a stored wave has at least one move
		last.Times.GivenUp = now.UTC()
	default:
		w.Moves = w.Moves[:len(w.Moves)-1]
	}
	return true
}

// drillOfGroup is the move that has last started or ended a drill of a group.
type drillOfGroup struct {
	Entry
	hasEnded bool
}

// addDrill records a move of a drill that has written its offsets. Moves must be added oldest first.
func (h *History) addDrill(drill drillOfGroup) {
	undone := drill.NamesIn(RolledBackOffsets)
	for _, g := range drill.Groups {
		if !sorted.Contains(undone, g.ID) {
			h.drills[g.ID] = drill
		}
	}
	for _, id := range cmp.Or(drill.Drill, &Drill{}).Deleted {
		delete(h.drills, id)
	}
}

// addPendingDrill counts a drill as under way from its check on, so that nothing else writes the offsets meanwhile. It
// leaves out the groups that the history places on the standby, and those that another move has taken since.
func (h *History) addPendingDrill(e Entry) {
	for _, g := range e.Groups {
		last, hasMoved := h.LastArrival(g.ID)
		livesOnStandby := hasMoved && last.To.Alias == e.To.Alias
		if !livesOnStandby && !h.IsInDrill(g.ID) && h.lastWriteOf(g.ID).Before(e.Times.Checked) {
			h.drills[g.ID] = drillOfGroup{Entry: e}
		}
	}
}

// lastWriteOf returns when a move or a drill last set a group's offsets, or the zero time.
func (h *History) lastWriteOf(group string) (last time.Time) {
	if arrival, hasMoved := h.LastArrival(group); hasMoved {
		last = arrival.Times.Written
	}
	if drill, wasDrilled := h.drills[group]; wasDrilled {
		last = LaterTime(last, drill.Times.Written)
	}
	return last
}

// IsInDrill reports whether a group's standby may have the offsets of test consumers.
func (h *History) IsInDrill(group string) bool {
	drill, wasDrilled := h.drills[group]
	return wasDrilled && !drill.hasEnded
}

// LastDrill returns the move that has last started or ended a drill of a group, unless the group has moved since.
func (h *History) LastDrill(group string) (_ Entry, wasDrilled bool) {
	drill, wasDrilled := h.drills[group]
	return drill.Entry, wasDrilled
}

// lastDrilledBy returns the groups for which LastDrill is the move e.
func (h *History) lastDrilledBy(e Entry) []string {
	return slices.DeleteFunc(e.GroupIDs(), func(id string) bool { return h.drills[id].Move != e.Move })
}

// Drills returns the last drills of all groups, in the order of their waves.
func (h *History) Drills() (drills snapshot.RecordedDrills) {
	for _, e := range entriesOf(h.Waves) {
		groups := h.lastDrilledBy(e)
		if len(groups) > 0 {
			drills = append(drills, snapshot.RecordedDrill{
				Wave:      e.Wave.Name,
				Standby:   e.To.Alias,
				WrittenAt: LaterTime(e.Times.Checked, e.Times.Written).UnixMilli(),
				Groups:    groups,
				HasEnded:  !h.IsInDrill(groups[0]),
				Dir:       h.store.DirFlag(),
			})
		}
	}
	return drills
}

// DrillToEnd is what ending a wave's drill would rewind.
type DrillToEnd struct {
	Last   Entry    // the last move that has set their offsets
	Moves  []MoveID // those that must be assumed to be drills under way, since the history does not say so
	Groups []string // sorted
}

// DrillToEnd returns the wave's drill that is under way. Without one, it returns the wave's last move, if its groups have
// not moved since: a drill that is to be ended once more, or a real move that the operator now calls a drill.
func (h *History) DrillToEnd(w *Wave) (drill DrillToEnd, isFound bool) {
	entries := entriesOf([]*Wave{w})
	for _, e := range slices.Backward(entries) {
		groups := h.lastDrilledBy(e)
		if len(groups) > 0 && h.IsInDrill(groups[0]) && (!isFound || e.To.Alias == drill.Last.To.Alias) {
			drill.Last, isFound = cmp.Or(drill.Last, e), true
			drill.Groups = sorted.Set(append(drill.Groups, groups...))
		}
	}
	if isFound {
		return drill, true
	}

	entries = slices.DeleteFunc(entries, func(e Entry) bool { return !e.IsWritten() })
	if len(entries) == 0 {
		return DrillToEnd{}, false
	}
	last := entries[len(entries)-1]
	drill = DrillToEnd{Last: last, Moves: h.MovesOfStay(last), Groups: h.GuestsOf(last)}
	if last.IsDrill() {
		drill.Moves, drill.Groups = []MoveID{last.ID()}, h.lastDrilledBy(last)
	}
	return drill, len(drill.Groups) > 0
}
