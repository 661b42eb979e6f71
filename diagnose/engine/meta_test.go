package engine

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
)

// The report depends only on the snapshot, and is the same after the snapshot is written and read back.
func TestReportIsDeterministic(t *testing.T) {
	for _, f := range flows.SampleFixtures(t, 10) {
		first := reportBytes(t, f.Snap)
		if second := reportBytes(t, f.Snap); !bytes.Equal(first, second) {
			t.Errorf("%s: two runs differ", f.Name)
		}
		var b bytes.Buffer
		if err := snapshotfile.WriteJSON(&b, f.Snap); err != nil {
			t.Fatal(err)
		}
		written := bytes.Clone(b.Bytes())
		s, err := snapshotfile.ReadJSON(f.Name, &b)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(first, reportBytes(t, s)) {
			t.Errorf("%s: the report of the bundle differs", f.Name)
		}
		var again bytes.Buffer
		if err := snapshotfile.WriteJSON(&again, s); err != nil || !bytes.Equal(written, again.Bytes()) {
			t.Errorf("%s: the bundle changes when it is read and written (%v)", f.Name, err)
		}
	}
}

func reportBytes(t testing.TB, s *snapshot.Snapshot) []byte {
	t.Helper()
	r, asks := Run(s, Options{Command: "diagnose"})
	b, err := json.Marshal(struct {
		R *finding.Report
		A []flow.RecheckRequest
		T []finding.Walk
	}{r, asks, r.Walks})
	if err != nil {
		t.Fatal(err)
	}
	return b
}
