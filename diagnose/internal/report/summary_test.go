package report

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

func TestSummaryText(t *testing.T) {
	type groups = []finding.GroupOutcome
	group := func(name string, outcome finding.FailoverOutcome, text string) finding.GroupOutcome {
		return finding.GroupOutcome{Flow: "a->b", Group: name, Outcome: outcome, Text: text, Duplicates: finding.CountBetween(10, 12)}
	}
	skips := group("ledger", finding.OutcomeSkipsRecords, "would skip 127 records on b")
	pending := group("fraud", finding.OutcomePending, "has no offset on b yet")
	resumes := group("billing", finding.OutcomeResumes, "")
	other, alsoPending := resumes, pending
	other.Group, alsoPending.Group = "search", "mailer"
	awaiting, trailing := pending, group("fraud", finding.OutcomePending, "would receive 12 duplicates")
	awaiting.AwaitsOffset = true
	back := other
	back.Flow = "b->a"
	for _, tc := range []struct {
		groups         groups
		headline, text string
	}{
		{nil, "no group was checked, so the outcome of a failover is unknown", "no group was checked, so the outcome of a failover is unknown"},
		{groups{resumes}, "group billing would resume correctly on b",
			"group billing would resume correctly on b: 0 skipped, 10-12 duplicates"},
		{groups{other, back}, "group search would resume correctly on each standby",
			"group search would resume correctly on each standby: 0 skipped, 20-24 duplicates"},
		{groups{resumes, other}, "all 2 groups would resume correctly on b",
			"all 2 groups would resume correctly on b: 0 skipped, 20-24 duplicates"},
		{groups{resumes, back}, "all 2 groups would resume correctly on their targets",
			"all 2 groups would resume correctly on their targets: 0 skipped, 20-24 duplicates"},
		{groups{skips}, "group ledger would not resume correctly on b",
			"group ledger would skip 127 records on b"},
		{groups{trailing, resumes}, "all 2 groups would resume correctly on b once MirrorMaker 2 catches up",
			"all 2 groups would resume correctly on b once MirrorMaker 2 catches up. Group fraud would receive 12 duplicates"},
		{groups{awaiting}, "group fraud is waiting for MirrorMaker 2",
			"group fraud has no offset on b yet"},
		{groups{skips, pending, alsoPending, resumes}, "1 of 4 groups would resume correctly on b (2 waiting for MirrorMaker 2)",
			"1 of 4 groups would resume correctly on b (2 waiting for MirrorMaker 2). Group ledger would skip 127 records on b"},
	} {
		var s finding.Summary
		summarizeOutcomes(&s, &flow.Model{}, &body{Basis: answer.Basis{Groups: tc.groups}}, flow.DefaultMaxDuplicates)
		if s.Headline != tc.headline || s.Text != tc.text {
			t.Errorf("got %q, %q; want %q, %q", s.Headline, s.Text, tc.headline, tc.text)
		}
	}
}

func TestUnreplicatedRecordsCountOnceForAllGroups(t *testing.T) {
	row := func(group string, partition int32, count *finding.CountRange) finding.PartitionResult {
		return finding.PartitionResult{Group: group, Partition: partition, Resume: &finding.ResumePoint{Loss: finding.Loss{Unreplicated: count}}}
	}
	forty := finding.CountBetween(40, 40)
	rows := []finding.PartitionResult{row("billing", 0, forty), row("audit", 0, forty), row("audit", 1, forty)}
	if got := unreplicatedRecords(rows); !got.IsExact() || got.Min != 80 {
		t.Error(got)
	}
	if got := unreplicatedRecords(append(rows, row("audit", 2, nil))); got.Max != nil || got.Min != 80 {
		t.Errorf("with an unknown count: %v", got)
	}
}
