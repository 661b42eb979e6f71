package planning

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// FollowBudget is the default --read-budget for one round of follow.
const FollowBudget = "auto,30s"

// firstRoundHeldBack is how long --read-rate or a quota may delay a service's first offsets.
const firstRoundHeldBack = 10 * time.Second

// FollowerConfig builds the configuration that the followers of all flows share. An invalid state file is an error, so
// that an unrelated file is never overwritten.
func (o *Options) FollowerConfig(stateFile string) (c follow.Config, saved statefile.Flows, err error) {
	c = follow.Config{Tool: cli.Tool(), Now: o.Now}
	c.FetchOptions.Records = &fetch.RecordStore{Now: o.Now}
	if c.FetchOptions.Budget, err = cmdline.ParseBudget(o.ReadBudget); err != nil {
		return c, nil, err
	}
	if isService := o.ReadLimit.Burst > 0; isService {
		c.FetchOptions.Budget.HeldBack = firstRoundHeldBack
	}
	if stateFile == "" {
		return c, nil, nil
	}
	if saved, err = ReadKeptState(stateFile); err != nil {
		return c, nil, err
	}
	if saved == nil {
		o.Streams.Notef("the state file %s is missing or empty, so a new one is started", stateFile)
	}
	writer, err := statefile.NewWriter(stateFile, saved)
	c.SaveState = writer.Save
	return c, saved, err
}

// ReadKeptState reads the file of --state-out, which need not exist yet.
func ReadKeptState(path string) (statefile.Flows, error) {
	saved, err := readIfWritten(path)
	if err != nil {
		return nil, problem.Usagef("--state-out %s: %v; the file was not changed: specify another file, or remove it", path, err)
	}
	return saved, nil
}

func readIfWritten(path string) (statefile.Flows, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return nil, nil // a pipe or a device holds no earlier state, and reading it would block
	}
	saved, err := operations.ReadStateFile(path)
	if err != nil && !operations.IsStateUnwritten(err) {
		return nil, err
	}
	return saved, nil
}

// SaveState renews in a state file what the plan has read, and keeps the rest. A file that cannot be read is replaced as a whole.
func (o *Options) SaveState(ctx context.Context, m *Result, path string) error {
	saved, err := readIfWritten(path)
	if err != nil {
		o.Streams.Notef("--state-out %s: %v; it is replaced, and what it recorded is lost", path, err)
	}
	s := operations.StateOf(m.Plan, m.Ledgers)
	if i := slices.IndexFunc(saved, func(old *statefile.State) bool { return old.IsBetween(s.SourceID, s.TargetID) }); i >= 0 {
		isGroup, isTopic := flow.NameFilterOf(o.Groups...), flow.NameFilterOf(o.Topics...)
		s.CarryOver(saved[i], func(group, topic string) bool { return isGroup(group) && isTopic(topic) })
	}
	s.Facts = operations.FactsReader(m.Session, mm2.ParseFlowID(s.Flow))(ctx, s.Facts)
	isReplaced := func(old *statefile.State) bool { return old.Flow == s.Flow || old.IsBetween(s.SourceID, s.TargetID) }
	writer, err := statefile.NewWriter(path, slices.DeleteFunc(saved, isReplaced))
	if err != nil {
		return err
	}
	return writer.Save(s)
}

// NewFollower takes one of operations.SessionsByFlow. It returns the follower, which syncs group offsets to the target in
// rounds, and the name of its flow.
func (o *Options) NewFollower(ctx context.Context, s *session.Session, c follow.Config, saved statefile.Flows) (*follow.Follower, string, error) {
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
	// A follower that commits refuses the state of another flow, which may be its own memory under other aliases. But a flow may
	// join the file of the others in its process. Saving alone does no harm, since the file keeps all flows.
	name := planner.Flow.String()
	c.SavedState, c.OppositeState = saved.Pick(name), saved.Find(planner.Flow.Reversed().String())
	isSaved := func(f snapshot.Flow) bool { return saved.Find(f.Name()) != nil }
	if c.IsStateOnly || c.IsOneOfSeveral && slices.ContainsFunc(s.Request.UnselectedFlows, isSaved) {
		c.SavedState = saved.Find(name)
	}
	f, err := planner.NewFollower(ctx, c)
	return f, name, err
}
