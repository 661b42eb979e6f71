package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// In each capture, a group has really moved from a to b. "logged" is of Strimzi 1.2.0, whose log has rejected commits from
// before the group was excluded. The others are of MirrorMaker 2 3.9.1 between Kafka 1.1.1 and 3.9.1. Only "logged" and
// "no-times" have the history of cutover, and in "assign" the consumer commits on b between the two snapshots.
func TestAdviceFollowsTheHomeOfAMovedGroup(t *testing.T) {
	const settle, rewind, correct = "Declare the group's home", "rewind the group on b", "correct homes:"
	for _, tc := range []struct{ capture, declared, leadingFix string }{
		{"logged", "", ""},
		{"no-times", "", ""},
		{"no-epochs", "", settle},
		{"no-epochs", "a", rewind},
		{"no-epochs", "b", ""},
		{"assign", "", settle},
		{"assign", "a", correct},
		{"assign", "b", ""},
	} {
		s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/moved/"+tc.capture+".tar.gz")
		s.Scope.Homes = snapshot.DeclaredHomes{{Matches: func(string) bool { return tc.declared != "" }, Clusters: []string{tc.declared}}}
		r, _ := Run(s, Options{})
		if isHealthy := r.Summary.Verdict == finding.VerdictHealthy; isHealthy != (tc.leadingFix == "") {
			t.Errorf("%+v: %s: %s", tc, r.Summary.Verdict, r.Summary.Text)
		} else if !isHealthy && !strings.Contains(r.Findings[0].Fixes[0].Text, tc.leadingFix) {
			t.Errorf("%+v: the leading fix is: %s", tc, r.Findings[0].Fixes[0].Text)
		}
	}
}
