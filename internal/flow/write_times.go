package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Whoever asks whether MirrorMaker 2 has worked recently takes the time from this file. Each is in Unix ms, and 0 if there
// is no such record or if it is dated in the future, because it would then seem new for hours.
//
// The snapshot keeps the timestamps as they are. They still order a worker's records, and show that clocks differ.

func (model *Model) WriteTime(timestampMs int64) int64 {
	return lag.UnlessFuture(timestampMs, model.SnapshotEndMs)
}

func (f *Flow) LastSyncTime() int64 { return f.Model.WriteTime(f.Syncs.OrZero().LastRecordTime) }

func (f *Flow) LastCheckpointTime() int64 {
	return f.Model.WriteTime(f.CheckpointSummary.OrZero().LastRecordTime)
}

func (f *Flow) LastStoredOffsetTime() int64 {
	return lists.Max(f.foundConnectorOffsets(), func(stored snapshot.ConnectorOffset) int64 { return f.Model.WriteTime(stored.Time) })
}

// CheckpointTime returns when the group's newest checkpoint for the partition was written.
func (row GroupPartition) CheckpointTime() int64 {
	return row.Flow.Model.WriteTime(row.Checkpoint().OrZero().Time)
}
