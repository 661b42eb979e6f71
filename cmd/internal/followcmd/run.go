package followcmd

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/follow/journal"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// followedFlow is one flow of the process. Each has its own rounds, so that a lost cluster delays no other flow.
type followedFlow struct {
	name     string
	from, to plan.Cluster
	session  *session.Session
	follower *follow.Follower
	monitor  *follow.Monitor
}

func runFollow(ctx context.Context, o *followOptions) error {
	o.events = output.OpenStream(ctx, term.NewEscapingWriter(term.NewWorkflowCommandGuard(o.Streams.Out)), o.Format == "json")
	if err := o.validate(); err != nil {
		return err
	}
	unlock, err := cli.LockState("--state-out", o.State)
	if err != nil {
		return err
	}
	defer unlock()
	o.KnownStateFile = o.State
	for given := o.Options; ; o.Options = given {
		if err := o.followAsConfigured(ctx); !errors.Is(err, errStartAgain) {
			return err
		}
	}
}

// followAsConfigured reads the state file and the configuration, and follows the flows until it is stopped.
func (o *followOptions) followAsConfigured(ctx context.Context) error {
	config, saved, err := o.FollowerConfig(o.State)
	if err != nil {
		return err
	}
	turns := turnTaker{history: o.History, isDryRun: o.DryRun}
	if isPreview := o.DryRun && o.State == ""; !isPreview && !o.Once {
		unregister, isRegistered := o.RegisterService("follow", o.State)
		defer unregister()
		turns.isRegistered = isRegistered
	}
	config.Origins, config.TakeTurn = &follow.Origins{}, turns.take
	config.NeedsPreview = o.Asks()
	opened, err := o.openWhenReachable(ctx, flowOpener{config, saved})
	if opened == nil {
		return err
	}
	defer opened.close()
	s, flows := opened.session, opened.flows
	for i := range flows {
		flows[i].monitor = &follow.Monitor{Flow: flows[i].name, Interval: o.Interval, Now: o.Now, HeldBack: o.Pacers.Waited}
		flows[i].follower.ConnectRuns(o.otherRuns(flows[i], len(flows) > 1))
		if saved.Find(flows[i].name) == nil {
			o.recallOrigins(config.Origins, flows[i], len(flows) > 1)
		}
	}
	o.Streams.EndProgress()
	stop, err := o.serveAndWatch(ctx, s.Fork(), flows)
	if err != nil {
		return err
	}
	defer stop()
	if !o.DryRun {
		for _, f := range flows {
			j, err := o.enableWrites(ctx, f, o.journalDir(f.name, len(flows) > 1))
			if err != nil {
				return err
			}
			defer j.Close()
		}
	}
	return o.runFlows(ctx, s.Fork(), flows)
}

// serveAndWatch serves follow's metrics if --listen is set. Unless --once is set, it then also diagnoses the session's
// flows in the background, and serves the metrics and the page that the watch command would.
func (o *followOptions) serveAndWatch(ctx context.Context, s *session.Session, flows []followedFlow) (stop func(), err error) {
	var monitors follow.Monitors
	for _, f := range flows {
		monitors = append(monitors, f.monitor)
	}
	server := &watch.Server{WriteOwnMetrics: monitors.WriteMetrics, Health: monitors.Health, Pacers: o.Pacers}
	if o.Listen != "" && !o.Once && len(s.Flows()) > 0 {
		s.Progress, s.Request.Progress = func(string) {}, func(string) {}
		// Offset syncs alone are too coarse to confirm the offsets that follow commits, so the diagnosis compares
		// records. That takes no extra ACLs, because follow must be allowed to read the records anyway.
		d := &diagnosing.Options{CommonOptions: o.CommonOptions, Records: true, ReadBudget: o.ReadBudget, Followed: o.shareTranslations(flows)}
		diagnosis := d.WatchedOptions()
		if o.State != "" {
			diagnosis = diagnosing.AwaitingState(diagnosis, &o.rounds)
		}
		server.Watcher = watch.New(watch.Config{
			Interval: watch.DefaultInterval,
			Diagnose: diagnosis,
			HeldBack: o.Pacers.Waited,
			Now:      o.Now,
			Sleep:    session.Sleep,
			Open:     o.reopenAfter(s),
		})
	}
	stopServing, err := diagnosing.Serve(o.Listen, server, func(addr net.Addr) { o.logf("%s", diagnosing.DescribePaths(server, addr)) })
	if err != nil || server.Watcher == nil {
		return stopServing, err
	}
	ctx, cancel := context.WithCancel(ctx)
	var watching task.Group
	watching.Go(func() {
		o.awaitRounds(ctx, flows)
		var err error
		if bug := task.Catch(func() { err = server.Watcher.Run(ctx) }); bug != nil {
			err = bug
		}
		if err != nil {
			o.logf("the metrics lack lag and findings: %v", err)
		}
	})
	return func() { stopServing(); cancel(); watching.Wait() }, nil
}

// shareTranslations spares the diagnosis the searches that the followers have made. Its snapshot may have newer commits
// than their last round, so the result waits for one more.
func (o *followOptions) shareTranslations(flows []followedFlow) func(context.Context, string) *follow.Shared {
	shared := map[string]*follow.Shared{}
	for _, f := range flows {
		shared[f.name] = f.follower.Share()
	}
	return func(ctx context.Context, flow string) *follow.Shared {
		if shared[flow] != nil {
			ctx, cancel := context.WithTimeout(ctx, diagnosing.MaxRoundWait)
			defer cancel()
			o.rounds.Await(ctx, flow)
		}
		return shared[flow]
	}
}

// awaitRounds keeps the first diagnosis from reporting the offsets that follow is about to write as missing.
func (o *followOptions) awaitRounds(ctx context.Context, flows []followedFlow) {
	ctx, cancel := context.WithTimeout(ctx, diagnosing.MaxRoundWait)
	defer cancel()
	for _, f := range flows {
		o.rounds.Await(ctx, f.name)
	}
}

// journalDir gives each flow its own journal, since a rollback writes to one cluster.
func (o *followOptions) journalDir(flow string, isOneOfSeveral bool) string {
	name := strings.NewReplacer("->", "-", "/", "_", `\`, "_").Replace(flow)
	if o.Journal != "" && isOneOfSeveral {
		return filepath.Join(o.Journal, name)
	}
	return cmp.Or(o.Journal, "mm2doctor-"+name+"-follow")
}

// recallOrigins lets the opposite flow's journal stand in for a state file.
func (o *followOptions) recallOrigins(origins *follow.Origins, f followedFlow, isOneOfSeveral bool) {
	if hasOnlyOwnJournal := o.Journal != "" && !isOneOfSeveral; hasOnlyOwnJournal {
		return
	}
	from, to := f.follower.Clusters()
	opposite := mm2.ParseFlowID(f.name).Reversed().String()
	groups, err := journal.RecentGroups(o.journalDir(opposite, isOneOfSeveral), to, from)
	if err != nil {
		o.Streams.Notef("not all groups that were followed along %s are known: %v", opposite, err)
	}
	for _, group := range groups {
		origins.Add(to, from, group)
	}
}

func (o *followOptions) logf(format string, args ...any) {
	if !o.Quiet {
		o.Streams.Messagef(format, args...)
	}
}

// enableWrites asks for confirmation, opens the journal and lets the follower commit offsets on the target.
func (o *followOptions) enableWrites(ctx context.Context, flow followedFlow, dir string) (*journal.Journal, error) {
	s, f := flow.session, flow.follower
	from, to := f.Clusters()
	question := "This keeps writing offsets"
	if o.Once {
		question = "This writes offsets once"
	}
	if o.Asks() {
		o.printPreview(flow.name, f.Preview())
	}
	if err := o.Confirm(ctx, o.Streams, question, to, s.KubernetesContextOf(to.Alias)); err != nil {
		return nil, err
	}
	target, err := operations.OpenWritableTarget(s, to.Alias)
	if err != nil {
		return nil, err
	}
	cli.IgnoreClosedPipe()
	j, err := journal.OpenForAppend(dir, journal.Header{Tool: cli.Tool(), Flow: flow.name, From: from, To: to}, o.journalBytes)
	if err != nil {
		return nil, problem.Errorf(problem.WriteRefused, "%s: nothing is written without a journal: %w", codes.JournalUnwritable, err)
	}
	f.EnableCommits(target, j)
	given := o.connectionForOneRun(flow.name)
	since := o.Now().UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano)
	o.logf("to roll back this run: %s", cmdline.ShellLine(slices.Concat([]string{"mm2doctor", "follow", "rollback", dir}, given.ConnectionArgs(), []string{"--to", since})))
	return j, nil
}

// runFlows syncs the group offsets once per --interval. A signal is the normal way to stop it and is not an error.
func (o *followOptions) runFlows(ctx context.Context, s *session.Session, flows []followedFlow) error {
	events := &lockedWriter{out: o.events}
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	if !o.Once {
		stop := o.startReportingNewFlows(ctx, s, flows, o.newEventLog(events), func() { end(errStartAgain) })
		defer stop()
	}
	reports, errs := make([]*follow.Report, len(flows)), make([]error, len(flows))
	running := task.NewServiceGroup(func() { end(nil) })
	for i, f := range flows {
		log := o.newEventLog(events, f.follower.Preview().Notes...)
		log.NamesFlow = len(flows) > 1
		running.Go(func() { reports[i], errs[i] = o.runRounds(ctx, f, log) })
		if o.Once {
			running.Wait() // keeps each flow's lines together
		}
	}
	running.Wait()
	if cause := context.Cause(ctx); errors.Is(cause, errStartAgain) {
		return cmp.Or(cmp.Or(errs...), cause)
	}
	if !o.Once && !slices.Contains(reports, nil) {
		if o.Streams.ErrScreen().TTY {
			o.logf("") // ends the line with the echo of Ctrl+C
		}
		o.logf("stopped; the committed offsets remain on the target")
	}
	if err := cmp.Or(errs...); err != nil || !o.Once {
		return err
	}
	o.events.Verdict = follow.Verdict(reports)
	return onceExitError(combineReports(reports))
}

func (o *followOptions) runRounds(ctx context.Context, f followedFlow, log *follow.EventLog) (*follow.Report, error) {
	outage := o.newSourceOutage(f.session, f.follower, f.name)
	return f.follower.Run(ctx, follow.LoopConfig{
		Interval: o.Interval, Once: o.Once, Monitor: f.monitor, Clients: f.session.Clients, Log: log,
		LogRequired: o.DryRun && (o.Once || o.State == "" && o.Listen == ""),
		OnUnmatchedName: func() {
			if !o.Quiet {
				diagnosing.ReportUnknownGroup(ctx, o.Streams, f.session, o.Groups, o.Reverse)
			}
		},
		Sleep: func(ctx context.Context, d time.Duration) error {
			o.Streams.EndProgress()
			_, isHealthy := f.monitor.Health()
			outage.afterRound(ctx, isHealthy)
			return o.rounds.Pause(ctx, f.name, d, o.Sleep)
		},
	})
}

type lockedWriter struct {
	mu  sync.Mutex
	out io.Writer
}

func (w *lockedWriter) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.out.Write(line)
}

// combineReports returns what decides the exit code. A --group or --topic need not match in every flow.
func combineReports(reports []*follow.Report) *follow.Report {
	all := &follow.Report{DryRun: reports[0].DryRun, HasUnmatchedName: true}
	for _, r := range reports {
		all.Groups, all.Changes = append(all.Groups, r.Groups...), append(all.Changes, r.Changes...)
		all.GroupsOfTarget, all.LoopingTopics = all.GroupsOfTarget+r.GroupsOfTarget, append(all.LoopingTopics, r.LoopingTopics...)
		all.IgnoredGroups = append(all.IgnoredGroups, r.IgnoredGroups...)
		all.Err, all.HasUnmatchedName = cmp.Or(all.Err, r.Err), all.HasUnmatchedName && r.HasUnmatchedName
	}
	return all
}

// onceExitError returns the exit status of follow --once. The exit codes mean the same as for the translate command.
func onceExitError(r *follow.Report) error {
	well := r.HealthyCount() + r.CountGroupsInState(follow.StateCommitPending)
	allWell := well == len(r.Groups) && well+r.GroupsOfTarget+len(r.IgnoredGroups) > 0 && len(r.LoopingTopics) == 0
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
