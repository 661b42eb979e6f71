package followcmd

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/follow"
)

// roundsPerConfigurationCheck spaces the requests to Connect and Kubernetes: about half a minute at the default interval.
const roundsPerConfigurationCheck = 8

// startReportingNewFlows logs each flow that is deployed while follow runs. Nothing is written along it, since the
// operator has confirmed only the writes to the targets that were known at the start. It also logs a followed flow
// whose filters change.
func (o *followOptions) startReportingNewFlows(ctx context.Context, known *session.Session, log *follow.EventLog) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	reopen, followed := o.Reopener(), map[string][]string{}
	for _, f := range known.Flows() {
		followed[f.Name()] = filtersOf(known, f.Name())
	}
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
			for name, atStart := range followed {
				if now := filtersOf(changed, name); !slices.Equal(now, atStart) && !slices.Equal(now, filtersOf(known, name)) {
					log.WriteChangedFlow(o.Now(), name, o.Pod.RestartCommand())
				}
			}
			known.Close()
			known = changed
		}
	})
	return func() { cancel(); reporting.Wait() }
}

// filtersOf returns the settings that select a flow's topics and groups, or none if the session lacks the flow.
func filtersOf(s *session.Session, flow string) (filters []string) {
	f, _ := s.FindFlow(mm2.ParseFlowID(flow))
	config := f.FileConfig.OrZero()
	for _, e := range slices.Concat(config.Source, config.Checkpoint) {
		if subject, _, _ := strings.Cut(e.Key, "."); subject == "topics" || subject == "groups" {
			filters = append(filters, e.Key+"="+e.Value)
		}
	}
	return filters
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
