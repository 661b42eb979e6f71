package causes

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// Configuration drift comes first only if it explains another finding.
func TestConfigDriftSortsAfterObservedProblems(t *testing.T) {
	seen := finding.Finding{Code: 303, Severity: finding.Warning, Stage: finding.StageCommit}
	file := finding.Finding{Code: 608, Severity: finding.Warning, Stage: finding.StageNone}
	leads := file
	leads.Consequences = []finding.RelatedFinding{{Code: "MM2D-301"}}
	for _, tc := range []struct {
		fs    []finding.Finding
		first finding.Code
	}{{[]finding.Finding{file, seen}, 303}, {[]finding.Finding{seen, leads}, 608}} {
		all := []*reported{{Finding: tc.fs[0]}, {Finding: tc.fs[1]}}
		if sortFindings(all, nil); all[0].Code != tc.first {
			t.Errorf("%v leads, want %v", all[0].Code, tc.first)
		}
	}
}
