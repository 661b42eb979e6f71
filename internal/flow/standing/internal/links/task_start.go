package links

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// msSince returns the time from a moment (Unix ms) to the start of the snapshot.
func msSince(f *flow.Flow, at int64) int64 { return f.Model.SnapshotStartMs - at }

// lastStart returns when the checkpoint tasks last started. A change of task.assigned.groups counts as a start, because Connect
// restarts the tasks a few seconds later. Connect's REST API has neither time.
func lastStart(f *flow.Flow) snapshot.Fact[int64] {
	start, _ := f.LastCheckpointTaskStartTime()
	if start = max(start, f.AssignedGroups.OrZero().Time); start > 0 {
		return snapshot.KnownFact(start)
	}
	return snapshot.UnknownFact[int64](nil)
}

// AwaitsFirstRound reports whether the checkpoint tasks are known to be too new for a checkpoint. A task sleeps for an interval
// before its first round.
func AwaitsFirstRound(f *flow.Flow) bool {
	start, isKnown := lastStart(f).Value()
	return isKnown && msSince(f, start) < f.CheckpointDeadlineMs()
}
