package bugs

import (
	"math/rand"
	"reflect"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// before returns the release preceding v, across release lines, or false for the first release.
func before(v mm2.Version) (mm2.Version, bool) {
	var last mm2.Version
	for _, r := range mm2.Releases() {
		if r.Compare(v) >= 0 {
			break
		}
		last = r
	}
	return last, !last.IsZero()
}

// TestAffectedRangeBoundaries takes the ranges from the reference list in testdata, so a wrong range in the catalogue also fails here.
func TestAffectedRangeBoundaries(t *testing.T) {
	for _, k := range referenceEntries(t) {
		b, _ := Lookup(k.ID)
		check := func(v mm2.Version, affected bool) {
			t.Helper()
			a := b.Assess(FlowFacts{MM2: mm2.ExactVersionRange(v)})
			if (a.Applicability != DoesNotApply) != affected {
				t.Errorf("%s on %v: %v (%s), affected should be %v", k.ID, v, a.Applicability, a.Reason, affected)
			}
			if !affected && len(k.Affects) > 0 && !strings.HasPrefix(a.Reason, "not affected: ") {
				t.Errorf("%s on %v: because %q", k.ID, v, a.Reason)
			}
		}
		for _, pair := range k.Affects {
			from := mustParseVersion(pair[0])
			check(from, true)
			if last, ok := before(from); ok {
				check(last, false)
			} else {
				check(mm2.V(2, 3, 1), false)
			}
			if pair[1] == "" {
				check(mm2.V(4, 4, 0), true)
				continue
			}
			end := mustParseVersion(pair[1])
			check(end, false)
			last, _ := before(end)
			check(last, true)
			suffixed := last
			suffixed.Suffix = "vendor.1"
			check(suffixed, true)
		}
		if len(k.Affects) == 0 {
			for _, v := range mm2.Releases() {
				check(v, false)
			}
		}
	}
}

func TestVersionRanges(t *testing.T) {
	b, _ := Lookup("KAFKA-15607") // 2.7.0 - 3.5.1, 3.6.0
	for _, tc := range []struct {
		from, to string
		want     tristate.Value
	}{
		{"", "", tristate.Unknown},
		{"2.7.0", "3.5.1", tristate.Yes},
		{"3.3.1", "3.5.1", tristate.Yes},
		{"3.3.1", "3.5.2", tristate.Unknown},
		{"3.5.1", "3.6.0", tristate.Unknown}, // includes 3.5.2
		{"3.6.1", "3.9.0", tristate.No},
		{"3.6.1", "", tristate.No},
		{"3.6.0", "", tristate.Unknown},
		{"", "2.6.3", tristate.No},
		{"", "2.7.0", tristate.Unknown},
	} {
		var r mm2.VersionRange
		if tc.from != "" {
			r.From = mustParseVersion(tc.from)
		}
		if tc.to != "" {
			r.To = mustParseVersion(tc.to)
		}
		if got := b.inRange(r); got != tc.want {
			t.Errorf("%v: %v, want %v", r, got, tc.want)
		}
	}
	open, _ := Lookup("BEHAVIOUR-comma-group") // every release
	if got := open.inRange(mm2.VersionRange{}); got != tristate.Yes {
		t.Errorf("every release is affected, yet any version gives %v", got)
	}
	young, _ := Lookup("KAFKA-19794") // 2.7.0 and later
	if got := young.inRange(mm2.VersionRange{From: mm2.V(3, 0, 0)}); got != tristate.Yes {
		t.Errorf("3.0.0 and later: %v", got)
	}
}

// TestVersionAloneRanksAtMostMayApply also checks that the reason names the basis.
func TestVersionAloneRanksAtMostMayApply(t *testing.T) {
	for _, v := range mm2.Releases() {
		r := mm2.ExactVersionRange(v)
		seen := 0
		for id, a := range evaluate(FlowFacts{MM2: r}) {
			if a.Applicability > MayApply {
				t.Errorf("%s on %v: %v", id, v, a.Applicability)
			}
			if a.Applicability == MayApply && !strings.HasSuffix(a.Reason, "Only the version suggests the bug; no evidence was found") {
				t.Errorf("%s on %v: %q", id, v, a.Reason)
			}
			if a.Applicability == MayApply {
				seen++
			}
		}
		if seen == 0 {
			t.Errorf("nothing may apply on %v", v)
		}
	}
	for id, a := range evaluate(FlowFacts{}) {
		if a.Applicability > MayApply {
			t.Errorf("%s: %v from no facts at all", id, a.Applicability)
		}
		if a.Applicability == MayApply && a.Reason == "" {
			t.Errorf("%s: no reason", id)
		}
	}
}

// TestUnknownFactNeverRaisesRank: the one exception is a false condition that becomes unknown, which may raise the rank to MayApply.
func TestUnknownFactNeverRaisesRank(t *testing.T) {
	rnd := rand.New(rand.NewSource(1))
	worst := map[Applicability]int{}
	for range 12 {
		var f FlowFacts
		v := mm2.Releases()[rnd.Intn(len(mm2.Releases()))]
		f.MM2 = mm2.ExactVersionRange(v)
		for range 40 {
			e := evidences[rnd.Intn(len(evidences))]
			for _, s := range []factSetter{e.yes, e.show} {
				if s != nil {
					s(&f)
				}
			}
			if e.no != nil && rnd.Intn(4) == 0 {
				e.no(&f)
			}
		}
		ranks := map[string]Applicability{}
		for id, a := range evaluate(f) {
			ranks[id] = a.Applicability
			worst[a.Applicability]++
		}
		for i := range reflect.TypeOf(f).NumField() {
			g := f
			reflect.ValueOf(&g).Elem().Field(i).SetZero()
			for id, a := range evaluate(g) {
				if was := ranks[id]; a.Applicability > was && !(was == DoesNotApply && a.Applicability == MayApply) {
					t.Fatalf("%v: %s was %v, without %s it is %v (%s)", v, id, was, reflect.TypeOf(f).Field(i).Name, a.Applicability, a.Reason)
				}
			}
		}
	}
	for r := DoesNotApply; r <= DoesDamageNow; r++ {
		if worst[r] == 0 {
			t.Errorf("the random facts never gave %v", r)
		}
	}
}

func TestThreeValuedLogic(t *testing.T) {
	answers := []tristate.Value{tristate.Unknown, tristate.No, tristate.Yes}
	for _, a := range answers {
		for _, b := range answers {
			and, or := tristate.Unknown, tristate.Unknown
			switch {
			case a == tristate.No || b == tristate.No:
				and = tristate.No
			case a == tristate.Yes && b == tristate.Yes:
				and = tristate.Yes
			}
			switch {
			case a == tristate.Yes || b == tristate.Yes:
				or = tristate.Yes
			case a == tristate.No && b == tristate.No:
				or = tristate.No
			}
			if allHold(a, b) != and || anyHolds(a, b) != or || anyHolds(a, b).Not() != allHold(a.Not(), b.Not()) {
				t.Errorf("%v, %v: all %v, either %v", a, b, allHold(a, b), anyHolds(a, b))
			}
		}
	}
	if less(Known(1), Known(2)) != tristate.Yes || less(Known(2), Known(2)) != tristate.No || less(Absent[int](), Known(2)) != tristate.No || less(Known(1), Fact[int]{}) != tristate.Unknown {
		t.Error("less")
	}
	if v, ok := Known(3).Get(); v != 3 || !ok || Absent[int]().Absent() != tristate.Yes || (Fact[int]{}).HasValue() != tristate.Unknown {
		t.Error("Value")
	}
}

// evaluate assesses every catalogue entry.
func evaluate(f FlowFacts) map[string]Assessment {
	out := map[string]Assessment{}
	for _, b := range All() {
		out[b.ID] = b.Assess(f)
	}
	return out
}
