package check

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// Run reports whether the selected groups could move. It writes nothing. A cluster that cannot be read makes the
// verdict cutover.Unknown.
func Run(ctx context.Context, q request.Request) (*cutover.Readiness, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}

	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	in := read.New(&q)
	s, err := in.SituationOfMove(reading, &q, &history.Wave{Selection: q.Selection, IsConsumersOnly: q.IsConsumersOnly}, waves)
	if err == nil {
		var found *Result
		if found, err = Wave(reading, in, s, saveNothing); err == nil {
			return found.Readiness, nil
		}
	}
	isClusterUnreadable := s != nil && ctx.Err() == nil && problem.KindOf(err) == problem.Incomplete
	if !isClusterUnreadable {
		return nil, err
	}

	ready := s.NewReadiness(q.Now())
	obstacle.SetVerdict(s, ready, obstacle.UnreadableCluster(s, operations.ToCodedError(err), FailoverAfter(s, err)))
	return ready, nil
}

func saveNothing(*history.Wave) error { return nil }
