package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Run is a request to make, or to resume, the next move of a wave.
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
}

// EventKind says what has happened in a move. The kinds are listed in the order of the steps.
type EventKind string

const (
	EventChecked   EventKind = "checked"
	EventContinued EventKind = "continued" // an interrupted move goes on
	EventWaiting   EventKind = "waiting"   // repeated at each observation
	EventQuiet     EventKind = "quiet"     // the quiet period has passed, and the plan is ready
	EventBlocked   EventKind = "blocked"   // there are obstacles; the run ends
	EventRefused   EventKind = "write-incomplete"
	EventWritten   EventKind = "written"   // consumers may start
	EventRewritten EventKind = "rewritten" // MirrorMaker 2 had lowered the offsets of Groups, and they were written again
	EventIncident  EventKind = "incident"
	EventResumed   EventKind = "resumed" // all awaited groups run on the target
	EventCompared  EventKind = "compared"
	EventFinished  EventKind = "finished"
)

// Event reports the progress of a move. Its pointers are valid only during the call of Run.Report.
type Event struct {
	Time      time.Time      `json:"time"`
	Kind      EventKind      `json:"event"`
	Waits     []Wait         `json:"waits,omitempty"`
	Groups    []string       `json:"groups,omitempty"`
	Readiness *Readiness     `json:"readiness,omitempty"`
	Offsets   *Offsets       `json:"offsets,omitempty"`
	Outcome   *apply.Outcome `json:"outcome,omitempty"`
	Incident  *Incident      `json:"incident,omitempty"`
	Wave      *Wave          `json:"-"`
}

// ErrNotReady and ErrUnknown end a run whose obstacles were reported in an EventBlocked.
var (
	ErrNotReady = problem.Wrap(problem.WriteRefused, errors.New("the wave has obstacles"))
	ErrUnknown  = problem.Wrap(problem.Incomplete, errors.New("the wave could not be checked"))
)

// runner carries out one move.
type runner struct {
	*Request // Run and route both embed this same Request; this field resolves the ambiguity
	*Run
	*route
	move    *Move
	savedAt time.Time
	// hasWritten is set if this run, and not an earlier one, has written the move's offsets, and so had the operator's consent.
	hasWritten bool
	rewritten  []string // the groups for which this run has tried a second write
}

// Execute runs the remaining steps of the move. It returns the wave's current state even if there is an error. The wave
// is nil in a dry run, and if no move has begun.
func (run Run) Execute(ctx context.Context) (*Wave, error) {
	if err := CheckName(run.Name); err != nil {
		return nil, err
	}
	if !run.DryRun {
		unlock, err := run.Store.lock(run.Name)
		if err != nil {
			return nil, err
		}
		defer unlock()
	}
	waiting, cancel := run.Session.ContextWithDeadline(ctx)
	defer cancel()
	r, err := newRunner(waiting, &run)
	if err != nil {
		return nil, explainDeadline(waiting, err)
	}
	err = explainDeadline(waiting, r.runSteps(ctx, waiting))
	if r.move == nil || run.DryRun {
		return nil, err
	}
	return r.wave, cmp.Or(err, r.save())
}

// explainDeadline replaces the bare error of a read that --deadline cut short.
func explainDeadline(waiting context.Context, err error) error {
	if _, isExplained := errors.AsType[*problem.Error](err); !isExplained && errors.Is(err, context.DeadlineExceeded) {
		return problem.Wrap(problem.Incomplete, cmp.Or(context.Cause(waiting), err))
	}
	return err
}

func newRunner(ctx context.Context, run *Run) (*runner, error) {
	waves, err := run.Store.Waves()
	if err != nil {
		return nil, err
	}
	w := &Wave{SchemaVersion: SchemaVersion, Command: "cutover", Name: run.Name, Selection: run.Selection}
	if i := slices.IndexFunc(waves, func(w *Wave) bool { return strings.EqualFold(w.Name, run.Name) }); i >= 0 {
		w, waves = waves[i], slices.Delete(slices.Clone(waves), i, i+1)
	}
	current, err := run.unfinishedMove(w)
	if err != nil {
		return nil, err
	}
	if current != nil && current.From.Lost && current.IsWritten() {
		run.Planning.SourceLost = true
	}
	r := &runner{Request: &run.Request, Run: run, move: current}
	r.route, err = newRoute(ctx, &run.Request, w, waves)
	return r, err
}

// unfinishedMove returns the move that the run resumes, or nil if it begins a new one. It returns an error if the run
// contradicts the wave's history, for example if it selects other groups, or the wave has already moved in that
// direction.
func (run *Run) unfinishedMove(w *Wave) (*Move, error) {
	path, isReverse := run.Store.WavePath(w.Name), run.Planning.Reverse
	refuse := func(format string, args ...any) (*Move, error) {
		return nil, problem.Errorf(problem.WriteRefused, "%s; nothing was written", fmt.Sprintf(format, args...))
	}
	if len(w.Moves) == 0 {
		if isReverse {
			return refuse("--reverse takes back a wave that has moved, but there is no %s; name its directory with --dir, or use translate --reverse", path)
		}
		return nil, nil
	}
	last := w.LastMove()
	switch {
	case w.Name != run.Name:
		return refuse("there is a wave %s already, and file names may ignore case; use that name, or another", w.Name)
	case !run.Selection.isEmpty() && !run.Selection.equal(w.Selection):
		return refuse("wave %s was started with other groups or topics; omit them to go on with those, or choose another name", w.Name)
	case last.IsReverse == isReverse && last.IsFinished():
		change := "adding"
		if isReverse {
			change = "omitting"
		}
		return refuse("wave %s has already moved to %q, at %s; cutover report shows it, and %s --reverse moves it back",
			w.Name, last.To.Alias, last.Times.Written.Format(time.RFC3339), change)
	case last.IsReverse == isReverse:
		return last, nil
	case !last.IsWritten():
		return refuse("wave %s has not moved to %q yet, so there is nothing to take back; to give it up, restart its applications on %q", w.Name,
			last.To.Alias, last.From.Alias)
	}
	return nil, nil
}

// recheckAfter is how long the readiness check of an interrupted move stays valid. A run that resumes the move sooner
// does not repeat the check, so that a quick restart does not prolong the downtime.
const recheckAfter = time.Hour

// runSteps checks the move, writes the offsets and waits for the consumers, skipping what an earlier process has done.
// The context named waiting ends at --deadline and limits reads and waits. Offset writes use ctx, so that the deadline
// cannot interrupt them.
func (r *runner) runSteps(ctx, waiting context.Context) error {
	if err := r.useSavedOffsets(); err != nil {
		return err
	}
	m := r.move
	if m == nil || !m.IsWritten() && (r.DryRun || r.Now().Sub(m.Times.Checked) > recheckAfter || m.From.Lost != r.fromInfo.Lost) {
		if err := r.begin(waiting); err != nil {
			return err
		}
	} else {
		if err := r.recheckDeployment(waiting); err != nil {
			return err
		}
		r.report(Event{Kind: EventContinued})
	}
	if r.DryRun {
		return r.reportCurrentWaits(waiting)
	}
	r.move.Runs = append(r.move.Runs, Invocation{r.Operator, r.Now().UTC(), r.Planning.Tool})
	if err := r.save(); err != nil {
		return err
	}
	var err error
	if r.move.IsWritten() {
		err = r.recheckOffsets(waiting)
	} else {
		err = r.awaitQuietAndWrite(ctx, waiting)
	}
	if err != nil {
		return err
	}
	r.report(Event{Kind: EventWritten, Offsets: r.move.Offsets})
	if r.NoWait {
		return nil
	}
	return r.finish(ctx, waiting)
}

// begin runs the readiness check. If that passes, it adds the move to the wave and, except in a dry run, saves it with
// the groups' current source offsets.
func (r *runner) begin(ctx context.Context) error {
	started := r.Now().UTC()
	x, err := r.check(ctx)
	if err != nil {
		return err
	}
	if err := r.stopUnlessReady(x); err != nil {
		return err
	}
	if r.move != nil && r.from != nil && !r.move.From.Lost { // the saved offsets are about to be replaced, and may be the only copy
		lost, err := r.lostOffsets(x.plan)
		if err = cmp.Or(err, r.stopOnObstacles(lost, nil)); err != nil {
			return err
		}
	}
	m := &Move{
		IsReverse:      r.Planning.Reverse,
		From:           r.fromInfo,
		To:             r.toInfo,
		Topics:         topicMoves(x.plan),
		Accepted:       x.Accepted,
		Notes:          x.Notes,
		UsesReturnFlow: x.usesReturnFlow,
		Times:          Times{Started: started, Checked: r.Now().UTC()},
	}
	for _, id := range x.Groups {
		m.Groups = append(m.Groups, GroupMove{ID: id})
	}
	if m.From.Lost && r.State != nil {
		m.From.ID = r.State.SourceID
	}
	if old := r.move; old != nil {
		m.keepHistoryOf(old)
		r.wave.Moves = r.wave.Moves[:len(r.wave.Moves)-1]
	}
	r.wave.Moves = append(r.wave.Moves, m)
	if !r.DryRun {
		if err := r.storeNewMove(m, x.plan); err != nil {
			return err
		}
	}
	r.move = m
	r.report(Event{Kind: EventChecked, Readiness: x})
	return nil
}

// storeNewMove saves a new move and the source offsets of its groups. Another process may have put the same groups into
// another wave meanwhile, so it checks for that again once its own file is visible.
func (r *runner) storeNewMove(m *Move, p *plan.Plan) error {
	if !m.From.Lost {
		if err := disk.WriteAtomic(r.Store.movePath(r.wave, stateSuffix), plan.StateFromPlan(p).Write); err != nil {
			return problem.Errorf(problem.WriteRefused, "saving the offsets: %w; nothing was written to Kafka; free some space, or use --dir", err)
		}
	}
	if err := r.save(); err != nil || r.move != nil || r.previous != nil {
		return err
	}
	waves, err := r.Store.Waves()
	r.others = slices.DeleteFunc(waves, func(w *Wave) bool { return w.Name == r.Name })
	if err = cmp.Or(err, r.refuseOverlap(m.groupIDs())); err != nil {
		os.Remove(r.Store.WavePath(r.Name)) // if this fails, the next run names the file
		os.Remove(r.Store.movePath(r.wave, stateSuffix))
	}
	return err
}

// useSavedOffsets handles a source that was lost in the middle of a cutover. Unless --state was given, it loads the
// source offsets that the readiness check saved.
func (r *runner) useSavedOffsets() error {
	if r.from != nil || r.State != nil || r.move == nil || r.move.IsWritten() {
		return nil
	}
	state, err := readFile(r.Store.movePath(r.wave, stateSuffix), statefile.Read)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return problem.Usagef("%s: %v; restore the file, or pass another with --state", r.Store.movePath(r.wave, stateSuffix), err)
	}
	r.State = state
	return nil
}

func (r *runner) stopUnlessReady(x *Readiness) error {
	if x.Verdict == Ready {
		return nil
	}
	if r.report(Event{Kind: EventBlocked, Readiness: x}); x.Verdict == Unknown {
		return ErrUnknown
	}
	return ErrNotReady
}

func (r *runner) report(e Event) {
	e.Time, e.Wave = r.Now().UTC(), r.wave
	r.Report(e)
}

func (r *runner) save() error {
	r.savedAt = r.Now()
	if err := r.Store.save(r.wave); err != nil {
		return problem.Errorf(problem.WriteRefused, "saving %s: %w; free some space, then run the same command again", r.Store.WavePath(r.Name),
			err)
	}
	return nil
}

// saveEvery is how often the wave's file is saved while waiting, so that a killed process loses few of the recorded
// times.
const saveEvery = 5 * time.Second

// pause waits until the next observation is due.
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
