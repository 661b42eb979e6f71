package residence

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// PurposeOf says what the flow is for.
func PurposeOf(f *flow.Flow) mm2.Purpose {
	switch {
	case HasRecordedFailover(f):
		return mm2.Purpose{Kind: mm2.BeingLeft, Basis: mm2.ByHistory}
	case f.Retirement != nil:
		return mm2.Purpose{Kind: mm2.BeingLeft, Basis: mm2.ByClusters}
	case IsReturnFlow(f):
		return mm2.Purpose{Kind: mm2.RecordsOnly, Basis: mm2.ByReturnFlow}
	}
	return mm2.PurposeOf(mm2.PurposeEvidence{})
}
