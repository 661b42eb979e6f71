package applying

import (
	"context"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

// PlanFileOptions holds the flags of the commands that take a plan or journal file: apply, verify and rollback.
type PlanFileOptions struct {
	cli.CommonOptions
	Flags
	Resume     string
	After      time.Duration
	SourceLost bool

	Formats []string
}

func NewPlanFileOptions(s *term.Streams) *PlanFileOptions {
	return &PlanFileOptions{CommonOptions: cli.NewCommonOptions(s), Formats: []string{"text", "json"}}
}

// ConfigureCommand adds the shared flags and argument checks to c, and returns c. When the command is executed, it calls run
// with the plan or journal argument. missing is the error message if that argument is absent.
func (o *PlanFileOptions) ConfigureCommand(c *cobra.Command, run func(context.Context, *PlanFileOptions, string) error, missing string) *cobra.Command {
	c.Args = func(_ *cobra.Command, args []string) error {
		if len(args) == 0 && o.Resume == "" {
			return problem.Usagef("%s", missing)
		}
		if len(o.Groups)+len(o.Topics) > 0 {
			return problem.Usagef("--group and --topic apply when the plan is created: mm2doctor translate --group NAME --plan-out plan.json")
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		file := ""
		isPlanInJournal := o.Resume != "" && (len(args) == 0 || !output.FileHasFormat(args[0], plan.IsPlanFile))
		if !isPlanInJournal {
			file, args = args[0], args[1:]
			if err := checkFirstArgument(c.Name(), file); err != nil && c.Parent().Name() == "translate" {
				return err
			}
		}
		o.NeedsNoInput = true
		if err := o.LoadDeployment(args); err != nil {
			return err
		}
		o.NoteInvalidSettings()
		return run(c.Context(), o, file)
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	f := c.Flags()
	f.Lookup("flow").Usage = "the flow, as a:b (or 'a->b'); default: the plan's flow"
	for _, name := range []string{"group", "topic"} {
		f.Lookup(name).Hidden = true
	}
	output.AddFlag(c, &o.Output, o.Formats...)
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show every partition")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "do not show progress")
	return c
}

// checkFirstArgument returns a usage error if the first argument of translate apply, verify or rollback is the wrong
// kind of file, such as a journal or a configuration where a plan is expected.
func checkFirstArgument(command, file string) error {
	info, err := os.Stat(file)
	switch {
	case err != nil && command != "rollback":
		return problem.Usagef("%v; specify a plan written by translate --plan-out", err)
	case err == nil && info.IsDir() && command == "rollback":
		return problem.Usagef("%s is a directory; for the journal of follow, use: mm2doctor follow rollback %s --to TIME", file, finding.ShellQuote(file))
	case command == "apply" && output.FileHasFormat(file, apply.IsJournal):
		return problem.Usagef("%s is a journal, not a plan; continue it with translate apply --resume, or undo it with translate rollback", file)
	case command == "rollback" && output.FileHasFormat(file, plan.IsPlanFile) && !output.FileHasFormat(file, apply.IsJournal):
		return problem.Usagef("%s is a plan; a rollback needs the .journal file that applying it wrote", file)
	case strings.HasSuffix(file, ".properties") && output.FileHasFormat(file, loader.MentionsMM2Config):
		return problem.Usagef("%s is a configuration; the plan or journal comes first: mm2doctor translate %s FILE %[1]s", file, command)
	}
	return nil
}

func (o *PlanFileOptions) isSourceLost(p *plan.Plan) bool { return p.From.Lost || o.SourceLost }

// ConnectForPlan connects to the plan's clusters, using the configuration on the command line or else the bootstrap servers stored in the
// plan.
func (o *PlanFileOptions) ConnectForPlan(ctx context.Context, p *plan.Plan) (*session.Session, error) {
	if len(o.Flows) == 0 {
		o.Flows = []string{p.Flow}
	}
	if len(o.Files)+len(o.ConnectURL) > 0 {
		o.IsFailback = p.Direction == "reverse"
		s, err := o.Connect(ctx)
		if err == nil && o.isSourceLost(p) {
			s.MarkClusterLost(p.From.Alias)
		}
		if !o.HasInputsFromSettings() || err == nil || !session.IsTransient(err) {
			return s, err
		}
		o.Streams.Notef("the plan's addresses are used, since the configuration cannot be read: %v", err)
		o.Files, o.ConnectURL = nil, nil
	}
	source := mm2.ParseFlowID(p.Flow).Source
	var ends []session.ClusterEndpoint
	for _, c := range []plan.Cluster{p.From, p.To} {
		ends = append(ends, session.ClusterEndpoint{
			Alias:     c.Alias,
			Bootstrap: c.Bootstrap,
			IsSource:  c.Alias == source,
			Lost:      c.Alias == p.From.Alias && o.isSourceLost(p),
		})
	}
	return session.OpenEndpoints(ctx, o.SessionConfig(), ends)
}

// PrepareWrite parses -o and checks, before anything is read, that the outputs are writable and that confirmation is possible.
func (o *PlanFileOptions) PrepareWrite(file string) ([]output.Destination, error) {
	outs, err := output.Parse(o.Output, o.Formats...)
	if err == nil {
		err = o.Flags.CheckApplyFlags(o.Streams)
	}
	if err == nil {
		err = output.CheckPaths(o.InputFiles(file, o.Journal), outs)
	}
	return outs, err
}

func (o *PlanFileOptions) NewApplyRun(s *session.Session, outs []output.Destination) *Run {
	return &Run{
		CommonOptions: &o.CommonOptions,
		Flags:         &o.Flags,
		Session:       s,
		ClusterArgs:   o.ConnectionArgs(),
		Outputs:       outs,
		sourceLost:    o.SourceLost,
	}
}

// NewRunOfPlan is NewApplyRun for a command that writes a plan's offsets. file is "" if the plan comes from a journal.
func (o *PlanFileOptions) NewRunOfPlan(s *session.Session, outs []output.Destination, p *plan.Plan, file string) *Run {
	a := o.NewApplyRun(s, outs)
	if file != "" {
		args := slices.Concat([]string{"mm2doctor", "translate", "apply", file}, a.ClusterArgs)
		if o.SourceLost {
			args = append(args, "--source-lost")
		}
		again := cmdline.ShellLine(args)
		a.NextCommands = &render.NextCommands{Apply: again, ApplySaved: again}
	}
	if !o.isSourceLost(p) {
		a.discoverFlows = func(ctx context.Context) (*session.Session, error) {
			byAddresses := o.CommonOptions
			UsePlanAddresses(&byAddresses, p)
			return byAddresses.Connect(ctx)
		}
	}
	return a
}

// UsePlanAddresses gives --source and --target the addresses that a plan stores, unless they or a configuration are given.
func UsePlanAddresses(o *cli.CommonOptions, p *plan.Plan) {
	if len(o.Files)+len(o.ConnectURL) > 0 {
		return
	}
	source, target := p.From, p.To
	if p.Direction == "reverse" {
		source, target = target, source
	}
	for flag, c := range map[*[]string]plan.Cluster{&o.Source: source, &o.Target: target} {
		if len(*flag) == 0 && len(c.Bootstrap) > 0 {
			*flag = []string{c.Alias + "=" + strings.Join(c.Bootstrap, ",")}
		}
	}
}
