package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Gap is the first thing that a group partition is seen to lack, on the way from its source offset to its target offset.
type Gap int

const (
	NoGap Gap = iota // or what comes next could not be read
	NoTargetPartition
	NoOffsetSync
	NoCheckpointsTopic
	NoCheckpoint
	UncommittedCheckpoint
)

// GapOf needs only the two clusters, whereas the reason for a gap often needs the worker.
func GapOf(row flow.GroupPartition) Gap {
	if row.Part < 0 || row.SourceOffset().ValueOr(-1) < 0 {
		return NoGap
	}
	_, _, _, isBehind := row.CompareTargetWithCheckpoint()
	switch {
	case row.TargetPartition().Absent():
		return NoTargetPartition
	case row.Flow.CheckpointSummary.Absent():
		return NoCheckpointsTopic
	case row.Checkpoint().Absent() && row.SyncSummary().Absent():
		return NoOffsetSync
	case row.Checkpoint().Absent():
		return NoCheckpoint
	case isBehind && !row.ActiveOnTarget():
		return UncommittedCheckpoint
	}
	return NoGap
}

func describeGap(row flow.GroupPartition) string {
	f := row.Flow
	switch GapOf(row) {
	case NoTargetPartition:
		return fmt.Sprintf("%s has no partition %s-%d", f.Target, row.TargetTopicName, row.Part)
	case NoOffsetSync:
		return fmt.Sprintf("%s-%d has no offset sync", row.Topic, row.Part)
	case NoCheckpointsTopic:
		return fmt.Sprintf("%s does not exist on %s", f.CheckpointsTopic, f.Target)
	case NoCheckpoint:
		return fmt.Sprintf("it has no checkpoint for %s-%d", row.Topic, row.Part)
	case UncommittedCheckpoint:
		return fmt.Sprintf("its checkpoint for %s-%d is not committed on %s", row.Topic, row.Part, f.Target)
	}
	return ""
}
