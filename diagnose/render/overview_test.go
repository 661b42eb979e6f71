package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestHeadlineOfEveryCodeFitsOneLine(t *testing.T) {
	for _, c := range finding.Codes {
		r := broken()
		r.Findings[0].Code, r.Findings[0].ID, r.Findings[0].Flow = c.Code, c.Code.String(), "primary->dr"
		want := "BROKEN   primary->dr: " + c.Title + " (" + c.Code.String() + ")\n"
		if got := string(text(t, r, Options{Screen: term.Screen{Width: 100}})); !strings.HasPrefix(got, want) {
			t.Errorf("want the first line %q in\n%s", want, got)
		}
	}
}

func TestLongSummaryMovesItsDetailBelow(t *testing.T) {
	r := healthy()
	s := &r.Summary
	s.Headline, s.Detail = "22 of 29 groups would resume correctly on b", "billing has no offset on b yet: the first checkpoint is pending"
	s.Text = s.Headline + "; " + s.Detail
	for width, want := range map[int]string{
		100: "HEALTHY  a->b: " + s.Headline + "\nDetail   " + s.Detail + "\n\n",
		140: "HEALTHY  a->b: " + s.Text + "\n\n",
	} {
		if got := string(text(t, r, Options{Screen: term.Screen{Width: width}})); !strings.HasPrefix(got, want) {
			t.Errorf("at %d columns, want the start %q in\n%s", width, want, got)
		}
	}
}

func TestOutputLongerThanAScreenRepeatsItsVerdict(t *testing.T) {
	const verdict = "HEALTHY  a->b: no problems found in 4 groups, 36 partitions\n"
	for groups, want := range map[int]struct{ lines, verdicts int }{12: {24, 1}, 13: {26, 2}} {
		r := healthy()
		r.Groups = make([]finding.GroupOutcome, groups)
		got := string(text(t, r, Options{ShowGroups: true}))
		if strings.Count(got, "\n") != want.lines || strings.Count(got, verdict) != want.verdicts || strings.HasSuffix(got, verdict) != (want.verdicts == 2) {
			t.Errorf("%d groups: want %+v in\n%s", groups, want, got)
		}
	}
}

func TestGroupsTable(t *testing.T) {
	between, zero := finding.CountBetween, finding.CountBetween(0, 0)
	r := healthy()
	r.Groups = []finding.GroupOutcome{
		{Flow: "a->b", Group: "ledger", Outcome: finding.OutcomeSkipsRecords, Partitions: 3, Duplicates: zero,
			Loss: finding.Loss{Unreplicated: zero, Skipped: finding.CountAtLeast(127)}},
		{Flow: "a->b", Group: "audit", Outcome: finding.OutcomeUnknown, Partitions: 1, Duplicates: finding.CountAtLeast(0)},
		{Flow: "a->b", Group: "fraud", Outcome: finding.OutcomePending, Stalled: true, Partitions: 2, Duplicates: between(0, 1470),
			Loss: finding.Loss{Unreplicated: between(4, 28), Skipped: zero}},
		{Flow: "a->b", Group: "billing", Outcome: finding.OutcomeResumes, Partitions: 12, Duplicates: between(95, 95),
			Loss: finding.Loss{Unreplicated: zero, Skipped: zero}},
	}
	const want = `
Groups, if you fail over now: 4 (without those that a filter excludes)
  group    outcome             partitions  replication lag  duplicates  skipped
  ledger   skips records                3                0           0     127+
  audit    unknown                      1                ?           ?        ?
  fraud    pending (stalled?)           2             4-28     0-1,470        0
  billing  resumes correctly           12                0          95        0
`
	for _, o := range []Options{{ShowGroups: true}, {Verbose: true}} {
		if got := string(text(t, r, o)); !strings.Contains(got, want) {
			t.Errorf("%+v:\n%s", o, got)
		}
	}
	if got := string(text(t, r, Options{})); strings.Contains(got, "Groups") {
		t.Errorf("the table was not requested:\n%s", got)
	}
	r.Flows = append(r.Flows, finding.FlowInfo{Name: "b->a"})
	if got := string(text(t, r, Options{ShowGroups: true})); !strings.Contains(got, "\n  group    flow  outcome ") || !strings.Contains(got, "\n  ledger   a->b  skips records ") {
		t.Errorf("no flow column:\n%s", got)
	}
}

func TestHealthyReportHasNoFeedbackHint(t *testing.T) {
	for name, want := range map[string]bool{"healthy": false, "broken": true, "unknown": true} {
		got := string(text(t, reports[name](), Options{FeedbackHint: "Wrong answer?", Verbose: true}))
		if short := string(text(t, reports[name](), Options{FeedbackHint: "Wrong answer?"})); strings.Contains(short, "Wrong answer?") {
			t.Errorf("%s has the hint without -v", name)
		}
		if strings.Contains(got, "\nWrong answer?\n") != want {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

func TestMovingIsShownAsPending(t *testing.T) {
	r := healthy()
	r.Stages[3].Status = "moving"
	r.Partitions = []finding.PartitionResult{partitionRow("billing", "orders", 0, 9, 8, 7, "moving")}
	for verbose, want := range map[bool]string{false: "\npending  group offsets  4 groups", true: " 3 group offsets  pending  4 groups"} {
		if got := string(text(t, r, Options{Verbose: verbose})); !strings.Contains(got, want) || strings.Contains(got, "moving") {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

func TestObservedNamesAreShownInWords(t *testing.T) {
	for name, want := range map[string]string{
		"U":                    "source offset 7",
		"T before":             "previous target offset 7",
		"C.down":               "checkpoint offset 7",
		"steps back of S.down": "downstream offset rewinds 7",
		"T of a.orders-0":      "target offset of a.orders-0 = 7",
		"end of the copy":      "target log end offset 7",
		"members":              "members 7",
	} {
		if got := formatNamed(term.Screen{}, snapshot.NameValue{Name: name, Value: 7}); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestSilentMirrorMakerGetsAFixBeforeItCountsAsDown(t *testing.T) {
	r := healthy()
	r.Summary.Verdict, r.Flows[0].Running = finding.VerdictUnknown, "unknown"
	if got := string(text(t, r, Options{})); !strings.Contains(got, "\nFix      Check whether MirrorMaker 2 is running") {
		t.Errorf("no fix in:\n%s", got)
	}
}

func TestManyHealthyFlowsShareOneChain(t *testing.T) {
	r := healthy()
	for _, name := range []string{"b->a", "a->c", "c->a"} {
		r.Flows = append(r.Flows, finding.FlowInfo{Name: name})
		for _, stage := range healthy().Stages {
			stage.Flow = name
			r.Stages = append(r.Stages, stage)
		}
	}
	const want = "\nChain    a->b, b->a, a->c, c->a:\n         OK topics, OK syncs, OK checkpoints, OK group offsets, OK accuracy\n\n"
	if got := string(text(t, r, Options{Screen: term.Screen{Width: 80}})); !strings.Contains(got, want) {
		t.Errorf("want %q in\n%s", want, got)
	}
}

func TestStagesShareTheirReason(t *testing.T) {
	r := healthy()
	r.Summary.Verdict = finding.VerdictUnknown
	for i := range r.Stages {
		r.Stages[i].Status, r.Stages[i].Text = "unknown", "not pasted"
	}
	const want = "\n\nunknown  topics, offset syncs, checkpoints, group offsets, accuracy: not pasted\n\n"
	if got := string(text(t, r, Options{})); !strings.Contains(got, want) {
		t.Errorf("want %q in\n%s", want, got)
	}
}
