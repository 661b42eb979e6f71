package follow_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// findsTooManyDuplicates diagnoses the flow with a limit that is below one round's traffic.
func findsTooManyDuplicates(t *testing.T, w follow.Traffic, files ...*operations.ProofFile) bool {
	result, err := diagnose.Run(t.Context(), w.Open(), diagnose.Options{
		Sleep: func(context.Context, time.Duration) error { return nil },
		AddStoredProofs: func(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
			snap.Scope.MaxDuplicates = 110
			return operations.AddStoredProofs(ctx, s, snap, files)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(result.Report.Findings, func(f finding.Finding) bool { return f.Code == codes.TooManyDuplicates })
}

func TestBusyStateExplainsOffsetsBesideGroupOffsetSync(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := follow.NewBusyTraffic(t)
		w.Consume()
		w.Checkpoint(600)
		if !findsTooManyDuplicates(t, w) {
			t.Fatal("the limit is kept even without the state file")
		}
		if findsTooManyDuplicates(t, w, &operations.ProofFile{Path: w.StateFile()}) {
			t.Error("a group that follow keeps at its offset sync is reported")
		}
	})
}

// The two share translations, ledgers and fetched records, so this is also for the race detector.
func TestDiagnosisRunsBesideTheRoundsOfFollow(t *testing.T) {
	follow.ForEachTraffic(t, func(t testing.TB, w follow.Traffic) {
		s, shared := w.Open(), w.Share()
		comparer := operations.RecordComparer{IsRepeated: true, Followed: func(context.Context, string) *follow.Shared { return shared }}
		for range 4 {
			w.Disturb()
			w.Consume()
			snap, err := s.TakeSnapshot(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			w.RunRoundBeside(func() { err = comparer.AddComparisons(t.Context(), s, snap) })
			if err != nil || len(snap.Flows[0].RecordComparisons) == 0 {
				t.Fatalf("nothing was compared: %v", err)
			}
			for _, c := range snap.Flows[0].RecordComparisons {
				w.JudgeComparison(c)
			}
		}
	})
}
