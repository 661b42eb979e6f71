package cutover

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Run is a request to make, or to resume, the next move of a wave: a named set of consumer groups that move to the
// other cluster together.
type Run struct {
	Request
	Name     string
	Operator string
	Quiet    time.Duration // quiet period: how long all clients must be inactive before offsets are written
	Poll     time.Duration // pause between two observations

	DryRun       bool // only check, and say what the move would wait for
	NoWait       bool // return once the offsets are written; running it again goes on from there
	NoComparison bool

	// Confirm, if not nil, is called before any offset is written. If it returns an error, no offset is written.
	Confirm     func(ctx context.Context, question string, to plan.Cluster) error
	BeforeWrite func()
	Report      func(Event) // never called concurrently

	hasNewSelection bool // of a wave that has been used before
}

// ErrNotReady and ErrUnknown end a run that has found obstacles (reasons not to move yet), which it has reported in an
// EventBlocked. ErrUnknown means that all of them are things that could not be checked.
var (
	ErrNotReady = problem.Wrap(problem.WriteRefused, errors.New("the wave has obstacles"))
	ErrUnknown  = problem.Wrap(problem.Incomplete, errors.New("the wave could not be checked"))
)

// refusef returns the error of a run that declines to write offsets.
func refusef(format string, args ...any) error {
	return problem.Errorf(problem.WriteRefused, format, args...)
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
	r, err := newRunner(waiting, &run, w, waves)
	if err != nil {
		return nil, explainDeadline(waiting, err)
	}

	err = r.withFailoverAdvice(explainDeadline(waiting, r.runSteps(ctx, waiting)))
	switch {
	case run.DryRun:
		return nil, err
	case r.move != nil:
		return r.wave, cmp.Or(err, r.save())
	case err == nil: // it has only recorded an incident
		return r.wave, nil
	}
	return nil, err
}

// giveUp records the wave's last move, which has not written its offsets, as abandoned. It contacts no cluster. In a
// dry run, it only returns an error that says what would happen.
func (run *Run) giveUp(w *history.Wave) (*history.Wave, error) {
	if run.DryRun {
		return nil, refusef("wave %s has not set its offsets on %q; without "+
			"--dry-run, this command abandons that move", w.Name, w.LastMove().To.Alias)
	}
	w.SchemaVersion, w.LastMove().Times.GivenUp = history.WaveFormat, run.Now().UTC()
	if err := run.Store.Save(w); err != nil {
		return nil, refusef("saving %s: %w; free some space", run.Store.WavePath(w.Name), err)
	}
	run.Report(Event{Time: w.LastMove().Times.GivenUp, Kind: EventGivenUp, Wave: w})
	return w, nil
}

// explainDeadline replaces a bare context.DeadlineExceeded by the reason why waiting has ended, which is --deadline. It
// returns any other error unchanged.
func explainDeadline(waiting context.Context, err error) error {
	if _, isExplained := errors.AsType[*problem.Error](err); !isExplained && errors.Is(err, context.DeadlineExceeded) {
		return problem.Wrap(problem.Incomplete, cmp.Or(context.Cause(waiting), err))
	}
	return err
}
