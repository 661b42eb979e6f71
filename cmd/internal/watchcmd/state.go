package watchcmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/prometheus"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// stateKeeper keeps the file of watch --state-out up to date. It translates the group offsets at every interval, as the
// follow command does, but commits nothing. Each flow has its own rounds, so that a lost cluster delays no other flow.
type stateKeeper struct {
	watch    *watchOptions
	planning *planning.Options
	config   follow.Config
	log      *watch.Log
	rounds   watch.Rounds

	mu       sync.Mutex
	statuses map[string]stateStatus    // by flow, once its first round has ended
	readings map[string]follow.Reading // by flow, once a round has succeeded
	shared   map[string]*follow.Shared // by flow, with --records
}

type stateStatus struct {
	failure error     // nil if the last round has brought the file up to date
	savedAt time.Time // the time of its oldest offset; zero if the flow was never saved
}

func newStateKeeper(o *watchOptions, log *watch.Log) (k *stateKeeper, err error) {
	k = &stateKeeper{
		watch:    o,
		planning: &planning.Options{CommonOptions: o.CommonOptions, ReadBudget: planning.FollowBudget},
		log:      log,
		statuses: map[string]stateStatus{},
		readings: map[string]follow.Reading{},
		shared:   map[string]*follow.Shared{},
	}
	if o.ReadBudget != cmdline.DefaultBudget {
		k.planning.ReadBudget = o.ReadBudget
	}
	k.config, _, err = k.planning.FollowerConfig(o.State)
	k.config.IsStateOnly = true
	return k, err
}

func (k *stateKeeper) run(ctx context.Context, all *session.Session) {
	sessions := operations.SessionsByFlow(all)
	k.config.IsOneOfSeveral = len(sessions) > 1
	k.forgetRemovedFlows(sessions)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	flows := task.NewServiceGroup(cancel)
	for _, s := range sessions {
		flows.Go(func() {
			defer s.Close()
			for name := cli.OnlyFlowName(s); ctx.Err() == nil; {
				if err := k.runRounds(ctx, s); ctx.Err() == nil {
					k.report(name, &follow.Report{Err: err})
					_ = k.rounds.Pause(ctx, name, k.watch.Interval, k.watch.Sleep) // the loop ends if ctx does
				}
			}
		})
	}
	flows.Wait()
}

func (k *stateKeeper) forgetRemovedFlows(sessions []*session.Session) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for name := range k.statuses {
		if !slices.ContainsFunc(sessions, func(s *session.Session) bool { return cli.OnlyFlowName(s) == name }) {
			delete(k.statuses, name)
			delete(k.readings, name)
			delete(k.shared, name)
		}
	}
}

// runRounds saves a flow's translated offsets at every interval until ctx ends. It returns earlier only if the state file
// cannot be read or the follower cannot be created.
func (k *stateKeeper) runRounds(ctx context.Context, s *session.Session) error {
	saved, err := planning.ReadKeptState(k.watch.State)
	if err != nil {
		return err
	}
	s = s.Fork() // planning changes a session's flows
	defer s.Close()
	f, name, err := k.planning.NewFollower(ctx, s, k.config, saved)
	if err != nil {
		return err
	}
	if k.watch.Records {
		k.mu.Lock()
		k.shared[name] = f.Share()
		k.mu.Unlock()
	}
	for {
		round := f.SyncOnce(ctx)
		if ctx.Err() != nil {
			return nil
		}
		k.report(name, round)
		pause := max(k.watch.Interval-round.Duration, k.watch.Interval/10)
		if k.rounds.WasAwaited(name) {
			pause += k.watch.Interval / 2 // the next diagnosis will probably ask too, and a round just before it would be wasted
		}
		if k.rounds.Pause(ctx, name, pause, k.watch.Sleep) != nil {
			return nil
		}
	}
}

// translationsOf spares the diagnosis the searches of the rounds. Its snapshot may have newer commits than the last one, so
// this waits for one more.
func (k *stateKeeper) translationsOf(ctx context.Context, flow string) *follow.Shared {
	ctx, cancel := context.WithTimeout(ctx, diagnosing.MaxRoundWait)
	defer cancel()
	k.rounds.Await(ctx, flow)
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.shared[flow]
}

// report records the result of a round. It logs when rounds begin to fail, and when they succeed again.
func (k *stateKeeper) report(flow string, round *follow.Report) {
	k.mu.Lock()
	defer k.mu.Unlock()
	before, wasReported := k.statuses[flow]
	err := round.Err
	if ageMs := round.StateAge.Milliseconds(); err == nil && ageMs > offsetbounds.FreshStateMs {
		err = fmt.Errorf("some of its offsets were last confirmed on the source %s ago", finding.FormatAge(ageMs))
	}
	status := stateStatus{failure: err, savedAt: before.savedAt}
	if round.Err == nil {
		status.savedAt, k.readings[flow] = k.watch.Now().Add(-round.StateAge), round.Reading
	}
	delete(k.statuses, "") // a failure from before the flow was found
	if k.statuses[flow] = status; wasReported && (before.failure == nil) == (err == nil) {
		return
	}
	message := k.watch.State + " is kept up to date"
	if err != nil {
		message = fmt.Sprintf("%s is not kept up to date: %v; trying again", k.watch.State, err)
	}
	k.log.Write(watch.Event{Time: k.watch.Now(), Kind: "state", Flow: flow, Message: message})
}

// withFailures returns opts for a diagnosis that is not healthy while the offsets of a readable flow are not saved.
func (k *stateKeeper) withFailures(opts diagnose.Options) diagnose.Options {
	addStored := opts.AddStoredProofs
	opts.AddStoredProofs = func(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
		if err := addStored(ctx, s, snap); err != nil {
			return err
		}
		for _, f := range snap.Flows {
			isAnswering := func(alias string) bool { return flow.ClusterByAlias(snap, alias).ConnectionFailure == nil }
			if !isAnswering(f.Source) || !isAnswering(f.Target) { // the diagnosis reports that itself
				continue
			}
			if err := k.failureOf(ctx, f.Name()); err != nil {
				why := fmt.Sprintf("the offsets of %s are not saved in %s: %s", f.Name(), k.watch.State, secret.MaskLogins(err.Error()))
				snap.SetUnreadState(&snapshot.UnreadState{Why: why, Exists: true, IsUnsaved: true})
				break
			}
		}
		return nil
	}
	return opts
}

// failureOf returns why a flow's last round has not saved it, or nil. It first waits for one more round if there was none, or if
// the last has failed, since a cluster may have returned meanwhile.
func (k *stateKeeper) failureOf(ctx context.Context, name string) error {
	last := func() (stateStatus, bool) {
		k.mu.Lock()
		defer k.mu.Unlock()
		status, isReported := k.statuses[name]
		return status, isReported
	}
	status, isReported := last()
	if !isReported || status.failure != nil {
		ctx, cancel := context.WithTimeout(ctx, diagnosing.MaxRoundWait)
		defer cancel()
		k.rounds.Await(ctx, name)
		status, _ = last()
	}
	return status.failure
}

func (k *stateKeeper) writeMetrics(w io.Writer) {
	k.mu.Lock()
	statuses, readings := maps.Clone(k.statuses), maps.Clone(k.readings)
	k.mu.Unlock()
	flows := slices.Sorted(maps.Keys(statuses))
	up := prometheus.Gauge(w, "state_up", "1 if the last round brought the state file up to date.")
	for _, flow := range flows {
		up.Add(prometheus.Bool(statuses[flow].failure == nil), flow)
	}
	follow.WriteReadingMetrics(w, readings)
	saved := prometheus.Gauge(w, "state_last_success_timestamp_seconds", "When all offsets in the state file were last up to date.")
	for _, flow := range flows {
		if at := statuses[flow].savedAt; !at.IsZero() {
			saved.Add(float64(at.Unix()), flow)
		}
	}
}
