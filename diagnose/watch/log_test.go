package watch

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

func TestFindingAboutAClusterDoesNotClearWhileItIsDown(t *testing.T) {
	var out strings.Builder
	l := &Log{Writer: &out}
	found := finding.Finding{ID: "MM2D-003", CodeText: "MM2D-003", Severity: finding.Warning, Cause: "a read was denied"}
	found.Subject.Cluster = "a"
	for i, round := range []struct {
		isReadable bool
		findings   []finding.Finding
		want       string
	}{
		{true, []finding.Finding{found}, "WARNING MM2D-003: a read was denied\n"},
		{false, nil, ""},
		{true, nil, "CLEARED MM2D-003: no longer found on a\n"},
	} {
		out.Reset()
		l.writeChanges(&Status{Report: &finding.Report{Flows: []finding.FlowInfo{{Name: "a->b", IsReadable: round.isReadable}}, Findings: round.findings}})
		if _, got, _ := strings.Cut(out.String(), "Z "); got != round.want {
			t.Errorf("round %d: %q, want %q", i, got, round.want)
		}
	}
}

func TestCauseThatIsASentenceGetsNoSecondFullStop(t *testing.T) {
	found := finding.Finding{Severity: finding.Warning, Cause: "It is paused.", Fixes: []finding.Fix{{Text: "Resume it."}}}
	events := (&Log{}).findingChanges(&finding.Report{Findings: []finding.Finding{found}})
	if got, want := events[0].Message, "It is paused. Fix: Resume it."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLogOffersTheFailover(t *testing.T) {
	const command = "mm2doctor cutover run failover mm2.properties --flow a:b --source-lost --state st.json"
	unreachable := finding.Finding{
		Code:     codes.ClusterUnreachable,
		Severity: finding.Error,
		Cause:    "no answer",
		Fixes: []finding.Fix{
			{Text: "Check the address."},
			{Text: "If a is lost for good, fail over.", Steps: []finding.FixStep{{Command: command}}},
		},
	}
	events := new(Log).findingChanges(&finding.Report{Findings: []finding.Finding{unreachable}})
	want := "no answer. Fix: Check the address. If a is lost for good, fail over. Run: " + command
	if len(events) != 1 || events[0].Message != want {
		t.Errorf("events %+v", events)
	}
}

func TestQuietLogHasOnlyTheVerdict(t *testing.T) {
	var out strings.Builder
	report := &finding.Report{Findings: []finding.Finding{{Severity: finding.Warning, Cause: "a read was denied"}}}
	report.Summary.Verdict, report.Summary.Text = finding.VerdictDegraded, "1 of 2 groups would resume"
	(&Log{Writer: &out, IsVerdictOnly: true}).writeChanges(&Status{Report: report})
	if _, got, _ := strings.Cut(out.String(), "Z "); got != "DEGRADED: 1 of 2 groups would resume\n" {
		t.Errorf("got %q", got)
	}
}

func TestFindingThatChangesItsSeverityHasNotCleared(t *testing.T) {
	var out strings.Builder
	l := &Log{Writer: &out}
	warning := finding.Finding{ID: "MM2D-320", CodeText: "MM2D-320", Severity: finding.Warning, Cause: "a drill"}
	failure := warning
	failure.Severity = finding.Error
	for i, round := range []struct {
		findings []finding.Finding
		want     string
	}{
		{[]finding.Finding{warning}, "WARNING MM2D-320: a drill\n"},
		{[]finding.Finding{failure}, "ERROR MM2D-320: a drill\n"},
		{[]finding.Finding{warning}, "WARNING MM2D-320: a drill\n"},
		{[]finding.Finding{warning, failure}, "ERROR MM2D-320: a drill\n"},
		{[]finding.Finding{warning}, "WARNING MM2D-320: a drill\n"},
		{nil, "CLEARED MM2D-320: no longer found\n"},
	} {
		out.Reset()
		l.writeChanges(&Status{Report: &finding.Report{Flows: []finding.FlowInfo{{Name: "a->b", IsReadable: true}}, Findings: round.findings}})
		if _, got, _ := strings.Cut(out.String(), "Z "); got != round.want {
			t.Errorf("round %d: %q, want %q", i, got, round.want)
		}
	}
}
