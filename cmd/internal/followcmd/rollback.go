package followcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/follow/journal"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

func newRollback(s *term.Streams) *cobra.Command {
	o := applying.NewPlanFileOptions(s)
	var to string
	c := o.ConfigureCommand(&cobra.Command{
		Use:   "rollback JOURNAL [CONFIG...] --to TIME",
		Short: "Roll back the writes of follow to a point in time",
		Long: `Restores each partition's offset to its value before follow's first write at or after TIME, and deletes groups that follow
has created since. Offsets last changed by someone else are left unchanged and listed. Stop follow first. The source is
not needed. The rollback writes its own journal, which translate rollback can undo.`,
		Example: `  mm2doctor follow rollback mm2doctor-a-b-follow mm2.properties --to 10m
  mm2doctor follow rollback mm2doctor-a-b-follow --to 2026-01-31T08:00:00Z`,
	}, func(ctx context.Context, o *applying.PlanFileOptions, dir string) error {
		return runRollback(ctx, o, dir, to)
	},
		"specify the journal directory: mm2doctor follow rollback mm2doctor-a-b-follow mm2.properties --to 10m")
	o.Flags.AddApplyFlags(c)
	c.Flags().StringVar(&to, "to", "", "time to roll back to: RFC 3339, a duration ago (10m), or start (before the journal's first write)")
	return c
}

// parseRollbackTime parses --to. It returns the zero time for "start".
func parseRollbackTime(text string, now time.Time) (time.Time, error) {
	if text == "start" {
		return time.Time{}, nil
	}
	if ago, err := cmdline.ParsePositiveDuration(text); err == nil {
		return now.Add(-ago), nil
	}
	at, err := time.Parse(time.RFC3339, text)
	switch {
	case err != nil:
		return at, problem.Usagef("--to %q: must be a time with a zone (2026-01-31T08:00:00Z), a duration ago (10m), or start", text)
	case at.After(now):
		return at, problem.Usagef("--to %s is in the future; the current time is %s", text, now.UTC().Format(time.RFC3339))
	}
	return at, nil
}

func runRollback(ctx context.Context, o *applying.PlanFileOptions, dir, to string) error {
	moment, err := parseRollbackTime(to, o.Now())
	if err != nil {
		return err
	}
	outs, err := o.PrepareWrite(dir)
	if err != nil {
		return err
	}
	old, err := journal.Open(dir)
	if errors.Is(err, journal.ErrLocked) {
		return problem.Wrap(problem.WriteRefused, err)
	} else if dirs := journal.Subdirectories(dir); err != nil && len(dirs) > 0 {
		return problem.Usagef("%s has a journal for each flow; roll back one at a time: %s", dir, strings.Join(dirs, ", "))
	} else if err != nil {
		return err
	}
	defer old.Close()
	head, err := old.NewestHeader()
	if err != nil {
		return err
	}
	p := head.EmptyPlan()
	s, err := o.ConnectForPlan(ctx, p)
	if err != nil {
		return err
	}
	defer s.Close()
	l, err := operations.ReadFollowJournalSince(ctx, s, old, p.To.Alias, moment)
	if err != nil {
		return err
	}
	if old.LastEntryTruncated {
		o.Streams.Messagef("WARNING: the journal's last entry is incomplete. This is harmless after a crash of " +
			"follow; if the file was truncated later, the writes missing from it are not rolled back")
	}
	return o.NewApplyRun(s, outs).RollBack(ctx, l, fmt.Sprintf("This rolls back %s", finding.CountWithNoun(len(l.Header.Plan.Groups), "group")),
		"if MirrorMaker 2's group offset sync is enabled, it advances these offsets to its checkpoints again")
}
