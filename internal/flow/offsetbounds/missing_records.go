package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// LostRecordsIfTargetEmpty reports whether the target's log end offset is 0 although the source connector has stored an
// offset for the partition. lost counts the missing records that the source still has. A first record that is
// replicated during the snapshot cannot cause a false result, because the stored offset is read before the log end
// offset.
func LostRecordsIfTargetEmpty(row flow.GroupPartition) (lost int64, yes bool) {
	if end, ok := row.TargetLogEndOffset(); !ok || end > 0 {
		return 0, false
	}
	src, st := row.SourcePartition().Get()
	p, pst := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Get()
	if st != snapshot.Known || pst != snapshot.Known || !src.Start.Known() || !src.End.Known() || row.Flow.MayDropRecords() {
		return 0, false
	}
	lost = p.Offset + 1 - src.Start.ValueOr(0)
	return lost, lost > 0 && p.Offset < src.End.ValueOr(0) // a stored offset beyond the source's end means that the source topic was recreated too
}

// missingFromEmptyTarget counts the records from a source offset on that the source connector has passed, if the target
// partition was never written to. With the connector's stored offset, it counts from the source's log start.
func missingFromEmptyTarget(row flow.GroupPartition, from int64) loss.Count {
	if lost, isEmpty := LostRecordsIfTargetEmpty(row); isEmpty {
		return loss.Exactly(lost)
	}
	source := row.SourcePartition().OrZero()
	passed, isEmpty := syncedToEmptyTarget(row)
	if isEmpty && source.Start.Known() && from <= passed && passed < source.End.OrZero() {
		return loss.Count{Min: 1, Max: source.End.OrZero() - from}
	}
	return loss.Count{}
}

// syncedToEmptyTarget reports whether the partition has offset syncs although the target's end offset is 0, and returns the newest
// sync's upstream offset. It applies only when the source connector's stored offset cannot show what is missing.
func syncedToEmptyTarget(row flow.GroupPartition) (passed int64, yes bool) {
	end, known := row.TargetLogEndOffset()
	if !known || end > 0 {
		return 0, false
	}
	f := row.Flow
	stored := f.LastReplicatedOffset(row.Topic, row.Part)
	mayCountDropped := f.MayDropRecords() && stored.Known()
	if !stored.Unknown() && !mayCountDropped {
		return 0, false
	}
	ps := row.SyncSummary().ValueOr(nil)
	if ps == nil {
		return 0, false
	}
	return ps.Newest.Upstream, true
}
