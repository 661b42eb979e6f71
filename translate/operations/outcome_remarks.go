package operations

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// remarkOnReplicationLag keeps an outcome from passing for final while the target lacks records that the groups have
// consumed. Their offsets stand at the target's log end, and become too low as soon as those records arrive.
func remarkOnReplicationLag(out *apply.Outcome, p *plan.Plan) {
	offsets, records := 0, int64(0)
	for _, row := range p.Rows() {
		if row.HasAcceptedOffset() && row.Unreplicated > 0 {
			offsets, records = offsets+1, records+row.Unreplicated
		}
	}
	if offsets == 0 {
		return
	}
	out.Caveat = cmp.Or(out.Caveat, "replication has not reached "+finding.CountWithNoun(offsets, "committed offset"))
	out.Remarks = append(out.Remarks, fmt.Sprintf("%[1]s lacks records that were consumed on %[2]s, so replication will "+
		"cause up to %[3]s at %[4]s. Once it has caught up, translate again before consumers start on %[1]s",
		p.To.Alias, p.From.Alias, finding.CountWithNoun(int(records), "duplicate"), finding.CountWithNoun(offsets, "offset")))
}
