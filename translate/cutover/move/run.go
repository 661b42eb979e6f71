package move

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/begin"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Run is a request to make, or to resume, the next move of a wave: a named set of consumer groups that move to the
// other cluster together.
type Run struct {
	request.Request
	request.RunOptions
	Name   string
	DryRun bool                // only check, and say what the move would wait for
	Report func(cutover.Event) // never called concurrently

	hasNewSelection bool // of a wave that has been used before
}

// Execute runs the remaining steps of the move. It returns the wave's current state even if there is an error. The wave
// is nil in a dry run, and if no move has begun.
func (run Run) Execute(ctx context.Context) (*history.Wave, error) {
	if err := history.CheckName(run.Name); err != nil {
		return nil, err
	}
	if !run.DryRun {
		unlock, err := run.Store.Lock(run.Name)
		if err != nil {
			return nil, err
		}
		defer unlock()
	}
	run.IsRehearsal = run.DryRun

	waves, err := run.Store.Waves()
	if err != nil {
		return nil, err
	}
	w, err := run.findWave(waves)
	if err != nil {
		return nil, err
	}
	// A run in the opposite direction abandons a move that has yet to write its offsets.
	hasPendingMove := len(w.Moves) > 0 && w.LastMove().IsPending() && !w.LastMove().IsDrill()
	if hasPendingMove && w.LastMove().IsReverse != run.Planning.Reverse {
		return run.giveUp(w)
	}
	w.IsConsumersOnly = (w.IsConsumersOnly || run.IsConsumersOnly) && !run.isSourceLost()

	waiting, cancel := run.Session.ContextWithDeadline(ctx)
	defer cancel()
	in := read.New(&run.Request)
	rec := &record.Recorder{Store: run.Store, Session: run.Session, Now: run.Now, Sleep: run.Sleep, OnEvent: run.Report, Wave: w}
	rec.Move = run.moveToContinue(w, waves)
	s, err := run.connect(waiting, in, rec, waves)
	if err != nil {
		return nil, explainDeadline(waiting, err)
	}

	err = withFailoverAdvice(s, explainDeadline(waiting, runSteps(ctx, waiting, in, s, rec, run.RunOptions)))
	switch {
	case run.DryRun:
		return nil, err
	case rec.Move != nil:
		return w, cmp.Or(err, rec.Save())
	case err == nil: // it has only recorded an incident
		return w, nil
	}
	return nil, err
}

// isSourceLost reports whether the operator has given up the source, which is then never contacted.
func (run *Run) isSourceLost() bool { return run.Planning.SourceLost }

// connect connects to the clusters, and takes up the wave's last move if the run continues it.
func (run *Run) connect(ctx context.Context, in *read.Reader, rec *record.Recorder, waves []*history.Wave) (*situation.Situation, error) {
	s, err := in.SituationOfMove(ctx, &run.Request, rec.Wave, waves)
	if s == nil {
		return nil, err
	}
	s.HasNewSelection = run.hasNewSelection

	// The source is not needed to finish a failover, or to tell that the wave has moved already.
	if cutover.UnreadableCluster(err) == s.From.Alias {
		switch {
		case begin.ContinuesFailover(rec):
			in.ForgetSource(s)
			err = in.CheckClusterIDs(s)
		case !s.IsSourceLost() && s.Drill == cutover.NoDrill && begin.HasWaveArrived(s, rec): // the source may be switched off by now
			return nil, begin.AlreadyMovedError(s)
		}
	}

	if rec.Move != nil {
		begin.RecallCheck(s, rec)
	}
	return s, withFailoverAdvice(s, err)
}

// withFailoverAdvice adds the command line of a failover to an error that says that the source could not be read.
func withFailoverAdvice(s *situation.Situation, err error) error {
	if check.FailoverAfter(s, err) != "" && slices.Contains(s.Accept, cutover.AcceptAlreadyMoved) {
		return problem.Errorf(problem.Incomplete, "%w; record the failover once that cluster is back", err)
	}
	if command := check.FailoverAfter(s, err); command != "" {
		return problem.Errorf(problem.Incomplete, "%w; if it is lost for good, fail over: %s", err, command)
	}
	return err
}

// giveUp records the wave's last move, which has not written its offsets, as abandoned. It contacts no cluster. In a
// dry run, it only returns an error that says what would happen.
func (run *Run) giveUp(w *history.Wave) (*history.Wave, error) {
	if run.DryRun {
		return nil, cutover.Refusef("wave %s has not set its offsets on %q; without "+
			"--dry-run, this command abandons that move", w.Name, w.LastMove().To.Alias)
	}
	w.SchemaVersion, w.LastMove().Times.GivenUp = history.WaveFormat, run.Now().UTC()
	if err := run.Store.Save(w); err != nil {
		return nil, cutover.Refusef("saving %s: %w; free some space", run.Store.WavePath(w.Name), err)
	}
	run.Report(cutover.Event{Time: w.LastMove().Times.GivenUp, Kind: cutover.EventGivenUp, Wave: w})
	return w, nil
}

// moveToContinue returns the wave's last move if it is unfinished and goes in the run's direction, and otherwise nil.
func (run *Run) moveToContinue(w *history.Wave, waves []*history.Wave) *history.Move {
	if len(w.Moves) == 0 || run.Drill != cutover.NoDrill || w.LastMove().IsDrill() {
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

// explainDeadline replaces a bare context.DeadlineExceeded by the reason why waiting has ended, which is --deadline. It
// returns any other error unchanged.
func explainDeadline(waiting context.Context, err error) error {
	if _, isExplained := errors.AsType[*problem.Error](err); !isExplained && errors.Is(err, context.DeadlineExceeded) {
		return problem.Wrap(problem.Incomplete, cmp.Or(context.Cause(waiting), err))
	}
	return err
}
