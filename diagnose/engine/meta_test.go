package engine

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
)

// TestEdges checks that the cause rules use only known codes and contain no cycle.
func TestEdges(t *testing.T) {
	next := map[finding.Code][]finding.Code{}
	for _, e := range causeRules {
		for _, c := range []finding.Code{e.Cause, e.Effect} {
			if finding.LookupCode(c) == nil {
				t.Errorf("%v is no code", c)
			}
		}
		if slices.Contains(next[e.Cause], e.Effect) {
			t.Errorf("%v -> %v stands there twice", e.Cause, e.Effect)
		}
		next[e.Cause] = append(next[e.Cause], e.Effect)
	}
	const entered, left = 1, 2
	state := map[finding.Code]int{}
	var visit func(c finding.Code, path []finding.Code)
	visit = func(c finding.Code, path []finding.Code) {
		path = append(path, c)
		switch state[c] {
		case entered:
			t.Errorf("a circle of causes: %v", path)
			return
		case left:
			return
		}
		state[c] = entered
		for _, n := range next[c] {
			visit(n, path)
		}
		state[c] = left
	}
	for c := range next {
		visit(c, nil)
	}
}

// Three codes are produced outside the check lists: 217 from --group and --topic, 408 from group outcomes, and 613 from logs.
func TestEveryCodeHasACheck(t *testing.T) {
	have := map[finding.Code]bool{217: true, codes.NoKnownCause: true, codes.TroubleInLog: true}
	for _, c := range allChecks() {
		have[c.Code] = true
		if finding.LookupCode(c.Code) == nil {
			t.Errorf("a check of %v, which is no code", c.Code)
		}
	}
	for _, e := range finding.Codes {
		if !have[e.Code] && !e.Code.IsLintCode() && e.Code/100 != 7 {
			t.Errorf("no check finds %v", e.Code)
		}
	}
}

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
