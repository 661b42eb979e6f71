package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// failedFlowTasks returns a repair task for each flow in which a connector that the groups depend on has failed. It
// returns nil if a cluster is unreachable, because that explains the failure and is reported separately.
func (h *History) failedFlowTasks(pair PairState) (tasks []Task) {
	if !pair.Clusters[h.Home.Source].IsConnected || !pair.Clusters[h.Home.Target].IsConnected {
		return nil
	}
	for _, id := range []mm2.FlowID{h.Home, h.Home.Reversed()} {
		f := pair.Flows[id.Source]
		if f == nil {
			continue
		}
		if failure := firstFailure(f, h.neededConnectors(id.Source, pair)); failure != nil {
			tasks = append(tasks, Task{Kind: TaskRepairFlow, From: id.Source, To: id.Target, Failure: failure})
		}
	}
	return tasks
}

// neededConnectors returns the classes of the connectors that must work in the flow from a cluster. Groups that run
// there need records and checkpoints on their standby. Groups that have left their producers there need only records.
func (h *History) neededConnectors(source string, pair PairState) []string {
	hasGroups := slices.ContainsFunc(pair.Groups, func(g GroupStatus) bool { return g.Cluster == source })
	switch {
	case hasGroups || pair.IsTwoWay:
		return flow.SourceAndCheckpointConnectors
	case len(h.ProducersLeftOn(source).Topics) > 0:
		return []string{flow.SourceConnectorClass}
	}
	return nil
}

// firstFailure returns the error of the first of the given connectors that has failed, or nil if none has.
func firstFailure(f *flow.Flow, connectorClasses []string) *Failure {
	for _, class := range connectorClasses {
		if message := activity.FailureOf(f, class); message != "" {
			return &Failure{ConnectorClass: class, Message: message}
		}
	}
	return nil
}
