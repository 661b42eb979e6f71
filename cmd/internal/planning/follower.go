package planning

import (
	"context"
	"os"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// FollowBudget is the default --read-budget for one round of follow.
const FollowBudget = "auto,30s"

// FollowerConfig builds the follower configuration from the flags and the state file. An invalid state file is an error, so that an unrelated file
// is never overwritten.
func (o *Options) FollowerConfig(stateFile string) (c follow.Config, err error) {
	c = follow.Config{Tool: cli.Tool(), Now: o.Now}
	if c.FetchOptions.Budget, err = cmdline.ParseBudget(o.ReadBudget); err != nil || stateFile == "" {
		return c, err
	}
	c.SaveState = func(s *statefile.State) error { return disk.WriteAtomic(stateFile, s.Write) }
	if info, err := os.Stat(stateFile); err != nil || info.Size() == 0 {
		return c, nil
	}
	if c.SavedState, err = readStateFile(stateFile); err != nil {
		return c, problem.Usagef("--state-out %s: %v; the file was not changed: specify another file, or remove it", stateFile, err)
	}
	return c, nil
}

// NewFollower returns the follower, which syncs group offsets to the target in rounds, and the name of its flow.
func (o *Options) NewFollower(ctx context.Context, s *session.Session, c follow.Config) (*follow.Follower, string, error) {
	if !s.IsLive() {
		return nil, "", problem.Usagef("follow needs live clusters, but the input is a snapshot; specify the configuration, or --source and --target")
	}
	planner, err := operations.NewPlanner(ctx, s, o.PlannerOptions(c.FetchOptions.Budget, nil))
	if err != nil {
		return nil, "", err
	}
	if c.Selection, err = o.planSelection(); err != nil {
		return nil, "", err
	}
	f, err := planner.NewFollower(ctx, c)
	return f, planner.Flow.String(), err
}
