package cmd

import (
	"context"
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/session"
)

// stateKeeper returns the two functions of a watch.Config with which watch --state keeps its file: it runs the rounds of follow without
// their writes.
func (o *watchOptions) stateKeeper(log *watch.Log) (
	open func(context.Context) (*session.Session, error), beside func(context.Context, *session.Session), err error) {
	f := &followOptions{State: o.State}
	f.commonOptions, f.ReadBudget = o.commonOptions, followBudget
	if _, err := f.config(); err != nil { // refuse a foreign file at once
		return nil, nil, err
	}
	open = func(ctx context.Context) (*session.Session, error) {
		s, err := o.connect(ctx)
		if err == nil && len(s.Flows()) > 1 {
			s.Close()
			return nil, usageError("--state keeps the offsets of one flow, and there are %d; add --flow, and run watch once for each", len(s.Flows()))
		}
		return s, err
	}
	last := ""
	report := func(message string) {
		if message != last {
			log.Write(watch.Event{Time: o.now(), Kind: "state", Message: message})
		}
		last = message
	}
	beside = func(ctx context.Context, s *session.Session) {
		for ctx.Err() == nil {
			if err := f.keepState(ctx, s, o.Interval, report); ctx.Err() == nil {
				report(fmt.Sprintf("%s is not kept up to date: %v; trying again", o.State, err))
				_ = o.sleep(ctx, o.Interval) // the loop ends if ctx does
			}
		}
	}
	return open, beside, nil
}

// keepState saves translated offsets at every interval until ctx ends. It returns early only if it cannot begin.
func (o *followOptions) keepState(ctx context.Context, s *session.Session, interval time.Duration, report func(string)) error {
	config, err := o.config()
	if err != nil {
		return err
	}
	s = s.Fork() // planning changes a session's flows
	defer s.Close()
	f, _, err := o.newFollower(ctx, s, config)
	if err != nil {
		return err
	}
	for {
		round := f.SyncOnce(ctx)
		switch {
		case ctx.Err() != nil:
		case round.Err != nil:
			report(fmt.Sprintf("%s keeps its last offsets: %v", o.State, round.Err))
		default:
			report(o.State + " is kept up to date")
		}
		if o.sleep(ctx, max(interval-round.Duration, interval/10)) != nil {
			return nil
		}
	}
}
