package cutovercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/move"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

const defaultQuietPeriod = 10 * time.Second

type cutoverRunOptions struct {
	*cutoverOptions
	applying.Confirmation
	QuietPeriod  time.Duration
	Drill        bool
	NoWait       bool
	NoComparison bool

	afterEvent func(cutover.Event) // lets the demo stop and start its simulated consumers; may be nil
}

// NewRun returns the command cutover run. It calls afterEvent, unless that is nil, after it has printed an event.
func NewRun(s *term.Streams, afterEvent func(cutover.Event)) *cobra.Command {
	o := &cutoverRunOptions{cutoverOptions: newCutoverOptions(s), afterEvent: afterEvent}
	c := &cobra.Command{
		Use:   "run WAVE CONFIG...",
		Short: "Move one wave, as a checklist that says what it waits for and who must act",
		Long: `WAVE is a name that you choose for the groups that move together.

Start it while the applications still run. It checks the wave and saves its offsets, then waits until you have stopped the
producers and consumers and the last records are replicated. After one quiet period it asks for confirmation, sets the
offsets, and tells you to start the consumers. It watches them resume, compares the records, and writes a report.

If it is interrupted or killed, the same command goes on. --reverse moves the wave back, and writes a script for the flow
that this needs. --source-lost is an unplanned failover; with --reverse, the groups' new cluster is the lost one.
--drill is a test on the standby, while production and MirrorMaker 2 go on. --drill --reverse ends it.
--accept already-moved records a failover that you made without cutover, so that cutover status shows the way back.

Exit code 0 means moved (with --no-wait: offsets set), 1 moved with a warning, 3 a cluster could not be read or the
deadline passed, 4 refused with nothing written, and 5 partly written, interrupted after the write, or written although
a group lacks a topic or records that the source has.`,
		Example: `  mm2doctor cutover run web mm2.properties --group 'web-*'
  mm2doctor cutover run web mm2.properties --reverse
  mm2doctor cutover run failover mm2.properties --source-lost --state state.json
  mm2doctor cutover run drill mm2.properties --drill
  mm2doctor cutover run web mm2.properties --yes --no-wait --deadline 10m`,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return problem.Usagef("name the wave and the configuration: mm2doctor cutover run wave-1 mm2.properties")
			}
			if err := o.load(c, args[1:]); err != nil {
				return err
			}
			return o.run(c.Context(), args[0])
		},
	}
	o.addWaveFlags(c)
	f := c.Flags()
	f.Lookup("deadline").Usage = "stop waiting after this long; a write is never cut short, and the same command goes on; default: no limit"
	o.PlanFlags().Only("reverse", "source-lost", "state").AddTo(c)
	f.Lookup("reverse").Usage = "move the wave back, or give up a move that has not set its offsets"
	f.Lookup("source-lost").Usage = "unplanned failover: do not contact the source"
	f.BoolVar(&o.Drill, "drill", false, "test on the standby; with --reverse, end the test")
	f.DurationVar(&o.QuietPeriod, "quiet-period", defaultQuietPeriod, "how long nothing may be produced or committed before the offsets are set; "+
		"choose more than the longest pause of a producer")
	f.BoolVar(&o.DryRun, "dry-run", false, "check, and show what the move would wait for; write only the scripts of fixes")
	f.BoolVarP(&o.Yes, "yes", "y", false, "do not ask for confirmation")
	f.BoolVar(&o.NoWait, "no-wait", false, "exit once the offsets are set; run it again after starting the consumers")
	f.BoolVar(&o.NoComparison, "no-compare", false, "do not compare the records of both clusters for the report")
	output.AddFlag(c, &o.Output, "text", "json")
	f.Lookup("output").Usage = "text, or json for one event on each line"
	cmdline.SetShortHelp(c, "group", "consumers-only", "accept", "reverse", "source-lost", "state", "drill", "dry-run", "yes", "no-wait")
	return c
}

func (o *cutoverRunOptions) checkFlags(name string) error {
	accepted, err := o.acceptedIDs()
	switch {
	case err != nil:
		return err
	case len(o.Output) > 1 || len(o.Output) == 1 && o.Output[0] != "text" && o.Output[0] != "json":
		return problem.Usagef("-o: must be text or json, without a file; cutover report writes files")
	case o.ConsumersOnly && o.SourceLost:
		return problem.Usagef("--consumers-only leaves the producers on the source, which --source-lost says is gone; omit one of them")
	case o.ConsumersOnly && o.Drill:
		return problem.Usagef("a drill moves neither consumers nor producers; omit --consumers-only")
	case o.accepts(cutover.AcceptAlreadyMoved) && (o.Reverse || o.SourceLost || o.Drill || o.ConsumersOnly):
		return problem.Usagef("--accept already-moved only records an earlier failover, and reads both clusters; omit --reverse, " +
			"--source-lost, --drill and --consumers-only")
	case o.accepts(cutover.AcceptAlreadyMoved) && (o.accepts(cutover.AcceptRealMove) || o.accepts(cutover.AcceptWasDrill)):
		return problem.Usagef("--accept: real-move and was-drill are about a move that is recorded already; omit them, or already-moved")
	case o.accepts(cutover.AcceptRealMove) && o.accepts(cutover.AcceptWasDrill):
		return problem.Usagef("--accept: a move was either real or a drill; omit real-move or was-drill")
	case o.accepts(cutover.AcceptReplayed) && o.accepts(cutover.AcceptNoReplay):
		return problem.Usagef("--accept: the records were either replayed or not; omit replayed or no-replay")
	case o.replayAnswer() != "" && (o.Reverse || o.SourceLost || o.Drill || o.DryRun || len(accepted) > 1):
		return problem.Usagef("--accept %s only records an answer, and moves nothing; omit --reverse, --source-lost, --drill, "+
			"--dry-run and any other --accept", strings.Join(accepted, ","))
	case o.replayAnswer() != "" && len(o.Groups)+len(o.ExcludedGroups)+len(o.Topics) > 0:
		return problem.Usagef("--accept %s answers for all groups and topics of the failover; omit --group, --exclude-group and --topic", accepted[0])
	case o.accepts(cutover.AcceptRetired) && (o.Reverse || o.SourceLost || o.Drill || o.DryRun || len(accepted) > 1):
		return problem.Usagef("--accept retired only records that, and moves nothing; omit --reverse, --source-lost, --drill, " +
			"--dry-run and any other --accept")
	case o.onlyConfirmsMove(), o.replayAnswer() != "", o.accepts(cutover.AcceptRetired): // they ask nothing
		return history.CheckName(name)
	case o.QuietPeriod <= 0:
		return problem.Usagef("--quiet-period %s: must be greater than zero", o.QuietPeriod)
	}
	return cmp.Or(history.CheckName(name), o.CheckCanConfirm(o.Streams))
}

func (o *cutoverRunOptions) run(ctx context.Context, name string) error {
	isJSON := slices.Equal(o.Output, []string{"json"})
	events := output.OpenStream(ctx, o.Streams.MachineReadableOut(), isJSON)
	if err := o.checkFlags(name); err != nil {
		return err
	}
	if o.onlyConfirmsMove() {
		err := o.confirmMove(name, isJSON)
		events.Verdict = o.verdict(nil, err)
		return err
	}
	if o.replayAnswer() != "" {
		err := o.recordReplay(name, events, isJSON)
		events.Verdict = o.verdict(nil, err)
		return err
	}
	if o.accepts(cutover.AcceptRetired) {
		err := o.recordRetirement(name, events, isJSON)
		events.Verdict = o.verdict(nil, err)
		return err
	}
	drill := o.takeDrillStep(name)
	if o.Reverse {
		o.noteUnknownWave(name)
	}
	q, err := o.requestRun(ctx, name, drill)
	if err != nil {
		return err
	}
	defer q.Session.Close()
	if name, err = o.waveAlong(name); err != nil {
		return err
	}
	q.Drill = drill
	if err := o.askForRelease(ctx, q); err != nil {
		return err
	}
	if hasConfiguration := len(o.Files)+len(o.ConnectURL) > 0; hasConfiguration && o.DryRun && o.SourceLost {
		q.StandIn = o.rehearseWithoutConfiguration(ctx, q)
	}
	list := &render.Checklist{Options: o.renderOptions(o.Streams.OutScreen()), Out: term.NewWorkflowCommandGuard(o.Streams.Out),
		Quiet: o.QuietPeriod, IsDryRun: o.DryRun, Progress: q.Session.Progress, Services: q.Store.Services()}
	list.RerunWith = func(arg string) string { return o.rerunCommandLine(name, arg, q) }
	list.SplitFailover, list.HistoryDir = o.splitFailover, q.Store.Dir
	if isJSON {
		list.IsJSON, list.Out = true, events
	}
	run := move.Run{Request: q, Name: name, Operator: operatorName(), Quiet: o.QuietPeriod, Poll: min(time.Second, o.QuietPeriod/4),
		DryRun: o.DryRun, NoWait: o.NoWait, NoComparison: o.NoComparison, BeforeWrite: cli.IgnoreClosedPipe}
	run.Report = func(e cutover.Event) {
		if list.Print(e); o.afterEvent != nil {
			o.afterEvent(e)
		}
	}
	if !o.Yes {
		run.Confirm = func(ctx context.Context, question string, to plan.Cluster) error {
			return o.Confirm(ctx, o.Streams, question, to, q.Session.KubernetesContextOf(to.Alias))
		}
	}
	wave, err := run.Execute(ctx)
	err = o.explainDisputedMove(name, o.explainUnknownGroup(ctx, q, err))
	if wave != nil {
		o.summarize(wave, q.Store, list)
	} else if o.DryRun && err == nil && !list.IsJSON {
		list.PrintDryRunVerdict()
	}
	events.Verdict = o.verdict(wave, err)
	return runExitError(ctx, wave, err, o.Streams.FirstWriteError())
}

func (o *cutoverRunOptions) requestRun(ctx context.Context, name string, drill cutover.DrillStep) (request.Request, error) {
	if o.SourceLost && drill == cutover.NoDrill && len(o.Flows) == 0 && !o.Reverse {
		return o.requestFailover(ctx, name)
	}
	return o.request(ctx)
}

// askForRelease comes before the check of a failover that has only checkpoints, where the release would be an obstacle.
func (o *cutoverRunOptions) askForRelease(ctx context.Context, q request.Request) error {
	o.IsInteractive = !o.Yes
	if q.State != nil || o.Reverse || !o.MayAskForRelease(q.Session) {
		return nil
	}
	s := q.Session.Fork()
	defer s.Close()
	pl, err := operations.NewPlanner(ctx, s, q.Planning)
	if err != nil {
		return nil // the run reports it
	}
	p, _, err := pl.Plan(ctx, planner.Selection{Groups: o.Groups, Options: q.PlanOptions})
	if err != nil {
		return nil
	}
	_, err = o.AskForRelease(ctx, q.Session, p)
	return err
}

// noteUnknownWave is no error, because a new wave may take back the groups of several others.
func (o *cutoverRunOptions) noteUnknownWave(name string) {
	waves, _ := o.History.Store.Waves() // the run reports an error
	if err := o.checkWaveExists(waves, name); err != nil && len(waves) > 0 {
		o.Streams.Notef("%v This run begins a new wave, which can take back the groups of any other.", err)
	}
}

// verdict returns "" if an error has cut the run short.
func (o *cutoverRunOptions) verdict(wave *history.Wave, err error) string {
	switch {
	case errors.Is(err, cutover.ErrNotReady):
		return string(cutover.NotReady)
	case err != nil:
		return ""
	case wave != nil:
		return render.WavesVerdict(wave)
	case o.DryRun:
		return "plan"
	}
	return output.Done
}

// rerunCommandLine returns the command line of this run with one more input, which has the opposite flow.
func (o *cutoverRunOptions) rerunCommandLine(name, arg string, q request.Request) string {
	again := *o.cutoverOptions
	reminder := ""
	if o.HasInputsFromSettings() { // an argument would replace them
		reminder = fmt.Sprintf("  # after adding %q to the inputs in %q", arg, o.SettingsPath())
	} else {
		again.Files = append(slices.Clip(o.Files), arg)
	}
	// With a flow in each direction, both clusters are sources, and only --flow says which one these flags mean.
	namesSide := o.Kubernetes.SourceContext+o.SourceConfig+o.TargetConfig != "" || len(o.Source)+len(o.Target) > 0
	if flows := q.Session.Flows(); namesSide && len(o.Flows) == 0 && len(flows) == 1 {
		again.Flows = []string{input.FormatFlowFlag(flows[0].Name())}
	}
	return again.runCommandLine(name, o.runArgs()...) + reminder
}

// splitFailover returns the command lines of this failover without some groups, and for those alone. A wave keeps the
// selection of its first move, so the one that failovers reuse takes its place after that.
func (o *cutoverRunOptions) splitFailover(w *history.Wave, ready *cutover.Readiness, groups []string) (without, alone string) {
	commandLine := func(sel history.Selection, hasMoved bool) string {
		again, name := *o, w.Name
		again.cutoverOptions = new(*o.cutoverOptions)
		again.Groups, again.ExcludedGroups, again.Topics = sel.Groups, sel.ExcludedGroups, sel.Topics
		if hasMoved && !w.IsReusable() {
			name, again.Reverse = history.FailoverWave, false
			again.Flows = []string{mm2.FlowID{Source: ready.From.Alias, Target: ready.To.Alias}.FlagValue()}
		}
		return again.runCommandLine(name, again.runArgs()...)
	}
	patterns := lists.Map(groups, flow.QuotePattern)
	others := w.Selection
	others.ExcludedGroups = slices.Concat(others.ExcludedGroups, patterns)
	return commandLine(others, len(w.Moves) > 0), commandLine(history.Selection{Groups: patterns}, true)
}

// runArgs returns the flags of this run, apart from those that name the clusters and the directory.
func (o *cutoverRunOptions) runArgs() []string {
	flags := o.waveArgs()
	if o.QuietPeriod != defaultQuietPeriod {
		flags = append(flags, "--quiet-period", o.QuietPeriod.String())
	}
	if o.Deadline > 0 {
		flags = append(flags, "--deadline", o.Deadline.String())
	}
	addIf := func(isSet bool, flag string) {
		if isSet && !slices.Contains(flags, flag) {
			flags = append(flags, flag)
		}
	}
	addIf(o.Reverse, "--reverse")
	addIf(o.Drill, "--drill")
	addIf(o.DryRun, "--dry-run")
	addIf(o.Yes, "--yes")
	addIf(o.NoWait, "--no-wait")
	addIf(o.NoComparison, "--no-compare")
	return flags
}

// summarize prints the wave's verdict and, if offsets were written, saves its HTML report. A failure to save is only a
// warning, because the exit code must tell what happened to the offsets.
func (o *cutoverRunOptions) summarize(wave *history.Wave, store history.Store, list *render.Checklist) {
	report, path := o.newReport(wave), ""
	if wave.LastMove().IsWritten() {
		path = store.ReportPath(wave.Name)
		if err := disk.WriteAtomic(path, func(w io.Writer) error { return layout.WriteDocumentPage(w, report.Document()) }); err != nil {
			fmt.Fprintf(o.Streams.Err, "warning: the report was not saved: %v; write it with mm2doctor cutover report\n", err)
			path = ""
		}
	}
	if !list.IsJSON {
		list.PrintSummary(report, path)
	}
}

// runExitError returns the error that sets the exit code of cutover run. exit.Interrupted and exit.Refused mean that
// nothing was written, so an interrupt or a refusal after a write gives exit.Partial.
func runExitError(ctx context.Context, wave *history.Wave, err, outputErr error) error {
	hasWritten := wave != nil && (wave.LastMove().IsWritten() || len(wave.LastMove().Journals) > 0)
	switch {
	case err == nil && hasWritten && outputErr != nil:
		return &exit.Error{Code: exit.Partial, Err: fmt.Errorf("the offsets are set, but the output was lost: %w; "+
			"mm2doctor cutover report shows the result", outputErr)}
	case err == nil && wave != nil && wave.LastMove().HasOpenShortfalls():
		return exit.With(exit.Partial)
	case err == nil && wave != nil && wave.LastMove().HasTrouble():
		return exit.With(exit.Finding)
	case err == nil:
		return nil
	case hasWritten && (ctx.Err() != nil || problem.KindOf(err) == problem.WriteRefused):
		return &exit.Error{Code: exit.Partial, Err: err}
	case errors.Is(err, cutover.ErrNotReady), errors.Is(err, cutover.ErrUnknown), ctx.Err() != nil:
		return exit.With(exit.CodeOf(err))
	}
	return err
}

// operatorName returns USER@HOST, which the wave's report shows as the person who moved the groups.
func operatorName() string {
	name := cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"), "unknown")
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	host, _ := os.Hostname() // empty if it fails
	return name + "@" + cmp.Or(host, "unknown")
}
