package cmd

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/follow/journal"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func runFollow(ctx context.Context, o *followOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	unlock, err := lockState("--state", o.State)
	if err != nil {
		return err
	}
	defer unlock()
	config, err := o.followerConfig(o.State)
	if err != nil {
		return err
	}
	s, err := o.connect(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	watched := s.Fork() // before planning changes the session
	f, flow, err := o.newFollower(ctx, s, config)
	if err != nil {
		return err
	}
	o.streams.EndProgress()
	monitor := &follow.Monitor{Flow: flow, Interval: o.Interval, Now: o.now}
	stop, err := o.serveAndWatch(ctx, watched, monitor)
	if err != nil {
		return err
	}
	defer stop()
	if !o.DryRun {
		j, err := o.enableWrites(ctx, s, f, flow)
		if err != nil {
			return err
		}
		defer j.Close()
	}
	return o.runRounds(ctx, s, f, monitor)
}

// serveAndWatch serves follow's metrics if --listen is set, and beside them those of watch for the session's flows.
func (o *followOptions) serveAndWatch(ctx context.Context, s *session.Session, monitor *follow.Monitor) (stop func(), err error) {
	server := &watch.Server{WriteOwnMetrics: monitor.WriteMetrics, Health: monitor.Health}
	if o.Listen != "" && !o.Once && len(s.Flows()) > 0 {
		s.Progress, s.Request.Progress = func(string) {}, func(string) {}
		// follow's offsets are ahead of what offset syncs can prove, and it has the permission to read the records that do.
		d := &diagnoseOptions{commonOptions: o.commonOptions, Records: true, ReadBudget: o.ReadBudget}
		server.Watcher = watch.New(watch.Config{
			Interval: watch.DefaultInterval,
			Diagnose: d.watchedOptions(),
			Now:      o.now,
			Sleep:    session.Sleep,
			Open:     func(context.Context) (*session.Session, error) { return s, nil },
		})
	}
	stopServing, err := serve(o.Listen, server, func(addr net.Addr) { o.logf("%s", describePaths(server, addr)) })
	if err != nil || server.Watcher == nil {
		return stopServing, err
	}
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		if err := server.Watcher.Run(ctx); err != nil {
			o.logf("the metrics lack lag and findings: %v", err)
		}
	})
	return func() { stopServing(); cancel(); watching.Wait() }, nil
}

func (o *followOptions) logf(format string, args ...any) {
	if !o.Quiet {
		fmt.Fprintf(o.streams.Err, format+"\n", args...)
	}
}

// lockPath returns the lock file for a state file. Symlinks are resolved so that all names of the file share one lock.
func lockPath(path string) string {
	if linked, err := filepath.EvalSymlinks(path); err == nil {
		path = linked
	}
	return path + ".lock"
}

// lockState prevents two processes from writing the same state file. It locks a separate file, because every save replaces the state file.
func lockState(flag, path string) (unlock func(), err error) {
	if info, err := os.Stat(path); path == "" || err == nil && !info.Mode().IsRegular() {
		return func() {}, nil
	}
	f, err := os.OpenFile(lockPath(path), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, problem.Usagef("%s: %v; specify a file in a writable directory", flag, err)
	}
	if disk.Lock(f) != nil {
		f.Close()
		return nil, problem.Errorf(problem.WriteRefused, "another mm2doctor process is using %s; use a different %s for this one", path, flag)
	}
	return func() { f.Close() }, nil
}

// followBudget is the default --read-budget for one round of follow.
const followBudget = "auto,30s"

// followerConfig builds the follower configuration from the flags and the state file. An invalid state file is an error, so that an unrelated file
// is never overwritten.
func (o *planningOptions) followerConfig(stateFile string) (c follow.Config, err error) {
	c = follow.Config{Tool: tool(), Now: o.now}
	if c.FetchOptions.Budget, err = parseBudget(o.ReadBudget); err != nil || stateFile == "" {
		return c, err
	}
	c.SaveState = func(s *statefile.State) error { return disk.WriteAtomic(stateFile, s.Write) }
	if info, err := os.Stat(stateFile); err != nil || info.Size() == 0 {
		return c, nil
	}
	file, err := os.Open(stateFile)
	if err == nil {
		defer file.Close()
		c.SavedState, err = statefile.Read(file)
	}
	if err != nil {
		return c, problem.Usagef("--state %s: %v; the file was not changed: specify another file, or remove it", stateFile, err)
	}
	return c, nil
}

func (o *planningOptions) newFollower(ctx context.Context, s *session.Session, c follow.Config) (*follow.Follower, string, error) {
	if !s.IsLive() {
		return nil, "", problem.Usagef("follow needs live clusters, but the input is a snapshot; specify the configuration, or --source and --target")
	}
	planner, err := operations.NewPlanner(ctx, s, o.plannerOptions(c.FetchOptions.Budget, nil))
	if err != nil {
		return nil, "", err
	}
	if c.Selection, err = o.planSelection(); err != nil {
		return nil, "", err
	}
	f, err := planner.NewFollower(ctx, c)
	return f, planner.Flow.String(), err
}

// enableWrites asks for confirmation, opens the journal and lets the follower commit offsets on the target.
func (o *followOptions) enableWrites(ctx context.Context, s *session.Session, f *follow.Follower, flow string) (*journal.Journal, error) {
	from, to := f.Clusters()
	if err := o.confirm(ctx, o.streams, "This continuously commits offsets", to, s.KubernetesContextOf(to.Alias)); err != nil {
		return nil, err
	}
	target, err := operations.OpenWritableTarget(s, to.Alias)
	if err != nil {
		return nil, err
	}
	ignoreClosedPipe()
	dir := cmp.Or(o.Journal, "mm2doctor-"+strings.NewReplacer("->", "-", "/", "_", `\`, "_").Replace(flow)+"-follow")
	j, err := journal.OpenForAppend(dir, journal.Header{Tool: tool(), Flow: flow, From: from, To: to}, o.journalBytes)
	if err != nil {
		return nil, problem.Errorf(problem.WriteRefused, "%s: nothing is written without a journal: %w", codes.JournalUnwritable, err)
	}
	f.EnableCommits(target, j)
	given := o.connectionFlags
	if given.Timeout == followTimeout {
		given.Timeout = defaultTimeout
	}
	since := o.now().UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano)
	o.logf("to roll back this run: %s", shellLine(slices.Concat([]string{"mm2doctor", "follow", "rollback", dir}, given.connectionArgs(), []string{"--to", since})))
	return j, nil
}

// runRounds syncs the group offsets once per --interval. A signal is the normal way to stop it and is not an error.
func (o *followOptions) runRounds(ctx context.Context, s *session.Session, f *follow.Follower, monitor *follow.Monitor) error {
	events := term.NewEscapingWriter(term.NewWorkflowCommandGuard(o.streams.Out))
	last, err := f.Run(ctx, follow.LoopConfig{
		Interval: o.Interval, Once: o.Once, Monitor: monitor, Clients: s.Clients,
		Log:         &follow.EventLog{Writer: events, JSON: o.Format == "json", Verbose: o.Verbose, Quiet: o.Quiet},
		LogRequired: o.DryRun && (o.Once || o.State == "" && o.Listen == ""),
		Sleep: func(ctx context.Context, d time.Duration) error {
			o.streams.EndProgress()
			return o.sleep(ctx, d)
		},
	})
	if last != nil && !o.Once {
		o.logf("stopped; the committed offsets remain on the target")
	}
	if err == nil && o.Once {
		return onceExitError(last)
	}
	return err
}

// onceExitError returns the exit status of follow --once. The exit codes mean the same as for the translate command.
func onceExitError(r *follow.Report) error {
	well := r.HealthyCount() + r.CountGroupsInState(follow.StateCommitPending)
	allWell := well == len(r.Groups) && well > 0
	switch {
	case r.Err == nil && allWell && !r.HasUnmatchedName:
		return nil
	case !r.DryRun && len(r.Changes) > 0:
		return exitWith(exitPartial)
	case r.Err != nil || r.CountGroupsInState(follow.StateReadOrCommitFailed) > 0:
		return exitWith(exitIncomplete)
	}
	return exitWith(exitFinding)
}
