package lint

import "github.com/mm2doctor/mm2doctor/internal/mm2"

// purpose says what the flow is for, as far as the files and the history show it.
func (f *flow) purpose() mm2.Purpose {
	if f.replicatesOnlyRecords() {
		return mm2.Purpose{Kind: mm2.RecordsOnly, Basis: mm2.BySettings}
	}
	return mm2.Purpose{}
}
