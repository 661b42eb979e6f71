package snapshot

import "slices"

// RecordedMoves is what the history of cutover says about one flow. It says what to expect; the clusters are the truth.
type RecordedMoves struct {
	// OnTarget lists the groups whose last move took them to this flow's target. It is sorted.
	OnTarget []string `json:"onTarget,omitempty"`
	// FailedOver lists those of OnTarget that moved while the source was lost. It is sorted.
	FailedOver []string `json:"failedOver,omitempty"`
	// Behind lists those of OnTarget whose planned move gave them offsets below what they had consumed. It is sorted.
	Behind []string `json:"behind,omitempty"`
	// Returned lists the groups whose last move took them to this flow's source. It is sorted.
	Returned []string `json:"returned,omitempty"`
	// IsReturnFlow is set if the flow runs against the direction of the first move, and only brings records back.
	IsReturnFlow bool `json:"returnFlow,omitempty"`
	// ProducedOnSource and ProducedOnTarget list the topics whose producers the last move has left on that cluster. They
	// are sorted.
	ProducedOnSource []string `json:"producedOnSource,omitempty"`
	ProducedOnTarget []string `json:"producedOnTarget,omitempty"`
	// Dir is where the waves were read, if that is not cutover's default. It is a path of one host, so it is not stored.
	Dir string `json:"-"`
}

func (m *RecordedMoves) IsOnTarget(group string) bool { return hasName(m.OnTarget, group) }
func (m *RecordedMoves) IsBehind(group string) bool {
	return hasName(m.FailedOver, group) || hasName(m.Behind, group)
}
func (m *RecordedMoves) HasReturned(group string) bool { return m != nil && hasName(m.Returned, group) }

func hasName(sorted []string, name string) bool {
	_, found := slices.BinarySearch(sorted, name)
	return found
}
