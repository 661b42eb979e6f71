package applying

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Flags holds the flags of the commands that write a plan's offsets, or restore the previous ones.
type Flags struct {
	Confirmation

	Journal   string
	IdleCheck time.Duration
	Refresh   bool
}

func (a *Flags) AddApplyFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&a.DryRun, "dry-run", false, "show what would be written; write no offsets and no journal, regardless of other flags")
	f.BoolVarP(&a.Yes, "yes", "y", false, "do not ask for confirmation")
	f.StringVar(&a.Journal, "journal", "", "save the previous offsets in this file (default ./mm2doctor-FLOW-TIME.journal, with reverse or rollback in the name for those runs)")
	f.DurationVar(&a.IdleCheck, "quiet-period", 10*time.Second,
		"read offsets twice, this far apart, to detect consumers that commit without joining the group")
	f.BoolVar(&a.Refresh, "refresh", false, "replan groups whose source offsets have changed since the plan was created, instead of refusing them")
}

// CheckApplyFlags validates the flags that AddApplyFlags adds, and checks that confirmation is possible if it is
// needed.
func (a *Flags) CheckApplyFlags(s *term.Streams) error {
	if err := a.CheckCanConfirm(s); err != nil {
		return err
	}
	if a.IdleCheck < 0 {
		return problem.Usagef("--quiet-period %s: must not be negative", a.IdleCheck)
	}
	return nil
}
