package operations

import (
	"context"
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// AddRecordComparisons translates the committed offsets in snap by comparing records, and stores the results in each flow's RecordComparisons.
// The diagnose command can then count skipped records and duplicates exactly. limit applies to each flow.
func AddRecordComparisons(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, limit fetch.ReadBudget) error {
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	for i := range snap.Flows {
		f := &snap.Flows[i]
		all := planner.Selection{
			Flow:    f.Name(),
			Groups:  snap.Scope.Groups,
			Topics:  snap.Scope.Topics,
			Options: plan.Options{IncludeStreams: true},
		}
		wants, err := planner.NewDraft(snap, all)
		if errors.As(err, &planner.ClusterReadError{}) {
			continue // the diagnosis already reports the cluster that could not be read
		}
		if err != nil {
			return withKind(err)
		}
		positions := wants.OffsetsToTranslate()
		answers, _, err := fetch.TranslateOffsets(reading, ClustersForFetch(s), positions, fetch.Options{CompareRecords: true, Budget: limit, Progress: s.Progress})
		if err != nil {
			answers = make([]planner.TranslationResult, len(positions))
			for n := range answers {
				answers[n].Reason = err.Error()
			}
		}
		f.RecordComparisons = planner.ToRecordComparisons(positions, answers)
	}
	return ctx.Err()
}

func ClustersForFetch(s *session.Session) []fetch.Cluster {
	var out []fetch.Cluster
	for _, c := range s.Request.Clusters {
		out = append(out, fetch.Cluster{Alias: c.Alias, Client: c.Client})
	}
	return out
}
