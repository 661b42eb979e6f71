package read

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A move waits for the replication lag while the applications are stopped. So before anything is stopped, each
// partition with lag must be seen to get records from MirrorMaker 2. A diagnosis without findings does not show that:
// it allows minutes for a restart.
const (
	arrivalTimeout = 10 * time.Second
	// maxConfirmationWait limits the wait for a connector that seldom stores its offsets.
	maxConfirmationWait = 3 * time.Minute
	minArrivalPoll      = time.Second
)

// AwaitArrivals waits until MirrorMaker 2 has replicated records of each partition that had lag when the plan was made.
// It returns those for which that was not seen.
func (r *Reader) AwaitArrivals(ctx context.Context, s *situation.Situation, p *plan.Plan) (stalled []plan.LogEnd, _ error) {
	stalled = slices.DeleteFunc(slices.Clone(p.LogEnds), func(e plan.LogEnd) bool { return e.Unreplicated <= 0 })
	fork := r.SessionFor(nil)
	defer fork.Close()
	if len(stalled) == 0 || !selectOwnFlow(s, fork) {
		return stalled, nil
	}

	fork.Request.AllReplicatedTopics = true
	fork.ReadIncrementally()
	first, err := fork.TakeSnapshot(ctx)
	for latest, began := first, r.Now(); err == nil; {
		var timeout time.Duration
		stalled, timeout = withoutArrivals(stalled, latest)
		waited := r.Now().Sub(began)
		if len(stalled) == 0 || waited >= timeout {
			return stalled, nil
		}
		if err = r.sleep(ctx, max(minArrivalPoll, waited/4)); err == nil {
			latest, err = fork.TakeSnapshotWithPrevious(ctx, first)
		}
	}
	return nil, r.Target.WrapReadError(err)
}

// withoutArrivals returns the partitions for which the snapshot does not confirm that MirrorMaker 2 has replicated a
// record since the plan, and how long to wait for them in total. If any of them has got no record at all, that is
// arrivalTimeout. Otherwise it is the time that the connector may take to store its offsets, which would confirm that
// it wrote the new records.
func withoutArrivals(ends []plan.LogEnd, s *snapshot.Snapshot) (stalled []plan.LogEnd, timeout time.Duration) {
	f := flow.NewModel(s).Flows[0]
	timeout = time.Duration(activity.ReplicationDeadlines(f).TraceMs) * time.Millisecond
	timeout = min(max(timeout, arrivalTimeout), maxConfirmationWait)
	for _, e := range ends {
		switch activity.Progress(f.ResolveGroupPartition("", e.From.Topic, e.From.Partition)).ArrivalSince(e.TargetEnd) {
		case lag.NoArrival:
			stalled = append(stalled, e)
			timeout = arrivalTimeout
		case lag.UnconfirmedArrival:
			stalled = append(stalled, e)
		}
	}
	return stalled, timeout
}
