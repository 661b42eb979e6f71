package diagnose

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestSeriesReportsPendingWorkThatLasts(t *testing.T) {
	const undiscoveredGroup = "fixtures/codes/MM2D-205/bundle.json"
	s := NewSeries(Options{})
	for _, round := range []struct {
		agoMs int64
		want  finding.Verdict
	}{{5 * flows.Minute, finding.VerdictHealthy}, {5*flows.Minute - 3000, finding.VerdictHealthy}, {3000, finding.VerdictBroken}, {0, finding.VerdictBroken}} {
		snap := flows.ReadSnapshot(t, undiscoveredGroup)
		report, _ := engine.Run(snap, engine.Options{})
		snap.StartedAt, snap.TakenAt = snap.StartedAt-round.agoMs, snap.TakenAt-round.agoMs
		got, err := s.compareWithBaseline(&Result{report, snap})
		if err != nil {
			t.Fatal(err)
		}
		if r := got.Report; r.Summary.Verdict != round.want || r.Findings[0].Code != 205 {
			t.Errorf("%d ms ago: %s, %v; want %s, MM2D-205", round.agoMs, r.Summary.Verdict, r.Findings[0].Code, round.want)
		}
	}
}
