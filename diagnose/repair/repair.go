package repair

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

type Fix struct {
	Mode   mm2.DeploymentMode // deployment mode that the fix is written for; empty means the mode of the flow
	Flow   *flow.Flow         // nil means the finding's flow
	Text   string
	Steps  []Step
	WaitMs int64 // milliseconds until the fix takes effect
}

// Step is one action of a fix. It is rendered as text and commands for the flow's deployment mode.
type Step interface {
	render(d *deployment, f *flow.Flow) []finding.FixStep
}

type (
	// ManualStep is a step done by hand or with Kafka's CLI tools. It is the same in every deployment mode.
	ManualStep finding.FixStep
	// ACLStep and TopicStep are manual steps that change ACLs or a topic. A Strimzi operator may revert such a change.
	ACLStep   finding.FixStep
	TopicStep finding.FixStep
	// ConfigStep changes settings of connectors or of the worker, and applies them.
	ConfigStep struct {
		Connectors []string
		Values     finding.NamedValues
	}
	// These three steps restart, stop and start the named connectors or, in dedicated mode, the whole process.
	RestartStep []string
	StopStep    []string
	StartStep   []string
	ResumeStep  string
	// UpgradeStep upgrades MirrorMaker 2 to at least this version.
	UpgradeStep mm2.Version
)

func (s ManualStep) render(*deployment, *flow.Flow) []finding.FixStep {
	return []finding.FixStep{finding.FixStep(s)}
}
func (s ACLStep) render(*deployment, *flow.Flow) []finding.FixStep {
	return []finding.FixStep{finding.FixStep(s)}
}
func (s TopicStep) render(*deployment, *flow.Flow) []finding.FixStep {
	return []finding.FixStep{finding.FixStep(s)}
}

func (s ConfigStep) render(d *deployment, f *flow.Flow) []finding.FixStep {
	return d.set(f, s.Connectors, s.Values)
}
func (s RestartStep) render(d *deployment, f *flow.Flow) []finding.FixStep { return d.restart(f, s) }
func (s StopStep) render(d *deployment, f *flow.Flow) []finding.FixStep    { return d.stop(f, s) }
func (s StartStep) render(d *deployment, f *flow.Flow) []finding.FixStep   { return d.start(f, s) }
func (s ResumeStep) render(d *deployment, f *flow.Flow) []finding.FixStep {
	return d.resume(f, string(s))
}
func (s UpgradeStep) render(d *deployment, f *flow.Flow) []finding.FixStep {
	return []finding.FixStep{d.upgrade(f, mm2.Version(s))}
}

// RenderFixes renders fixes as text and commands. f is the finding's flow, or nil if it has none.
func RenderFixes(f *flow.Flow, fixes []Fix) []finding.Fix {
	var out []finding.Fix
	for _, fix := range fixes {
		out = append(out, fix.render(cmp.Or(fix.Flow, f)))
	}
	return out
}

func (fix Fix) render(f *flow.Flow) finding.Fix {
	d := deploymentOf(f)
	if other := deployments[fix.Mode]; other != nil {
		d = other
	}
	if f != nil && slices.ContainsFunc(fix.Steps, d.startsMM2) {
		fix.WaitMs = max(fix.WaitMs, RestartToFirstCommitMs(f))
	}
	out := finding.Fix{
		Mode:        cmp.Or(fix.Mode, DeploymentMode(f)),
		Text:        fix.Text,
		Steps:       d.renderSteps(f, fix.Steps),
		WaitSeconds: int(fix.WaitMs / 1000),
	}
	if fix.WaitMs > 0 && f != nil && f.MM2DownReason() != nil && !slices.ContainsFunc(fix.Steps, d.startsMM2) {
		out.Text += " The result will be visible once MirrorMaker 2 is running again."
	}
	if slices.ContainsFunc(fix.Steps, is[ACLStep]) {
		out.Text += d.aclNote
	}
	if slices.ContainsFunc(fix.Steps, is[TopicStep]) {
		out.Text += d.topicNote
	}
	return out
}

func is[T Step](s Step) bool { _, ok := s.(T); return ok }

func RenderSteps(f *flow.Flow, steps ...Step) []finding.FixStep {
	return deploymentOf(f).renderSteps(f, steps)
}

// renderSteps renders steps as text and commands. It adds a restart after a configuration change where one is needed to apply it.
func (d *deployment) renderSteps(f *flow.Flow, steps []Step) []finding.FixStep {
	var out []finding.FixStep
	for i, s := range steps {
		out = append(out, s.render(d, f)...)
		if is[ConfigStep](s) && !d.appliesByItself() && (i+1 == len(steps) || !defersRestart(steps[i+1])) {
			out = append(out, d.restart(f, flow.SourceAndCheckpointConnectors)...)
		}
	}
	return out
}

// defersRestart reports whether s makes the restart after a configuration change unnecessary, because s leads to a stop or restart anyway.
func defersRestart(s Step) bool { return is[ConfigStep](s) || is[StopStep](s) || is[RestartStep](s) }

// startsMM2 reports whether the step leaves MirrorMaker 2 running.
func (d *deployment) startsMM2(s Step) bool {
	return is[RestartStep](s) || is[StartStep](s) || is[ResumeStep](s) || is[ConfigStep](s) && !d.appliesByItself()
}

func WrapInStopAndStart(connectors []string, steps ...Step) []Step {
	return slices.Concat([]Step{StopStep(connectors)}, steps, []Step{StartStep(connectors)})
}

// SetConfigStep returns a step that sets key on every connector that reads it.
func SetConfigStep(f *flow.Flow, key, value string) ConfigStep {
	return ConfigStep{Connectors: f.ConnectorsUsingKey(key), Values: finding.NamedValues{{Name: key, Value: value}}}
}

// SetSourceConnectorConfigStep returns a step that sets key on the source connector and on any connector that must have the same value.
func SetSourceConnectorConfigStep(f *flow.Flow, key, value string) ConfigStep {
	s := SetConfigStep(f, key, value)
	if !slices.Contains(s.Connectors, flow.SourceConnectorClass) || key == mm2.KeyTasksMax {
		s.Connectors = []string{flow.SourceConnectorClass}
	}
	return s
}

// MM2Fix returns a single fix that acts on MirrorMaker 2. wait is the time in ms until it takes effect.
func MM2Fix(text string, wait int64, steps ...Step) []Fix {
	return []Fix{{Text: text, WaitMs: wait, Steps: steps}}
}

// KafkaFix returns a single fix that acts on brokers, topics or groups. wait is the time in ms until it takes effect.
func KafkaFix(text string, wait int64, steps ...Step) []Fix {
	return []Fix{{Mode: mm2.ModeKafka, Text: text, WaitMs: wait, Steps: steps}}
}

// StartMM2Fix returns the fix for a finding that exists only because MirrorMaker 2 is down.
func StartMM2Fix(f *flow.Flow) []Fix {
	_, why := f.Liveness()
	return MM2Fix("Start "+DeploymentPhrasesFor(f).WhatToRestart+" again, unless it is already starting: "+why+".", RestartToFirstCommitMs(f), RestartStep{flow.CheckpointConnectorClass})
}
