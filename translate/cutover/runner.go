package cutover

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// runner carries out one move of a wave (a set of consumer groups that move together) to the other cluster.
type runner struct {
	*Request // Run and route both embed this same Request; this field resolves the ambiguity
	*Run
	*route
	move *history.Move
	// When this process last saved the wave, wrote the offsets, and saw a group resume. Unlike the recorded times,
	// these have a monotonic reading.
	savedAt, writtenAt, resumedAt time.Time
	// isWriter is set if this run, and not an earlier one, has written the move's offsets, and so had the operator's
	// consent.
	isWriter    bool
	isConfirmed bool     // the operator has answered a prompt of this run
	rewritten   []string // the groups for which this run has tried a second write

	drillToEnd    history.DrillToEnd
	assumedDrills []history.MoveID // the moves that this run calls drills
}

// newRunner connects to the clusters, and takes up the wave's last move if the run continues it.
func newRunner(ctx context.Context, run *Run, w *history.Wave, waves []*history.Wave) (*runner, error) {
	r := &runner{Request: &run.Request, Run: run, move: run.moveToContinue(w, waves)}
	var err error
	r.route, err = newRoute(ctx, &run.Request, w, waves)
	if r.route == nil {
		return nil, err
	}

	// The source is not needed to finish a failover, or to tell that the wave has moved already.
	if unreadableCluster(err) == r.fromInfo.Alias {
		switch {
		case r.continuesFailover():
			r.forgetSource()
			err = r.checkClusterIDs()
		case !r.isSourceLost() && r.Drill == NoDrill && r.hasWaveArrived(): // the source may have been switched off since
			return nil, r.alreadyMovedError()
		}
	}

	if r.move != nil {
		r.recallCheck()
	}
	return r, r.withFailoverAdvice(err)
}

// moveToContinue returns the wave's last move if it is unfinished and goes in the run's direction, and otherwise nil.
func (run *Run) moveToContinue(w *history.Wave, waves []*history.Wave) *history.Move {
	if len(w.Moves) == 0 || run.Drill != NoDrill || w.LastMove().IsDrill() {
		return nil
	}
	last := w.LastMove()
	isUnderWay := history.New(run.Store, waves, mm2.ParseFlowID(w.Flow)).IsUnderWay(last)
	isSuperseded := last.IsWritten() && run.hasNewSelection
	if isUnderWay && last.IsReverse == run.Planning.Reverse && !isSuperseded {
		return last
	}
	return nil
}

// hasWaveArrived reports whether all groups of the wave have left the source, and no move is left to continue.
func (r *runner) hasWaveArrived() bool {
	isOnSource := func(id string) bool { return r.history.Location(id) == r.fromInfo.Alias }
	return r.move == nil && r.history.HasWritten(r.wave) && !slices.ContainsFunc(r.history.GroupsOf(r.wave), isOnSource)
}

// recallCheck restores what the readiness check of a continued move had found.
func (r *runner) recallCheck() {
	if !r.move.IsWritten() {
		r.move.Accepted = slices.DeleteFunc(r.move.Accepted, r.isTakenBack)
	}
	r.accepted = r.move.Accepted
	r.outputs, _ = history.TopicNames(history.PausedTopics(r.move.Topics))
	r.previous = r.history.ArrivalBefore(r.fromInfo.Alias, history.Set{Groups: r.move.GroupIDs(), Topics: r.outputs})
	r.sourceTopics = map[string][]string{}
	for _, g := range r.move.Groups {
		r.sourceTopics[g.ID] = g.SourceTopics
	}
}

// continuesFailover reports whether the run goes on with a failover whose offsets are written.
func (r *runner) continuesFailover() bool {
	return r.move != nil && r.move.IsFailover() && r.move.IsWritten()
}

// forgetSource treats the source as lost for the rest of the run, as --source-lost does, so that it is not contacted.
func (r *runner) forgetSource() { r.from, r.fromInfo.Lost, r.Planning.SourceLost = nil, true, true }

// runSteps checks the move, writes the offsets and waits for the consumers, skipping what an earlier process has done.
// The context named waiting ends at --deadline and limits reads and waits. Offset writes use ctx, so that the deadline
// cannot interrupt them.
func (r *runner) runSteps(ctx, waiting context.Context) error {
	if r.Drill != NoDrill {
		return r.runDrill(ctx, waiting)
	}
	if slices.Contains(r.Accept, AcceptAlreadyMoved) {
		return r.recordEarlierFailover(waiting)
	}
	if isDone, err := r.findNextMove(waiting); isDone || err != nil {
		return err
	}
	if err := r.beginOrContinue(waiting); err != nil {
		return err
	}
	if r.DryRun {
		return r.reportCurrentWaits(waiting)
	}
	r.move.Shortfalls = r.move.Shortfalls.Ignoring(r.Planning.Ignored, r.direction()) // an entry may be newer than the write
	if err := r.recordInvocation(); err != nil {
		return err
	}

	if !r.move.IsWritten() {
		if err := r.awaitQuietAndWrite(ctx, waiting); err != nil {
			return err
		}
	}
	staying := r.stayingSubscriptions(r.move.GroupIDs())
	r.report(Event{Kind: EventWritten, Offsets: r.move.Offsets, Reminder: r.recallPrecautions(), Staying: staying})
	if r.move.IsFailover() { // the source may return at any moment
		r.reportRemaining(waiting)
	}
	if r.NoWait {
		return nil
	}

	if err := r.finish(ctx, waiting); err != nil {
		return err
	}
	if !r.move.IsFailover() {
		r.reportRemaining(waiting)
	}
	return nil
}

// recordInvocation saves who runs the move, and what they have stated with --accept.
func (r *runner) recordInvocation() error {
	invocation := history.Invocation{Operator: r.Operator, Time: r.Now().UTC(), Tool: r.Planning.Tool}
	r.move.Runs = append(r.move.Runs, invocation)
	for _, s := range statements {
		isTooLate := r.move.IsWritten() && opposites[s.id] != "" // the choice was made with the write
		if r.isAccepted(s.id) && !isTooLate {
			r.move.Accept(history.Obstacle{ID: s.id, Title: s.title, Cause: s.cause, IsAcceptable: true})
		}
	}
	return r.save()
}

// stopOnObstacles records in the move the obstacles (reasons not to move yet) that are accepted or unavoidable. If any
// other remains, it reports that and returns the error that ends the run.
func (r *runner) stopOnObstacles(obstacles []Obstacle, notes []string) error {
	ready := r.newReadiness(r.Now())
	ready.Groups, ready.Notes = r.move.GroupIDs(), notes
	ready.Topics, _ = history.TopicNames(r.move.Topics)
	r.setVerdict(ready, obstacles)
	r.move.Accept(recorded(ready.Accepted)...)
	r.move.AddUnavoidable(recorded(ready.Unavoidable)...)
	r.accepted = r.move.Accepted
	return r.stopUnlessReady(ready)
}

// stopUnlessReady reports the remaining obstacles, if there are any, and returns the error that ends the run.
func (r *runner) stopUnlessReady(ready *Readiness) error {
	if ready.Verdict == Ready {
		return nil
	}
	WriteObstacleScripts(r.Store.Dir, ready, r.Name)
	r.report(Event{Kind: EventBlocked, Readiness: ready})
	if ready.Verdict == Unknown {
		return ErrUnknown
	}
	return ErrNotReady
}

func (r *runner) report(e Event) {
	e.Time, e.Wave = r.Now().UTC(), r.wave
	r.Report(e)
}

func (r *runner) save() error {
	r.savedAt, r.wave.SchemaVersion = r.Now(), history.WaveFormat
	if err := r.Store.Save(r.wave); err != nil {
		return refusef("saving %s: %w; free some space, then run the same command again", r.Store.WavePath(r.Name),
			err)
	}
	return nil
}

// saveEvery is how often the wave's file is saved while waiting, so that a killed process loses few of the recorded
// times.
const saveEvery = 5 * time.Second

// pause sleeps for d between two polls. It first saves the wave if the last save was at least saveEvery ago.
func (r *runner) pause(ctx context.Context, d time.Duration) error {
	if r.Now().Sub(r.savedAt) >= saveEvery {
		if err := r.save(); err != nil {
			return err
		}
	}
	if r.Sleep(ctx, d) != nil {
		return problem.Wrap(problem.Incomplete, context.Cause(ctx))
	}
	return nil
}
