package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type (
	// RestartStep, StopStep and StartStep act on the named connectors or, in dedicated mode, on the whole process.
	RestartStep []string
	StopStep    []string
	StartStep   []string
	// StopTasksStep is a StopStep that is done once the stop is stored and the tasks have ended. A connector that cannot
	// reach its source stays RUNNING beyond that, until its clients give up. A step that alters the connector's offsets or starts it
	// again must follow a StopStep.
	StopTasksStep []string
	// ResumeStep resumes a connector that somebody has paused or stopped.
	ResumeStep string
	// UpgradeStep upgrades MirrorMaker 2 to at least this version.
	UpgradeStep mm2.Version
)

// restarted leaves out paused and stopped connectors: Connect accepts their restart, and leaves them as they are.
func (s RestartStep) restarted(m *flowModel) []string {
	if m.isDedicated() {
		return s
	}
	return slices.DeleteFunc(slices.Clone(s), m.isHalted)
}

func (s RestartStep) plan(m *flowModel) action {
	var a action
	running := s.restarted(m)
	if halted := without(s, running); len(halted) > 0 {
		a.note = "This does not restart " + strings.Join(connectorNames(m.Flow, halted), " and ") +
			", which somebody has paused or stopped."
	}
	if len(running) > 0 {
		restart := m.deployment.restart(running)
		a.instructions, a.warning = restart.instructions, restart.warning
	}
	return a
}

func (s RestartStep) apply(m *flowModel) {
	if running := s.restarted(m); len(running) > 0 {
		m.setState(running, snapshot.Running)
	}
}

func (s StopStep) plan(m *flowModel) action { return s.planWith(m, m.deployment.stop) }

func (s StopStep) planWith(m *flowModel, stop func(connectors []string) action) action {
	running := slices.DeleteFunc(slices.Clone(s), func(connector string) bool {
		// Only Connect's REST API gives the present state. The other modes report one that may be outdated.
		isCertain := m.Mode == mm2.ModeConnect || m.states[connector] != ""
		return isCertain && m.stateOf(connector) == snapshot.Stopped
	})
	if len(running) == 0 {
		return action{}
	}
	return stop(running)
}

func (s StopStep) apply(m *flowModel) { m.setState(s, snapshot.Stopped) }

// taskStopper is a deployment that shows the end of a connector's tasks apart from that of the connector.
type taskStopper interface {
	stopTasks(connectors []string) action
}

func (s StopTasksStep) plan(m *flowModel) action {
	if d, showsTasks := m.deployment.(taskStopper); showsTasks {
		return StopStep(s).planWith(m, d.stopTasks)
	}
	return StopStep(s).plan(m)
}

func (s StopTasksStep) apply(m *flowModel) { StopStep(s).apply(m) }

func (s StartStep) plan(m *flowModel) action { return m.deployment.start(s) }
func (s StartStep) apply(m *flowModel)       { m.setState(s, snapshot.Running) }

func (s ResumeStep) plan(m *flowModel) action { return m.deployment.resume(string(s)) }
func (s ResumeStep) apply(m *flowModel)       { m.states[string(s)], m.hasStarted = snapshot.Running, true }

func (s UpgradeStep) plan(m *flowModel) action {
	return action{instructions: []finding.FixStep{m.deployment.upgrade(mm2.Version(s))}}
}

func (UpgradeStep) apply(m *flowModel) { m.isUpgraded = true }

func WrapInStopAndStart(connectors []string, steps ...Step) []Step {
	return slices.Concat([]Step{StopStep(connectors)}, steps, []Step{StartStep(connectors)})
}

// StartMM2Fix returns the fix for a finding that exists only because MirrorMaker 2 is down.
func StartMM2Fix(f *flow.Flow) []Fix {
	why := activity.StatusOf(f).Evidence
	if activity.HaveWorkersLeft(f) { // no REST API would answer a restart
		const text = "Start MirrorMaker 2's workers again, unless they are already starting."
		return []Fix{{Text: text, WaitMs: RestartToFirstCommitMs(f), Effects: OnFlow(gate.Start, f)}}
	}
	text := "Start " + DeploymentPhrasesFor(f).WhatToRestart + " again, unless it is already starting: " + why + "."
	var start Step = RestartStep{flow.CheckpointConnectorClass}
	if f.RunsOnConnect() && newModel().of(f).isHalted(flow.CheckpointConnectorClass) {
		start = ResumeStep(flow.CheckpointConnectorClass)
	}
	return MM2Fix(text, RestartToFirstCommitMs(f), start)
}
