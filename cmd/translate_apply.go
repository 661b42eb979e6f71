package cmd

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// planFileOptions holds the flags of the commands that take a plan or journal file: apply, verify and rollback.
type planFileOptions struct {
	commonOptions
	applyFlags
	Resume     string
	After      time.Duration
	SourceLost bool

	formats []string
}

func newPlanFileOptions(s *term.Streams) *planFileOptions {
	return &planFileOptions{commonOptions: newCommonOptions(s), formats: []string{"text", "json"}}
}

func (o *planFileOptions) command(c *cobra.Command, run func(context.Context, *planFileOptions, string) error, missing string) *cobra.Command {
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
		o.Files = args
		if o.Resume != "" && (len(args) == 0 || !fileHasFormat(args[0], plan.IsPlanFile)) { // --resume needs no PLAN argument: the journal contains the plan
			return run(c.Context(), o, "")
		}
		o.Files = args[1:]
		if err := checkFirstArgument(c.Name(), args[0]); err != nil && c.Parent().Name() == "translate" {
			return err
		}
		return run(c.Context(), o, args[0])
	}
	o.connectionFlags.flags(c)
	f := c.Flags()
	f.Lookup("flow").Usage += singleFlowUsage + "; here the default is the plan's flow"
	for _, name := range []string{"group", "topic"} {
		f.Lookup(name).Hidden = true
	}
	addOutputFlag(c, &o.Output, o.formats...)
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show every partition")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "do not show progress")
	return c
}

// checkFirstArgument explains the usual mix-ups of plans, journals and configuration files for translate apply, verify and rollback.
func checkFirstArgument(command, file string) error {
	info, err := os.Stat(file)
	switch {
	case err != nil && command != "rollback":
		return problem.Usagef("%v; specify a plan written by translate --plan-out", err)
	case err == nil && info.IsDir() && command == "rollback":
		return problem.Usagef("%s is a directory; for the journal of follow, use: mm2doctor follow rollback %s --to TIME", file, finding.ShellQuote(file))
	case command == "apply" && fileHasFormat(file, apply.IsJournal):
		return problem.Usagef("%s is a journal, not a plan; continue it with translate apply --resume, or undo it with translate rollback", file)
	case command == "rollback" && fileHasFormat(file, plan.IsPlanFile) && !fileHasFormat(file, apply.IsJournal):
		return problem.Usagef("%s is a plan; a rollback needs the .journal file that applying it wrote", file)
	case strings.HasSuffix(file, ".properties") && fileHasFormat(file, loader.MentionsMM2Config):
		return problem.Usagef("%s is a configuration; the plan or journal comes first: mm2doctor translate %s FILE %[1]s", file, command)
	}
	return nil
}

func newTranslateApply(s *term.Streams) *cobra.Command {
	o := newPlanFileOptions(s)
	c := o.command(&cobra.Command{
		Use:   "apply PLAN [EVIDENCE...]",
		Short: "Apply a plan: check its assumptions, commit and verify the offsets, and keep a journal",
		Long: `Rechecks the plan's assumptions and refuses each group for which they no longer hold. Every other group is written in one
commit, which is read back and verified. The previous offsets are saved in the journal before anything is written. If the
run is killed at any point, finish it with --resume JOURNAL or undo it with translate rollback JOURNAL.

The plan contains no credentials. They come from EVIDENCE (the same mm2.properties), or from --target-config and
--source-config.`,
		Example: `  mm2doctor translate apply plan.json mm2.properties
  mm2doctor translate apply plan.json mm2.properties --dry-run
  mm2doctor translate apply plan.json --target-config admin.properties --yes
  mm2doctor translate apply --resume mm2doctor-a-b-20260131T080000Z.journal mm2.properties`,
	}, runTranslateApply, "specify the plan: mm2doctor translate apply plan.json mm2.properties (create it with translate --plan-out plan.json)")
	o.applyFlags.flags(c)
	c.Flags().StringVar(&o.Resume, "resume", "", "resume the run recorded in this journal")
	c.Flags().BoolVar(&o.SourceLost, "source-lost", false, "assume that the cluster translated from is lost, and use the source offsets stored in the plan")
	setShortHelp(c, "yes", "dry-run", "journal", "resume", "refresh", "source-lost")
	return c
}

func newTranslateRollback(s *term.Streams) *cobra.Command {
	o := newPlanFileOptions(s)
	c := o.command(&cobra.Command{
		Use:   "rollback JOURNAL [EVIDENCE...]",
		Short: "Restore the previous offsets, unless they have changed since they were applied",
		Long: `Rolls back the writes in a journal. Previous offsets are committed again with their leader epoch and metadata, and offsets
that did not exist before are deleted. Offsets that have changed since then are left unchanged and listed. The rollback
writes its own journal.`,
		Example: "  mm2doctor translate rollback failover.journal mm2.properties",
	}, runTranslateRollback, "specify the journal: mm2doctor translate rollback mm2doctor-a-b-TIME.journal mm2.properties")
	o.applyFlags.flags(c)
	c.Flags().Lookup("refresh").Hidden = true
	setShortHelp(c, "yes", "dry-run", "journal", "verbose")
	return c
}

func (o *planFileOptions) isSourceLost(p *plan.Plan) bool { return p.From.Lost || o.SourceLost }

// connectForPlan connects to the plan's clusters, using the configuration on the command line or else the bootstrap servers stored in the
// plan.
func (o *planFileOptions) connectForPlan(ctx context.Context, p *plan.Plan) (*session.Session, error) {
	if len(o.Flows) == 0 {
		o.Flows = []string{p.Flow}
	}
	if len(o.Files)+len(o.ConnectURL) > 0 {
		o.isFailback = p.Direction == "reverse"
		s, err := o.connect(ctx)
		if err == nil && o.isSourceLost(p) {
			s.MarkClusterLost(p.From.Alias)
		}
		return s, err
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
	return session.OpenEndpoints(ctx, o.sessionConfig(), ends)
}

func readPlan(name string) (*plan.Plan, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, problem.Usagef("%v; specify a plan written by translate --plan-out", err)
	}
	defer f.Close()
	p, err := plan.Read(f)
	if err != nil {
		return nil, problem.Usagef("%s: %v", name, err)
	}
	return p, nil
}

// prepareWrite parses -o and checks, before anything is read, that the outputs are writable and that confirmation is possible.
func (o *planFileOptions) prepareWrite(file string) ([]output, error) {
	outs, err := parseOutputs(o.Output, o.formats...)
	if err == nil {
		err = o.applyFlags.validate(o.streams)
	}
	if err == nil {
		err = checkOutputPaths(o.inputs(file, o.Journal), outs)
	}
	return outs, err
}

func (o *planFileOptions) newApplyRun(s *session.Session, outs []output) *applyRun {
	return &applyRun{
		commonOptions:  &o.commonOptions,
		applyFlags:     &o.applyFlags,
		session:        s,
		connectionArgs: o.connectionArgs(),
		outs:           outs,
		sourceLost:     o.SourceLost,
	}
}

func runTranslateApply(ctx context.Context, o *planFileOptions, file string) error {
	outs, err := o.prepareWrite(file)
	if err != nil {
		return err
	}
	if o.Resume != "" {
		return resume(ctx, o, file, outs)
	}
	p, err := readPlan(file)
	if err != nil {
		return err
	}
	if err := lowerUncertifiedLevels(p); err != nil {
		return err
	}
	refresh, err := refreshFunc(o, p)
	if err != nil {
		return err
	}
	s, err := o.connectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	a := o.newApplyRun(s, outs)
	a.refresh = refresh
	return a.applyPlan(ctx, p)
}

// refreshFunc returns a function that replans groups with the options of p. It returns nil without --refresh.
func refreshFunc(o *planFileOptions, p *plan.Plan) (func(context.Context, []string) ([]plan.Group, error), error) {
	if !o.Refresh {
		return nil, nil
	}
	if o.SourceLost {
		return nil, problem.Usagef("--refresh replans groups whose source offsets have changed; it cannot be used with --source-lost")
	}
	t := optionsOfPlan(p)
	t.commonOptions = o.commonOptions
	t.Flows = []string{p.Flow}
	topics := map[string]bool{}
	for _, g := range p.Groups {
		if g.TargetGroup != g.Group {
			t.GroupMap = append(t.GroupMap, g.Group+"="+g.TargetGroup)
		}
		for _, r := range g.Rows {
			if r.SourceOrigin == "file" || p.From.Lost {
				return nil, problem.Usagef("--refresh replans groups whose source offsets have changed, but this plan's offsets were not read from the source; create the plan again")
			}
			if r.TargetTopic != "" && !topics[r.Topic] {
				topics[r.Topic] = true
				t.TopicMap = append(t.TopicMap, r.Topic+"="+r.TargetTopic)
			}
		}
	}
	if len(t.Files)+len(t.ConnectURL) == 0 {
		from, to := p.From, p.To
		if t.Reverse {
			from, to = to, from
		}
		for _, x := range []struct {
			flag *[]string
			c    plan.Cluster
		}{{&t.Source, from}, {&t.Target, to}} {
			if len(*x.flag) == 0 && len(x.c.Bootstrap) > 0 {
				*x.flag = []string{x.c.Alias + "=" + strings.Join(x.c.Bootstrap, ",")}
			}
		}
	}
	return t.replan, nil
}

// resume continues the interrupted apply that the --resume journal records. If file is set, it must hold the same plan as the journal.
func resume(ctx context.Context, o *planFileOptions, file string, outs []output) error {
	j, l, err := apply.OpenJournal(o.Resume)
	if err != nil {
		return problem.Usagef("--resume: %v", err)
	}
	defer j.Close()
	p := l.Header.Plan
	if file != "" {
		given, err := readPlan(file)
		if err != nil {
			return err
		}
		if !l.BelongsToPlan(given) {
			return problem.Usagef("--resume %s: the journal belongs to a different plan than %s", o.Resume, file)
		}
	}
	if err := lowerUncertifiedLevels(p); err != nil {
		return err
	}
	s, err := o.connectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	a := o.newApplyRun(s, outs)
	result, err := a.executor().Resume(ctx, j, l)
	return a.finish(ctx, p, "resume", result, err)
}

// lowerUncertifiedLevels corrects the evidence levels in a plan of an earlier release, and fails if the plan demands proofs.
func lowerUncertifiedLevels(p *plan.Plan) error {
	refusal := p.LowerUncertifiedLevels()
	if refusal == nil {
		return nil
	}
	err := problem.New(problem.WriteRefused, refusal.Code, refusal.Reason, refusal.Fix)
	err.ShowCode = true
	return err
}

func runTranslateRollback(ctx context.Context, o *planFileOptions, file string) error {
	outs, err := o.prepareWrite(file)
	if err != nil {
		return err
	}
	old, l, err := apply.OpenJournal(file)
	if err != nil {
		return problem.Usagef("%v", err)
	}
	defer old.Close()
	p := l.Header.Plan
	s, err := o.connectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	return o.newApplyRun(s, outs).rollBack(ctx, l, "This restores the previous offsets")
}

// rollBack asks for confirmation and undoes the writes in a journal. remarks are extra notes, printed only if the rollback wrote something.
func (a *applyRun) rollBack(ctx context.Context, l *apply.JournalContents, question string, remarks ...string) error {
	result, err := a.executor().Rollback(ctx, l, question, remarks...)
	return a.finish(ctx, l.Header.Plan, "rollback", result, err)
}
