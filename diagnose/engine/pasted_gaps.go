package engine

import (
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// hasUnexplainedGap reports whether the offset syncs show source offsets without a replica, and pasted output lacks what
// tells compaction or retention from transactions, whose aborted records would be on the target.
func hasUnexplainedGap(row flow.GroupPartition) bool {
	start, hasStart := row.SourcePartition().OrZero().Start.Value()
	isCompacted := row.IsSourceCompacted()
	isLeftToChecks := hasStart && isCompacted == tristate.No
	if isLeftToChecks || isCompacted == tristate.Yes || row.SourceConnector().UsesReadCommitted() {
		return false
	}
	syncs := row.PassCovering(start).Syncs
	for i := 1; i < len(syncs); i++ {
		if gap := loss.BetweenSyncs(syncs[i-1], syncs[i]); gap.Source.Start >= start && gap.Size() > 0 {
			return true
		}
	}
	return false
}

func suggestSourceTopic(f *flow.Flow) *finding.SuggestedCommand {
	row, hasGap := firstPartitionWhere(f, hasUnexplainedGap)
	switch {
	case !hasGap:
		return nil
	case row.IsSourceCompacted() == tristate.Unknown:
		return new(repair.DescribeTopicCommand(f.Src, row.Topic, "whether compaction explains the gaps in its offsets"))
	}
	return new(repair.GetOffsetsCommand(f.Src, row.Topic, " --time -2", "whether the source still has the range with offset gaps"))
}
