package quiet

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// CandidatePlan is a plan that is applied if no producer or consumer is active for the quiet period,
// counted from when planning began.
type CandidatePlan struct {
	Plan    *plan.Plan
	started time.Time // with the monotonic reading, so that a step of the wall clock cannot shorten the quiet period
	lag     cutover.Wait
}

// Await waits until no producer or consumer has been active for the quiet period (opts.Quiet). It returns a plan
// that was made at the start of that period, so that planning adds no downtime.
//
// The wait also reveals clients that commit on the target: the plan holds the offsets that the groups had there, and
// applying it reads them again.
func Await(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions, log *ActivityLog,
) (*plan.Plan, error) {
	var candidate *CandidatePlan
	for {
		isFirst := log.Last == nil
		isStill, err := Observe(ctx, in, s, rec, log)
		hasPeriodPassed := candidate != nil && log.Last.Time.Sub(candidate.started) >= opts.Quiet
		switch {
		case !isStill:
			candidate = nil
			// Check for the flow that replicates records back now, so that the applications are not stopped in vain.
			if err == nil && len(log.grew) > 0 && !rec.Move.UsesReturnFlow {
				err = requireReturnFlow(ctx, in, s, rec, slices.Sorted(maps.Keys(log.Last.From.Ends)))
			}
		case candidate == nil, hasPeriodPassed && candidate.lag.Records > 0: // only a new plan shows if the lag is gone
			candidate, err = NewCandidatePlan(ctx, in, s, rec)
			if err == nil {
				setAwaitedLag(s, candidate)
			}
		case hasPeriodPassed:
			rec.Move.Times.Replicated = candidate.started.UTC()
			rec.Move.QuietMs = log.Last.Time.Sub(candidate.started).Milliseconds()
			return candidate.Plan, nil
		}

		// Report what the move is waiting for. A cluster that could not be read is tried again at the next poll.
		var waits []cutover.Wait
		pause := opts.Poll
		switch {
		case ctx.Err() != nil:
			return nil, problem.Wrap(problem.Incomplete, context.Cause(ctx))
		case problem.KindOf(err) == problem.Incomplete && !errors.Is(err, cutover.ErrUnknown):
			waits = []cutover.Wait{cutover.UnreadableClusterWait(err)}
			waits[0].Command = check.FailoverAfter(s, err)
		case err != nil:
			return nil, err
		// Report nothing yet. Producers are to be stopped first, and it takes two observations to see them.
		case isFirst:
		case candidate == nil:
			waits = waitsOf(s, log)
		case candidate.lag.Records > 0:
			waits = append(waitsOf(s, log), candidate.lag)
		default:
			waits = []cutover.Wait{{Kind: cutover.WaitQuiet}}
			pause = max(0, min(pause, candidate.started.Add(opts.Quiet).Sub(rec.Now())))
		}
		rec.Report(cutover.Event{Kind: cutover.EventWaiting, Waits: waits})
		if err := rec.Pause(ctx, pause); err != nil {
			return nil, err
		}
	}
}

// NewCandidatePlan translates the groups' current offsets. It fails if a cluster cannot be read, or if a failback has
// records to replicate back and no flow that does so.
func NewCandidatePlan(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) (*CandidatePlan, error) {
	candidate := &CandidatePlan{started: rec.Now()}
	topics, err := watchedTopics(ctx, in, s, rec)
	if err != nil {
		return nil, err
	}
	if err := requireReturnFlow(ctx, in, s, rec, topics); err != nil {
		return nil, err
	}

	moving := history.Set{Groups: rec.Move.GroupIDs(), Topics: topics}
	candidate.Plan, err = in.Plan(ctx, s, moving, read.ForWrite)
	if err != nil {
		return nil, err
	}
	if candidate.Plan.HasConnectionErrors() {
		return nil, problem.Errorf(problem.Incomplete, "%s", candidate.Plan.Findings[0].Cause)
	}
	return candidate, nil
}

// setAwaitedLag sets candidate.lag to the replication lag that must be gone before the offsets are written, which is
// none with --accept lag. In topics whose producers keep running, only records that the groups have consumed count.
func setAwaitedLag(s *situation.Situation, candidate *CandidatePlan) {
	limitLagToCommits(s, candidate.Plan)
	if !s.IsAccepted(cutover.AcceptLag) {
		candidate.lag = ofplan.LagWait(candidate.Plan)
	}
}

// watchedTopics returns the source topics of the move. In a failback, it adds the topics of the
// previous move that now exist on the source: producers may have begun to write to one that did not exist at the
// readiness check, or had no target topic.
func watchedTopics(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) ([]string, error) {
	topics, _ := history.TopicNames(rec.Move.Topics)
	if s.Previous == nil || s.IsSourceLost() || rec.Move.IsProducersOnly() {
		return topics, nil
	}

	earlier, _ := history.TopicNames(s.Previous.Topics)
	earlier = slices.DeleteFunc(nameset.Without(earlier, topics), func(topic string) bool { return thirdcluster.Owns(s, topic) })
	if len(earlier) == 0 {
		return topics, nil
	}
	existing, err := in.Source.Topics(ctx)
	return sorted.Set(append(topics, nameset.Intersect(earlier, existing)...)), err
}

// requireReturnFlow returns an error if records were produced since the previous move, but no flow replicates them
// back. The readiness check tests this too, but the first such record may have arrived after it.
func requireReturnFlow(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, topics []string) error {
	back, err := in.ReturnFlow(ctx, s, topics)
	obstacles := obstacle.ReturnFlow(s, back)
	if err != nil || len(obstacles) > 0 {
		return cmp.Or(err, rec.StopOnObstacles(s, obstacles, nil))
	}
	rec.Move.UsesReturnFlow = rec.Move.UsesReturnFlow || back.IsNeeded
	return nil
}
