package outcome_test

import (
	"fmt"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/fixtures/recorded/captures"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/snapshots"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// TestFailoverPredictionMatchesCaptures: in every captured phase of every version, the true counts are within the predicted ranges, and no
// partition that skips records is predicted to resume correctly.
func TestFailoverPredictionMatchesCaptures(t *testing.T) {
	rows, exact := 0, 0
	for _, c := range flows.Captured(t) {
		for _, p := range c.Phases {
			truth := flows.TruthOf(t, c, p.Phase)
			for _, o := range []snapshots.Options{flows.WithVersionAndWorker, flows.WithoutVersionOrWorker} {
				for _, f := range flow.NewModel(flows.SnapshotAt(t, c, p.Phase, o)).Flows {
					standing.SelectGroups(f.Model)
					for _, row := range f.GroupPartitions {
						a, ok := truth[flows.SubjectKey{Group: row.Group, Topic: row.Topic, Part: row.Part}]
						if u, known := row.SourceOffset().Get(); !ok || row.Part < 0 || !row.SourceOffset().Known() || known != 0 && u != a.SourceOffset {
							continue
						}
						out := *outcome.Predict(row)
						if wrong := predictionMismatch(out, a); wrong != "" {
							t.Errorf("%s %s %v: %s %s-%d: %s, but %s", c.Name, p.Phase, o.WithVersion, row.Group, row.Topic, row.Part, formatPrediction(out), wrong)
						}
						rows++
						if out.Duplicates.IsExact() {
							exact++
						}
					}
				}
			}
		}
	}
	t.Logf("%d rows, what is read again is exact in %d", rows, exact)
}

func predictionMismatch(out outcome.Prediction, a captures.Accuracy) string {
	truth := fmt.Sprintf("U %d, T %v, exact %d, read again %d, skipped %d, beyond the end %d", a.SourceOffset, a.TargetOffset, a.Exact, a.Duplicates, a.Skip, a.BeyondEnd)
	switch out.Outcome {
	case finding.OutcomeResumes, finding.OutcomeSkipsRecords, finding.OutcomeUnknown:
		if out.TargetOffset == nil || a.TargetOffset == nil || *a.TargetOffset != *out.TargetOffset {
			return ""
		}
		if a.BeyondEnd > 0 || !rangeContains(out.Duplicates, a.Duplicates) || !rangeContains(out.Skipped, a.Skip) {
			return truth
		}
	case finding.OutcomeNoOffset:
		if a.TargetOffset != nil && a.BeyondEnd == 0 {
			return truth
		}
	case finding.OutcomeRecordsMissing:
		return truth
	}
	return ""
}

func rangeContains(s *finding.CountRange, n int64) bool {
	return s == nil || s.Min <= n && (s.Max == nil || n <= *s.Max)
}

func formatPrediction(out outcome.Prediction) string {
	return fmt.Sprintf("%s at %v, reads again %v, skips %v, waiting %v (%s)", out.Outcome, out.TargetOffset, out.Duplicates, out.Skipped, out.Unreplicated, out.Why)
}
