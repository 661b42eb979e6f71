package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// failedFlowTasks names the failed connectors and tasks of the flows that the groups depend on, for their records or their
// standby. If a cluster cannot be read, that is the cause, and has a task of its own.
func (r *route) failedFlowTasks(groups []GroupStatus) (tasks []Task) {
	if !r.isConnectedToBoth() {
		return nil
	}
	for _, id := range []mm2.FlowID{r.history.home, r.history.home.Reversed()} {
		f := r.pair.flows[id.Source]
		if f == nil {
			continue
		}
		var connectors []string
		if hasGroups := slices.ContainsFunc(groups, func(g GroupStatus) bool { return g.Cluster == id.Source }); hasGroups || r.pair.isTwoWay {
			connectors = flow.SourceAndCheckpointConnectors
		} else if len(r.history.producersLeftOn(id.Source).Topics) > 0 {
			connectors = []string{flow.SourceConnectorClass}
		}
		for _, class := range connectors {
			if failure := activity.FailureOf(f, class); failure != "" {
				command := r.DiagnoseCommand("--flow", id.FlagValue())
				tasks = append(tasks, Task{Kind: TaskRepairFlow, From: id.Source, To: id.Target, Failure: class + ": " + failure, Command: command})
				break
			}
		}
	}
	return tasks
}

// HasFailedFlow reports whether a flow that the groups depend on has a failed connector or task.
func (s *Status) HasFailedFlow() bool {
	return slices.ContainsFunc(s.Tasks, func(t Task) bool { return t.Kind == TaskRepairFlow })
}
