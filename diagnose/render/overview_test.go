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
		r.Groups = []finding.GroupOutcome{{Flow: "primary->dr", Group: "billing", Code: c.Code}}
		got, _, _ := strings.Cut(string(text(t, r, Options{Screen: term.Screen{Width: 100}})), "\n")
		if want := " (" + c.Code.String() + ")"; !strings.HasPrefix(got, "BROKEN   primary->dr: ") || !strings.HasSuffix(got, want) {
			t.Errorf("the first line is %q", got)
		}
	}
}

func TestCautionStaysBesideAFaultAndRemarkDoesNot(t *testing.T) {
	for name, want := range map[string]string{"healthy": "Note     The target may lack 3 records.\n         a->b is stopped.\n",
		"broken": "Note     The target may lack 3 records.\n\n"} {
		r := reports[name]()
		r.Summary.Cautions, r.Summary.Remarks = []string{"the target may lack 3 records"}, []string{"a->b is stopped"}
		if got := string(text(t, r, Options{})); !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

func TestDetailsLongerThanAScreenRepeatTheVerdict(t *testing.T) {
	const verdict = "HEALTHY  a->b: no problems found in 4 groups, 36 partitions\n"
	for groups, want := range map[int]struct{ lines, verdicts int }{18: {24, 1}, 19: {26, 2}} {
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
	r.Partitions = []finding.PartitionResult{partitionRow("billing", "orders", 0, 9, 8, 7, finding.PartitionStatus{State: finding.PartitionPending})}
	const want = " 3 group offsets  pending  4 groups"
	if got := string(text(t, r, Options{Verbose: true})); !strings.Contains(got, want) || strings.Contains(got, "moving") {
		t.Errorf("want %q in\n%s", want, got)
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

func TestStagesShareTheirReason(t *testing.T) {
	r := healthy()
	r.Summary.Verdict = finding.VerdictUnknown
	for i := range r.Stages {
		r.Stages[i].Status, r.Stages[i].Text = "unknown", "not pasted"
	}
	const want = "\nCause    topics, offset syncs, checkpoints, group offsets, accuracy: not pasted.\n"
	if got := string(text(t, r, Options{})); !strings.Contains(got, want) {
		t.Errorf("want %q in\n%s", want, got)
	}
}

func TestLastActivityDoesNotDependOnTheOrderOfFlows(t *testing.T) {
	first := finding.FlowInfo{Name: "a->b", LastActivity: &finding.MM2Activity{}}
	second := finding.FlowInfo{Name: "b->c", LastActivity: &finding.MM2Activity{}}
	for _, flows := range [][]finding.FlowInfo{{first, second}, {second, first}} {
		p := &printer{report: &finding.Report{Flows: flows}}
		if got, want := p.lastActivity(), "MirrorMaker 2 was active 0 s ago in a->b"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
