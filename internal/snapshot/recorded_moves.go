package snapshot

import "slices"

// RecordedMoves is what the history of cutover says about one flow. It says what to expect; the clusters are the truth.
type RecordedMoves struct {
	// OnTarget lists the groups whose last move took them to this flow's target. It is sorted.
	OnTarget []string `json:"onTarget,omitempty"`
	// FailedOver lists those of OnTarget that moved while the source was lost. It is sorted.
	FailedOver []string `json:"failedOver,omitempty"`
	// IsReturnFlow is set if the flow runs against the direction of the first move, and only brings records back.
	IsReturnFlow bool `json:"returnFlow,omitempty"`
}

func (m *RecordedMoves) IsOnTarget(group string) bool {
	_, found := slices.BinarySearch(m.OnTarget, group)
	return found
}

func (m *RecordedMoves) HasFailedOver(group string) bool {
	_, found := slices.BinarySearch(m.FailedOver, group)
	return found
}
