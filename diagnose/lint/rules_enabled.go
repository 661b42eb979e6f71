package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// findFlowNotEnabled reports a flow of mm2.properties that is configured but does not run. Flows are disabled by default
// there. An explicit enabled=false is taken as intentional.
func findFlowNotEnabled(f *flow) problems {
	s, enabled := f.setup, f.enabledSetting()
	if s.mode != mm2.ModeDedicated || f.Enabled || s.isPartial() || !enabled.isValid {
		return nil
	}
	if !enabled.IsDefault() {
		// connect-mirror-maker reads "true " as false, and starts no worker if the flow's heartbeats are off too.
		if strings.EqualFold(strings.TrimSpace(enabled.Value), "true") {
			return problems{untrimmedEnabled{enabled}}
		}
		return nil
	}
	// A file that mentions no flow at all is reported once, on the likeliest one.
	if !f.hasOwnSettings() && (s.guessedFlow() != f || s.mentionsFlows()) {
		return nil
	}
	isAnotherEnabled := slices.ContainsFunc(s.flows, func(other *flow) bool { return other.Enabled })
	if isAnotherEnabled && (!f.hasActiveSettings() || f.hasMisspeltOffSwitch()) {
		return nil
	}
	return problems{flowNotEnabled{flow: f, isAnotherEnabled: isAnotherEnabled}}
}

// hasMisspeltOffSwitch reports whether a flow of mm2.properties has a line such as b->a.enabeld = false.
func (f *flow) hasMisspeltOffSwitch() bool {
	prefix := f.Name() + "."
	return slices.ContainsFunc(f.setup.props.EntriesWithPrefix(prefix), func(e confdoc.PropertyEntry) bool {
		v := classifyConnectorKey(strings.TrimPrefix(e.Key, prefix), f.setup.contextFor(e, f.Name()))
		return v.similar == "enabled" && strings.EqualFold(strings.TrimSpace(e.Value), "false")
	})
}

func (s *setup) mentionsFlows() bool {
	hasFlowPrefix := func(e confdoc.PropertyEntry) bool { return strings.Contains(e.Key, "->") }
	isSwitched := func(f *flow) bool { return !f.enabledSetting().IsDefault() }
	return slices.ContainsFunc(s.props.EffectiveEntries(), hasFlowPrefix) || slices.ContainsFunc(s.flows, isSwitched)
}

// hasActiveSettings reports whether a flow has settings of its own that do more than disable or exclude something.
func (f *flow) hasActiveSettings() bool {
	prefix := f.Name() + "."
	return slices.ContainsFunc(f.setup.props.EntriesWithPrefix(prefix), func(e confdoc.PropertyEntry) bool {
		switch key, value := strings.TrimPrefix(e.Key, prefix), strings.TrimSpace(e.Value); {
		case key == mm2.KeyEmitHeartbeatsEnabled, key == mm2.KeyEmitCheckpointsEnabled:
			return false // both default to true, so setting them does not show that the flow is in use
		case key == keyHeartbeatsFactor, key == "emit.heartbeats.interval.seconds":
			return false // a disabled flow emits heartbeats too
		case strings.HasSuffix(key, ".enabled"):
			return !strings.EqualFold(value, "false")
		case strings.HasSuffix(key, ".exclude"):
			return value != ".*"
		case key == mm2.KeyTopics, key == mm2.KeyGroups:
			return value != ""
		}
		return true
	})
}

type untrimmedEnabled struct{ enabled setting }

func (p untrimmedEnabled) describe() draft {
	name := p.enabled.flow.Name()
	return draft{
		slug:     slugs.FlowNotEnabled,
		severity: finding.Error,
		at:       p.enabled.location(),
		flow:     name,
		cause: fmt.Sprintf("The value is %q. connect-mirror-maker does not trim it when deciding whether the flow needs a "+
			"worker, and heartbeats are disabled, so %s does not run at all.", p.enabled.Value, name),
		consequence: "Nothing is replicated.",
		fixes:       p.enabled.flow.setup.trimFix(p.enabled.location(), strings.TrimSpace(p.enabled.Value)),
	}
}

type flowNotEnabled struct {
	flow             *flow
	isAnotherEnabled bool
}

func (p flowNotEnabled) describe() draft {
	f, key := p.flow, p.flow.Name()+".enabled"
	fixes := f.enabledSetting().addFix("true")
	fixes[0].fallback = &f.setup.fixBy(newLine(f.setup.file, key, "false"),
		"Set %s = false, or remove the flow's lines. Enabling it would lead to %s.", key, obstacleMark)[0]
	if !p.isAnotherEnabled {
		fixes[0].fallback = nil // the file is meant to run something
	}
	if !f.hasOwnSettings() {
		fixes[0].text += " The file names no flow, so this direction is a guess."
	}
	return draft{
		slug:        slugs.FlowNotEnabled,
		severity:    warningIf(p.isAnotherEnabled),
		at:          f.location().withKey(key),
		flow:        f.Name(),
		cause:       fmt.Sprintf("%s does not set %s = true. In dedicated mode, flows are disabled by default.", f.setup.file, key),
		consequence: "Nothing is replicated for " + f.Name() + ".",
		fixes:       fixes,
	}
}

// findHaltedConnector reports a flow in which only one of the source and checkpoint connectors is paused or stopped.
func findHaltedConnector(f *flow) problems {
	if !f.hasMainConnectors() {
		return nil
	}
	source, isSourceHalted := f.haltedState(conf.SourceConnector)
	checkpoint, isCheckpointHalted := f.haltedState(conf.CheckpointConnector)
	switch {
	case isSourceHalted && !isCheckpointHalted && f.syncsGroupOffsets():
		return problems{haltedConnector{source}}
	case isCheckpointHalted && !isSourceHalted:
		return problems{haltedConnector{checkpoint}}
	}
	return nil
}

func (f *flow) haltedState(component conf.Component) (state setting, isHalted bool) {
	e, isSet := f.RequestedState(component)
	isHalted = strings.EqualFold(e.Value, "stopped") || strings.EqualFold(e.Value, "paused")
	return f.newSetting(component, "state", e), isSet && isHalted
}

type haltedConnector struct{ state setting }

func (p haltedConnector) describe() draft {
	f, checkpointClass := p.state.flow, conf.CheckpointConnector.String()
	d := draft{slug: slugs.StateMismatch, severity: finding.Warning, at: p.state.location(), flow: f.Name()}
	if p.state.component == conf.SourceConnector {
		d.cause = fmt.Sprintf("The source connector is %s, but the checkpoint connector of the same flow is still "+
			"running and keeps committing translations of old offsets on %s.", p.state.Value, f.Target)
		d.consequence = "If groups run on " + f.Target + ", being briefly inactive is enough for them to be rewound."
		d.fixes = f.connectorFix(gate.Stop, checkpointClass, "Stop the checkpoint connector as well. Run both only if production is still on %s.", f.Source)
		return d
	}
	d.cause = fmt.Sprintf("The checkpoint connector is %s while the source connector is replicating, "+
		"so no checkpoints are emitted.", p.state.Value)
	d.consequence, d.harmsOnlyOffsets = "Offsets on "+f.Target+" become stale.", true
	d.fixes = f.connectorFix(gate.Start, checkpointClass, "If production is still on %s, resume the checkpoint connector. "+
		"If the groups have moved to %s, it could rewind them there.", f.Source, f.Target)
	d.fixes[0].statedCondition = gate.ProductionStillOn(f.Source)
	return d
}

// findDisabledRefresh reports a connector that looks for topics or groups only when it starts.
func findDisabledRefresh(f *flow) (found problems) {
	for _, refresh := range []setting{
		f.setting(conf.SourceConnector, "refresh.topics.enabled"),
		f.setting(conf.CheckpointConnector, "refresh.groups.enabled"),
	} {
		if f.HasComponent(refresh.component) && refresh.isOff() {
			found = append(found, disabledRefresh{refresh})
		}
	}
	return found
}

type disabledRefresh struct{ refresh setting }

func (p disabledRefresh) describe() draft {
	what, fixes := "groups", p.refresh.changeFix("true")
	if f := p.refresh.flow; p.refresh.component == conf.SourceConnector {
		what = "topics and partitions"
		for fix := range fixes[0].withFallbacks {
			fix.note = fmt.Sprintf("MirrorMaker 2 will then create and replicate every matching topic that appears on %s.", f.Source)
			fix.alternative = f.setup.acceptanceAdvice(slugs.RefreshDisabled)
			fix.text = sentence(fix.text) + " " + fix.alternative
		}
	}
	return draft{
		slug:             slugs.RefreshDisabled,
		severity:         finding.Warning,
		at:               p.refresh.location(),
		flow:             p.refresh.flow.Name(),
		about:            p.refresh.key,
		cause:            fmt.Sprintf(" is false: %s created after startup are not discovered until the next restart.", what),
		consequence:      "Until a restart, what is created on the source does not reach the target.",
		fixes:            fixes,
		harmsOnlyOffsets: p.refresh.component == conf.CheckpointConnector,
	}
}
