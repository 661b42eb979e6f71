package lint

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// findSwitchedOffSource reports a flow of Connect or Strimzi whose source connector is defined, but does not run.
func findSwitchedOffSource(f *flow) problems {
	if f.setup.mode == mm2.ModeDedicated || !f.hasSourceConnector() || f.purpose().MayBeLeft() {
		return nil
	}
	if f.isSourceDisabled() {
		return problems{disabledSource{flow: f, isAnotherRunning: slices.ContainsFunc(f.setup.flows, (*flow).runsSourceConnector)}}
	}
	if at, isZero := f.setup.zeroReplicas(); isZero {
		return problems{noWorkers{flow: f, at: at}}
	}
	if state, isHalted := f.haltedState(conf.SourceConnector); isHalted && findHaltedConnector(f) == nil {
		return problems{haltedSource{state}}
	}
	return nil
}

func (f *flow) isSourceDisabled() bool {
	enabled := f.enabledSetting()
	return enabled.isGiven() && enabled.isOff()
}

func (f *flow) runsSourceConnector() bool {
	_, hasNoWorkers := f.setup.zeroReplicas()
	return f.runs() && f.hasSourceConnector() && f.isSourceRunning() && !f.isSourceDisabled() && !hasNoWorkers
}

// zeroReplicas returns where a Strimzi resource is scaled to zero, if it is.
func (s *setup) zeroReplicas() (at location, isZero bool) {
	replicas := s.spec().Field("replicas")
	if replicas == nil || replicas.Value.ScalarText() != "0" {
		return location{}, false
	}
	return s.fieldLocation(replicas, "spec.replicas"), true
}

type disabledSource struct {
	flow             *flow
	isAnotherRunning bool
}

func (p disabledSource) describe() draft {
	f, enabled := p.flow, p.flow.enabledSetting()
	d := draft{
		slug:        slugs.FlowNotEnabled,
		severity:    finding.Warning,
		at:          enabled.location(),
		flow:        f.Name(),
		about:       "enabled",
		cause:       " is false, so the source connector starts no tasks.",
		consequence: "Nothing is replicated for " + f.Name() + ".",
		fixes:       f.setup.textOnlyFix("To replicate, set enabled to true or remove it."),
	}
	if p.isAnotherRunning {
		d.severity = finding.Info
	}
	return d
}

// noWorkers is reported once for a resource, since all its flows share the line.
type noWorkers struct {
	flow *flow
	at   location
}

func (p noWorkers) describe() draft {
	return draft{
		slug:        slugs.FlowNotEnabled,
		severity:    finding.Info,
		at:          p.at,
		flow:        p.flow.Name(),
		cause:       "With 0 replicas, the resource has no worker to run its connectors.",
		consequence: "Nothing is replicated.",
		fixes:       p.flow.setup.textOnlyFix("To replicate, set replicas to 1 or more."),
	}
}

type haltedSource struct{ state setting }

func (p haltedSource) describe() draft {
	f := p.state.flow
	return draft{
		slug:        slugs.FlowNotEnabled,
		severity:    finding.Info,
		at:          p.state.location(),
		flow:        f.Name(),
		cause:       fmt.Sprintf("The source connector is %s.", p.state.Value),
		consequence: "Nothing is replicated for " + f.Name() + ".",
		fixes:       f.connectorFix(gate.Start, "", "If that is not deliberate, resume the flow's connectors."),
	}
}
