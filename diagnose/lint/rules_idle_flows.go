package lint

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findMissingSourceConnector reports a flow of Connect or Strimzi that has nothing to replicate its records.
func findMissingSourceConnector(f *flow) problems {
	s := f.setup
	isRequiredBySchema := s.mode == mm2.ModeStrimzi && s.isV1() // findMissingFields reports it
	if s.mode == mm2.ModeDedicated || f.hasSourceConnector() || isRequiredBySchema || f.mayGetConnectorLater() || f.mayHaveSourceElsewhere() {
		return nil
	}
	// Heartbeats travel with a flow only if a connector of the opposite direction writes them to its source.
	sendsOnlyHeartbeats := f.HasComponent(conf.HeartbeatConnector) && !f.HasComponent(conf.CheckpointConnector)
	if sendsOnlyHeartbeats && (s.isOnConnect() || slices.ContainsFunc(f.reverseFlows(), (*flow).hasSourceConnector)) {
		return nil
	}
	if isOneOfSeveralFiles := s.isOnConnect() && !s.hasSourceConnector() && !f.HasComponent(conf.HeartbeatConnector); isOneOfSeveralFiles {
		return nil
	}
	found := problems{missingSourceConnector{flow: f, sendsOnlyHeartbeats: sendsOnlyHeartbeats}}
	if s.version.Lacks(mm2.GroupOffsetSync) && !sendsOnlyHeartbeats {
		found = append(found, groupOffsetSyncUnsupported{f})
	}
	return found
}

func (f *flow) hasSourceConnector() bool { return f.HasComponent(conf.SourceConnector) }

func (s *setup) hasSourceConnector() bool {
	return slices.ContainsFunc(s.flows, (*flow).hasSourceConnector)
}

// mayHaveSourceElsewhere reports whether another resource has the flow's source connector, or a connector that lacks a
// checkpoint connector may be it under other aliases. findDisagreeingAliases reports the latter.
func (f *flow) mayHaveSourceElsewhere() bool {
	isUnpaired := func(other *flow) bool { return other.hasSourceConnector() && !other.hasMainConnectors() }
	return slices.ContainsFunc(f.setup.files.flowsByName[f.Name()], func(other *flow) bool { return other.runs() && other.hasSourceConnector() }) ||
		f.setup.isOnConnect() && slices.ContainsFunc(f.setup.flows, isUnpaired)
}

type missingSourceConnector struct {
	flow                *flow
	sendsOnlyHeartbeats bool
}

func (p missingSourceConnector) describe() draft {
	f, s := p.flow, p.flow.setup
	d := draft{slug: slugs.FlowNotEnabled, severity: finding.Warning, flow: f.Name(), consequence: "Nothing is replicated for " + f.Name() + "."}
	if s.isOnConnect() {
		d.at = f.location()
		d.cause = "Among the connectors provided, " + f.Name() + " has no MirrorSourceConnector, which replicates the records."
		d.fixes = s.textOnlyFix("Add a MirrorSourceConnector for %s, or pass its file in the same run.", f.Name())
		return d
	}
	d.at = f.at[wholeMirror].withKey("sourceConnector")
	d.cause = fmt.Sprintf("The mirror %s has no sourceConnector, so no records are replicated. The operator starts only the "+
		"connectors that a mirror names.", f.Name())
	d.fixes = s.textOnlyFix("Add a sourceConnector to the mirror, and a checkpointConnector if consumers will fail over.")
	switch namesTopics := isSet(s.mirrors()[f.StrimziMirror.Index].AtPath("topicsPattern")); {
	case f.HasComponent(conf.CheckpointConnector):
		d.fixes = s.textOnlyFix("Add a sourceConnector to the mirror. If another resource has it, pass that file in the same run.")
	case p.sendsOnlyHeartbeats && !namesTopics:
		d.severity = finding.Info // probably the heartbeats for a flow in another resource
	case !p.sendsOnlyHeartbeats:
		d.severity = warningIf(s.hasSourceConnector())
	}
	return d
}

// findAllTopicsExcluded reports a flow whose exclude list leaves no topic. Beside a flow that replicates something, that is
// the usual way to run only heartbeats and checkpoints.
func findAllTopicsExcluded(f *flow) problems {
	excludesAll := func(f *flow) bool { return f.topicFilter(conf.SourceConnector).excludesAll() }
	if !f.hasSourceConnector() || !excludesAll(f) {
		return nil
	}
	replicates := func(other *flow) bool { return other.runs() && other.hasSourceConnector() && !excludesAll(other) }
	if slices.ContainsFunc(slices.Concat(f.setup.flows, f.reverseFlows()), replicates) {
		return nil
	}
	return problems{allTopicsExcluded{f.topicFilter(conf.SourceConnector).exclude}}
}

type allTopicsExcluded struct{ exclude setting }

func (p allTopicsExcluded) describe() draft {
	f := p.exclude.flow
	return draft{
		slug:        slugs.GroupTopicFilteredOut,
		severity:    finding.Warning,
		at:          p.exclude.location(),
		flow:        f.Name(),
		cause:       "This list excludes every topic. An excluded topic is not replicated, even if the topics setting names it.",
		consequence: "Nothing is replicated for " + f.Name() + ".",
		fixes:       p.exclude.removeFix("Remove the line, and name the topics to replicate in the include list."),
	}
}

// findAllFlowsDisabled reports an mm2.properties that sets enabled = false, and enables no other flow.
func findAllFlowsDisabled(s *setup) problems {
	if s.mode != mm2.ModeDedicated || s.isPartial() {
		return nil
	}
	mayRun := func(f *flow) bool { return f.runs() || !f.enabledSetting().isValid }
	first := slices.IndexFunc(s.flows, func(f *flow) bool { return f.enabledSetting().isGiven() })
	if first < 0 || slices.ContainsFunc(s.flows, mayRun) {
		return nil
	}
	return problems{allFlowsDisabled{s.flows[first].enabledSetting()}}
}

type allFlowsDisabled struct{ enabled setting }

func (p allFlowsDisabled) describe() draft {
	return draft{
		slug:        slugs.FlowNotEnabled,
		severity:    finding.Warning,
		at:          p.enabled.location(),
		flow:        p.enabled.flow.Name(),
		cause:       "No flow of this file is enabled.",
		consequence: "Nothing is replicated.",
		fixes:       p.enabled.flow.setup.textOnlyFix("To replicate, enable a flow, as in %s.enabled = true.", p.enabled.flow.Name()),
	}
}
