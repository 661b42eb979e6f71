package history

import "slices"

// MoveKind says what a move was made for. It is derived from the move's other fields, and is not stored.
type MoveKind int

const (
	Planned    MoveKind = iota // production moves while both clusters are reachable: a cutover or a failback
	Failover                   // production moves without its source
	DrillStart                 // test consumers get offsets on the standby, while production stays
	DrillEnd                   // those offsets are rewound, and nobody is started
)

// IsDrill reports whether a move of this kind starts or ends a drill, and so leaves production where it is.
func (k MoveKind) IsDrill() bool { return k == DrillStart || k == DrillEnd }

// Kind returns the kind as which the move was made. The operator may call it a drill later, which only History.KindOf
// knows, because that is recorded in another move.
func (m *Move) Kind() MoveKind {
	if m.Drill != nil && m.Drill.IsEnd {
		return DrillEnd
	}
	return KindOfNewMove(m.WasMadeWithoutSource(), m.Drill != nil)
}

// KindOfNewMove returns the kind of a move that ends no drill. It need not have been made yet.
func KindOfNewMove(isWithoutSource, isDrill bool) MoveKind {
	switch {
	case isDrill:
		return DrillStart
	case isWithoutSource:
		return Failover
	}
	return Planned
}

// KindOf returns the kind as which a move counts now. One that the operator has since called a drill counts as the start
// of a drill, whatever it was made as: test consumers have run from its offsets.
func (h *History) KindOf(e Entry) MoveKind { return h.calledDrills.kindOf(e) }

// KindAmong is History.KindOf for one of the wave's moves, given the other waves between whichever clusters.
func (w *Wave) KindAmong(others []*Wave, m *Move) MoveKind {
	drills := append(calledDrillsIn(others), calledDrillsIn([]*Wave{w})...)
	return drills.kindOf(Entry{Move: m, Wave: w, Number: slices.Index(w.Moves, m) + 1})
}

// calledDrills are the moves that the operator has called drills after they were made.
type calledDrills []MoveID

// calledDrillsIn needs all waves, since the move that calls another a drill may be in any of them.
func calledDrillsIn(waves []*Wave) (drills calledDrills) {
	for _, e := range entriesOf(waves) {
		if e.IsWritten() {
			drills = append(drills, e.EarlierDrills...)
		}
	}
	return drills
}

func (drills calledDrills) kindOf(e Entry) MoveKind {
	if e.IsWritten() && slices.Contains(drills, e.ID()) {
		return DrillStart
	}
	return e.Kind()
}

// IsFailover reports whether the move was made as a real failover. A drill is none.
func (m *Move) IsFailover() bool { return m.Kind() == Failover }

// IsDrill reports whether the move was made to start or to end a drill.
func (m *Move) IsDrill() bool { return m.Kind().IsDrill() }

// EndsDrill reports whether the move was made to end a drill.
func (m *Move) EndsDrill() bool { return m.Kind() == DrillEnd }

// WasMadeWithoutSource reports whether the move treated its source as lost, which may have come back since. A drill does
// so too, so that it cannot write at home.
func (m *Move) WasMadeWithoutSource() bool { return m.From.Lost }
