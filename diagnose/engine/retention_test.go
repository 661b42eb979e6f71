package engine

import (
	"runtime"
	"testing"
	"weak"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// watch serves a report throughout the next round. One pointer into the model would keep the model and two snapshots in memory.
func TestReportDoesNotKeepTheModel(t *testing.T) {
	var reports []*finding.Report
	snapshots := map[string]weak.Pointer[snapshot.Snapshot]{}
	for _, f := range flows.SampleFixtures(t, 3) {
		s := new(*f.Snap)
		r, _ := Run(s, Options{MeasureLag: true})
		reports, snapshots[f.Name] = append(reports, r), weak.Make(s)
	}
	runtime.GC()
	for name, s := range snapshots {
		if s.Value() != nil {
			t.Errorf("%s: the report keeps the model and its snapshot", name)
		}
	}
	runtime.KeepAlive(reports)
}
