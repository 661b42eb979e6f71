package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// findGroupOutrunBySyncs takes an offset that is translatable at this moment. A release that keeps only the newest offset sync
// (KAFKA-14666) gets a new one after each transaction, so every round of checkpoints may find a running group just below it.
func findGroupOutrunBySyncs(row flow.GroupPartition) check.Problem {
	f := row.Flow
	if !f.PossibleReleases().KeepOnlyNewestSync() || !row.Checkpoint().Absent() || !row.TargetOffset().Absent() || !row.IsRunningOnSource() {
		return nil
	}
	syncs := row.SyncSummary().OrZero()
	keepsGettingSyncs := syncs.Count > 1 && standing.DeadlinesOf(f).Checkpoint.Covers(syncs.Newest.Time)
	if !hasHadRounds(row) || !keepsGettingSyncs {
		return nil
	}
	return groupOutrunBySyncs{row}
}

type groupOutrunBySyncs struct{ row flow.GroupPartition }

func (p groupOutrunBySyncs) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Severity: finding.Warning,
		Title:    "The {group} probably {lags|lag} behind every usable offset sync",
		Cause: fmt.Sprintf("%s has a checkpoint task but no checkpoint in %s-%d, which keeps getting new offset syncs. Up to version 3.4.0, "+
			"only an offset past the newest is translated (KAFKA-14666)", row.Group, row.Topic, row.Part),
		Consequence: "MirrorMaker 2 writes a checkpoint only if a round finds the group past that offset sync, which may never happen.",
		Bugs:        []string{"KAFKA-14666"},
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.AddEvidence("newest sync", flow.FormatOffsetSync(row.SyncSummary().OrZero().Newest))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	return fd
}

func (groupOutrunBySyncs) Fixes(m check.MergedFinding) []repair.Fix {
	return setOffsetsAndUpgradeFix(m)
}
