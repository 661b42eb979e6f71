package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// aboveOffsetSyncs returns a flow whose group consumes on the source, at offset 120, while a tool raises its target offset to 540.
func aboveOffsetSyncs(t *testing.T, policy string, hasCheckpoint bool) flows.Small {
	s := replicatedIn(t, []pass{replicated(0, 735)}, 110, 102, true)
	for _, c := range s.Clusters {
		c.Topics.OrZero()[0].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: policy}})
	}
	if !hasCheckpoint {
		s.Checkpoint(func(c *snapshot.Checkpoint) { c.Group = "another" })
	}
	s.Group(0, func(g *snapshot.Group) { g.State = snapshot.KnownFact(kafka.GroupState("Stable")) })
	s.AddPrevious(5000)
	s.Commit(0, func(c *snapshot.CommittedOffset) { c.Offset = 120 })
	s.Commit(1, func(c *snapshot.CommittedOffset) { c.Offset = 540 })
	return s
}

func TestOffsetsAloneProveNoSkipInCompactedTopic(t *testing.T) {
	nextRecordAt := func(offset int64) func(*snapshot.Flow) {
		return func(f *snapshot.Flow) {
			f.RecordComparisons = []snapshot.RecordComparison{{
				Group: "billing", Topic: "orders", SourceOffset: 120, TargetOffset: &offset, Exact: true,
				Impacts: []snapshot.ResumeImpact{{TargetOffset: 540, Skipped: 540 - offset}},
			}}
		}
	}
	storedProof := func(f *snapshot.Flow) {
		f.StoredProofs = []snapshot.StoredProof{{Group: "billing", Topic: "orders", SourceOffset: 120, SafeOffset: 540}}
	}
	nothing := func(*snapshot.Flow) {}
	for _, x := range []struct {
		name, policy string
		addEvidence  func(*snapshot.Flow)
		outcome      finding.FailoverOutcome
		leastSkipped int64
	}{
		{"not compacted", "delete", nothing, finding.OutcomeSkipsRecords, 320},
		{"offsets alone", "compact", nothing, finding.OutcomeUnknown, 0},
		{"no record in between", "compact", nextRecordAt(540), finding.OutcomeResumes, 0},
		{"stored proof", "compact", storedProof, finding.OutcomeResumes, 0},
		{"records in between", "compact", nextRecordAt(500), finding.OutcomeSkipsRecords, 40},
	} {
		for code, hasCheckpoint := range map[finding.Code]bool{303: true, 308: true, 404: false} {
			t.Run(x.name+"/"+code.String(), func(t *testing.T) {
				s := aboveOffsetSyncs(t, x.policy, hasCheckpoint)
				x.addEvidence(&s.Flows[0])
				r, _ := Run(s.Snapshot, Options{Command: "diagnose"})
				if g := r.Groups[0]; g.Outcome != x.outcome || g.Skipped.Min != x.leastSkipped {
					t.Errorf("%s with %s skipped (%s), want %s with at least %d", g.Outcome, g.Skipped, g.Text, x.outcome, x.leastSkipped)
				}
				isReported := false
				for _, severity := range flows.IndexSeverities(r)[code] {
					isReported = isReported || severity > finding.Info
				}
				if isReported != (x.leastSkipped > 0) {
					t.Errorf("found%s", flows.IndexSeverities(r))
				}
				if x.outcome != finding.OutcomeResumes && r.Summary.Verdict == finding.VerdictHealthy {
					t.Error("a possible skip is healthy")
				}
			})
		}
	}
}

func TestProvedOffsetAboveItsCheckpointIsNoFinding(t *testing.T) {
	for safe, isReported := range map[int64]bool{539: true, 540: false} {
		s := aboveOffsetSyncs(t, "delete", true)
		s.Flows[0].StoredProofs = []snapshot.StoredProof{{Group: "billing", Topic: "orders", SourceOffset: 120, SafeOffset: safe}}
		r, _ := Run(s.Snapshot, Options{Command: "diagnose"})
		if found := flows.IndexSeverities(r); (len(found[303]) > 0) != isReported {
			t.Errorf("with a proof for %d, found%s", safe, found)
		}
	}
}
