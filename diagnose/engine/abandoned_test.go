package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// follow has moved the group from its checkpoint to the target's log start, and retention has since passed that too. The
// source's log starts at 700, which is 600 on the target. Two clusters never delete their segments at the same record.
func TestAbandonedGroupThatFollowHasMovedIsNoFault(t *testing.T) {
	for name, tc := range map[string]struct {
		targetStart int64
		mayLackSome bool
	}{
		"the target has more": {550, false},
		"both have the same":  {600, false},
		"the source has more": {650, true},
	} {
		s := steadyFlow(t, "3.9.1", 0)
		setLog(s, "a", "orders", 700, 1100)
		setLog(s, "b", "a.orders", tc.targetStart, 1000)
		setSourceOffset(s, "a", "orders", 150)
		checkpointAt(s, 150, 1, s.TakenAt-30*flows.Minute)
		source, _ := billingOn(s, 0)
		source.State = snapshot.KnownFact(kafka.StateEmpty)
		target, commit := billingOn(s, 1)
		target.ProtocolType, commit.Offset = "", 400

		r, _ := Run(s, Options{})
		g := r.Groups[0]
		if r.Summary.Verdict != finding.VerdictHealthy || g.Outcome != finding.OutcomeResumes || severityOfCode(r, 303) != 0 {
			t.Errorf("%s: %s, %s, MM2D-303 is %v: %s", name, r.Summary.Verdict, g.Outcome, severityOfCode(r, 303), r.Summary.Text)
		}
		if mayLackSome := g.Missing.Max != nil && *g.Missing.Max > 0; mayLackSome != tc.mayLackSome {
			t.Errorf("%s: %s records are missing", name, g.Missing)
		}
	}
}
