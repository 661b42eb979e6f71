package cmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

// confirmation holds the flags that decide whether the user is asked before offsets are written.
type confirmation struct {
	DryRun bool
	Yes    bool
}

// applyFlags holds the flags of the commands that write a plan's offsets, or restore the previous ones.
type applyFlags struct {
	confirmation

	Journal   string
	IdleCheck time.Duration
	Refresh   bool
}

func (a *applyFlags) flags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&a.DryRun, "dry-run", false, "show what would be written; write no offsets and no journal, regardless of other flags")
	f.BoolVarP(&a.Yes, "yes", "y", false, "do not ask for confirmation")
	f.StringVar(&a.Journal, "journal", "", "save the previous offsets in this file (default ./mm2doctor-FLOW-TIME.journal, with reverse or rollback in the name for those runs)")
	f.DurationVar(&a.IdleCheck, "idle-check", 10*time.Second, "read offsets twice, this far apart, to detect consumers that commit without joining the group")
	addFormerFlagName(c, "idle-proof", "idle-check")
	f.BoolVar(&a.Refresh, "refresh", false, "replan groups whose source offsets have changed since the plan was created, instead of refusing them")
}

func (a *applyFlags) validate(s *term.Streams) error {
	if err := a.checkCanConfirm(s); err != nil {
		return err
	}
	if a.IdleCheck < 0 {
		return problem.Usagef("--idle-check %s: must not be negative", a.IdleCheck)
	}
	return nil
}

// checkCanConfirm fails before any work is done if the run would need to ask, but has no terminal.
func (a *confirmation) checkCanConfirm(s *term.Streams) error {
	if !a.Yes && !a.DryRun && !s.CanPrompt() {
		return problem.Usagef("cannot ask for confirmation without a terminal: add --yes")
	}
	return nil
}

// confirm prompts the user to type the alias of the cluster that will be written to.
func (a *confirmation) confirm(ctx context.Context, s *term.Streams, what string, to plan.Cluster, kubeContext string) error {
	if a.Yes || a.DryRun {
		return ctx.Err()
	}
	where := strings.Join(to.Bootstrap, ",")
	if kubeContext != "" { // the address may be the same at both sites
		where += ", context " + kubeContext
	}
	fmt.Fprintf(s.Err, "%s on cluster %s (%s).\nTo confirm, type the alias of the cluster to write to: ", what, to.Alias, where)
	var line []byte
	var err error
	if stopped := input.RunOrAbandon(ctx, func() { line, err = bufio.NewReader(s.In).ReadSlice('\n') }); stopped != nil {
		fmt.Fprintln(s.Err) // end the prompt line after an interrupt
		return stopped
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return problem.Errorf(problem.WriteRefused, "reading the confirmation: %w; nothing was changed", err)
	}
	if got := strings.TrimSpace(string(line)); got != to.Alias {
		return problem.New(problem.WriteRefused, codes.WrongCluster, fmt.Sprintf("%q does not match %s: nothing was changed", got, to.Alias), "type the alias as shown in the plan, or choose another flow")
	}
	return nil
}

// ignoreClosedPipe ignores SIGPIPE, so that a closed output pipe cannot kill the process between commits or before it prints the journal's
// name.
func ignoreClosedPipe() { signal.Ignore(syscall.SIGPIPE) }

func (o *translateOptions) applyNow(ctx context.Context, m *planResult, outs []output) error {
	if !m.session.IsLive() {
		return problem.Usagef("--apply needs a cluster to write to, but the input is a snapshot; add --target HOST:PORT and --source-lost")
	}
	shown := o.streams.Out
	var files, rest []output
	for _, out := range outs {
		switch {
		case out.format != "text" && out.format != "json":
			files = append(files, out)
		default:
			rest = append(rest, out)
		}
		if out.file == "" && out.format != "text" {
			shown = o.streams.Err
		}
	}
	if err := o.printPlan(m, files); err != nil {
		return err
	}
	for _, out := range files {
		if out.file != "" && !o.Quiet {
			fmt.Fprintf(o.streams.Err, "wrote %s\n", out.file)
		}
	}
	if !o.Quiet {
		opts := render.Options{Screen: term.NewScreen(shown, o.streams.Env), Verbose: o.Verbose, IsBeingApplied: true}
		if err := render.WritePlanText(term.NewWorkflowCommandGuard(shown), m.plan, opts); err != nil {
			return err
		}
		fmt.Fprintln(shown)
	}
	a := &applyRun{
		commonOptions:  &o.commonOptions,
		applyFlags:     &o.applyFlags,
		session:        m.session,
		connectionArgs: o.connectionArgs(),
		outs:           rest,
		isFreshPlan:    true,
	}
	if o.Refresh {
		a.refresh = o.replan
	}
	return a.applyPlan(ctx, m.plan)
}

func (o *planningOptions) replan(ctx context.Context, groups []string) ([]plan.Group, error) {
	again := *o
	again.Groups = groups
	fresh, err := again.buildPlan(ctx)
	if fresh != nil {
		defer fresh.session.Close()
	}
	if err != nil {
		return nil, err
	}
	if fresh.plan.HasConnectionErrors() { // the caller applies the new plan without showing it, so these errors would go unseen
		return nil, errors.New(fresh.plan.Findings[0].Cause)
	}
	return fresh.plan.Groups, nil
}

// applyRun holds the options and connections for one invocation of translate apply (also with --resume), verify or rollback.
type applyRun struct {
	*commonOptions
	*applyFlags
	session        *session.Session
	connectionArgs []string // command-line arguments that reach the same clusters, for the commands that are suggested
	outs           []output
	refresh        func(context.Context, []string) ([]plan.Group, error)
	// sourceLost means that the source is not contacted; the source offsets stored in the plan or journal are used instead.
	sourceLost  bool
	isFreshPlan bool // the plan was built in this run (--apply)
}

func (a *applyRun) executor() *operations.Executor {
	idle := a.IdleCheck
	if idle == 0 {
		idle = -1
	}
	o := apply.Options{
		Tool:              tool(),
		DryRun:            a.DryRun,
		IdleCheckDuration: idle,
		SourceLost:        a.sourceLost,
		Replan:            a.refresh,
		Progress:          writeProgressReporter(a.streams, a.Quiet, a.session.Progress),
		Now:               a.now,
		Sleep:             a.sleep,
	}
	o.FollowUpCommands = func(journal string) (string, string) {
		line := func(args ...string) string {
			return shellLine(append(append([]string{"mm2doctor", "translate"}, args...), a.connectionArgs...))
		}
		resume := []string{"apply", "--resume", journal}
		if a.sourceLost {
			resume = append(resume, "--source-lost")
		}
		return line(resume...), line("rollback", journal)
	}
	confirm := func(ctx context.Context, what string, to plan.Cluster) error {
		return a.confirm(ctx, a.streams, what, to, a.session.KubernetesContextOf(to.Alias))
	}
	return &operations.Executor{Options: o, Session: a.session, JournalPath: a.Journal, Confirm: confirm, BeforeWrite: ignoreClosedPipe}
}

func (a *applyRun) applyPlan(ctx context.Context, p *plan.Plan) error {
	result, err := a.executor().Apply(ctx, p)
	return a.finish(ctx, p, "apply", result, err)
}

func (a *applyRun) finish(ctx context.Context, p *plan.Plan, command string, result *operations.Result, err error) error {
	if result == nil {
		return a.reportNothingWritten(p, command, err)
	}
	out := result.Outcome
	u, unreached := errors.AsType[*apply.SourceUnreachableError](err)
	switch {
	case ctx.Err() != nil && (out == nil || !out.Wrote && out.Result != apply.ResultDone):
		return ctx.Err()
	case out == nil && unreached:
		next := "restore the connection to " + u.Cluster
		if a.isFreshPlan {
			next += ", or, if that cluster is lost, translate from the remaining data with --source-lost"
		} else {
			next += fmt.Sprintf(", or, if that cluster is lost, add --source-lost: the source offsets in the plan are then used, and records consumed there since then will be duplicates on %s", p.To.Alias)
		}
		return a.reportNothingWritten(p, command, problem.New(problem.Incomplete, codes.ClusterUnreachable, u.Error()+"; nothing was changed", next))
	case out == nil:
		return a.reportNothingWritten(p, command, problem.Errorf(problem.Incomplete, "%w; nothing was changed", err))
	}
	if perr := writeOutputs(a.outs, a.streams, func(to io.Writer, screen term.Screen, format string) error {
		if format == "json" {
			return render.WriteOutcomeJSON(to, out)
		}
		if out.DryRun {
			return render.WriteDryRunText(to, out, render.Options{Screen: screen, Verbose: a.Verbose})
		}
		return render.WriteOutcomeText(to, out, render.Options{Screen: screen, Verbose: a.Verbose})
	}); perr != nil && !out.Wrote {
		return perr
	} else if perr != nil {
		return problem.Errorf(problem.PartialWrite, "%w; the changes are recorded in %s", perr, result.JournalPath)
	}
	code := outcomeExit(out)
	if err != nil {
		return &exitError{code: cmp.Or(code, exitPartial), err: err}
	}
	return exitWith(code)
}

// outcomeExit returns the exit code for the result of a write. A dry run never gives exitPartial, because it changes nothing.
func outcomeExit(out *apply.Outcome) int {
	switch out.Result {
	case apply.ResultDone:
		return exitOK
	case apply.ResultRefused:
		if !out.Wrote {
			return exitRefused
		}
	}
	if out.DryRun {
		return exitFinding
	}
	return exitPartial
}
