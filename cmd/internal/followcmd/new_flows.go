package followcmd

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// roundsPerConfigurationCheck spaces the requests to Connect and Kubernetes: about half a minute at the default interval.
const roundsPerConfigurationCheck = 8

// errStartAgain ends the rounds, so that follow reads its configuration again.
var errStartAgain = errors.New("the filters have changed")

// startReportingNewFlows logs each flow that is deployed while follow runs. Nothing is written along it, since the
// operator has confirmed only the writes to the targets that were known at the start. It also logs a followed flow
// whose filters change, or calls startAgain if the old filters leave it nothing to do.
func (o *followOptions) startReportingNewFlows(
	ctx context.Context, known *session.Session, flows []followedFlow, log *follow.EventLog, startAgain func(),
) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	reopen, followed := o.Reopener(), filtersByFlow{}
	for _, f := range known.Flows() {
		followed[f.Name()] = filtersOf(known, f.Name())
	}
	var reporting task.Group
	reporting.Go(func() {
		defer func() { known.Close() }()
		for session.Sleep(ctx, roundsPerConfigurationCheck*o.Interval) == nil {
			before := known
			if known.HasConfigurationChanged(ctx) {
				changed, err := reopen(ctx)
				if err != nil {
					continue // the file may be half edited; the flows that are followed do not depend on it
				}
				known = changed
			}
			name, isIdle := followed.idleFlow(known, flows)
			if isIdle && o.canWait() {
				log.WriteStartingAgain(o.Now(), name)
				startAgain()
			} else if known != before {
				o.logChanges(log, followed, o.failedOverFlows(flows), before, known)
			}
			if known != before {
				before.Close()
			}
		}
	})
	return func() { cancel(); reporting.Wait() }
}

func (o *followOptions) logChanges(
	log *follow.EventLog, followed filtersByFlow, hasFailedOver map[string]bool, before, changed *session.Session,
) {
	for _, name := range changed.FlowsMissingFrom(before) {
		if isReturnFlow := hasFailedOver[mm2.ParseFlowID(name).Reversed().String()]; isReturnFlow {
			log.WriteStepOfWayBack(o.Now(), name, true)
		} else {
			log.WriteNewFlow(o.Now(), name)
		}
	}
	for name, atStart := range followed {
		_, exists := changed.FindFlow(mm2.ParseFlowID(name))
		switch now := filtersOf(changed, name); {
		case slices.Equal(now, atStart), slices.Equal(now, filtersOf(before, name)):
		case hasFailedOver[name] && exists && slices.Equal(withoutExclusions(now), withoutExclusions(atStart)):
			log.WriteStepOfWayBack(o.Now(), name, false)
		default:
			log.WriteChangedFlow(o.Now(), name, o.Pod.RestartCommand())
		}
	}
}

// failedOverFlows returns the followed flows along which the history has a failover.
func (o *followOptions) failedOverFlows(flows []followedFlow) map[string]bool {
	hasFailedOver := map[string]bool{}
	for _, f := range flows {
		h, _ := o.History.Between(f.from, f.to) // the rounds report a damaged history
		isFailoverAlong := func(e history.Entry) bool { return e.IsFailover() && e.From.Alias == f.from.Alias }
		hasFailedOver[f.name] = slices.ContainsFunc(h.Written, isFailoverAlong)
	}
	return hasFailedOver
}

// withoutExclusions removes the filters that the way back edits.
func withoutExclusions(filters []string) []string {
	return slices.DeleteFunc(slices.Clone(filters), func(setting string) bool {
		key, _, _ := strings.Cut(setting, "=")
		return strings.HasSuffix(key, ".exclude") || strings.HasSuffix(key, ".blacklist")
	})
}

// filtersByFlow has the filters that the followed flows had at the start.
type filtersByFlow map[string][]string

// idleFlow returns a flow that has no group to follow, and whose filters have changed. That happens if follow was started
// while a way back had excluded the groups. It finds none beside a new flow, along which a new start would write.
func (followed filtersByFlow) idleFlow(now *session.Session, flows []followedFlow) (name string, isFound bool) {
	for _, f := range now.Flows() {
		if _, isFollowed := followed[f.Name()]; !isFollowed {
			return "", false
		}
	}
	for _, f := range flows {
		_, exists := now.FindFlow(mm2.ParseFlowID(f.name))
		if exists && f.monitor.HasNoGroups() && !slices.Equal(filtersOf(now, f.name), followed[f.name]) {
			return f.name, true
		}
	}
	return "", false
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
