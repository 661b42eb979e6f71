package translatecmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

func newRollback(s *term.Streams) *cobra.Command {
	o := applying.NewPlanFileOptions(s)
	c := o.ConfigureCommand(&cobra.Command{
		Use:   "rollback JOURNAL [CONFIG...]",
		Short: "Restore the previous offsets, unless they have changed since they were applied",
		Long: `Rolls back the writes in a journal. Previous offsets are committed again with their leader epoch and metadata, and offsets
that did not exist before are deleted. Offsets that have changed since then are left unchanged and listed. The rollback
writes its own journal.`,
		Example: "  mm2doctor translate rollback failover.journal mm2.properties",
	}, runRollback, "specify the journal: mm2doctor translate rollback mm2doctor-a-b-TIME.journal mm2.properties")
	o.Flags.AddApplyFlags(c)
	cmdline.SetShortHelp(c, "yes", "dry-run", "journal", "verbose")
	return c
}

func runRollback(ctx context.Context, o *applying.PlanFileOptions, file string) error {
	outs, err := o.PrepareWrite(file)
	if err != nil {
		return err
	}
	old, l, err := apply.OpenJournal(file)
	if err != nil {
		return problem.Usagef("%v", err)
	}
	defer old.Close()
	p := l.Header.Plan
	s, err := o.ConnectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	question := fmt.Sprintf("This restores the previous offsets of up to %s, and deletes those that are new,",
		finding.CountWithNoun(len(p.Groups), "group"))
	return o.NewApplyRun(s, outs).RollBack(ctx, l, question)
}
