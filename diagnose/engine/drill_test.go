package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestDrillIsAWarningForADay(t *testing.T) {
	for age, want := range map[time.Duration]struct {
		verdict finding.Verdict
		metrics []string
	}{
		23 * time.Hour: {finding.VerdictDegraded, []string{`code="MM2D-320",severity="warning"} 1`, `outcome="drill"} 1`, `outcome="skips"} 0`}},
		25 * time.Hour: {finding.VerdictBroken, []string{`code="MM2D-320",severity="error"} 1`, `outcome="drill"} 0`, `outcome="skips"} 1`}},
	} {
		s := steadyFlow(t, "3.9.1", 10_000)
		for snap, commit := range map[*snapshot.Snapshot]int64{s.Previous: 600, s: 610} {
			moveBilling(snap)
			production, offset := billingOn(snap, 0)
			production.State, offset.Offset = snapshot.KnownFact(kafka.StateStable), commit
		}
		if r, _ := Run(s, Options{}); r.Summary.Verdict != finding.VerdictBroken {
			t.Fatalf("without a drill: %s", r.Summary.Verdict)
		}
		s.Flows[0].Drills = snapshot.RecordedDrills{{Wave: "drill", Standby: "b", Groups: []string{"billing"}, WrittenAt: s.TakenAt - age.Milliseconds()}}
		r, _ := Run(s, Options{})
		if f := r.Findings[0]; r.Summary.Verdict != want.verdict || f.CodeText != "MM2D-320" || r.Groups[0].Outcome != finding.OutcomeSkipsRecords {
			t.Errorf("after %s: %s, %s: %s", age, r.Summary.Verdict, f.CodeText, r.Summary.Text)
		}
		var metrics strings.Builder
		if err := render.WriteMetrics(&metrics, r, nil); err != nil {
			t.Fatal(err)
		}
		for _, series := range want.metrics {
			if !strings.Contains(metrics.String(), series) {
				t.Errorf("after %s, the metrics lack %s", age, series)
			}
		}
	}
}
