package report

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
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

// describePastedInputs lists the pasted files for the report. It adds a note if failures in a log were ignored as outdated.
func describePastedInputs(model *flow.Model) *snapshot.PastedInputs {
	if model.Snap.PastedInputs == nil {
		return nil
	}
	texts := *model.Snap.PastedInputs
	texts.Files = slices.Clone(texts.Files)
	for _, f := range model.Flows {
		log := f.Log.ValueOr(snapshot.LogSummary{})
		over := slices.DeleteFunc(slices.Clone(log.Problems), func(message snapshot.LogMessage) bool {
			return !mm2log.IsRelevant(f, message) || !clues.IsLogMessageStale(f, message)
		})
		at := slices.IndexFunc(texts.Files, func(t snapshot.InputFile) bool { return slices.Contains(log.Files, t.File) })
		if len(over) == 0 || at < 0 {
			continue
		}
		says := "ignored because it is old or superseded by newer data: " +
			mm2log.Quote(f, slices.MaxFunc(over, func(a, b snapshot.LogMessage) int { return cmp.Compare(a.LastSeen, b.LastSeen) }))
		if len(over) > 1 {
			says += "; and " + finding.CountWithNoun(len(over)-1, "other message")
		}
		if len(log.Files) > 1 {
			says += " (in this log or another)"
		}
		texts.Files[at].Notes = append(slices.Clip(texts.Files[at].Notes), snapshot.InputNote{Message: says})
	}
	return &texts
}
