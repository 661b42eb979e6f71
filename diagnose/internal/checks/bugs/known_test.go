package bugs

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

// Each rule refers to a distinct bug in the catalogue that depends only on the MirrorMaker 2 version and is not cosmetic.
func TestBugRulesMatchCatalogue(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range ReportingRules {
		b, ok := bugs.Lookup(r.ID)
		if !ok || seen[r.ID] {
			t.Errorf("%s: known %v, twice %v", r.ID, ok, seen[r.ID])
		}
		if !slices.Equal(b.RunsOn, []bugs.AffectedProcess{bugs.OnMM2}) {
			t.Errorf("%s: the version of %v decides, which is not judged", r.ID, b.RunsOn)
		}
		if b.Impact == bugs.Cosmetic {
			t.Errorf("%s harms no offset", r.ID)
		}
		seen[r.ID] = true
	}
}
