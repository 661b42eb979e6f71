package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// planFormats lists the -o formats of translate. JSON is the plan itself, brief and markdown are summaries for sharing, and csv and rpk are
// input files for other tools.
var planFormats = []string{"text", "json", "brief", "markdown", "csv", "rpk"}

type planResult struct {
	session  *session.Session
	flowName string
	plan     *plan.Plan
	stats    fetch.Stats
}

// buildPlan opens a session and builds the plan. If the result is not nil, the caller must close its session, even on error.
func (o *planningOptions) buildPlan(ctx context.Context) (*planResult, error) {
	limit, err := parseBudget(o.ReadBudget)
	if err != nil {
		return nil, err
	}
	older, err := o.extractSnapshotArg()
	if err != nil {
		return nil, err
	}
	var state *statefile.State
	if stopped := input.RunOrAbandon(ctx, func() { state, err = o.readState() }); stopped != nil { // may block on a pipe
		return nil, stopped
	}
	if err != nil {
		return nil, err
	}
	s, err := o.openSession(ctx, older, state)
	if err != nil {
		return nil, err
	}
	m := &planResult{session: s}
	planner, err := operations.NewPlanner(ctx, s, o.plannerOptions(limit, older))
	if err != nil {
		return m, err
	}
	m.flowName = planner.Flow.String()
	sel, err := o.planSelection()
	if err != nil {
		return m, err
	}
	sel.State = state
	m.plan, m.stats, err = planner.Plan(ctx, sel)
	if errors.As(err, new(*plan.OffsetsFileLineError)) {
		return m, problem.Usagef("--from-file %s: %v", o.FromFile, err)
	}
	return m, err
}

func (o *planningOptions) plannerOptions(limit fetch.ReadBudget, older *snapshot.Snapshot) operations.Options {
	opts := operations.Options{
		Reverse:       o.Reverse,
		SourceLost:    o.SourceLost,
		NoRecords:     o.NoRecords,
		ByContent:     o.ByContent,
		MatchFields:   o.Match,
		Budget:        limit,
		SavedSnapshot: older,
		Tool:          tool(),
	}
	if len(o.Flows) == 1 {
		opts.Flow = o.Flows[0]
	}
	return opts
}

func tool() finding.ToolInfo { return finding.ToolInfo{Name: "mm2doctor", Version: version} }

// extractSnapshotArg removes a snapshot file from the arguments of translate --source-lost and loads it. The snapshot replaces only the
// lost source cluster: mm2doctor still connects to the target if the other arguments name one.
func (o *planningOptions) extractSnapshotArg() (*snapshot.Snapshot, error) {
	isSnapshot := func(file string) bool { return o.SourceLost && fileHasFormat(file, snapshotfile.IsSnapshotFile) }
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

// openSession connects to the clusters. With --source-lost and no live target, it reads both clusters from the given snapshot instead.
func (o *planningOptions) openSession(ctx context.Context, older *snapshot.Snapshot, state *statefile.State) (*session.Session, error) {
	switch {
	case older != nil && len(o.Files)+len(o.Target)+len(o.ConnectURL) == 0:
		return &session.Session{StoredSnapshot: older, Progress: progressReporter(o.streams, o.Quiet)}, nil
	case o.SourceLost && len(o.Files)+len(o.ConnectURL)+len(o.Source) == 0:
		return o.openWithoutSource(ctx, state)
	}
	o.isFailback = o.Reverse
	s, err := o.connect(ctx)
	if onlyStateKnowsFlow := err == nil && state != nil && len(o.Files)+len(o.ConnectURL)+len(s.Flows()) == 0; onlyStateKnowsFlow {
		s.Close()
		return o.openWithoutSource(ctx, state)
	}
	return s, err
}

// openWithoutSource connects to the target only. If --flow is not set, the flow is taken from the state file.
func (o *planningOptions) openWithoutSource(ctx context.Context, state *statefile.State) (*session.Session, error) {
	if o.Source = nil; state != nil && len(o.Flows) == 0 {
		o.Flows = []string{input.FormatFlowFlag(state.Flow)}
	}
	return session.OpenWithoutSource(ctx, o.sessionConfig())
}

func (o *translateOptions) printPlan(m *planResult, outs []output) error {
	return writeOutputs(outs, o.streams, func(w io.Writer, screen term.Screen, format string) error {
		switch format {
		case "json":
			return render.WritePlanJSON(w, m.plan)
		case "csv":
			return render.WritePlanCSV(w, m.plan)
		case "rpk":
			return o.writeRpk(w, m.plan)
		case "brief":
			return render.WritePlanBrief(w, m.plan, o.renderOptions(m, screen))
		case "markdown":
			return render.WritePlanMarkdown(w, m.plan, o.renderOptions(m, screen))
		}
		if o.Quiet {
			_, err := fmt.Fprintln(w, render.PlanSummaryLine(m.plan))
			return err
		}
		return render.WritePlanText(w, m.plan, o.renderOptions(m, screen))
	})
}

// writeRpk writes the offsets file for rpk group seek, which takes one group at a time. It fails unless exactly one group has offsets.
func (o *translateOptions) writeRpk(w io.Writer, p *plan.Plan) error {
	var ids []string
	for _, g := range p.Groups {
		if g.Action == plan.ActionCommit || g.Action == plan.ActionAlreadyCorrect {
			ids = append(ids, g.TargetGroup)
		}
	}
	if len(ids) != 1 {
		return fmt.Errorf("rpk group seek takes one group, but the plan has %d; choose one with --group", len(ids))
	}
	return render.WriteRpkSeekFile(w, p, ids[0])
}

func (o *translateOptions) saveFiles(m *planResult) error {
	if o.PlanOut != "" {
		if err := disk.WriteAtomic(o.PlanOut, m.plan.Write); err != nil {
			return problem.Usagef("--plan-out: %v", err)
		}
		if !o.Quiet {
			fmt.Fprintf(o.streams.Err, "saved the plan in %s; it can be applied for 60 minutes\n", o.PlanOut)
		}
	}
	if kept, err := os.Stat(o.StateOut); err == nil && kept.Size() > 0 && m.plan.HasConnectionErrors() {
		// Do not overwrite a complete state file with a partial one: it is needed most when the source is failing.
		fmt.Fprintf(o.streams.Err, "%s was not updated, because some data could not be read; specify a new file to save the partial state\n", o.StateOut)
	} else if o.StateOut != "" {
		if err := disk.WriteAtomic(o.StateOut, plan.StateFromPlan(m.plan).Write); err != nil {
			return problem.Usagef("--state-out: %v", err)
		}
		if !o.Quiet {
			fmt.Fprintf(o.streams.Err, "wrote %s; store it where it survives the loss of %s, for translate --source-lost --state\n", o.StateOut, m.plan.From.Alias)
		}
	}
	return nil
}
