// Package translatecmd implements mm2doctor translate and its subcommands.
package translatecmd

import (
	"cmp"
	"context"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

type translateOptions struct {
	planning.Options
	applying.Flags

	Apply    bool
	PlanOut  string
	StateOut string
}

func New(s *term.Streams) *cobra.Command {
	o := &translateOptions{}
	o.CommonOptions = cli.NewCommonOptions(s)
	c := &cobra.Command{
		Use:   "translate [CONFIG...]",
		Short: "Translate consumer offsets to the other cluster, and optionally apply them",
		Long: `For every group, topic and partition, finds the offset on the other cluster at which a consumer resumes with no skipped
records and as few duplicates as possible. If both clusters are reachable, records are compared to find the exact
offset. Otherwise the offset syncs give a range, and its lower bound is used.

By default the plan is printed and nothing is written. --plan-out saves it for translate apply PLAN. --apply applies it
immediately, after you confirm the alias of the cluster to write to (or with --yes). The previous offsets are saved in a
journal, and translate rollback JOURNAL restores them.

CONFIG is the same as for diagnose. --source-lost translates without the source, using the target, a snapshot or a
state file. --reverse is for failback.

Topics replicated by a tool other than MirrorMaker 2 need only --source and --target. They are paired by name, prefix,
--topic-map or record content, and a sample proves each pair. --position translates an offset stored outside any group.`,
		Example: `  mm2doctor translate mm2.properties
  mm2doctor translate mm2.properties --group billing --plan-out plan.json
  mm2doctor translate apply plan.json mm2.properties
  mm2doctor translate mm2.properties --apply --yes
  mm2doctor translate mm2.properties --source-lost --apply
  mm2doctor translate mm2.properties -o csv=offsets.csv
  mm2doctor translate --source kafka-a:9092 --target kafka-b:9092 --by-content
  mm2doctor translate mm2.properties --position orders:0=1200
  mm2doctor translate mm2.properties --position orders:0=12 --group web --apply`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.LoadDeployment(args); err != nil {
				return err
			}
			o.NoteInvalidSettings()
			return runTranslate(c.Context(), o)
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	extendSelectionUsage(c)
	f := c.Flags()
	output.AddFlag(c, &o.Output, PlanFormats...)
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show the evidence for each row, every reason, and read statistics")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "print only the verdict line or, with --apply, the result; no progress")
	f.StringVar(&o.PlanOut, "plan-out", "", "write the plan to this file, for translate apply")
	f.StringVar(&o.StateOut, "state-out", "", "save the offsets to this state file, for use if the source is lost")
	f.BoolVar(&o.Apply, "apply", false, "apply the plan")
	o.PlanFlags().AddTo(c)
	f.Lookup("source-lost").Usage += "; without a terminal or a state file, it may need --mm2-version"
	o.Flags.AddApplyFlags(c)
	o.Flags.AddRefreshFlag(c)
	c.AddCommand(newApply(s), newVerify(s), newRollback(s))
	cmdline.SetShortHelp(c, "group", "flow", "apply", "yes", "source-lost", "state", "plan-out", "reverse")
	return c
}

// extendSelectionUsage adds to the help of --flow, --group and --topic the details that apply only to translate.
func extendSelectionUsage(c *cobra.Command) {
	c.Flags().Lookup("flow").Usage = cli.SingleFlowUsage
	for name, more := range map[string]string{
		"group": "; matches the ID on the cluster translated from; default: groups that match the flow's filters",
		"topic": "; default: all replicated topics; with --reverse, the name on the cluster translated from",
	} {
		c.Flags().Lookup(name).Usage += more
	}
}

func (o *translateOptions) checkFlags() error {
	if _, err := o.ParsePlanOptions(); err != nil {
		return err
	}
	for _, file := range o.Files {
		if _, err := os.Stat(file); err != nil && file == "plan" {
			return problem.Usagef("translate makes a plan by default; omit the word plan")
		}
		if output.FileHasFormat(file, plan.IsPlanFile) {
			return problem.Usagef("%s is a plan or its journal; use translate apply, verify or rollback", file)
		}
	}
	if o.SourceLost && o.StateIn != "" { // the --state file already holds the results of --by-content and --match
		o.ByContent, o.Match = false, nil
	}
	o.NoRecords = o.NoRecords && !o.SourceLost // --source-lost compares no records anyway
	switch {
	case o.MatchesByContent() && (o.NoRecords || o.SourceLost):
		return problem.Usagef("--by-content and --match compare the records of both clusters; omit them with --no-records or --source-lost")
	case o.MatchesByContent() && o.Reverse:
		return problem.Usagef("--reverse needs a MirrorMaker 2 flow; with --by-content or --match, swap --source and --target instead")
	case o.StateOut != "" && (o.Reverse || o.SourceLost):
		return problem.Usagef("--state-out saves the offsets of the flow's source while it is reachable; omit it with --reverse or --source-lost")
	case o.Reverse && o.SourceLost:
		return problem.Usagef("--reverse reads both clusters; failback is not possible with --source-lost")
	case o.Yes && !o.Apply:
		return problem.Usagef("--yes requires --apply")
	case o.Journal != "" && !o.Apply:
		return problem.Usagef("--journal requires --apply")
	case o.Refresh && !o.Apply:
		return problem.Usagef("--refresh requires --apply")
	case o.Refresh && (o.FromFile != "" || o.SourceLost):
		return problem.Usagef("--refresh replans groups whose source offsets have changed; it cannot be used with %s", map[bool]string{true: "--source-lost", false: "--from-file"}[o.SourceLost])
	case o.PlanOptions.HasTargetOffsets && o.FromFile == "":
		return problem.Usagef("--target-offsets requires --from-file")
	case o.FromFile == "-" && slices.Contains(o.Files, "-"):
		return problem.Usagef("--from-file - and the argument - would both read standard input; use a file for one of them")
	}
	return nil
}

func runTranslate(ctx context.Context, o *translateOptions) error {
	if err := o.TakeStateArgument(); err != nil {
		return err
	}
	if err := o.checkFlags(); err != nil {
		return err
	}
	outs, err := output.Parse(o.Output, PlanFormats...)
	if err != nil {
		return err
	}
	inputs := o.InputFiles(o.FromFile, o.Journal)
	if isUpdated := o.StateIn == o.StateOut; !isUpdated {
		inputs = append(inputs, o.StateIn)
	}
	if err := output.CheckPaths(inputs, outs, o.PlanOut, o.StateOut); err != nil {
		return err
	}
	for flag, path := range map[string]string{"--state-out": o.StateOut, "--plan-out": o.PlanOut} {
		if _, err := os.Stat(cli.LockPath(path)); path != "" && err == nil { // a lock file exists, so the follow command may still be writing this file
			unlock, err := cli.LockState(flag, path)
			if err != nil {
				return err
			}
			defer unlock()
		}
	}
	var unread error
	if stopped := input.RunOrAbandon(ctx, func() { unread = o.readUserOffsets() }); stopped != nil { // may block on a pipe
		return stopped
	}
	if err := cmp.Or(unread, o.checkPositionFlags(outs)); err != nil {
		return err
	}
	if o.Apply {
		if err := o.Flags.CheckApplyFlags(o.Streams); err != nil {
			return err
		}
		for _, out := range outs {
			if out.File == "" && out.Format != "text" && out.Format != "json" {
				return problem.Usagef("-o %s: --apply prints its result as text or json; write the plan's %s to a file: -o %s=FILE", out.Format, out.Format, out.Format)
			}
		}
	}
	o.KnownStateFile, o.SavesState = o.StateOut, o.StateOut != ""
	o.MayLackSource, o.IsInteractive = !o.Reverse, !o.Yes
	m, err := o.BuildPlan(ctx)
	if m != nil {
		defer m.Session.Close()
		err = o.offerSourceLost(m, err)
	}
	if err != nil {
		return o.reportPlanFailure(ctx, m, outs, err)
	}
	if outage := m.SourceOutage; outage != nil {
		defer o.Streams.Messagef("%s. %s", outage.Headline(m.Plan.From.Alias), o.FailoverAdvice(m.FlowName))
	}
	isUnknownGroup := func(f finding.Finding) bool { return f.Code == codes.GroupNotOnSource }
	if slices.ContainsFunc(m.Plan.Findings, isUnknownGroup) && !o.SourceLost && !o.Quiet {
		// Deferred, so that reading the clusters again does not delay --apply.
		defer diagnosing.ReportUnknownGroup(ctx, o.Streams, m.Session, o.Groups, o.Reverse)
	}
	o.noteNewGroup(ctx, m.Session)
	o.printReadStats(m)
	showsWarnings := func(out output.Destination) bool { return out.Format != "csv" && out.Format != "rpk" }
	if !o.Apply && !slices.ContainsFunc(outs, showsWarnings) {
		render.WritePlanWarnings(o.Streams.Err, m.Plan, render.Options{Screen: o.Streams.OutScreen()})
	}
	if len(o.GrouplessOffsets) > 0 && len(o.Groups) == 0 {
		return o.printGrouplessOffsets(m.Plan, outs)
	}
	asJSON := slices.ContainsFunc(outs, func(out output.Destination) bool { return out.Format == "json" })
	// Only a plan that may be applied needs a digest, and hashing a large plan is slow.
	if mayBeCarriedOut := o.Apply || o.PlanOut != "" || asJSON; mayBeCarriedOut {
		m.Plan.SetDigest()
	}
	if err := o.saveFiles(ctx, m); err != nil {
		return err
	}
	if o.Apply {
		return o.applyNow(ctx, m, outs)
	}
	if err := o.printPlan(m, outs); err != nil {
		return err
	}
	o.printWrittenFiles(m, outs)
	return exit.With(planExitCode(m.Plan))
}

// planExitCode returns the exit code for a plan that is printed, not applied: exit.Refused if all its offsets fail the safety checks,
// exit.Finding if only some do, or if a group has an open shortfall.
// A connection error gives exit.Incomplete instead, because it may be the only reason that they fail.
func planExitCode(p *plan.Plan) int {
	refused := p.Summary.Refused+p.Summary.RefusedGroups > 0
	wrong := slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return f.Severity == finding.Error })
	switch {
	case p.HasConnectionErrors():
		return exit.Incomplete
	case !refused && !wrong:
		return exit.OK
	case p.Summary.ToCommit+p.Summary.AlreadyCorrect == 0:
		return exit.Refused
	}
	return exit.Finding
}
