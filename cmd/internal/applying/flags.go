package applying

import (
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// Flags holds the flags of the commands that write a plan's offsets, or restore the previous ones.
type Flags struct {
	Confirmation

	Journal   string
	IdleCheck time.Duration
	Refresh   bool

	quietPeriodFlag *pflag.Flag
}

func (a *Flags) AddApplyFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&a.DryRun, "dry-run", false, "show what would be written; write no offsets and no journal, regardless of other flags")
	f.BoolVarP(&a.Yes, "yes", "y", false, "do not ask for confirmation")
	f.StringVar(&a.Journal, "journal", "", "save the previous offsets in this file (default ./mm2doctor-FLOW-TIME.journal, with reverse or rollback in the name for those runs)")
	f.DurationVar(&a.IdleCheck, "quiet-period", apply.DefaultQuietPeriod,
		"watch the offsets this long, to detect consumers that commit without joining the group; "+
			"without this flag, an apply does not watch groups whose members are known to have stopped earlier")
	a.quietPeriodFlag = f.Lookup("quiet-period")
}

// AddRefreshFlag is for the commands that have a plan to refresh, which a rollback has not.
func (a *Flags) AddRefreshFlag(c *cobra.Command) {
	c.Flags().BoolVar(&a.Refresh, "refresh", false,
		"replan groups whose source offsets have changed since the plan was created, instead of refusing them")
}

// idleCheckDuration returns the value for apply.Options, in which 0 is the default, and a negative duration is none.
func (a *Flags) idleCheckDuration() time.Duration {
	switch {
	case a.IdleCheck == 0:
		return -1
	case a.IdleCheck == apply.DefaultQuietPeriod && !a.quietPeriodFlag.Changed:
		return 0
	}
	return a.IdleCheck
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
