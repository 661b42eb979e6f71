package followcmd

import (
	"context"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/follow"
)

// roundsPerConfigurationCheck spaces the requests to Connect and Kubernetes: about half a minute at the default interval.
const roundsPerConfigurationCheck = 8

// startReportingNewFlows logs each flow that is deployed while follow runs. Nothing is written along it, since the
// operator has confirmed only the writes to the targets that were known at the start.
func (o *followOptions) startReportingNewFlows(ctx context.Context, known *session.Session, log *follow.EventLog) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	reopen := o.Reopener()
	var reporting sync.WaitGroup
	reporting.Go(func() {
		defer func() { known.Close() }()
		for session.Sleep(ctx, roundsPerConfigurationCheck*o.Interval) == nil {
			if !known.HasConfigurationChanged(ctx) {
				continue
			}
			changed, err := reopen(ctx)
			if err != nil {
				continue // the file may be half edited; the flows that are followed do not depend on it
			}
			for _, name := range changed.FlowsMissingFrom(known) {
				log.WriteNewFlow(o.Now(), name)
			}
			known.Close()
			known = changed
		}
	})
	return func() { cancel(); reporting.Wait() }
}

// reopenAfter lets the diagnosis beside follow begin with the open session, since a pipe cannot be read again, and then
// keep up with the configuration.
func (o *followOptions) reopenAfter(first *session.Session) func(context.Context) (*session.Session, error) {
	reopen := o.Reopener()
	return func(ctx context.Context) (*session.Session, error) {
		if s := first; s != nil {
			first = nil
			return s, nil
		}
		return reopen(ctx)
	}
}
