package engine

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
)

func bundleBytes(t testing.TB, s *snapshot.Snapshot) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := snapshotfile.WriteJSON(&b, s); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// FuzzRun checks that diagnosing any input that parses as a snapshot does not panic.
func FuzzRun(f *testing.F) {
	for _, x := range flows.SampleFixturesOf(f, "bundle", 10) {
		f.Add(bundleBytes(f, x.Snap))
	}
	f.Add([]byte(`{"schemaVersion":1,"taken":0,"clusters":[],"flows":[{"source":"a","target":"a"}]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := snapshotfile.ReadJSON("fuzz", bytes.NewReader(b))
		if err != nil {
			return
		}
		reportBytes(t, s)
	})
}

// A snapshot with impossible values or missing parts is either rejected or diagnosed.
func TestMutatedSnapshotsDoNotPanic(t *testing.T) {
	var docs []any
	for _, x := range flows.SampleFixturesOf(t, "bundle", 4) {
		var v any
		if err := json.Unmarshal(bundleBytes(t, x.Snap), &v); err != nil {
			t.Fatal(err)
		}
		docs = append(docs, v)
	}
	judged := 0
	rapid.Check(t, func(t *rapid.T) {
		doc := rapid.SampledFrom(docs).Draw(t, "bundle")
		for range rapid.IntRange(1, 4).Draw(t, "changes") {
			doc = mutate(t, doc)
		}
		b, err := json.Marshal(doc)
		if err != nil {
			t.Fatal(err)
		}
		s, err := snapshotfile.ReadJSON("mutated", bytes.NewReader(b))
		if err != nil {
			return
		}
		judged++
		if _, err := json.Marshal(reportOnly(Run(s, Options{}))); err != nil {
			t.Fatal(err)
		}
	})
	if judged == 0 {
		t.Error("no mutated bundle was judged")
	}
}

func reportOnly(r *finding.Report, _ []flow.RecheckRequest) *finding.Report { return r }

var oddValues = []any{nil, "", "x", -1.0, 0.0, 1e15, float64(math.MaxInt64), float64(math.MinInt64), true, []any{}, map[string]any{}, map[string]any{"$unknown": nil}}

// mutate returns a copy of a JSON value with one random change.
func mutate(t *rapid.T, v any) any {
	if rapid.IntRange(0, 7).Draw(t, "here") == 0 {
		return rapid.SampledFrom(oddValues).Draw(t, "value")
	}
	switch x := v.(type) {
	case map[string]any:
		if len(x) == 0 {
			return v
		}
		k := rapid.SampledFrom(sortedKeys(x)).Draw(t, "key")
		out := make(map[string]any, len(x))
		maps.Copy(out, x)
		if rapid.IntRange(0, 9).Draw(t, "drop") == 0 {
			delete(out, k)
		} else {
			out[k] = mutate(t, x[k])
		}
		return out
	case []any:
		if len(x) == 0 {
			return v
		}
		i := rapid.IntRange(0, len(x)-1).Draw(t, "index")
		out := append([]any{}, x...)
		switch rapid.IntRange(0, 9).Draw(t, "list") {
		case 0:
			return append(out[:i], out[i+1:]...)
		case 1:
			return append(out, out[i])
		}
		out[i] = mutate(t, x[i])
		return out
	}
	return rapid.SampledFrom(oddValues).Draw(t, "value")
}

func sortedKeys(m map[string]any) []string { return slices.Sorted(maps.Keys(m)) }
