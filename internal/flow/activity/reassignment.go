package activity

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Reassignment is a part of the source connector that waits for the rebalance delay, because its worker has left.
type Reassignment struct {
	Status  snapshot.TaskStatus // UNASSIGNED. Connect may go on showing the other tasks of that worker as RUNNING
	DelayMs int64
	LeftMs  int64 // until the delay has passed, at most
}

// PendingReassignment returns nil unless some work of the source connector is unassigned, and the delay explains that. idleMs is
// for how long records have waited, which dates the worker's leaving if its status has no time.
func PendingReassignment(f *flow.Flow, idleMs int64) *Reassignment {
	status, isFound := lists.Find(f.Tasks.OrZero(), isUnassignedSourceWork)
	if !isFound {
		return nil
	}
	if status.Time > 0 {
		idleMs = f.Model.SnapshotStartMs - status.Time
	}
	delayMs := f.RebalanceDelayMs()
	if delayMs == 0 || idleMs >= delayMs+MaxTransientStateMs {
		return nil
	}
	return &Reassignment{Status: status, DelayMs: delayMs, LeftMs: max(0, delayMs-idleMs)}
}

// HasUnassignedSourceWork reports whether Connect has the source connector or one of its tasks as UNASSIGNED, for any reason.
func HasUnassignedSourceWork(f *flow.Flow) bool {
	return slices.ContainsFunc(f.Tasks.OrZero(), isUnassignedSourceWork)
}

func isUnassignedSourceWork(t snapshot.TaskStatus) bool {
	return t.Connector == flow.SourceConnectorClass && t.State == snapshot.Unassigned
}
