package translatecmd

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func newApply(s *term.Streams) *cobra.Command {
	o := applying.NewPlanFileOptions(s)
	c := o.ConfigureCommand(&cobra.Command{
		Use:   "apply PLAN [CONFIG...]",
		Short: "Apply a plan: check its assumptions, write and read back the offsets, and keep a journal",
		Long: `Rechecks the plan's assumptions and refuses each group for which they no longer hold. Every other group is written in one
commit, which is read back. The previous offsets are saved in the journal before anything is written. If the
run is killed at any point, finish it with --resume JOURNAL or undo it with translate rollback JOURNAL.

The plan contains no credentials. They come from CONFIG (the same mm2.properties), or from --target-config and
--source-config.`,
		Example: `  mm2doctor translate apply plan.json mm2.properties
  mm2doctor translate apply plan.json mm2.properties --dry-run
  mm2doctor translate apply plan.json --target-config admin.properties --yes
  mm2doctor translate apply --resume failover.journal mm2.properties`,
	}, runApply, "specify the plan: mm2doctor translate apply plan.json mm2.properties (create it with translate --plan-out plan.json)")
	o.Flags.AddApplyFlags(c)
	o.Flags.AddRefreshFlag(c)
	o.AddReadRateFlag(c) // for --refresh
	c.Flags().StringVar(&o.Resume, "resume", "", "resume the run recorded in this journal")
	c.Flags().BoolVar(&o.SourceLost, "source-lost", false, "assume that the cluster translated from is lost, and use the source offsets stored in the plan")
	cmdline.SetShortHelp(c, "yes", "dry-run", "journal", "resume", "refresh", "source-lost")
	return c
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

func runApply(ctx context.Context, o *applying.PlanFileOptions, file string) error {
	outs, err := o.PrepareWrite(file)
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
	s, err := o.ConnectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	a := o.NewRunOfPlan(s, outs, p, file)
	a.Replan = refresh
	if a.Asks() && !o.Quiet && p.Summary.ToCommit > 0 {
		o.Streams.Messagef("%s, as of %s:", file, p.CreatedAt)
		if err := a.ShowPlan(o.Streams.Err, p); err != nil {
			return err
		}
		if o.SourceLost && p.From.Lost { // its source offsets are older than the plan
			o.Streams.Notef("%s is not rechecked. What a group has consumed there since then adds to the duplicates, "+
				"and a group that was rewound would skip records", p.From.Alias)
		} else if o.SourceLost {
			a.ShowRemarks(apply.LostSourceRemark(p))
		}
	}
	return a.ApplyPlan(ctx, p)
}

// refreshFunc returns a function that replans groups with the options of p. It returns nil without --refresh.
func refreshFunc(o *applying.PlanFileOptions, p *plan.Plan) (func(context.Context, []string) ([]plan.Group, error), error) {
	if !o.Refresh {
		return nil, nil
	}
	if o.SourceLost {
		return nil, problem.Usagef("--refresh replans groups whose source offsets have changed; it cannot be used with --source-lost")
	}
	t := planning.OptionsOfPlan(p)
	t.CommonOptions = o.CommonOptions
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
	applying.UsePlanAddresses(&t.CommonOptions, p)
	return t.Replan, nil
}

// resume continues the interrupted apply that the --resume journal records. If file is set, it must hold the same plan as the journal.
func resume(ctx context.Context, o *applying.PlanFileOptions, file string, outs []output.Destination) error {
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
	s, err := o.ConnectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	a := o.NewRunOfPlan(s, outs, p, file)
	result, err := a.Executor().Resume(ctx, j, l)
	return a.Finish(ctx, p, "resume", result, err)
}

// lowerUncertifiedLevels corrects a plan from an earlier release of mm2doctor, which gave target offsets the evidence
// level "proved" or "bounded" without checking all records below them. It lowers that level to "assumed". If that
// affects a plan that was created with --require-proof, it returns an error.
func lowerUncertifiedLevels(p *plan.Plan) error {
	refusal := p.LowerUncertifiedLevels()
	if refusal == nil {
		return nil
	}
	err := problem.New(problem.WriteRefused, refusal.Code, refusal.Reason, refusal.Fix)
	err.ShowCode = true
	return err
}
