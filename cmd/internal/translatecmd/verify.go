package translatecmd

import (
	"context"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

func newVerify(s *term.Streams) *cobra.Command {
	o := applying.NewPlanFileOptions(s)
	o.Formats = append(o.Formats, "brief", "markdown")
	c := o.ConfigureCommand(&cobra.Command{
		Use:   "verify PLAN [CONFIG...]",
		Short: "Compare the groups' committed offsets with a plan or journal",
		Long: `Reports for each partition whether the committed offset matches the plan, was advanced by consumers, was changed by
MirrorMaker 2, or differs. Use --after to wait first: a running MirrorMaker 2 needs up to one interval to write. Nothing
is written.`,
		Example: "  mm2doctor translate verify plan.json mm2.properties --after 2m",
	}, runVerify, "specify the plan or journal: mm2doctor translate verify plan.json mm2.properties")
	c.Flags().DurationVar(&o.After, "after", 0, "wait this long before verifying")
	cmdline.SetShortHelp(c, "after", "output", "verbose")
	return c
}

func readPlanOrJournal(name string) (*plan.Plan, error) {
	if !output.FileHasFormat(name, apply.IsJournal) {
		return readPlan(name)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, problem.Usagef("%v", err)
	}
	defer f.Close()
	l, err := apply.ReadJournal(f)
	if err != nil {
		return nil, problem.Usagef("reading the journal %s: %v", name, err)
	}
	return l.Header.Plan, nil
}

func runVerify(ctx context.Context, o *applying.PlanFileOptions, file string) error {
	outs, err := output.Parse(o.Output, o.Formats...)
	if err != nil {
		return err
	}
	if err := output.CheckPaths(o.InputFiles(file), outs); err != nil {
		return err
	}
	if o.After < 0 {
		return problem.Usagef("--after %s: must not be negative", o.After)
	}
	p, err := readPlanOrJournal(file)
	if err != nil {
		return err
	}
	s, err := o.ConnectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	v, err := o.NewApplyRun(s, outs).Executor().Verify(ctx, p, o.After)
	if problem.KindOf(err) == problem.Incomplete && output.HasJSON(outs) {
		t := operations.ToCodedError(err)
		v = &apply.Verification{
			SchemaVersion: apply.SchemaVersion,
			Tool:          cli.Tool(),
			Command:       "verify",
			Flow:          p.Flow,
			Cluster:       p.To,
			PlanDigest:    p.Digest,
			VerifiedAt:    o.Now().UTC().Format(time.RFC3339Nano),
			Refusal:       &apply.Refusal{Code: t.Code, Reason: t.Cause.Error(), Fix: t.FullAdvice()},
			Groups:        []apply.GroupVerification{},
		}
		if werr := output.Write(output.OnlyJSON(outs), o.Streams, func(to io.Writer, _ term.Screen, _ string) error {
			return render.WriteVerificationJSON(output.WithVerdict(to, output.VerdictOfExit(exit.CodeOf(err))), v)
		}); werr != nil {
			return werr
		}
	}
	if err != nil {
		return err
	}
	full := &render.VerificationWithPlan{Verification: v, SourcePlan: p, SetRefusedCommand: retryRefusedCommand(o, p)}
	if err := output.Write(outs, o.Streams, func(to io.Writer, screen term.Screen, format string) error {
		opts := render.Options{Screen: screen, Verbose: o.Verbose}
		switch format {
		case "json":
			return render.WriteVerificationJSON(output.WithVerdict(to, full.Verdict()), v)
		case "brief":
			return render.WriteVerificationBrief(to, full, opts)
		case "markdown":
			return render.WriteVerificationMarkdown(to, full, opts)
		}
		return render.WriteVerificationText(to, full, opts)
	}); err != nil {
		return err
	}
	if v.Refusal != nil {
		return exit.With(exit.Refused)
	}
	if v.Summary.Unreadable > 0 {
		return exit.With(exit.Incomplete)
	}
	if !v.Summary.AllOK() {
		return exit.With(exit.Finding)
	}
	if refused := refusedGroups(p); len(refused) > 0 { // the applied offsets are correct, but some groups were never applied
		if output.HasJSON(outs) {
			o.Streams.Messagef("refused when the plan was created, and not applied: %s", strings.Join(refused, ", "))
		}
		return exit.With(exit.Finding)
	}
	return nil
}

func refusedGroups(p *plan.Plan) (out []string) {
	for _, g := range p.Groups {
		if g.Action == plan.ActionRefused {
			out = append(out, g.TargetGroup)
		}
	}
	return out
}

// retryRefusedCommand returns a command that retries the groups that failed the plan's safety checks, or "" if it cannot be built.
func retryRefusedCommand(o *applying.PlanFileOptions, p *plan.Plan) string {
	args := []string{"mm2doctor", "translate"}
	args = append(args, o.ConnectionArgs()...)
	if len(o.Files)+len(o.ConnectURL) == 0 || p.From.Lost {
		return ""
	}
	args = append(args, "--flow", input.FormatFlowFlag(p.Flow))
	args = append(args, planning.OptionsOfPlan(p).PlanFlags().Args()...)
	last := "--apply"
	for _, g := range p.Groups {
		if g.Action == plan.ActionRefused {
			if g.RefusalCode == codes.PlanWouldRewind {
				last = "--allow-rewind" // suggest this instead of --apply: the user must review a rewind first
			}
			if g.TargetGroup != g.Group {
				return ""
			}
			args = append(args, "--group", g.Group)
		}
	}
	return cmdline.ShellLine(append(args, last))
}
