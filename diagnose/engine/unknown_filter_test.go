package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// MirrorMaker 2 4.1.1 runs on Connect, and only the brokers' addresses were given. Its groups.exclude has gained nightly-billing,
// which has run once since, and whose checkpoint is 8 minutes old. audit-export is not excluded, and uses assign().
func TestJobWithoutNewCheckpointIsInDoubtWhileTheFilterIsUnknown(t *testing.T) {
	for group, want := range map[string]finding.FailoverOutcome{
		"nightly-billing": finding.OutcomePending,
		"audit-export":    finding.OutcomeResumes,
		"old-recs":        finding.OutcomeResumes,
	} {
		s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/running/filter-unknown.json.gz")
		s.Scope.Groups = []string{group}
		r, _ := Run(s, Options{})
		isHealthy := r.Summary.Verdict == finding.VerdictHealthy
		if got := outcomeOfGroup(t, r, group).Outcome; got != want || isHealthy != (want == finding.OutcomeResumes) {
			t.Errorf("%s: got %s and the verdict %s, want %s", group, got, r.Summary.Verdict, want)
		}
	}
}
