package apply

import (
	"cmp"
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// DefaultQuietPeriod is twice the default of a consumer's auto.commit.interval.ms.
const DefaultQuietPeriod = 10 * time.Second

// Options configures applying, resuming, rolling back and verifying a plan. The zero value has safe defaults.
type Options struct {
	Tool finding.ToolInfo
	// DryRun stops after the checks, without writing to the target or the journal.
	DryRun bool
	// IdleCheckDuration is how long the groups are watched, to check that nobody commits for them. 0 means DefaultQuietPeriod;
	// negative means not at all.
	IdleCheckDuration time.Duration
	// PlanReadAt, if not zero, is when this process read the offsets in the plan, by Now. The time since then counts for up
	// to half of IdleCheckDuration.
	PlanReadAt time.Time
	// AreQuiet, if not nil, may save the watch. It reports whether no consumer of these target groups is known to have committed
	// during the last DefaultQuietPeriod, or could have started unseen.
	AreQuiet   func(ctx context.Context, targetGroups []string) bool
	MaxPlanAge time.Duration // 0 means plan.MaxAge
	// Parallel is the number of groups committed concurrently. 0 derives it from the number of groups. Journal order is unaffected.
	Parallel int
	// BatchSize is how many groups are read, journaled and committed together. 0 means 50. An all-or-nothing plan is a single batch.
	BatchSize int
	// ExplainMM2Commit is called if a group's target offset has changed in a way that the plan did not predict. It returns an explanation
	// if MirrorMaker 2 made that commit after the plan was created, and "" otherwise.
	ExplainMM2Commit func(targetGroup string, row plan.Row, now plan.CommittedOffset) string
	// SourceLost means that the source was lost after the plan was made. Its offsets are then not checked again, and the Outcome says so.
	SourceLost bool
	// Replan replans the given source groups, whose offsets changed after the plan was made. If it is nil, they are refused.
	Replan func(ctx context.Context, groups []string) ([]plan.Group, error)
	// FollowUpCommands returns the resume and rollback command lines shown in the outcome. If it is nil, they have no connection flags.
	FollowUpCommands func(journal string) (resume, rollback string)
	// ReadContext, if not nil, is used for the reads before the first write, so that canceling it never interrupts a write.
	ReadContext context.Context
	Progress    func(string)

	Now   func() time.Time
	Sleep func(ctx context.Context, d time.Duration) error
}

func (o *Options) setDefaults() {
	o.IdleCheckDuration = cmp.Or(o.IdleCheckDuration, DefaultQuietPeriod)
	if o.BatchSize <= 0 {
		o.BatchSize = 50
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Sleep == nil {
		o.Sleep = func(ctx context.Context, d time.Duration) error {
			t := time.NewTimer(d)
			defer t.Stop()
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-t.C:
				return nil
			}
		}
	}
	if o.FollowUpCommands == nil {
		o.FollowUpCommands = func(journal string) (string, string) {
			return "mm2doctor translate apply --resume " + finding.ShellQuote(journal), "mm2doctor translate rollback " + finding.ShellQuote(journal)
		}
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
}

// parallelism returns how many groups to commit concurrently. Small plans get few, as each concurrent commit needs a connection and login.
func (o *Options) parallelism(groups int) int {
	const groupsEach, most = 20, 25
	if o.Parallel > 0 {
		return o.Parallel
	}
	return min(1+groups/groupsEach, most)
}

func (o *Options) timestamp() string { return o.Now().UTC().Format(time.RFC3339Nano) }
