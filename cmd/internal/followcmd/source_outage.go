package followcmd

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// sourceOutage offers the failover once each time that the source becomes unreachable.
type sourceOutage struct {
	probe         func(context.Context) error
	offerFailover func()
	isOffered     bool
}

func (o *followOptions) newSourceOutage(s *session.Session, f *follow.Follower, flow string) *sourceOutage {
	source, target := f.Clusters()
	var isPartial bool
	return &sourceOutage{
		probe: func(ctx context.Context) (err error) {
			if _, err := operations.ProbeBrokers(ctx, s, target.Alias); err != nil {
				return nil // there is nothing to fail over to
			}
			isPartial, err = operations.ProbeBrokers(ctx, s, source.Alias)
			return err
		},
		offerFailover: func() { // also with --quiet, which keeps failures
			state := "is unreachable"
			if isPartial {
				state = "has unreachable brokers, which mm2doctor diagnose names"
			}
			o.Streams.Messagef("%s %s. %s", source.Alias, state, o.FailoverAdvice(flow))
		},
	}
}

// afterRound probes the source if follow is unhealthy, because a round also fails for other reasons.
func (o *sourceOutage) afterRound(ctx context.Context, isHealthy bool) {
	if isHealthy {
		o.isOffered = false
		return
	}
	if !o.isOffered && o.probe(ctx) != nil && ctx.Err() == nil {
		o.isOffered = true
		o.offerFailover()
	}
}
