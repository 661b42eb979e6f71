package cmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

func newTranslateVerify(s *term.Streams) *cobra.Command {
	o := newPlanFileOptions(s)
	o.formats = append(o.formats, "brief", "markdown")
	c := o.command(&cobra.Command{
		Use:   "verify PLAN [EVIDENCE...]",
		Short: "Compare the groups' committed offsets with a plan or journal",
		Long: `Reports for each partition whether the committed offset matches the plan, was advanced by consumers, was changed by
MirrorMaker 2, or differs. Use --after to wait first: a running MirrorMaker 2 needs up to one interval to write. Nothing
is written.`,
		Example: "  mm2doctor translate verify plan.json mm2.properties --after 2m",
	}, runTranslateVerify, "specify the plan or journal: mm2doctor translate verify plan.json mm2.properties")
	c.Flags().DurationVar(&o.After, "after", 0, "wait this long before verifying")
	setShortHelp(c, "after", "output", "verbose")
	return c
}

func readPlanOrJournal(name string) (*plan.Plan, error) {
	if !fileHasFormat(name, apply.IsJournal) {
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

func runTranslateVerify(ctx context.Context, o *planFileOptions, file string) error {
	outs, err := parseOutputs(o.Output, o.formats...)
	if err != nil {
		return err
	}
	if err := checkOutputPaths(o.inputs(file), outs); err != nil {
		return err
	}
	if o.After < 0 {
		return problem.Usagef("--after %s: must not be negative", o.After)
	}
	p, err := readPlanOrJournal(file)
	if err != nil {
		return err
	}
	s, err := o.connectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	v, err := o.newApplyRun(s, outs).executor().Verify(ctx, p, o.After)
	if problem.KindOf(err) == problem.Incomplete && hasJSONOutput(outs) {
		t := operations.ToCodedError(err)
		v = &apply.Verification{
			SchemaVersion: apply.SchemaVersion,
			Tool:          tool(),
			Command:       "verify",
			Flow:          p.Flow,
			Cluster:       p.To,
			PlanDigest:    p.Digest,
			VerifiedAt:    o.now().UTC().Format(time.RFC3339Nano),
			Refusal:       &apply.Refusal{Code: t.Code, Reason: t.Cause.Error(), Fix: t.Advice},
			Groups:        []apply.GroupVerification{},
		}
		if werr := writeOutputs(jsonOutputs(outs), o.streams, func(to io.Writer, _ term.Screen, _ string) error { return render.WriteVerificationJSON(to, v) }); werr != nil {
			return werr
		}
	}
	if err != nil {
		return err
	}
	full := &render.VerificationWithPlan{Verification: v, SourcePlan: p, SetRefusedCommand: retryRefusedCommand(o, p)}
	if err := writeOutputs(outs, o.streams, func(to io.Writer, screen term.Screen, format string) error {
		opts := render.Options{Screen: screen, Verbose: o.Verbose}
		switch format {
		case "json":
			return render.WriteVerificationJSON(to, v)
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
		return exitWith(exitRefused)
	}
	if v.Summary.Unreadable > 0 {
		return exitWith(exitIncomplete)
	}
	if !v.Summary.AllOK() {
		return exitWith(exitFinding)
	}
	if refused := refusedGroups(p); len(refused) > 0 { // the applied offsets are correct, but some groups were never applied
		if hasJSONOutput(outs) {
			fmt.Fprintf(o.streams.Err, "refused when the plan was created, and not applied: %s\n", strings.Join(refused, ", "))
		}
		return exitWith(exitFinding)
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
func retryRefusedCommand(o *planFileOptions, p *plan.Plan) string {
	args := []string{"mm2doctor", "translate"}
	args = append(args, o.connectionArgs()...)
	if len(o.Files)+len(o.ConnectURL) == 0 || p.From.Lost {
		return ""
	}
	args = append(args, "--flow", input.FormatFlowFlag(p.Flow))
	args = append(args, optionsOfPlan(p).planFlags().args()...)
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
	return shellLine(append(args, last))
}
