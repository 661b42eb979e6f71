package mm2

import (
	"slices"
	"testing"
)

func TestParseVersion(t *testing.T) {
	for in, want := range map[string]Version{
		"3.9.1": V(3, 9, 1), "v2.4.0": V(2, 4, 0), "3.10.0": V(3, 10, 0), "4.1": V(4, 1, 0), " 3.5.2 ": V(3, 5, 2),
		"3.9.1-ccs": {3, 9, 1, "ccs"}, "3.7.0.redhat-00007": {3, 7, 0, "redhat-00007"}, "3.6-IV2": {3, 6, 0, "IV2"},
		"3.1.1.7.2.17": {3, 1, 1, "7.2.17"}, "2.8.tiered": {2, 8, 0, "tiered"},
	} {
		got, err := ParseVersion(in)
		if err != nil || got != want {
			t.Errorf("ParseVersion(%q) = %+v, %v; want %+v", in, got, err, want)
		}
	}
	for _, in := range []string{"", "3", "v", "3.", "three.nine", "3.9.1x", "3.9.1-", "-3.9.1", "3..9", "3.9999999.1", "latest"} {
		if got, err := ParseVersion(in); err == nil {
			t.Errorf("ParseVersion(%q) = %+v, want an error", in, got)
		}
	}
}

func TestVersionsCompareByNumber(t *testing.T) {
	if V(3, 10, 0).Compare(V(3, 9, 2)) <= 0 || V(3, 9, 0).Compare(V(3, 9, 0)) != 0 || !V(2, 8, 2).Before(3, 0, 0) {
		t.Error("versions do not compare by number")
	}
	if (Version{3, 9, 1, "ccs"}).Compare(V(3, 9, 1)) != 0 {
		t.Error("a suffix must not count")
	}
}

func TestReleasesAndGenerations(t *testing.T) {
	all := Releases()
	if len(all) == 0 || !slices.IsSortedFunc(all, Version.Compare) {
		t.Fatalf("%d releases, sorted %v", len(all), slices.IsSortedFunc(all, Version.Compare))
	}
	generation, emission := Gen24, Emission24
	for _, v := range all {
		// With the boundaries below, this order determines both values for every release.
		if v.TranslationGeneration() < generation || v.SyncEmissionRule() < emission {
			t.Errorf("%s: %s and %v follow %s and %v", v, v.TranslationGeneration(), v.SyncEmissionRule(), generation, emission)
		}
		generation, emission = v.TranslationGeneration(), v.SyncEmissionRule()
		if !v.IsKnownRelease() || v.WasNeverReleased() {
			t.Errorf("%s exists", v)
		}
	}
	for _, v := range UnreleasedFixVersions() {
		if v.IsKnownRelease() || !v.WasNeverReleased() {
			t.Errorf("%s was never released", v)
		}
	}
	for v, g := range map[Version]TranslationGeneration{
		V(2, 3, 1): 0, V(2, 4, 0): Gen24, V(3, 2, 3): Gen24, V(3, 3, 0): Gen33, V(3, 4, 0): Gen33, V(3, 4, 1): Gen341, V(3, 5, 1): Gen341,
		V(3, 5, 2): Gen352, V(3, 6, 2): Gen352, V(3, 7, 0): Gen352, V(3, 7, 1): Gen371, V(4, 4, 0): Gen371, {}: 0,
	} {
		if v.TranslationGeneration() != g {
			t.Errorf("%s: %s, want %s", v, v.TranslationGeneration(), g)
		}
	}
	if V(3, 4, 0).SyncEmissionRule() != Emission24 || V(3, 4, 1).SyncEmissionRule() != Emission341 || V(3, 6, 2).SyncEmissionRule() != Emission341 || V(3, 7, 0).SyncEmissionRule() != Emission37 {
		t.Error("emission boundaries")
	}
}

func TestSetsAndRanges(t *testing.T) {
	s := GenerationsOf(Gen341, Gen371)
	if !s.Has(Gen341) || s.Has(Gen352) || s.String() != "G3, G5" || AllGenerations != GenerationsBetween(Gen24, Gen371) || TranslationGenerationSet(0).String() != "none" {
		t.Errorf("set %s", s)
	}
	if g, ok := GenerationsOf(Gen352).SingleMember(); !ok || g != Gen352 {
		t.Error("a set of one")
	}
	if _, ok := s.SingleMember(); ok {
		t.Error("a set of two")
	}
	r := VersionRange{V(3, 4, 1), V(3, 7, 0)}
	if r.Generations() != GenerationsOf(Gen341, Gen352) || !r.Contains(V(3, 5, 0)) || r.Contains(V(3, 7, 1)) || r.String() != "3.4.1 - 3.7.0" {
		t.Errorf("range %s: %s", r, r.Generations())
	}
	if (VersionRange{}).Generations() != AllGenerations || (VersionRange{From: V(3, 7, 1)}).Generations() != GenerationsOf(Gen371) || (VersionRange{To: V(2, 3, 0)}).Generations() != 0 {
		t.Error("open ranges")
	}
}

func FuzzParseVersion(f *testing.F) {
	for _, s := range []string{"3.9.1", "4.1", "3.7.0.redhat-1", "x", "3.9.1-ccs"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		v, err := ParseVersion(s)
		if err != nil {
			return
		}
		again, err := ParseVersion(v.String())
		if err != nil || again != v {
			t.Errorf("%q gave %+v, printed as %q, read as %+v, %v", s, v, v.String(), again, err)
		}
	})
}
