package watchcmd

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/prometheus"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/follow"
)

// stateKeeper keeps the file of watch --state-out up to date. It translates the group offsets at every interval, as the
// follow command does, but commits nothing.
type stateKeeper struct {
	watch    *watchOptions
	planning *planning.Options
	log      *watch.Log

	status  atomic.Pointer[stateStatus]    // nil until the first round has ended
	reading atomic.Pointer[follow.Reading] // nil until a round has succeeded
}

type stateStatus struct {
	flow      string
	isFailing bool
	savedAt   time.Time // zero if the file was never saved
}

func newStateKeeper(o *watchOptions, log *watch.Log) (*stateKeeper, error) {
	k := &stateKeeper{
		watch:    o,
		planning: &planning.Options{CommonOptions: o.CommonOptions, ReadBudget: planning.FollowBudget},
		log:      log,
	}
	if o.ReadBudget != cmdline.DefaultBudget {
		k.planning.ReadBudget = o.ReadBudget
	}
	_, err := k.planning.FollowerConfig(o.State) // fail at startup if the file exists but is not a state file
	return k, err
}

func (k *stateKeeper) open(ctx context.Context) (*session.Session, error) {
	s, err := k.watch.open(ctx)
	if err == nil && len(s.Flows()) > 1 {
		s.Close()
		return nil, problem.Usagef("--state-out keeps the offsets of one flow, and there are %d; add --flow, and run watch once for each", len(s.Flows()))
	}
	return s, err
}

func (k *stateKeeper) run(ctx context.Context, s *session.Session) {
	for ctx.Err() == nil {
		if err := k.runRounds(ctx, s); ctx.Err() == nil {
			k.report(flowNameOf(s), err)
			_ = k.watch.Sleep(ctx, k.watch.Interval) // the loop ends if ctx does
		}
	}
}

// runRounds saves translated offsets at every interval until ctx ends. It returns earlier only if the state file cannot
// be read or the follower cannot be created.
func (k *stateKeeper) runRounds(ctx context.Context, s *session.Session) error {
	config, err := k.planning.FollowerConfig(k.watch.State)
	if err != nil {
		return err
	}
	s = s.Fork() // planning changes a session's flows
	defer s.Close()
	f, _, err := k.planning.NewFollower(ctx, s, config)
	if err != nil {
		return err
	}
	for {
		round := f.SyncOnce(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if round.Err == nil {
			k.reading.Store(new(round.Reading))
		}
		k.report(flowNameOf(s), round.Err)
		if k.watch.Sleep(ctx, max(k.watch.Interval-round.Duration, k.watch.Interval/10)) != nil {
			return nil
		}
	}
}

func flowNameOf(s *session.Session) string {
	if len(s.Flows()) == 0 {
		return ""
	}
	return s.Flows()[0].Name()
}

// report records the result of a round. It logs when rounds begin to fail, and when they succeed again.
func (k *stateKeeper) report(flow string, err error) {
	before, status := k.status.Load(), &stateStatus{flow: flow, isFailing: err != nil}
	if err == nil {
		status.savedAt = k.watch.Now()
	} else if before != nil {
		status.savedAt = before.savedAt
	}
	if k.status.Store(status); before != nil && before.isFailing == status.isFailing {
		return
	}
	message := k.watch.State + " is kept up to date"
	if err != nil {
		message = fmt.Sprintf("%s is not kept up to date: %v; trying again", k.watch.State, err)
	}
	k.log.Write(watch.Event{Time: k.watch.Now(), Kind: "state", Message: message})
}

func (k *stateKeeper) writeMetrics(w io.Writer) {
	status := k.status.Load()
	if status == nil {
		return
	}
	prometheus.Gauge(w, "state_up", "1 if the last round brought the state file up to date.").Add(prometheus.Bool(!status.isFailing), status.flow)
	if reading := k.reading.Load(); reading != nil {
		reading.WriteMetrics(w, status.flow)
	}
	if !status.savedAt.IsZero() {
		gauge := prometheus.Gauge(w, "state_last_success_timestamp_seconds", "When the state file was last brought up to date.")
		gauge.Add(float64(status.savedAt.Unix()), status.flow)
	}
}
