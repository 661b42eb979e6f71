package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func ignoring(code finding.Code) Options {
	return Options{AcceptReason: func(f *finding.Finding) string {
		if f.Code == code {
			return "known"
		}
		return ""
	}}
}

func TestOverridesApplyToAnOutcomeWithoutAKnownCause(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-408/bundle.json")
	if r, _ := Run(s, ignoring(codes.NoKnownCause)); flows.FindingOf(r, "MM2D-408") != nil || r.IsInconclusive() {
		t.Errorf("ignored: %s: %s", r.Summary.Verdict, r.Summary.Text)
	}
	r, _ := Run(s, Options{SeverityOverride: func(*finding.Finding) finding.Severity { return finding.Error }})
	if found := flows.FindingOf(r, "MM2D-408"); found == nil || found.Severity != finding.Error {
		t.Errorf("as an error: %+v", found)
	}
}

func TestHeadlineIfAllFindingsAreIgnored(t *testing.T) {
	r, _ := Run(flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-314/bundle.json"), ignoring(codes.TargetOffsetNegative))
	if s := r.Summary; s.Verdict != finding.VerdictHealthy || s.Headline != "no group was checked beyond those whose findings are ignored" {
		t.Errorf("%s: %s", s.Verdict, s.Headline)
	}
}

func TestStoredFindingWithAnUnknownCode(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-101/bundle.json")
	s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{{Code: 799, Slug: "new-rule", Severity: "error", Flow: "a->b"}})
	r, _ := Run(s, Options{})
	if !slices.ContainsFunc(r.NotChecked, func(n finding.NotChecked) bool { return n.Check == "MM2D-799" }) {
		t.Errorf("not checked: %+v", r.NotChecked)
	}
}

func TestLauncherPrecedesTheCommandToFailOver(t *testing.T) {
	r, _ := Run(flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-314/bundle.json"), Options{Launcher: "kubectl exec d -- "})
	if !strings.HasPrefix(r.Workaround.Command, "kubectl exec d -- mm2doctor translate") {
		t.Error(r.Workaround.Command)
	}
}
