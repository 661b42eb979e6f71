package followcmd

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/follow"
)

// sourceOutage offers the failover once each time that the source becomes unreachable.
type sourceOutage struct {
	probe         func(context.Context) error
	offerFailover func()
	isOffered     bool
}

func (o *followOptions) newSourceOutage(s *session.Session, f *follow.Follower, flow string) *sourceOutage {
	source, _ := f.Clusters()
	return &sourceOutage{
		probe: func(ctx context.Context) (err error) {
			for _, c := range s.Request.Clusters {
				if c.Alias == source.Alias && c.Client != nil {
					_, err = c.Client.Metadata(ctx, []string{})
				}
			}
			return err
		},
		offerFailover: func() { // also with --quiet, which keeps failures
			fmt.Fprintf(o.Streams.Err, "%s is unreachable. %s\n", source.Alias, o.FailoverAdvice(flow))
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
