package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

type (
	// RestartStep, StopStep and StartStep act on the named connectors or, in dedicated mode, on the whole process.
	RestartStep []string
	StopStep    []string
	StartStep   []string
	// ResumeStep resumes a connector that somebody has paused or stopped.
	ResumeStep string
	// UpgradeStep upgrades MirrorMaker 2 to at least this version.
	UpgradeStep mm2.Version
)

func (s RestartStep) plan(m *flowModel) action {
	var a action
	running := []string(s)
	if !m.isDedicated() { // Connect accepts the restart of a paused or stopped connector, and leaves it as it is
		running = slices.DeleteFunc(slices.Clone(running), m.isHalted)
	}
	if halted := without(s, running); len(halted) > 0 {
		a.note = "This does not restart " + strings.Join(connectorNames(m.Flow, halted), " and ") +
			", which somebody has paused or stopped."
	}
	if len(running) > 0 {
		restart := m.deployment.restart(running)
		a.instructions, a.warning = restart.instructions, restart.warning
		a.effect = func() { m.setState(running, stateRunning) }
	}
	return a
}

func (s StopStep) plan(m *flowModel) action {
	running := slices.DeleteFunc(slices.Clone(s), func(connector string) bool {
		// Only Connect's REST API gives the present state. The other modes report one that may be outdated.
		isCertain := m.Mode == mm2.ModeConnect || m.states[connector] != ""
		return isCertain && m.stateOf(connector) == stateStopped
	})
	var a action
	if len(running) > 0 {
		a = m.deployment.stop(running)
	}
	return a.followedBy(func() { m.setState(s, stateStopped) })
}

func (s StartStep) plan(m *flowModel) action {
	return m.deployment.start(s).followedBy(func() { m.setState(s, stateRunning) })
}

func (s ResumeStep) plan(m *flowModel) action {
	return m.deployment.resume(string(s)).followedBy(func() {
		m.states[string(s)], m.hasStarted = stateRunning, true
	})
}

func (s UpgradeStep) plan(m *flowModel) action {
	return action{instructions: []finding.FixStep{m.deployment.upgrade(mm2.Version(s))}}
}

// followedBy returns the action with a further effect on the model.
func (a action) followedBy(effect func()) action {
	first := a.effect
	a.effect = func() {
		if first != nil {
			first()
		}
		effect()
	}
	return a
}

func WrapInStopAndStart(connectors []string, steps ...Step) []Step {
	return slices.Concat([]Step{StopStep(connectors)}, steps, []Step{StartStep(connectors)})
}

// StartMM2Fix returns the fix for a finding that exists only because MirrorMaker 2 is down.
func StartMM2Fix(f *flow.Flow) []Fix {
	_, why := f.Liveness()
	text := "Start " + DeploymentPhrasesFor(f).WhatToRestart + " again, unless it is already starting: " + why + "."
	var start Step = RestartStep{flow.CheckpointConnectorClass}
	if f.RunsOnConnect() && newModel().of(f).isHalted(flow.CheckpointConnectorClass) {
		start = ResumeStep(flow.CheckpointConnectorClass)
	}
	return MM2Fix(text, RestartToFirstCommitMs(f), start)
}
