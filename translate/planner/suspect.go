package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// signs describes each assumption of proof.Suspect by what speaks against it.
var signs = []struct {
	assumption proof.Assumptions
	what, fix  string
}{
	{
		assumption: proof.AssumeEarlierReplicator,
		what:       "some batches differ from MirrorMaker 2's in their producer id or their use of transactions, and could not be compared",
		fix: "if an earlier replicator wrote them, or MirrorMaker 2's producer settings have changed, use these offsets; " +
			"otherwise --require-proof --fallback earliest starts the groups before them",
	},
	{
		assumption: proof.AssumeUnknownProducerIsLater,
		what:       "the broker lists a producer that is not MirrorMaker 2, and not all records were read",
		fix:        "raise --read-budget, so that its records are found",
	},
}

// reportSuspect warns of the accepted offsets that pass a sign of other producers which could not be settled.
func (d *Draft) reportSuspect() {
	for _, sign := range signs {
		var topics []string
		for _, g := range d.groups {
			for _, x := range g.rows {
				if x.row.HasAcceptedOffset() && x.row.Assumptions&sign.assumption != 0 && !x.Syncs.Topics.IgnoresTargetOnly {
					x.doubtSkipped(sign.what)
					topics = append(topics, x.row.TargetTopic)
				}
			}
		}
		if len(topics) > 0 {
			d.warn(&plan.Refusal{
				Code:   codes.PlanWouldSkip,
				Slug:   slugs.SuspectRecords,
				Topics: topics,
				Reason: fmt.Sprintf("the offsets in %s may skip records of other producers: %s", abbreviatedList(topics), sign.what),
				Fix:    sign.fix,
			})
		}
	}
}
