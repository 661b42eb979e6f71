package snapshot

import "github.com/mm2doctor/mm2doctor/internal/sorted"

// RecordedMoves is what the history of cutover says about one flow. It says what to expect; the clusters are the truth.
type RecordedMoves struct {
	// OnTarget lists the groups whose last move took them to this flow's target. It is sorted.
	OnTarget []string `json:"onTarget,omitempty"`
	// FailedOver lists those of OnTarget that moved while the source was lost. It is sorted.
	FailedOver []string `json:"failedOver,omitempty"`
	// Behind lists those of OnTarget whose planned move gave them offsets below what they had consumed. It is sorted.
	Behind []string `json:"behind,omitempty"`
	// MayHaveSkipped lists those of OnTarget whose move has not counted 0 skipped records. It is sorted.
	MayHaveSkipped []string `json:"mayHaveSkipped,omitempty"`
	// Returned lists the groups whose last move took them to this flow's source. It is sorted.
	Returned []string `json:"returned,omitempty"`
	// IsReturnFlow is set if the flow runs against the direction of the first move, and only brings records back.
	IsReturnFlow bool `json:"returnFlow,omitempty"`
	// ProducedOnSource and ProducedOnTarget list the topics whose producers the last move has left on that cluster. They
	// are sorted.
	ProducedOnSource []string `json:"producedOnSource,omitempty"`
	ProducedOnTarget []string `json:"producedOnTarget,omitempty"`
	// Unconfirmed lists the moves, in either direction, that may have been drills.
	Unconfirmed []UnconfirmedMove `json:"unconfirmed,omitempty"`
	// LeftBehind has what is known of the records that failovers, in either direction, have left behind, oldest first.
	LeftBehind []LeftBehind `json:"leftBehind,omitempty"`
	// Dir is where the waves were read, if that is not cutover's default. It is a path of one host, so it is not stored.
	Dir string `json:"-"`
}

func (m *RecordedMoves) IsOnTarget(group string) bool { return sorted.Contains(m.OnTarget, group) }
func (m *RecordedMoves) IsBehind(group string) bool {
	return sorted.Contains(m.FailedOver, group) || sorted.Contains(m.Behind, group)
}
func (m *RecordedMoves) HasReturned(group string) bool {
	return m != nil && sorted.Contains(m.Returned, group)
}

// UnconfirmedMove is a recorded move that may have been a drill, while production stayed where it was. Every failover
// is such a move until the operator confirms it, because it has not seen the consumers stop. A planned move becomes one
// when it is disputed.
type UnconfirmedMove struct {
	Wave      string   `json:"wave"`
	From      string   `json:"from"`
	To        string   `json:"to"`
	WrittenAt int64    `json:"written"` // Unix ms
	Groups    []string `json:"moved"`   // those that have not moved since, sorted
	// Committing lists the groups whose consumers have committed on From after the move. It is sorted.
	Committing []string `json:"committing,omitempty"`
	// Undated lists the other groups whose offsets on From are not those that the move has translated, if it is unknown
	// when they were committed. That is normal after a real failover, which uses older offsets. It is sorted.
	Undated []string `json:"undated,omitempty"`
}

// IsDisputed reports whether the move was either a drill, or has left stragglers. m may be nil.
func (m *UnconfirmedMove) IsDisputed() bool { return m != nil && len(m.Committing) > 0 }

// UnconfirmedMoveOf returns a group's last move if that is unconfirmed, and otherwise nil. m may be nil.
func (m *RecordedMoves) UnconfirmedMoveOf(group string) *UnconfirmedMove {
	if m == nil {
		return nil
	}
	for i := range m.Unconfirmed {
		if sorted.Contains(m.Unconfirmed[i].Groups, group) {
			return &m.Unconfirmed[i]
		}
	}
	return nil
}

// RecordedDrill is a test of some groups on their standby, while production stayed on the other cluster.
type RecordedDrill struct {
	Wave      string   `json:"wave"`
	Standby   string   `json:"standby"`
	WrittenAt int64    `json:"written"` // when it began or, if it has ended, when it ended; Unix ms
	Groups    []string `json:"drilled"` // those that have had no move and no other drill since, sorted
	// HasEnded is set once the offsets of the test consumers were rewound.
	HasEnded bool `json:"ended,omitempty"`
	// Dir is the same as RecordedMoves.Dir.
	Dir string `json:"-"`
}

// IsUnderWay reports whether the standby may have the offsets of test consumers. d may be nil.
func (d *RecordedDrill) IsUnderWay() bool { return d != nil && !d.HasEnded }

// RecordedDrills are the last drills of the groups on a flow's two clusters.
type RecordedDrills []RecordedDrill

// Of returns a group's last drill, or nil if it has had none since its last move.
func (drills RecordedDrills) Of(group string) *RecordedDrill {
	for i := range drills {
		if sorted.Contains(drills[i].Groups, group) {
			return &drills[i]
		}
	}
	return nil
}

// On is like Of, but returns nil unless the test consumers ran on the given cluster.
func (drills RecordedDrills) On(standby, group string) *RecordedDrill {
	if d := drills.Of(group); d != nil && d.Standby == standby {
		return d
	}
	return nil
}
