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

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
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

	hasNewSelection bool // of a wave that has been used before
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
	EventRemaining EventKind = "remaining" // changes to MirrorMaker 2 that the move still needs
	EventGivenUp   EventKind = "given-up"
)

// Event reports the progress of a move. Its pointers are valid only during the call of Run.Report.
type Event struct {
	Time      time.Time         `json:"time"`
	Kind      EventKind         `json:"event"`
	Waits     []Wait            `json:"waits,omitempty"`
	Groups    []string          `json:"groups,omitempty"`
	Readiness *Readiness        `json:"readiness,omitempty"`
	Offsets   *history.Offsets  `json:"offsets,omitempty"`
	Outcome   *apply.Outcome    `json:"outcome,omitempty"`
	Incident  *history.Incident `json:"incident,omitempty"`
	Tasks     []Task            `json:"tasks,omitempty"`
	Wave      *history.Wave     `json:"-"`

	Streams []history.StreamsApplication `json:"streams,omitempty"` // of EventQuiet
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
	move *history.Move
	// When this process last saved the wave, wrote the offsets, and saw a group resume. Unlike the recorded times, these
	// have a monotonic reading.
	savedAt, writtenAt, resumedAt time.Time
	// isWriter is set if this run, and not an earlier one, has written the move's offsets, and so had the operator's consent.
	isWriter  bool
	rewritten []string // the groups for which this run has tried a second write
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
	if len(w.Moves) > 0 && w.LastMove().IsPending() && w.LastMove().IsReverse != run.Planning.Reverse {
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

// giveUp ends a move that has not written its offsets. It needs no cluster.
func (run *Run) giveUp(w *history.Wave) (*history.Wave, error) {
	if run.DryRun {
		return nil, problem.Errorf(problem.WriteRefused, "wave %s has not set its offsets on %q; without "+
			"--dry-run, this command abandons that move", w.Name, w.LastMove().To.Alias)
	}
	w.SchemaVersion, w.LastMove().Times.GivenUp = history.WaveFormat, run.Now().UTC()
	if err := run.Store.Save(w); err != nil {
		return nil, problem.Errorf(problem.WriteRefused, "saving %s: %w; free some space", run.Store.WavePath(w.Name), err)
	}
	run.Report(Event{Time: w.LastMove().Times.GivenUp, Kind: EventGivenUp, Wave: w})
	return w, nil
}

// withFailoverAdvice adds the command line of a failover to an error that says that the source could not be read.
func (r *route) withFailoverAdvice(err error) error {
	if command := r.failoverAfter(err); command != "" {
		return problem.Errorf(problem.Incomplete, "%w; if it is lost for good, fail over: %s", err, command)
	}
	return err
}

// explainDeadline replaces the bare error of a read that --deadline cut short.
func explainDeadline(waiting context.Context, err error) error {
	if _, isExplained := errors.AsType[*problem.Error](err); !isExplained && errors.Is(err, context.DeadlineExceeded) {
		return problem.Wrap(problem.Incomplete, cmp.Or(context.Cause(waiting), err))
	}
	return err
}

// findWave returns the wave that the run names, or a new one. It returns an error if the run contradicts the wave, for
// example if it selects other groups.
func (run *Run) findWave(waves []*history.Wave) (*history.Wave, error) {
	refuse := func(format string, args ...any) (*history.Wave, error) {
		return nil, problem.Errorf(problem.WriteRefused, "%s; nothing was written", fmt.Sprintf(format, args...))
	}
	i := slices.IndexFunc(waves, func(w *history.Wave) bool { return strings.EqualFold(w.Name, run.Name) })
	if i < 0 {
		if run.Planning.Reverse && !slices.ContainsFunc(waves, (*history.Wave).HasWritten) {
			return refuse("--reverse moves groups back, but %s records no earlier move; name the directory of that "+
				"move with --dir, or use translate --reverse", run.Store.Dir)
		}
		if len(run.Selection.Groups) > 0 {
			run.AddedTopics = session.NamesWithoutWildcards(run.Selection.Topics)
		}
		return &history.Wave{Command: "cutover", Name: run.Name, Selection: run.Selection}, nil
	}
	w := waves[i]
	switch isUnused := !w.HasWritten() && !w.LastMove().IsPending(); {
	case w.Name != run.Name:
		return refuse("there is a wave %s already, and file names may ignore case; use that name, or another", w.Name)
	case run.Selection.Equal(w.Selection):
	case w.IsReusable() && run.isSourceLost():
		w.Selection, run.hasNewSelection = run.Selection, true
	case run.Selection.IsEmpty():
	case isUnused:
		w.Selection = run.Selection
	case w.IsTurnedBackBy(run.Planning.Reverse) && !run.isSourceLost() && run.Selection.AddsOnlyTopicsTo(w.Selection):
		if run.AddedTopics = session.NamesWithoutWildcards(run.Selection.Topics); len(run.AddedTopics) < len(run.Selection.Topics) {
			return refuse("--topic adds a topic to the history of wave %s for good; name each one, without wildcards", w.Name)
		}
	default:
		return refuse("wave %s was started with other groups or topics; omit the group and topic flags to continue "+
			"that wave, or use a new wave name for this selection", w.Name)
	}
	// --flow or the state file say which cluster is lost, whichever way the wave once moved.
	named := normalizedFlow(run.Planning.Flow)
	if named == "" && run.State != nil && !run.Planning.Reverse {
		named = run.State.Flow
	}
	if run.isSourceLost() && named == mm2.ParseFlowID(w.Flow).Reversed().String() {
		run.Planning.Reverse, run.Planning.Flow = !run.Planning.Reverse, w.Flow
	}
	return w, nil
}

func newRunner(ctx context.Context, run *Run, w *history.Wave, waves []*history.Wave) (*runner, error) {
	r := &runner{Request: &run.Request, Run: run}
	if len(w.Moves) > 0 {
		h := history.New(run.Store, waves, mm2.ParseFlowID(w.Flow))
		if last := w.LastMove(); last.IsReverse == run.Planning.Reverse && h.IsUnderWay(last) {
			r.move = last
		}
		if r.move != nil && r.move.IsWritten() && run.hasNewSelection {
			r.move = nil
		}
	}
	var err error
	if r.route, err = newRoute(ctx, &run.Request, w, waves); r.route == nil {
		return nil, err
	}
	if r.continuesFailover() && unreadableCluster(err) == r.fromInfo.Alias {
		r.forgetSource()
		err = r.checkClusterIDs()
	}
	isOnSource := func(id string) bool { return r.history.Location(id) == r.fromInfo.Alias }
	hasArrived := r.move == nil && w.HasWritten() && !r.isSourceLost() && !slices.ContainsFunc(w.GroupIDs(), isOnSource)
	if hasArrived && unreadableCluster(err) == r.fromInfo.Alias { // the source may have been switched off since
		return nil, r.alreadyMovedError()
	}
	if r.move != nil {
		r.accepted, r.sourceTopics = r.move.Accepted, map[string][]string{}
		r.outputs, _ = history.TopicNames(history.PausedTopics(r.move.Topics))
		r.previous = r.history.ArrivalBefore(r.fromInfo.Alias, history.Set{Groups: r.move.GroupIDs(), Topics: r.outputs})
		for _, g := range r.move.Groups {
			r.sourceTopics[g.ID] = g.SourceTopics
		}
	}
	return r, r.withFailoverAdvice(err)
}

// continuesFailover reports whether the run goes on with a failover whose offsets are written.
func (r *runner) continuesFailover() bool {
	return r.move != nil && r.move.IsFailover() && r.move.IsWritten()
}

// forgetSource has the effect of --source-lost.
func (r *runner) forgetSource() { r.from, r.fromInfo.Lost, r.Planning.SourceLost = nil, true, true }

// recheckAfter is how long the readiness check of an interrupted move stays valid. A run that resumes the move sooner
// does not repeat the check, so that a quick restart does not prolong the downtime.
const recheckAfter = time.Hour

// runSteps checks the move, writes the offsets and waits for the consumers, skipping what an earlier process has done.
// The context named waiting ends at --deadline and limits reads and waits. Offset writes use ctx, so that the deadline
// cannot interrupt them.
func (r *runner) runSteps(ctx, waiting context.Context) error {
	if isDone, err := r.findNextMove(waiting); isDone || err != nil {
		return err
	}
	if r.continuesFailover() { // a source that is back was needed only to find groups that still run there
		r.forgetSource()
	}
	if err := r.useSavedOffsets(); err != nil {
		return err
	}
	r.useSavedLedgers()
	if r.needsCheck() {
		if err := r.begin(waiting); errors.Is(err, errNoGroupLeft) && r.wave.HasWritten() {
			return r.alreadyMovedError()
		} else if err != nil {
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
	r.move.Runs = append(r.move.Runs, history.Invocation{Operator: r.Operator, Time: r.Now().UTC(), Tool: r.Planning.Tool})
	for _, statement := range statements {
		if r.isAccepted(statement.ID) {
			r.move.Accept(statement)
		}
	}
	if err := r.save(); err != nil {
		return err
	}
	if !r.move.IsWritten() {
		if err := r.awaitQuietAndWrite(ctx, waiting); err != nil {
			return err
		}
	}
	r.report(Event{Kind: EventWritten, Offsets: r.move.Offsets})
	if r.move.IsFailover() { // the source may return at any moment
		r.reportRemaining(waiting)
	}
	if r.NoWait {
		return nil
	}
	if err := r.finish(ctx, waiting); err != nil || r.move.IsFailover() {
		return err
	}
	r.reportRemaining(waiting)
	return nil
}

// findNextMove decides whether the run goes on with r.move, or begins a new move, for which it clears r.move. isDone is
// set if there is no move to make, and the run has recorded an incident instead.
func (r *runner) findNextMove(ctx context.Context) (isDone bool, _ error) {
	reopened, err := r.reopenDisputedMoves()
	if err != nil {
		r.move = nil // its summary would ask for the consumers to be started
		return false, err
	}
	if r.move != nil && r.move.IsPending() {
		r.ownGroups = slices.DeleteFunc(r.move.GroupIDs(), func(id string) bool {
			pending, _ := r.history.PendingMove(id)
			return pending.Move != r.move
		})
		return false, nil
	}
	if len(reopened) > 0 {
		r.ownGroups, r.move, r.accepted = reopened, nil, nil
		return false, nil
	}
	if !r.wave.HasWritten() {
		return false, nil
	}
	var changed []string
	if r.move != nil && !r.move.IsProducersOnly() {
		var reason string
		if changed, reason, err = r.changedSinceWrite(ctx); err != nil {
			return false, err
		}
		// A script that only asks for the report must not undo a rollback. It is told first.
		if incident := r.move.AddIncident(history.ChangedOffsets, r.Now(), changed, reason); incident != nil && r.Confirm == nil && !r.DryRun {
			r.report(Event{Kind: EventContinued})
			r.report(Event{Kind: EventIncident, Incident: incident})
			return false, problem.Errorf(problem.CheckFailed, "the offsets of %s on %q are no longer those that "+
				"were written; do not start these groups there. Run the same command again to set the "+
				"offsets", flow.JoinTruncated(changed, 5), r.toInfo.Alias)
		}
	}
	hasNoticed, err := r.chooseGroups(ctx, changed)
	switch {
	case len(r.ownGroups) > 0:
		r.move, r.accepted = nil, nil
		return false, err
	case r.move != nil || r.isSourceLost(): // the source is not needed to finish, and may have been switched off
		return false, nil
	case hasNoticed || err != nil:
		return true, err
	}
	return false, r.alreadyMovedError()
}

// needsCheck reports whether the move is new, or its readiness check no longer applies.
func (r *runner) needsCheck() bool {
	m := r.move
	if m == nil || m.IsWritten() {
		return m == nil
	}
	hasChanged := m.IsFailover() != r.isSourceLost() || len(r.ownGroups) != len(m.Groups) || r.hasNewSelection
	hasChanged = hasChanged || m.IsConsumersOnly != r.wave.IsConsumersOnly || len(r.AddedTopics) > 0
	return r.DryRun || hasChanged || r.Now().Sub(m.Times.Checked) > recheckAfter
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
	if r.move != nil && !r.isSourceLost() && !r.move.IsFailover() { // the saved offsets are about to be replaced, and may be the only copy
		lost, err := r.lostOffsets(x.plan)
		if err = cmp.Or(err, r.stopOnObstacles(lost, nil)); err != nil {
			return err
		}
	}
	m := &history.Move{
		IsReverse:       r.Planning.Reverse,
		From:            r.fromInfo,
		To:              r.toInfo,
		Topics:          r.withRoles(topicMoves(x.plan)),
		Groups:          []history.GroupMove{},
		IsConsumersOnly: x.IsConsumersOnly,
		IsTwoWay:        r.pair.isTwoWay,
		TakesAll:        r.takesAll,
		Accepted:        recorded(x.Accepted),
		Unavoidable:     recorded(x.Unavoidable),
		Notes:           x.Notes,
		Streams:         x.Streams,
		UsesReturnFlow:  x.usesReturnFlow,
		Times:           history.Times{Started: started, Checked: r.history.NextTime(r.Now())},
	}
	for _, id := range x.Groups {
		m.Groups = append(m.Groups, history.GroupMove{ID: id, SourceTopics: r.sourceTopics[id]})
	}
	if m.IsFailover() && r.State != nil {
		m.From.ID = r.State.SourceID
	}
	if old := r.move; old != nil {
		m.KeepHistoryOf(old)
		r.wave.Moves = r.wave.Moves[:len(r.wave.Moves)-1]
	}
	if !slices.Contains(r.waves, r.wave) {
		r.waves = append(r.waves, r.wave)
	}
	r.wave.Moves = append(r.wave.Moves, m)
	if !r.DryRun {
		if err := r.storeNewMove(ctx, m, x); err != nil {
			return err
		}
	}
	r.move, r.accepted = m, m.Accepted
	r.report(Event{Kind: EventChecked, Readiness: x})
	return nil
}

// storeNewMove saves a new move and the source offsets of its groups. Another process may have put the same groups into
// another wave meanwhile, so it checks for that again once its own file is visible.
func (r *runner) storeNewMove(ctx context.Context, m *history.Move, x *Readiness) error {
	if err := r.saveSource(ctx, x); err != nil {
		return problem.Errorf(problem.WriteRefused, "saving the offsets: %w; nothing was written to Kafka; free some space, or use --dir", err)
	}
	if err := r.save(); err != nil || r.move != nil {
		return err
	}
	waves, err := r.Store.Waves()
	others := *r.route
	others.history = history.New(r.Store, slices.DeleteFunc(waves, func(w *history.Wave) bool { return w.Name == r.Name }), r.direction())
	if err = cmp.Or(err, others.refusePending(m.GroupIDs())); err != nil {
		m.Times.GivenUp = r.Now().UTC()
		_ = r.save() // if this fails, the move stays pending, and cutover status says how to give it up
	}
	return err
}

func (r *runner) saveSource(ctx context.Context, x *Readiness) error {
	if r.isSourceLost() {
		return r.saveFailoverRecord(ctx)
	}
	state := operations.StateOf(x.plan, r.Planning.Ledgers)
	state.Flow = r.direction().String() // the plan of a failback names the opposite flow
	state.Facts = statefile.Facts{Deployment: r.Session.Describe(r.direction()), Inventory: x.inventory}
	return r.Store.SaveState(r.wave, state)
}

// useSavedOffsets handles a source that was lost in the middle of a cutover. Unless --state was given, it loads the
// source offsets that the readiness check of that cutover saved.
func (r *runner) useSavedOffsets() error {
	if !r.isSourceLost() || r.State != nil || r.move != nil && r.move.IsWritten() {
		return nil
	}
	var interrupted *history.Wave
	for _, w := range r.history.Waves {
		if m := w.LastMove(); m.IsPending() && !m.IsProducersOnly() && m.From.Alias == r.fromInfo.Alias && (interrupted == nil || w == r.wave) {
			interrupted = w
		}
	}
	if interrupted == nil {
		return nil
	}
	path := r.Store.StatePath(interrupted)
	state, err := r.Store.ReadState(interrupted)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return problem.Usagef("%s: %v; restore the file, or pass another with --state", path, err)
	}
	if r.State = state; state != nil {
		r.Planning.Ledgers.RestoreState(state)
	}
	return nil
}

// useSavedLedgers spares an interrupted move the reading that its readiness check has done.
func (r *runner) useSavedLedgers() {
	if r.isSourceLost() || r.move == nil || r.move.IsWritten() {
		return
	}
	if state, err := r.Store.ReadState(r.wave); err == nil { // lostOffsets reports an error
		r.Planning.Ledgers.RestoreState(state)
	}
}

func (r *runner) stopUnlessReady(x *Readiness) error {
	if x.Verdict == Ready {
		return nil
	}
	WriteObstacleScripts(r.Store.Dir, x, r.Name)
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
	r.savedAt, r.wave.SchemaVersion = r.Now(), history.WaveFormat
	if err := r.Store.Save(r.wave); err != nil {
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
