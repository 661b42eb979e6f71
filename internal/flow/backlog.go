package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Backlog describes the records of a source partition that wait to be replicated.
type Backlog struct {
	Records int64
	// isUpperBound is set if Records may include offsets of compacted or aborted records. Otherwise there are at least that many.
	isUpperBound bool
	// OldestTime is the timestamp (ms) of the oldest unreplicated record. The producer sets that timestamp, so the
	// record may have reached the broker later.
	OldestTime int64
	// LastProgress is when (ms) the source connector last wrote an offset sync or stored an offset for the partition; 0 if it never did.
	LastProgress int64
}

func (b Backlog) RecordsText() string {
	text := finding.CountWithNoun(int(b.Records), "record")
	if b.isUpperBound {
		return "up to " + text
	}
	return text
}

// Backlog returns the partition's replication lag in records and time. ok is false if there is none, or if either figure is unknown.
func (row GroupPartition) Backlog() (b Backlog, ok bool) {
	isStored := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Known()
	if end, known := row.TargetLogEndOffset(); known && end == 0 && row.SyncSummary().Absent() && !isStored {
		source := row.SourcePartition().ValueOr(snapshot.Partition{})
		end, _ := row.ReplicableEndOffset()
		b = Backlog{Records: end - source.Start.ValueOr(end), OldestTime: source.FirstRecordTime.ValueOr(0)}
		b.isUpperBound = b.Records > 0 && row.SourceMayHaveOffsetGaps()
		return b, b.Records > 0 && b.OldestTime > 0
	}
	first := row.firstUnreplicated()
	if first == nil {
		return b, false
	}
	lag := row.ReplicationLag()
	if lag == nil || lag.Min <= MaxTrailingTxnMarkers {
		return b, false
	}
	return Backlog{Records: lag.Min, OldestTime: first.Time, LastProgress: row.LastProgressTime()}, true
}

// firstUnreplicated returns the first source record that is newer than every record on the target, or nil. It also
// returns nil if the offset syncs show that this record was replicated. Timestamps are then either changed by
// replication or out of order, and prove nothing.
func (row GroupPartition) firstUnreplicated() *snapshot.RecordTime {
	first := findPartition(row.Flow.FirstUnreplicated, row.Topic, row.Part, func(r *snapshot.RecordTime) (string, int32) { return r.Topic, r.Partition })
	if first == nil {
		return nil
	}
	if syncs := row.SyncSummary().ValueOr(nil); syncs == nil || first.Offset <= syncs.Newest.Upstream {
		return nil
	}
	return first
}

// HeldBackByTransactionSince returns the timestamp (Unix ms) of the oldest source record that a read_committed source
// connector cannot read, because it lies at or beyond the last stable offset (KIP-98). It returns 0 if none is known.
func (row GroupPartition) HeldBackByTransactionSince() int64 {
	first := row.firstUnreplicated()
	readableEnd, hasEnd := row.ReplicableEndOffset()
	if first == nil || !hasEnd || first.Offset < readableEnd || readableEnd >= row.sourceEndOrUnbounded() {
		return 0
	}
	return first.Time
}

// MsToReplicate estimates how long the source connector needs to replicate a number of records. It derives the rate
// from the timestamps of the newest offset syncs. ok is false if the offset syncs do not show a rate.
func (row GroupPartition) MsToReplicate(records int64) (ms int64, ok bool) {
	syncs := row.passCovering(UnboundedOffset).syncs
	if len(syncs) < 2 {
		return 0, false
	}
	newest, from := syncs[len(syncs)-1], syncs[0]
	for _, from = range slices.Backward(syncs) {
		if newest.Upstream-from.Upstream >= records {
			break
		}
	}
	if from.Time == 0 || newest.Upstream <= from.Upstream {
		return 0, false
	}
	return int64(float64(newest.Time-from.Time) * float64(records) / float64(newest.Upstream-from.Upstream)), true
}
