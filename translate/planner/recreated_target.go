package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// mayRestOnOldTarget reports whether an offset relies on offset syncs although something shows that they may describe
// an earlier target topic. It needs no stored topic id.
func (d *Draft) mayRestOnOldTarget(x *rowDraft, t *TranslationResult, c *choice) bool {
	switch {
	case c.offset.Value() <= x.row.TargetLogStart:
		return false
	case t.refutesSyncs():
		return c.offset.Grade().Assumptions&proof.AssumeSyncsCurrent != 0
	case t.hasRecordMatch(), c.basis == plan.ByState, d.sel.Reverse:
		return false
	}
	return d.flow.ResolveGroupPartition("", x.row.Topic, x.row.Partition).MayHaveOutgrownOldSyncs()
}

// reportRecreatedTargets warns of the accepted offsets that may be those of an earlier target topic.
func (d *Draft) reportRecreatedTargets() {
	var topics []string
	for _, g := range d.groups {
		for _, x := range g.rows {
			if x.hasDoubtfulSyncs && x.row.HasAcceptedOffset() && x.row.Assumptions&proof.AssumeSyncsCurrent != 0 {
				x.doubtSkipped("the offset syncs may describe an earlier topic")
				topics = append(topics, x.row.TargetTopic)
			}
		}
	}
	if len(topics) > 0 {
		d.warn(&plan.Refusal{
			Code:   codes.PlanWouldSkip,
			Slug:   slugs.SuspectRecords,
			Topics: topics,
			Reason: fmt.Sprintf("the offsets in %s may skip records: they come from offset syncs, which the records or another "+
				"partition's log contradict, as after a topic was recreated", abbreviatedList(topics)),
			Fix: "if it was recreated, translate --require-proof --fallback earliest starts the groups at the log start",
		})
	}
}
