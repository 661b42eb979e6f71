package repair

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// A dedicated process runs every enabled flow of its file. Whoever starts it for one flow starts the others too.

// restartOfOtherFlows returns the effects of a start of the flow's process on its other flows. They count as restarts,
// since a flow that runs now is left as it was.
func (m *flowModel) restartOfOtherFlows() (effects []gate.Effect) {
	if m.Flow == nil || !m.isDedicated() {
		return nil
	}
	for _, other := range m.Whole().OtherFlows() {
		isInSameFile := DeploymentMode(other) == mm2.ModeDedicated && other.File == m.File
		if isInSameFile && m.model.of(other).topicFilter().isEnabled {
			effects = append(effects, OnFlow(gate.Restart, other)...)
		}
	}
	return effects
}

// withOtherFlows completes the effects that a text or a manual step declares, if they start the whole flow.
func (m *flowModel) withOtherFlows(effects []gate.Effect) []gate.Effect {
	if m.Flow == nil || !slices.Contains(effects, OnFlow(gate.Start, m.Flow)[0]) {
		return effects
	}
	return slices.Concat(effects, m.restartOfOtherFlows())
}

// flowOf returns the model of the flow whose connector an effect changes. For any other object, it returns m.
func (m *flowModel) flowOf(e gate.Effect) *flowModel {
	if m.Flow == nil || e.Object.Flow == m.Name() {
		return m
	}
	others := m.Whole().OtherFlows()
	if i := slices.IndexFunc(others, func(f *flow.Flow) bool { return f.Name() == e.Object.Flow }); i >= 0 {
		return m.model.of(others[i])
	}
	return m
}

// sharedProcessNote says why a fix for one flow depends on another, and how to do without that. A flow that emits heartbeats
// keeps its worker, which first starts the tasks in its config topic.
func sharedProcessNote(other *flow.Flow) string {
	return fmt.Sprintf("The process also starts %s, unless the file sets %[1]s.%s and %[1]s.%[3]s to false.",
		other.Name(), keyEnabled, mm2.KeyEmitHeartbeatsEnabled)
}
