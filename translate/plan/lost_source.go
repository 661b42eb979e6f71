package plan

import "github.com/mm2doctor/mm2doctor/internal/offset/proof"

// TrustsUnconfirmedSyncs reports whether a bounded offset of a lost source rests on offset syncs alone. They name no topic id,
// and without the source no record confirms that they describe the present target topic.
func (p *Plan) TrustsUnconfirmedSyncs() bool {
	for _, row := range p.Rows() {
		isOfSyncs := row.Basis == BySyncs || row.Basis == ByCheckpoint || row.Basis == ByMM2
		passesRecords := row.HasAcceptedOffset() && *row.TargetOffset > row.TargetLogStart
		if row.SourceOrigin == FromCheckpoint && row.Level == proof.Bounded && isOfSyncs && passesRecords {
			return true
		}
	}
	return false
}
