package activity

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// RunsSourceTasks reports whether a flow has running source tasks. Neither sign is enough alone: a killed worker leaves
// its tasks RUNNING in the status topic, and dedicated mode writes heartbeats for a disabled flow too.
func RunsSourceTasks(f *flow.Flow) tristate.Value {
	state := StatusOf(f).Process
	isSilent := state == LivenessSuspect || state == LivenessDown
	hasTask := slices.ContainsFunc(f.Tasks.OrZero(), func(t snapshot.TaskStatus) bool {
		return t.Connector == flow.SourceConnectorClass && t.Task >= 0 && t.State == snapshot.Running
	})
	switch {
	case isSilent, IsStoredAsDisabled(f), PausedOrStoppedState(f, flow.SourceConnectorClass) != "":
		return tristate.No
	case !hasTask && !f.Tasks.Unknown():
		return tristate.No
	case hasTask && state == LivenessRunning:
		return tristate.Yes
	}
	return tristate.Unknown
}
