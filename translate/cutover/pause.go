package cutover

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// awaitQuietAndWrite waits until producers and consumers have been stopped for the quiet period (Run.Quiet), and then
// writes the offsets. Every attempt, also after the process was killed, starts with a new quiet period and a new plan.
// That plan finds the offsets of an earlier attempt already correct.
func (r *runner) awaitQuietAndWrite(ctx, waiting context.Context) error {
	log := r.newActivityLog()
	for {
		p, err := r.awaitQuiet(waiting, log)
		if err == nil && r.move.IsDrill() {
			p, err = r.replanDrill(waiting, p)
		}
		if err != nil {
			return err
		}
		if p == nil || r.addTopics(p) {
			continue
		}
		if err := r.checkFinalPlan(waiting, p, log.last); err != nil {
			return err
		}
		r.move.LastLag = lastKnownLag(p)
		r.report(Event{
			Kind:        EventQuiet,
			Offsets:     totalOffsets(p),
			Streams:     withFinalRisks(r.move.Streams, p),
			Precautions: r.notePrecautions(p),
		})
		if isWritten, err := r.write(ctx, waiting, p, log); isWritten || err != nil {
			return err
		}
	}
}

// addTopics adds the topics that the groups have begun to consume since the readiness check, as with a pattern
// subscription. If it adds any, the quiet period must start again, because their producers have not been watched.
func (r *runner) addTopics(p *plan.Plan) (hasAdded bool) {
	known, _ := history.TopicNames(r.move.Topics)
	for _, t := range r.withRoles(topicMoves(p)) {
		if !sorted.Contains(known, t.Topic) {
			r.move.Topics = append(r.move.Topics, t)
			hasAdded = true
		}
	}
	history.SortTopics(r.move.Topics)
	return hasAdded
}

// candidatePlan is a plan that is applied if no producer or consumer is active for the quiet period (Run.Quiet),
// counted from when planning began.
type candidatePlan struct {
	plan    *plan.Plan
	started time.Time // with the monotonic reading, so that a step of the wall clock cannot shorten the quiet period
	lag     Wait
}

// awaitQuiet waits until no producer or consumer has been active for the quiet period (Run.Quiet). It returns a plan
// that was made at the start of that period, so that planning adds no downtime.
//
// The wait also reveals clients that commit on the target: the plan holds the offsets that the groups had there, and
// applying it reads them again.
func (r *runner) awaitQuiet(ctx context.Context, log *activityLog) (*plan.Plan, error) {
	var candidate *candidatePlan
	for {
		isFirst := log.last == nil
		isStill, err := r.observe(ctx, log)
		hasPeriodPassed := candidate != nil && log.last.time.Sub(candidate.started) >= r.Quiet
		switch {
		case !isStill:
			candidate = nil
			// Check for the flow that replicates records back now, so that the applications are not stopped in vain.
			if err == nil && len(log.grew) > 0 && !r.move.UsesReturnFlow {
				err = r.requireReturnFlow(ctx, slices.Sorted(maps.Keys(log.last.from.ends)))
			}
		case candidate == nil, hasPeriodPassed && candidate.lag.Records > 0: // only a new plan shows if the lag is gone
			candidate, err = r.newCandidatePlan(ctx)
			if err == nil {
				r.setAwaitedLag(candidate)
			}
		case hasPeriodPassed:
			r.move.Times.Replicated = candidate.started.UTC()
			r.move.QuietMs = log.last.time.Sub(candidate.started).Milliseconds()
			return candidate.plan, nil
		}

		// Report what the move is waiting for. A cluster that could not be read is tried again at the next poll.
		var waits []Wait
		pause := r.Poll
		switch {
		case ctx.Err() != nil:
			return nil, problem.Wrap(problem.Incomplete, context.Cause(ctx))
		case problem.KindOf(err) == problem.Incomplete && !errors.Is(err, ErrUnknown):
			waits = []Wait{unreadableClusterWait(err)}
			waits[0].Command = r.failoverAfter(err)
		case err != nil:
			return nil, err
		// Report nothing yet. Producers are to be stopped first, and it takes two observations to see them.
		case isFirst:
		case candidate == nil:
			waits = r.waitsOf(log)
		case candidate.lag.Records > 0:
			waits = append(r.waitsOf(log), candidate.lag)
		default:
			waits = []Wait{{Kind: WaitQuiet}}
			pause = max(0, min(pause, candidate.started.Add(r.Quiet).Sub(r.Now())))
		}
		r.report(Event{Kind: EventWaiting, Waits: waits})
		if err := r.pause(ctx, pause); err != nil {
			return nil, err
		}
	}
}

// newCandidatePlan translates the groups' current offsets. It fails if a cluster cannot be read, or if a failback has
// records to replicate back and no flow that does so.
func (r *runner) newCandidatePlan(ctx context.Context) (*candidatePlan, error) {
	candidate := &candidatePlan{started: r.Now()}
	topics, err := r.watchedTopics(ctx)
	if err != nil {
		return nil, err
	}
	if err := r.requireReturnFlow(ctx, topics); err != nil {
		return nil, err
	}

	moving := history.Set{Groups: r.move.GroupIDs(), Topics: topics}
	candidate.plan, err = r.plan(ctx, moving, forWrite)
	if err != nil {
		return nil, err
	}
	if candidate.plan.HasConnectionErrors() {
		return nil, problem.Errorf(problem.Incomplete, "%s", candidate.plan.Findings[0].Cause)
	}
	return candidate, nil
}

// setAwaitedLag sets candidate.lag to the replication lag that must be gone before the offsets are written, which is
// none with --accept lag. In topics whose producers keep running, only records that the groups have consumed count.
func (r *runner) setAwaitedLag(candidate *candidatePlan) {
	r.limitLagToCommits(candidate.plan)
	if !r.isAccepted(AcceptLag) {
		candidate.lag = replicationLagWait(candidate.plan)
	}
}

// checkFinalPlan returns an error if the plan that is about to be applied has obstacles that the operator has not accepted. They
// may have arisen since the readiness check. o is the latest observation of the clusters.
func (r *runner) checkFinalPlan(ctx context.Context, p *plan.Plan, o *observation) error {
	obstacles, notes, err := r.obstaclesOfFinalPlan(ctx, r.move, p, o.from)
	if err != nil {
		return err
	}
	r.move.AddNotes(notes...)
	return r.stopOnObstacles(obstacles, notes)
}

// obstaclesOfFinalPlan returns the obstacles and notes of a plan that was made for the move m while its applications were stopped.
// source is the latest observation of that cluster.
func (r *route) obstaclesOfFinalPlan(
	ctx context.Context, m *history.Move, p *plan.Plan, source clusterActivity,
) (obstacles []Obstacle, notes []string, _ error) {
	obstacles, notes = r.obstaclesOfPlan(p, r.readPlanFacts(ctx, p))
	if m.UsesReturnFlow && !r.isAccepted(AcceptLag) {
		obstacles = explainByReturnLag(obstacles, p)
	}
	if r.isSourceLost() {
		return obstacles, notes, nil
	}
	lost, err := r.lostOffsets(p)
	if err != nil {
		return nil, nil, err
	}

	// Each consumed topic must be replicated, unless an accepted or unavoidable obstacle already names it.
	var consumed []string
	for _, g := range source.groups {
		consumed = append(consumed, g.CommittedTopics()...)
	}
	for _, known := range slices.Concat(m.Accepted, m.Unavoidable) {
		consumed = without(consumed, known.Topics)
	}
	unreplicated := unreplicatedTopicsObstacle(r.withoutIgnoredTopics(sorted.Set(consumed), m.GroupIDs()), p, obstacles)

	outgoing := maps.Clone(source.ends)
	maps.DeleteFunc(outgoing, func(topic string, _ []int64) bool { return r.isFilledFromTarget(topic) })
	return slices.Concat(obstacles, unknownEndsObstacle(p, outgoing), lost, unreplicated), notes, nil
}
