package estates

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// failure is one way in which an estate's screens, or following them, went wrong.
type failure struct {
	kind     string
	grade    grade
	scenario *flows.Scenario
	look     *look // nil for a failure of healing
	evidence string
}

// failures returns the first of each kind.
func (r result) failures() (all []failure) {
	for i, l := range r.looks {
		isNew := !slices.ContainsFunc(all, func(f failure) bool { return f.kind == l.kind() })
		if l.grade > deciding && isNew {
			evidence := fmt.Sprintf("%s, %s: %s: %s\n\ntruth:\n%s\n\nscreen:\n%s", l.view, l.moment.in(r.scenario), l.grade, l.why, l.truth, l.screen)
			all = append(all, failure{l.kind(), l.grade, r.scenario, &r.looks[i], evidence})
		}
	}
	if h := r.healing; h != nil && h.failure != "" {
		all = append(all, failure{kind: "not healed: " + h.failure, scenario: r.scenario, evidence: h.log.String()})
	}
	return all
}

func (f failure) String() string { return fmt.Sprintf("%s\n%s\n\n%s", f.kind, f.scenario, f.evidence) }

// shrunk removes causes, incidents and applications from the scenario for as long as it fails in the same way.
func (f failure) shrunk(t *testing.T) failure {
	for isSmaller := true; isSmaller; {
		isSmaller = false
		for _, simpler := range f.scenario.Simpler() {
			if same, fails := f.in(t, simpler); fails {
				f, isSmaller = same, true
				break
			}
		}
	}
	return f
}

// in repeats only what has failed, in another scenario.
func (f failure) in(t *testing.T, s *flows.Scenario) (_ failure, fails bool) {
	isSameLook := func(v view, m moment) bool { return f.look != nil && v == f.look.view && m == f.look.moment }
	r, err := play(s, t.TempDir(), isSameLook, f.look == nil)
	if err != nil {
		t.Fatal(err)
	}
	all := r.failures()
	if at := slices.IndexFunc(all, func(other failure) bool { return other.kind == f.kind }); at >= 0 {
		return all[at], true
	}
	return failure{}, false
}

// failuresByKind returns the failures of many estates: false exit codes 0 first, and then the most frequent.
func failuresByKind(results []result) [][]failure {
	byKind := map[string][]failure{}
	for _, r := range results {
		for _, f := range r.failures() {
			byKind[f.kind] = append(byKind[f.kind], f)
		}
	}
	isHarmless := func(kind []failure) int { return int(falseExit0 - max(kind[0].grade, falseAlarm)) }
	return slices.SortedFunc(maps.Values(byKind), func(a, b []failure) int {
		return cmp.Or(cmp.Compare(isHarmless(a), isHarmless(b)), cmp.Compare(len(b), len(a)), cmp.Compare(a[0].kind, b[0].kind))
	})
}

func listKinds(kinds [][]failure) string {
	var text strings.Builder
	fmt.Fprintln(&text, "estates  failure (first seeds)")
	for _, kind := range kinds {
		var seeds []uint64
		shown := kind[:min(3, len(kind))]
		if strings.HasPrefix(kind[0].kind, fmt.Sprint(falseExit0)) { // each of these needs a look
			shown = kind
		}
		for _, f := range shown {
			seeds = append(seeds, f.scenario.Seed)
		}
		fmt.Fprintf(&text, "%7d  %s %v\n", len(kind), kind[0].kind, seeds)
	}
	return text.String()
}

// keepFailures writes them as they are, since shrinking one takes far longer than playing its estate.
func keepFailures(results []result, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, r := range results {
		var text strings.Builder
		for _, f := range r.failures() {
			fmt.Fprintf(&text, "=== %s\n", f)
		}
		if text.Len() == 0 {
			continue
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(r.scenario.Seed, ".txt")), []byte(text.String()), 0o644); err != nil {
			return err
		}
	}
	return nil
}
