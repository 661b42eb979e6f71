package diagnose

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// verdicts diagnoses the same state, with a group that MirrorMaker 2 has not discovered, at each of the given times.
func verdicts(t *testing.T, s *Series, edit func(*snapshot.Snapshot), minutesAgo ...float64) (out []string) {
	for _, minutes := range minutesAgo {
		snap := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-205/bundle.json")
		edit(snap)
		report, _ := engine.Run(snap, engine.Options{})
		agoMs := int64(minutes * 60_000)
		snap.StartedAt, snap.TakenAt = snap.StartedAt-agoMs, snap.TakenAt-agoMs
		got, err := s.add(&Result{report, snap})
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, string(got.Report.Summary.Verdict)+" "+got.Report.Findings[0].CodeText)
	}
	return out
}

func TestSeriesReportsPendingWorkThatLasts(t *testing.T) {
	s := NewSeries(Options{}, new(lag.History))
	got := verdicts(t, s, func(*snapshot.Snapshot) {}, 5, 4.95, 3, 0.05, 0)
	if want := []string{"unknown MM2D-205", "unknown MM2D-205", "broken MM2D-205", "broken MM2D-205", "broken MM2D-205"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	now := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-205/bundle.json").TakenAt
	if age := now - s.baselines[0].snapshot.TakenAt; age > 3*flows.Minute {
		t.Errorf("the baseline that shows the error is %d ms old", age)
	}
}

func TestSeriesComparesOtherFlowsWhileOneIsUnreadable(t *testing.T) {
	for _, c := range []struct {
		name       string
		isReadable []bool // a second flow, 5, 2.5 and 0 minutes ago
		want       finding.Verdict
	}{
		{"it stays away", []bool{false, false, false}, finding.VerdictBroken},
		{"it has just returned", []bool{false, false, true}, finding.VerdictUnknown},
		{"it has just gone", []bool{true, true, false}, finding.VerdictUnknown},
	} {
		s := NewSeries(Options{}, new(lag.History))
		var got *Result
		for i, isReadable := range c.isReadable {
			snap := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-205/bundle.json")
			report, _ := engine.Run(snap, engine.Options{})
			report.Flows = append(report.Flows, finding.FlowInfo{Name: "edge->b", IsReadable: isReadable})
			agoMs := int64(2-i) * 150_000
			snap.StartedAt, snap.TakenAt = snap.StartedAt-agoMs, snap.TakenAt-agoMs
			var err error
			if got, err = s.add(&Result{report, snap}); err != nil {
				t.Fatal(err)
			}
		}
		if got.Report.Summary.Verdict != c.want {
			t.Errorf("%s: %s, want %s", c.name, got.Report.Summary.Verdict, c.want)
		}
	}
}

// By default, groups are discovered far less often than checkpoints are emitted.
func TestSeriesWaitsForSlowGroupDiscovery(t *testing.T) {
	got := verdicts(t, NewSeries(Options{}, new(lag.History)), func(snap *snapshot.Snapshot) {
		for _, config := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&snap.Flows[0].FileConfig, &snap.Flows[0].RunningConfig} {
			c := config.ValueOr(snapshot.ConnectorConfigs{})
			flows.SetConfig(&c.Checkpoint, "refresh.groups.interval.seconds", "600")
			*config = snapshot.KnownFact(c)
		}
	}, 12, 10, 8, 6, 4, 0)
	if want := append(slices.Repeat([]string{"unknown MM2D-205"}, 5), "broken MM2D-205"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSeriesReportsFirstStartThatLasts(t *testing.T) {
	for _, file := range []string{
		"diagnose/engine/testdata/first-start-no-topics.json.gz",
		"fixtures/recorded/snapshots/lived-in/first-start-two-addresses.json.gz",
		"fixtures/recorded/snapshots/lived-in/first-start-storage-topic.json.gz",
		"fixtures/recorded/snapshots/lived-in/first-start-worker-joined.json.gz",
	} {
		s := NewSeries(Options{}, new(lag.History))
		var got []finding.Verdict
		for _, seconds := range []int64{0, 30, 300, 330} {
			snap := flows.ReadSnapshot(t, file)
			report, _ := engine.Run(snap, engine.Options{})
			snap.StartedAt, snap.TakenAt = snap.StartedAt+seconds*1000, snap.TakenAt+seconds*1000
			result, err := s.add(&Result{report, snap})
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, result.Report.Summary.Verdict)
		}
		if want := []finding.Verdict{finding.VerdictUnknown, finding.VerdictUnknown, finding.VerdictBroken, finding.VerdictBroken}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}
