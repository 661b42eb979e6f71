// Package applying has the flags, the confirmation prompt and the reporting of the commands that write offsets.
package applying

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

// Run holds the options and connections for one invocation of translate apply (also with --resume), verify or rollback.
type Run struct {
	*cli.CommonOptions
	*Flags
	Session     *session.Session
	ClusterArgs []string // command-line arguments that reach the same clusters, for the commands that are suggested
	Outputs     []output.Destination
	// Replan plans the named groups again from their current source offsets. It is nil without --refresh.
	Replan func(context.Context, []string) ([]plan.Group, error)
	// sourceLost means that the source is not contacted; the source offsets stored in the plan or journal are used instead.
	sourceLost    bool
	PlanReadAt    time.Time // zero unless the plan was built in this run (--apply)
	RewindCommand string    // plans again with --allow-rewind; empty unless that is the advice for some refused groups
	// NextCommands apply the plan again, if MirrorMaker 2 overwrites its offsets. It may be nil.
	NextCommands *render.NextCommands
	// discoverFlows finds MirrorMaker 2 on the clusters, for a session that was opened from a plan's addresses. It may be nil.
	discoverFlows func(context.Context) (*session.Session, error)

	// What has preceded the confirmation, and so is not repeated in the outcome.
	isPlanShown  bool
	shownRemarks []string
}

func (a *Run) isFreshPlan() bool { return !a.PlanReadAt.IsZero() }

// ShowRemarks prints remarks before the prompt, so that the outcome need not repeat them.
func (a *Run) ShowRemarks(remarks ...string) {
	a.shownRemarks = append(a.shownRemarks, remarks...)
	for _, remark := range remarks {
		a.Streams.Notef("%s", remark)
	}
}

// ShowPlan prints the plan that is about to be applied.
func (a *Run) ShowPlan(w io.Writer, p *plan.Plan) error {
	a.isPlanShown = true
	options := render.Options{Screen: term.NewScreen(w, a.Streams.Env), Verbose: a.Verbose, IsBeingApplied: true}
	options.IsSourceLost, options.HasPrompt = a.sourceLost, a.Asks()
	if err := render.WritePlanText(term.NewWorkflowCommandGuard(w), p, options); err != nil {
		return err
	}
	fmt.Fprintln(w)
	return nil
}

// Executor returns the object that applies, resumes, verifies or rolls back a plan, configured from the flags.
func (a *Run) Executor() *operations.Executor {
	o := apply.Options{
		Tool:              cli.Tool(),
		DryRun:            a.DryRun,
		IdleCheckDuration: a.idleCheckDuration(),
		PlanReadAt:        a.PlanReadAt,
		SourceLost:        a.sourceLost,
		Replan:            a.Replan,
		Progress:          cli.ProgressReporterForWrites(a.Streams, a.Quiet, a.Session.Progress),
		Now:               a.Now,
		Sleep:             a.Sleep,
	}
	o.FollowUpCommands = func(journal string) (string, string) {
		line := func(args ...string) string {
			return cmdline.ShellLine(append(append([]string{"mm2doctor", "translate"}, args...), a.ClusterArgs...))
		}
		resume := []string{"apply", "--resume", journal}
		if a.sourceLost {
			resume = append(resume, "--source-lost")
		}
		return line(resume...), line("rollback", journal)
	}
	confirm := func(ctx context.Context, what string, to plan.Cluster) error {
		return a.Confirm(ctx, a.Streams, what, to, a.Session.KubernetesContextOf(to.Alias))
	}
	return &operations.Executor{
		Options:       o,
		Session:       a.Session,
		JournalPath:   a.Journal,
		JournalDir:    a.Pod.DataDir,
		Confirm:       confirm,
		BeforeWrite:   cli.IgnoreClosedPipe,
		DiscoverFlows: a.discoverFlows,
		Ignored:       planning.IgnoreListOf(a.CommonOptions),
	}
}

// ApplyPlan asks for confirmation, commits the plan's offsets and prints the outcome.
func (a *Run) ApplyPlan(ctx context.Context, p *plan.Plan) error {
	result, err := a.Executor().Apply(ctx, p)
	return a.Finish(ctx, p, "apply", result, err)
}

// Finish prints the outcome of an apply, resume or rollback, and returns an error that carries the exit code. result
// and err are what the Executor returned.
func (a *Run) Finish(ctx context.Context, p *plan.Plan, command string, result *operations.Result, err error) error {
	if result == nil {
		return a.ReportNothingWritten(p, command, err)
	}
	out := result.Outcome
	u, unreached := errors.AsType[*apply.SourceUnreachableError](err)
	switch {
	case ctx.Err() != nil && (out == nil || !out.Wrote && out.Result != apply.ResultDone):
		return ctx.Err()
	case out == nil && unreached:
		next := "restore the connection to " + u.Cluster
		if a.isFreshPlan() {
			next += ". " + a.FailoverAdvice(p.From.Alias+"->"+p.To.Alias)
		} else {
			next += fmt.Sprintf(", or, if that cluster is lost, add --source-lost: the source offsets in the plan are then used, and records consumed there since then will be duplicates on %s", p.To.Alias)
		}
		return a.ReportNothingWritten(p, command, problem.New(problem.Incomplete, codes.ClusterUnreachable, u.Error()+"; nothing was changed", next))
	case out == nil:
		return a.ReportNothingWritten(p, command, problem.Errorf(problem.Incomplete, "%w; nothing was changed", err))
	}
	if perr := output.Write(a.Outputs, a.Streams, func(to io.Writer, screen term.Screen, format string) error {
		if format == "json" {
			return render.WriteOutcomeJSON(output.WithVerdict(to, render.OutcomeVerdict(out)), out)
		}
		options := a.textOptions(screen, p, out)
		if out.DryRun {
			return render.WriteDryRunText(to, out, options)
		}
		return render.WriteOutcomeText(to, out, options)
	}); perr != nil && !out.Wrote {
		return perr
	} else if perr != nil {
		return problem.Errorf(problem.PartialWrite, "%w; the changes are recorded in %s", perr, result.JournalPath)
	}
	code := outcomeExitCode(out)
	if err != nil {
		return &exit.Error{Code: cmp.Or(code, exit.Partial), Err: err}
	}
	return exit.With(code)
}

func (a *Run) textOptions(screen term.Screen, p *plan.Plan, out *apply.Outcome) render.Options {
	options := render.Options{Screen: screen, Verbose: a.Verbose, VerifyCommand: a.verifyCommand(p, out)}
	if out.Command == "apply" || out.WillNotLast() || len(out.Shortfalls.Open()) > 0 {
		options.AppliedPlan, options.IsSourceLost, options.RewindCommand = p, a.sourceLost, a.RewindCommand
		options.NextCommands = a.NextCommands
	}
	// A file has to make sense without the screen.
	isOnlyOutput := len(a.Outputs) == 1 && a.Outputs[0].File == ""
	if screen.TTY || a.isFreshPlan() && isOnlyOutput {
		options.IsPlanShown, options.ShownRemarks = a.isPlanShown, a.shownRemarks
	}
	return options
}

// verifyCommand returns the command that confirms written offsets, or "" if diagnose does not cover the flow. It needs the
// journal: an exact offset lies above what offset syncs can confirm, so diagnose alone would call it unknown.
// If MirrorMaker 2 may still lower the offsets, it is translate verify, which can wait for that.
func (a *Run) verifyCommand(p *plan.Plan, out *apply.Outcome) string {
	verify := slices.Concat([]string{"mm2doctor", "translate", "verify", out.Journal}, a.ClusterArgs)
	if !out.LateSync.IsZero() && out.Journal != "" {
		return cmdline.ShellLine(append(verify, "--after", out.LateSync.AfterFlag()))
	}
	isWritten := out.Wrote && out.Result == apply.ResultDone && out.Command != "rollback" && out.Journal != ""
	isAlongFlow := p.Direction != "reverse" && !p.From.Lost && !a.sourceLost && !p.Options.ByContent
	renamesGroups := slices.ContainsFunc(p.Groups, func(g plan.Group) bool { return g.TargetGroup != g.Group })
	hasConfiguration := len(a.Files)+len(a.ConnectURL) > 0
	if !isWritten || !isAlongFlow || renamesGroups || !hasConfiguration {
		return ""
	}
	if slices.ContainsFunc(p.Groups, isSetWithoutSourceCommit) || slices.ContainsFunc(p.Groups, isSetWithoutCheckpoints) {
		return cmdline.ShellLine(verify)
	}
	return cmdline.ShellLine(slices.Concat([]string{"mm2doctor", "diagnose", out.Journal}, a.ClusterArgs, groupArgs(out, a.Groups)))
}

// outcomeExitCode returns the exit code for the result of a write. A dry run never gives exit.Partial, because it changes nothing.
func outcomeExitCode(out *apply.Outcome) int {
	switch out.Result {
	case apply.ResultDone:
		return exit.OK
	case apply.ResultRefused:
		if !out.Wrote {
			return exit.Refused
		}
	}
	if out.DryRun {
		return exit.Finding
	}
	return exit.Partial
}

// RollBack asks for confirmation and undoes the writes in a journal. remarks precede the prompt. Without a prompt, they
// are printed only if the rollback wrote something.
func (a *Run) RollBack(ctx context.Context, l *apply.JournalContents, question string, remarks ...string) error {
	ofWave, err := history.BeginRollback(l.Path)
	switch {
	case err == nil:
		defer ofWave.End()
	case a.DryRun:
		a.Streams.Notef("%v", err)
	default:
		return a.ReportNothingWritten(l.Header.Plan, "rollback", err)
	}
	if a.Asks() {
		a.ShowRemarks(remarks...)
	}
	result, err := a.Executor().Rollback(ctx, l, question, remarks...)
	if result != nil {
		a.recordInWave(ofWave, result.Outcome)
	}
	return a.Finish(ctx, l.Header.Plan, "rollback", result, err)
}

// recordInWave enters a rollback in the history of cutover, if the journal belongs to one of its waves.
func (a *Run) recordInWave(rollback history.Rollback, out *apply.Outcome) {
	if out == nil || out.DryRun || !out.ChangesOffsets() {
		return
	}
	switch wave, err := rollback.Record(restoredGroups(out), a.Now()); {
	case err != nil:
		out.Remarks = append(out.Remarks, fmt.Sprintf("the rollback could not be recorded in wave %s (%v); mm2doctor cutover "+
			"status finds it by the offsets", wave, err))
	case wave != "":
		out.Remarks = append(out.Remarks, fmt.Sprintf("the rollback is recorded in wave %s: run its applications on the source", wave))
	}
}

// restoredGroups returns the groups for which a rollback has restored every offset in the journal.
func restoredGroups(out *apply.Outcome) (ids []string) {
	for _, g := range out.Groups {
		if !slices.ContainsFunc(g.Partitions, isNotRestored) {
			ids = append(ids, g.Group)
		}
	}
	return ids
}

func isNotRestored(p apply.PartitionOutcome) bool {
	return p.State != apply.StateWritten && p.State != apply.StateOffsetDeleted && p.State != apply.StateAlreadyCorrect
}

// ReportNothingWritten handles an error that occurred before any offset was written. It reports the error to the -o json outputs and
// returns it.
func (a *Run) ReportNothingWritten(p *plan.Plan, command string, err error) error {
	if exit.CodeOf(err) == exit.Usage || !output.HasJSON(a.Outputs) {
		return err
	}
	t := operations.ToCodedError(err)
	refusal := &apply.Refusal{Code: t.Code, Reason: t.Cause.Error(), Fix: t.FullAdvice()}
	out := apply.OutcomeWithoutWrites(p, command, refusal, apply.Options{Tool: cli.Tool(), DryRun: a.DryRun, Now: a.Now})
	if werr := output.Write(output.OnlyJSON(a.Outputs), a.Streams, func(to io.Writer, _ term.Screen, _ string) error {
		return render.WriteOutcomeJSON(output.WithVerdict(to, output.VerdictOfExit(exit.CodeOf(err))), out)
	}); werr != nil {
		return werr
	}
	return err
}
