package planning

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Result is a plan together with the open session from which it was built, and statistics on what was read.
type Result struct {
	Session  *session.Session
	FlowName string
	Plan     *plan.Plan
	ReadAt   time.Time // when the offsets in the plan were read
	Stats    fetch.Stats
	Ledgers  *fetch.Ledgers // nil unless a state file is read or saved

	// SourceOutage is nil unless the source is partly down, and the target works.
	SourceOutage *flow.Outage
	// These are set only after an error. They say what a plan without the source would lack.
	NeedsRelease, LacksMirrorMaker bool
}

// BuildPlan opens a session and builds the plan. If the result is not nil, the caller must close its session, even on error.
func (o *Options) BuildPlan(ctx context.Context) (*Result, error) {
	limit, err := cmdline.ParseBudget(o.ReadBudget)
	if err != nil {
		return nil, err
	}
	older, err := o.extractSnapshotArg()
	if err != nil {
		return nil, err
	}
	var state *statefile.State
	if stopped := input.RunOrAbandon(ctx, func() { state, err = o.ReadState() }); stopped != nil { // may block on a pipe
		return nil, stopped
	}
	if err != nil {
		return nil, err
	}
	s, err := o.OpenSession(ctx, older, state)
	if err != nil {
		return nil, err
	}
	m := &Result{Session: s, Ledgers: o.ledgers}
	options := o.PlannerOptions(limit, older)
	options.Journals = &operations.JournalDirectory{Path: cmp.Or(o.Pod.DataDir, ".")}
	pl, err := operations.NewPlanner(ctx, s, options)
	if err != nil {
		return m, err
	}
	m.FlowName = pl.Flow.String()
	sel, err := o.planSelection()
	if err != nil {
		return m, err
	}
	sel.State = state
	m.Plan, m.Stats, err = pl.Plan(ctx, sel)
	if err == nil {
		var isAnswered bool
		if isAnswered, err = o.AskForRelease(ctx, s, m.Plan); isAnswered {
			m.Plan, m.Stats, err = pl.Plan(ctx, sel)
		}
	}
	if err == nil {
		m.SourceOutage, m.ReadAt = pl.SourceOutage(), pl.ReadAt()
	} else {
		m.NeedsRelease, m.LacksMirrorMaker = pl.NeedsRelease(), pl.LacksMirrorMaker()
	}
	if errors.As(err, new(*planner.OffsetsFileLineError)) {
		return m, problem.Usagef("--from-file %s: %v", o.FromFile, err)
	}
	return m, err
}

// extractSnapshotArg removes a snapshot file from the arguments of translate --source-lost and loads it. The snapshot replaces only the
// lost source cluster: mm2doctor still connects to the target if the other arguments name one.
func (o *Options) extractSnapshotArg() (*snapshot.Snapshot, error) {
	isSnapshot := func(file string) bool { return o.SourceLost && output.FileHasFormat(file, snapshotfile.IsSnapshotFile) }
	i := slices.IndexFunc(o.Files, isSnapshot)
	if i < 0 {
		return nil, nil
	}
	o.snapshotFile, o.Files = o.Files[i], slices.Concat(o.Files[:i], o.Files[i+1:])
	if second := slices.IndexFunc(o.Files, isSnapshot); second >= 0 {
		return nil, problem.Usagef("%s: only one snapshot can be used in place of the source; specify the newest", o.Files[second])
	}
	f, err := os.Open(o.snapshotFile)
	if err != nil {
		return nil, problem.Usagef("%v", err)
	}
	defer f.Close()
	s, err := snapshotfile.ReadJSONOrArchive(o.snapshotFile, f)
	if err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	return s, session.RejectAnonymousOrPasted(o.snapshotFile, s)
}

// OpenSession connects to the clusters. With --source-lost and no live target, it reads both clusters from the given snapshot instead.
func (o *Options) OpenSession(ctx context.Context, older *snapshot.Snapshot, state *statefile.State) (*session.Session, error) {
	if _, err := os.Stat(o.SourceConfig); o.SourceLost && !o.Reverse && errors.Is(err, fs.ErrNotExist) {
		o.SourceConfig = "" // it may have been lost with its cluster, which is not contacted
	}
	o.IsSourceLost = o.SourceLost && (!o.Reverse || state != nil && state.Deployment != nil)
	switch {
	case older != nil && len(o.Files)+len(o.Target)+len(o.ConnectURL) == 0:
		return &session.Session{StoredSnapshot: older, Progress: cli.ProgressReporter(o.Streams, o.Quiet)}, nil
	case state != nil && state.Deployment != nil && o.mayLeaveSourceOf(state):
		return o.ConnectAfterDisaster(ctx, state.Deployment)
	case o.SourceLost && len(o.Files)+len(o.ConnectURL)+len(o.Source) == 0:
		return o.openWithoutSource(ctx, state)
	}
	o.IsFailback = o.IsFailback || o.Reverse
	o.MayLackSource = o.MayLackSource || o.SourceLost
	s, err := o.Connect(ctx)
	if o.SourceLost && o.IsConfigurationLost(err) && ctx.Err() == nil {
		if len(o.Target) == 0 {
			return nil, problem.Errorf(problem.Incomplete, "%w. To fail over without the configuration, add --target HOST:PORT "+
				"and --flow SOURCE:TARGET", err)
		}
		return o.openWithoutConfiguration(ctx, state, err)
	}
	if onlyStateKnowsFlow := err == nil && state != nil && len(o.Files)+len(o.ConnectURL)+len(s.Flows()) == 0; onlyStateKnowsFlow {
		s.Close()
		return o.openWithoutSource(ctx, state)
	}
	return s, err
}

// openWithoutConfiguration is openWithoutSource with a note on what stands in for the configuration.
func (o *Options) openWithoutConfiguration(ctx context.Context, state *statefile.State, lost error) (*session.Session, error) {
	s, err := o.openWithoutSource(ctx, state)
	instead := "the default settings are assumed"
	if err == nil && s.AddressesOnly {
		instead = "its topics on the target are used"
	}
	o.NoteLostConfiguration(instead, lost)
	return s, err
}

// openWithoutSource connects to the target only. If --flow is not set, the flow is taken from the state file.
func (o *Options) openWithoutSource(ctx context.Context, state *statefile.State) (*session.Session, error) {
	if o.Source = nil; state != nil && len(o.Flows) == 0 {
		o.Flows = []string{input.FormatFlowFlag(state.Flow)}
	}
	return o.ConnectWith(ctx, session.OpenWithoutSource)
}

// Replan builds a new plan for the given groups from their current source offsets, for --refresh.
func (o *Options) Replan(ctx context.Context, groups []string) ([]plan.Group, error) {
	again := *o
	again.Groups, again.SavesState = groups, false
	fresh, err := again.BuildPlan(ctx)
	if fresh != nil {
		defer fresh.Session.Close()
	}
	if err != nil {
		return nil, err
	}
	if fresh.Plan.HasConnectionErrors() { // the caller applies the new plan without showing it, so these errors would go unseen
		return nil, errors.New(fresh.Plan.Findings[0].Cause)
	}
	return fresh.Plan.Groups, nil
}
