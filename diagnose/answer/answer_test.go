package answer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

const theFlow = "a->b"

func exactly(n int64) *finding.CountRange { return finding.CountBetween(n, n) }

func fault(code finding.Code, severity finding.Severity, subject finding.Subject) finding.Finding {
	return finding.Finding{Code: code, CodeText: code.String(), Severity: severity, Flow: theFlow, Subject: subject}
}

func ofGroup(id string) finding.Subject { return finding.Subject{Group: id} }

func group(id string, outcome finding.FailoverOutcome, code finding.Code) finding.GroupOutcome {
	return finding.GroupOutcome{Flow: theFlow, Group: id, Outcome: outcome, Code: code, Duplicates: exactly(7)}
}

func skipping(id string, records int64) finding.GroupOutcome {
	g := group(id, finding.OutcomeSkipsRecords, codes.TargetAheadOfCheckpoint)
	g.Skipped = exactly(records)
	return g
}

func late(id string) finding.GroupOutcome {
	g := group(id, finding.OutcomePending, 0)
	g.OpenLink = finding.StopAt(finding.StageCheckpoints)
	return g
}

func TestWhatLeads(t *testing.T) {
	type (
		groups   = []finding.GroupOutcome
		findings = []finding.Finding
	)
	const warning, failure = finding.Warning, finding.Error
	ahead, paused := codes.TargetAheadOfCheckpoint, fault(codes.CheckpointConnectorNotWorking, failure, finding.Subject{Connector: "c"})
	loop := fault(codes.FailbackReinjects, failure, finding.Subject{Topic: "orders"})
	loop.ComesFirst = true
	stop := &finding.SuspectedStop{Flow: theFlow, Link: finding.StopAt(finding.StageCheckpoints)}
	for name, c := range map[string]struct {
		report finding.Report
		want   string
	}{
		"the larger skip, although the smaller one is an error": {finding.Report{
			Groups:   groups{skipping("billing", 18), skipping("payouts", 89665)},
			Findings: findings{fault(ahead, failure, ofGroup("billing")), fault(ahead, warning, ofGroup("payouts"))},
		}, "broken MM2D-303 payouts"},
		"one group's skip before a stop of the flow, whose fix would leave it": {finding.Report{
			Groups:   groups{skipping("billing", 18), group("audit", finding.OutcomeResumes, paused.Code)},
			Findings: findings{fault(ahead, failure, ofGroup("billing")), paused},
		}, "broken MM2D-303 billing"},
		"a stop of the flow before one group's duplicates": {finding.Report{
			Groups:   groups{group("billing", finding.OutcomeDuplicates, codes.NoSyncForPartition), group("audit", finding.OutcomeResumes, paused.Code)},
			Findings: findings{fault(codes.NoSyncForPartition, failure, ofGroup("billing")), paused},
		}, "broken MM2D-208 "},
		"a doubtful skip before a stop that has no row": {finding.Report{
			Groups:   groups{skipping("billing", 18)},
			Findings: findings{paused, fault(ahead, warning, ofGroup("billing"))},
		}, "broken MM2D-303 billing"},
		"a loop before all else": {finding.Report{
			Groups:   groups{skipping("billing", 18)},
			Findings: findings{loop, fault(ahead, failure, ofGroup("billing"))},
		}, "broken MM2D-407 "},
		"an error of the flow before a row's warning": {finding.Report{
			Groups:   groups{skipping("billing", 18)},
			Findings: findings{fault(codes.RecordsDropped, failure, finding.Subject{Topic: "logs"}), fault(ahead, warning, ofGroup("billing"))},
		}, "broken MM2D-123 "},
		"a suspected stop before a standing warning": {finding.Report{
			Groups: groups{late("billing")}, SuspectedStop: stop,
			Findings: findings{fault(codes.AbortedRecordsReplicated, warning, finding.Subject{Topic: "orders"})},
		}, "degraded stop"},
		"a skip before a suspected stop": {finding.Report{
			Groups: groups{skipping("billing", 18), late("audit")}, SuspectedStop: stop,
			Findings: findings{fault(ahead, warning, ofGroup("billing"))},
		}, "degraded MM2D-303 billing"},
		"a suspected stop before a test consumer": {finding.Report{
			Groups: groups{group("billing", finding.OutcomeResumes, codes.GroupActiveOnTarget), late("audit")}, SuspectedStop: stop,
			Findings: findings{fault(codes.GroupActiveOnTarget, warning, ofGroup("billing"))},
		}, "degraded stop"},
		"an error before a suspected stop": {finding.Report{
			Groups: groups{group("billing", finding.OutcomeResumes, codes.GroupActiveOnTarget), late("audit")}, SuspectedStop: stop,
			Findings: findings{fault(codes.GroupActiveOnTarget, failure, ofGroup("billing"))},
		}, "broken MM2D-302 billing"},
		"a suspected stop alone": {finding.Report{Groups: groups{late("billing")}, SuspectedStop: stop}, "unknown stop"},
		"no info finding": {finding.Report{
			Groups:   groups{group("billing", finding.OutcomeResumes, 0)},
			Findings: findings{fault(codes.TooManyDuplicates, finding.Info, ofGroup("billing"))},
		}, "healthy"},
	} {
		a := Of(&c.report)
		got := string(a.Verdict(true))
		if a.Lead != nil {
			got += " " + a.Lead.CodeText + " " + a.Lead.Subject.Group
		} else if a.Stop != nil {
			got += " stop"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestHealthNeedsConfirmation(t *testing.T) {
	if got := Of(&finding.Report{}).Verdict(false); got != finding.VerdictUnknown {
		t.Errorf("got %s", got)
	}
}

func TestGroupsCountSharedUnreplicatedRecordsOnce(t *testing.T) {
	r := &finding.Report{Groups: []finding.GroupOutcome{late("billing"), late("audit")}}
	r.Groups[0].NotArriving = map[kafka.TopicPartition]*finding.CountRange{{Topic: "orders"}: exactly(900)}
	r.Groups[1].NotArriving = map[kafka.TopicPartition]*finding.CountRange{{Topic: "orders"}: exactly(900), {Topic: "logs"}: exactly(5)}
	if rows := Of(r).Rows; len(rows) != 1 || rows[0].Total != 2 || rows[0].Count.String() != "905" {
		t.Errorf("got %+v", rows)
	}
}

func TestStopHidesNoMissingOffset(t *testing.T) {
	deleted, isNew := late("deleted"), late("new")
	deleted.Outcome, deleted.LacksOffset = finding.OutcomeUnknown, true
	isNew.AwaitsOffset, isNew.LacksOffset = true, true
	r := &finding.Report{Groups: []finding.GroupOutcome{late("billing"), deleted, isNew}}
	for i := range r.Groups {
		r.Groups[i].NotArriving = map[kafka.TopicPartition]*finding.CountRange{{Topic: "orders"}: exactly(900)}
	}
	var got []Effect
	for _, row := range Of(r).Rows {
		got = append(got, row.Effect)
	}
	if want := []Effect{NoOffset, NoOffsetYet, NotReplicated}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFaultyRowWithoutDuplicatesSaysWhatIsWrong(t *testing.T) {
	for want, f := range map[Effect]finding.Finding{
		NotRenewed: fault(codes.CheckpointConnectorNotWorking, finding.Error, finding.Subject{Connector: "c"}),
		MaySkip:    fault(codes.GroupActiveOnTarget, finding.Warning, ofGroup("billing")),
	} {
		g := group("billing", finding.OutcomeResumes, f.Code)
		g.Duplicates, g.IsStopped = exactly(0), want == NotRenewed
		if got := Of(&finding.Report{Groups: []finding.GroupOutcome{g}, Findings: []finding.Finding{f}}).Rows[0].Effect; got != want {
			t.Errorf("%s: got %v, want %v", f.CodeText, got, want)
		}
	}
}

func TestEveryGroupThatAWarningNamesIsMarked(t *testing.T) {
	r := &finding.Report{
		Groups: []finding.GroupOutcome{group("billing", finding.OutcomeResumes, 0), group("audit", finding.OutcomeResumes, 0)},
		Findings: []finding.Finding{
			fault(codes.GroupFilteredOut, finding.Warning, ofGroup("dropped")), fault(codes.BothFlowsSyncGroup, finding.Warning, ofGroup("audit")),
		},
		SkippedGroups: []finding.SkippedGroups{{Flow: theFlow, Filter: finding.GroupFilter, Count: 2, Examples: []string{"dropped", "test"}}},
	}
	var got []string
	for _, row := range Of(r).Rows {
		got = append(got, fmt.Sprint(row.Groups, " ", row.Total, " ", row.State))
	}
	if want := []string{"[dropped] 1 degraded", "[audit] 1 degraded", "[billing] 1 ok", "[test] 1 neutral"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestHeadlineNamesItsObject(t *testing.T) {
	several := func(f finding.Finding, ids ...string) finding.Finding {
		for _, id := range ids {
			f.Subjects = append(f.Subjects, ofGroup(id))
		}
		return f
	}
	both := fault(codes.GroupActiveOnBoth, finding.Warning, ofGroup("{group}"))
	titled := fault(codes.GroupFilteredOut, finding.Info, ofGroup("billing"))
	titled.Title = "A group is listed by name"
	for want, f := range map[string]finding.Finding{
		"group {group} consumes on both clusters":  both,
		"groups x and y consume on both clusters":  several(both, "x", "y", "x"),
		"3 groups consume on both clusters":        several(both, "x", "y", "z"),
		"a group is listed by name: group billing": titled,
		"MirrorCheckpointConnector is not working": fault(codes.CheckpointConnectorNotWorking, finding.Error, finding.Subject{}),
		"there is no checkpoints topic on b":       fault(codes.CheckpointsMissing, finding.Error, finding.Subject{}),
	} {
		if got := new(Answer).Headline(&f); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEveryHeadlineCanBeFilledAndIsShort(t *testing.T) {
	subject := finding.Subject{Group: "g", Topic: "t", Connector: "c", Cluster: "a", Key: "k"}
	for code, w := range wordings {
		text, isComplete := fill(w.headline, objectsOf(new(fault(code, finding.Error, subject))))
		if w.headline != "" && !isComplete || len(text) > 60 {
			t.Errorf("%s: %q", code, text)
		}
	}
}

func TestGroupsWithDifferentMarksHaveDifferentRows(t *testing.T) {
	r := &finding.Report{Groups: []finding.GroupOutcome{
		group("frozen", finding.OutcomeDuplicates, 0), group("waiting", finding.OutcomePending, 0), group("fine", finding.OutcomeResumes, 0),
	}}
	var got []string
	for _, row := range Of(r).Rows {
		got = append(got, fmt.Sprint(row.Groups, row.State))
	}
	if want := []string{"[waiting]pending", "[frozen]degraded", "[fine]ok"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestSyncThatIsOffIsOneCause(t *testing.T) {
	const off = codes.GroupOffsetSyncDisabled
	r := &finding.Report{
		Groups:   []finding.GroupOutcome{group("new", finding.OutcomeNoOffset, off), group("billing", finding.OutcomeResumes, off)},
		Findings: []finding.Finding{fault(off, finding.Error, ofGroup("new")), fault(off, finding.Warning, ofGroup("billing"))},
	}
	if a := Of(r); a.Rows[0].Finding != a.Lead || a.Rows[1].Finding != a.Lead || len(a.Faults) > 0 {
		t.Errorf("got %+v", a.Rows)
	}
}

func TestLongNameLeavesTheHeadlineItsVerb(t *testing.T) {
	f := fault(codes.GroupActiveOnBoth, finding.Warning, ofGroup(strings.Repeat("x", 3000)))
	if got := new(Answer).Headline(&f); len(got) > 150 || !strings.HasSuffix(got, "x... consumes on both clusters") {
		t.Errorf("got %q", got)
	}
}

func TestLeadIsListedFirstOfItsSeverity(t *testing.T) {
	const ahead = codes.TargetAheadOfCheckpoint
	b := Basis{
		Groups: []finding.GroupOutcome{skipping("billing", 18), skipping("audit", 5), skipping("payouts", 89665)},
		Findings: []finding.Finding{
			fault(ahead, finding.Error, ofGroup("billing")),
			fault(ahead, finding.Warning, ofGroup("audit")),
			fault(ahead, finding.Warning, ofGroup("payouts")),
		},
	}
	groupsOf := func(findings []finding.Finding) (ids []string) {
		for _, f := range findings {
			ids = append(ids, f.Subject.Group)
		}
		return ids
	}
	if got := groupsOf(b.Answer().Findings()); !slices.Equal(got, []string{"billing", "payouts", "audit"}) {
		t.Errorf("listed: %q", got)
	}
	if got := groupsOf(b.Findings); !slices.Equal(got, []string{"billing", "audit", "payouts"}) {
		t.Errorf("the basis has changed: %q", got)
	}
}

func TestRowHasTheDuplicatesOfItsWorstGroup(t *testing.T) {
	for _, c := range []struct{ ofAudit, want *finding.CountRange }{
		{exactly(3), exactly(7)},
		{finding.CountBetween(2, 40), finding.CountBetween(7, 40)},
		{finding.CountAtLeast(5), finding.CountAtLeast(7)},
	} {
		billing, audit := group("billing", finding.OutcomeResumes, 0), group("audit", finding.OutcomeResumes, 0)
		audit.Duplicates = c.ofAudit
		if rows := Of(&finding.Report{Groups: []finding.GroupOutcome{billing, audit}}).Rows; rows[0].Count.String() != c.want.String() {
			t.Errorf("7 and %s give %s, want %s", c.ofAudit, rows[0].Count, c.want)
		}
	}
}
