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
	isSilent := state >= LivenessSuspect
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

// HasOutlivedFailedTasks reports whether a partition was still replicated after some source tasks had failed. It then belongs to
// another task. The Connect REST API does not say when a task failed, so it takes the status topic.
func HasOutlivedFailedTasks(row flow.GroupPartition) bool {
	f, status := row.Flow, StatusOf(row.Flow)
	if !status.IsSourceDown || status.SourceAtRest != "" || status.IsProcessMissing() || row.Part < 0 {
		return false
	}
	failedAt, hasOtherTask := int64(0), false
	for _, t := range f.Tasks.OrZero() {
		switch {
		case t.Connector != flow.SourceConnectorClass:
		case t.State == snapshot.Running:
			hasOtherTask = hasOtherTask || t.Task >= 0
		case t.State != snapshot.Failed || t.Task < 0 || t.Time == 0:
			return false
		default:
			failedAt = max(failedAt, t.Time)
		}
	}
	syncs := row.SyncSummary().OrZero()
	return hasOtherTask && failedAt > 0 && syncs != nil && syncs.Newest.Time > failedAt+flow.DeadlineMarginMs
}
