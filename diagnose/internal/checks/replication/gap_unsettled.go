package replication

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var gapUnsettled = check.Check{
	Code:        codes.RecordsDropped,
	Granularity: finding.PerPartition,
	Applies: func(model *flow.Model, s flow.CheckSubject) bool {
		return !standing.ScopeOf(model).IsForMove && flow.MayBeReplicatedPartition(model, s) // the plan of a move counts the records itself
	},
}.OnRow(findUnsettledGap)

// findUnsettledGap reports the newest gap that was not counted, and that neither transactions nor compaction fit.
func findUnsettledGap(row flow.GroupPartition) check.Problem {
	for _, gap := range slices.Backward(outcome.GapsOf(row).Unsettled) {
		if !row.Flow.SelectedByFlag.Groups || isAheadOfAGroup(row, gap) {
			return unsettledGap{row: row, gap: gap}
		}
	}
	return nil
}

func isAheadOfAGroup(row flow.GroupPartition, gap loss.Gap) bool {
	logStart := row.SourcePartition().OrZero().Start.OrZero()
	return slices.ContainsFunc(row.Flow.GroupsOnPartition(row.Topic, row.Part), func(group flow.GroupPartition) bool {
		commit := group.SourceOffset().ValueOr(-1)
		return commit >= 0 && max(commit, logStart) < gap.Source.End
	})
}

type unsettledGap struct {
	row flow.GroupPartition
	gap loss.Gap
}

// occurredMs dates a gap at the end of the log by the offset sync before it. A later record gives it a new date.
func (p unsettledGap) occurredMs() int64 {
	return cmp.Or(p.gap.Time, p.row.SyncSummary().OrZero().Newest.Time)
}

// isDeleted reports whether the source no longer has the part of the gap that was not read.
func (p unsettledGap) isDeleted() bool {
	return max(p.row.SourcePartition().OrZero().Start.OrZero(), p.gap.Counted.End) >= p.gap.Source.End
}

func (p unsettledGap) Finding() *finding.Finding {
	row, f, gap := p.row, p.row.Flow, p.gap
	fd := &finding.Finding{
		Slug:       slugs.GapUnsettled,
		Severity:   finding.Warning,
		Kind:       check.KindGap,
		OccurredMs: p.occurredMs(),
		Title:      "Replication to " + f.Target + " may have lost records of {topic}",
		Cause: fmt.Sprintf("%s-%d on %s has no record for %s of %s-%d, between source offsets %d and %d. "+
			"Neither transactions nor compaction in this partition fit that. %s", row.TargetTopicName, row.Part, f.Target,
			finding.CountWithNoun(gap.Missing.Max, "offset"), row.Topic, row.Part, gap.Source.Start, gap.Source.End, p.describeWhyUnread()),
		Consequence: "If these offsets held records, consumers on " + f.Target + " never receive them.",
	}
	fd.AddEvidence("before the gap", finding.FormatOffsetPair(gap.Source.Start, gap.Target.Start))
	fd.AddEvidence("after the gap", finding.FormatOffsetPair(gap.Source.End, gap.Target.End))
	fd.AddEvidence("log start on "+f.Source, row.SourcePartition().OrZero().Start.OrZero())
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.GetOffsetsCommand(f.Src, row.Topic, " --time -2", "the log start offset"))
	return fd
}

func (p unsettledGap) describeWhyUnread() string {
	if p.isDeleted() {
		return "The source has deleted those offsets, so its retention may have overtaken a stopped or slow connector"
	}
	switch offsetbounds.GapReadOf(p.row).Stop {
	case snapshot.GapReadForbidden:
		return "The gap was not read, because of --records=false"
	case snapshot.GapReadDenied:
		return "The gap was not read, because a fetch was denied"
	case snapshot.GapReadOverLimit:
		return "The gap was not read to its end within the budget"
	case snapshot.GapReadTiered:
		return "The gap was not read, because it may be in tiered storage"
	case snapshot.GapReadFailed:
		return "The fetch at the gap has failed"
	}
	return "The gap was not read"
}

func (p unsettledGap) Fixes(m check.MergedFinding) []repair.Fix {
	f, gaps := m.Flow, check.ProblemsOfType[unsettledGap](m)
	newestMs := lists.Max(gaps, unsettledGap.occurredMs)
	accept := "add this entry to the ignore list of .mm2doctor.yaml: " + ignoreEntryBefore(string(slugs.GapUnsettled), f, newestMs) + "."
	at := slices.IndexFunc(gaps, func(gap unsettledGap) bool { return !gap.isDeleted() })
	if at < 0 {
		return repair.MM2Fix("The source can no longer show what these offsets held. Keep the source's retention longer than any stop "+
			"of MirrorMaker 2. To accept this gap, but no later one, "+accept, 0)
	}
	row := gaps[at].row
	accept = " To accept this gap, but no later one, " + accept
	switch offsetbounds.GapReadOf(row).Stop {
	case snapshot.GapReadForbidden:
		return repair.MM2Fix("Run again without --records=false, so that mm2doctor counts the records at the gap."+accept, 0)
	case snapshot.GapReadDenied:
		return repair.MM2Fix("Grant mm2doctor Read on the replicated topics of "+f.Source+
			", so that its next run counts the records at the gap."+accept, 0)
	}
	compare := repair.ManualStep{Text: "list the missing records", Command: repair.CompareTopicCommand(f, row.Topic, "").Command}
	return repair.MM2Fix("Compare the topic's records to see whether any is missing."+accept, 0, compare)
}
