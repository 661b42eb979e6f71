package followcmd

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/follow/journal"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

func runFollow(ctx context.Context, o *followOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	unlock, err := cli.LockState("--state-out", o.State)
	if err != nil {
		return err
	}
	defer unlock()
	o.KnownStateFile = o.State
	config, err := o.FollowerConfig(o.State)
	if err != nil {
		return err
	}
	s, err := o.Connect(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	watched := s.Fork() // before planning changes the session
	f, flow, err := o.NewFollower(ctx, s, config)
	if err != nil {
		return o.OfferFailover(s, err)
	}
	o.Streams.EndProgress()
	monitor := &follow.Monitor{Flow: flow, Interval: o.Interval, Now: o.Now}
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

// serveAndWatch serves follow's metrics if --listen is set. Unless --once is set, it then also diagnoses the session's
// flows in the background, and serves the metrics and the page that the watch command would.
func (o *followOptions) serveAndWatch(ctx context.Context, s *session.Session, monitor *follow.Monitor) (stop func(), err error) {
	server := &watch.Server{WriteOwnMetrics: monitor.WriteMetrics, Health: monitor.Health}
	if o.Listen != "" && !o.Once && len(s.Flows()) > 0 {
		s.Progress, s.Request.Progress = func(string) {}, func(string) {}
		// Offset syncs alone are too coarse to confirm the offsets that follow commits, so the diagnosis compares
		// records. That takes no extra ACLs, because follow must be allowed to read the records anyway.
		d := &diagnosing.Options{CommonOptions: o.CommonOptions, Records: true, ReadBudget: o.ReadBudget}
		server.Watcher = watch.New(watch.Config{
			Interval: watch.DefaultInterval,
			Diagnose: d.WatchedOptions(),
			Now:      o.Now,
			Sleep:    session.Sleep,
			Open:     func(context.Context) (*session.Session, error) { return s, nil },
		})
	}
	stopServing, err := diagnosing.Serve(o.Listen, server, func(addr net.Addr) { o.logf("%s", diagnosing.DescribePaths(server, addr)) })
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
		fmt.Fprintf(o.Streams.Err, format+"\n", args...)
	}
}

// enableWrites asks for confirmation, opens the journal and lets the follower commit offsets on the target.
func (o *followOptions) enableWrites(ctx context.Context, s *session.Session, f *follow.Follower, flow string) (*journal.Journal, error) {
	from, to := f.Clusters()
	if err := o.Confirm(ctx, o.Streams, "This continuously commits offsets", to, s.KubernetesContextOf(to.Alias)); err != nil {
		return nil, err
	}
	target, err := operations.OpenWritableTarget(s, to.Alias)
	if err != nil {
		return nil, err
	}
	cli.IgnoreClosedPipe()
	dir := cmp.Or(o.Journal, "mm2doctor-"+strings.NewReplacer("->", "-", "/", "_", `\`, "_").Replace(flow)+"-follow")
	j, err := journal.OpenForAppend(dir, journal.Header{Tool: cli.Tool(), Flow: flow, From: from, To: to}, o.journalBytes)
	if err != nil {
		return nil, problem.Errorf(problem.WriteRefused, "%s: nothing is written without a journal: %w", codes.JournalUnwritable, err)
	}
	f.EnableCommits(target, j)
	given := o.ConnectionFlags
	if given.Timeout == followTimeout {
		given.Timeout = cli.DefaultTimeout
	}
	since := o.Now().UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano)
	o.logf("to roll back this run: %s", cmdline.ShellLine(slices.Concat([]string{"mm2doctor", "follow", "rollback", dir}, given.ConnectionArgs(), []string{"--to", since})))
	return j, nil
}

// runRounds syncs the group offsets once per --interval. A signal is the normal way to stop it and is not an error.
func (o *followOptions) runRounds(ctx context.Context, s *session.Session, f *follow.Follower, monitor *follow.Monitor) error {
	events := term.NewEscapingWriter(term.NewWorkflowCommandGuard(o.Streams.Out))
	outage := o.newSourceOutage(s, f, monitor.Flow)
	last, err := f.Run(ctx, follow.LoopConfig{
		Interval: o.Interval, Once: o.Once, Monitor: monitor, Clients: s.Clients,
		Log:         &follow.EventLog{Writer: events, JSON: o.Format == "json", Verbose: o.Verbose, Quiet: o.Quiet},
		LogRequired: o.DryRun && (o.Once || o.State == "" && o.Listen == ""),
		Sleep: func(ctx context.Context, d time.Duration) error {
			o.Streams.EndProgress()
			_, isHealthy := monitor.Health()
			outage.afterRound(ctx, isHealthy)
			return o.Sleep(ctx, d)
		},
	})
	if last != nil && !o.Once {
		o.logf("stopped; the committed offsets remain on the target")
	}
	if err == nil && o.Once {
		if last.HasUnmatchedName && !o.Quiet {
			diagnosing.ReportUnknownGroup(ctx, o.Streams, s, o.Groups, o.Reverse)
		}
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
		return exit.With(exit.Partial)
	case r.Err != nil || r.CountGroupsInState(follow.StateReadOrCommitFailed) > 0:
		return exit.With(exit.Incomplete)
	}
	return exit.With(exit.Finding)
}
