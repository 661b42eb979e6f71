package activity

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// LacksSourceConnector reports whether the flow's workers have no source connector for it, and nothing shows one on another Connect
// cluster: no offset sync was written lately and since their connectors last changed, and the target has not grown.
func LacksSourceConnector(f *flow.Flow) bool {
	running := f.RunningConfig.OrZero()
	if !f.RunsOnConnect() || f.Model.IsFromPaste() || len(running.Source) > 0 || len(running.Checkpoint) == 0 {
		return false
	}
	hasWrittenSince := running.Time > 0 && f.LastSyncTime() > running.Time+flow.DeadlineMarginMs
	isWriting := hasWrittenSince && f.Model.SnapshotStartMs-f.LastSyncTime() <= f.OffsetFlushDeadlineMs()
	return !isWriting && !targetGrew(f)
}

// HasLostSourceConnector also needs records that have waited in vain between two snapshots.
func HasLostSourceConnector(f *flow.Flow) bool {
	if !LacksSourceConnector(f) || f.MsSincePreviousSnapshot() < lag.PickupMs {
		return false
	}
	hadBacklog := func(row flow.GroupPartition) bool {
		before, exists := row.InPreviousSnapshot()
		return exists && row.Part >= 0 && f.IsReplicatedTopic(row.Topic) && Progress(before).Records > 0
	}
	return slices.ContainsFunc(f.GroupPartitions, hadBacklog)
}
