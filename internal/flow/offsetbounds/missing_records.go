package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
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

// CountMissingOnTarget counts the records at or after sourceOffset that the source connector has passed but the target lacks.
// For a target partition that was never written to, it counts from the source's log start. It returns nil if none are evident.
func CountMissingOnTarget(row flow.GroupPartition, sourceOffset int64) *finding.CountRange {
	src, st := row.SourcePartition().Get()
	if st != snapshot.Known || !src.Start.Known() || !src.End.Known() {
		return nil
	}
	from := max(sourceOffset, src.Start.ValueOr(0))
	if lost, empty := LostRecordsIfTargetEmpty(row); empty {
		return finding.CountBetween(lost, lost)
	}
	if passed, empty := syncedToEmptyTarget(row); empty && from <= passed && passed < src.End.ValueOr(0) {
		return finding.CountBetween(1, src.End.ValueOr(0)-from)
	}
	// Check whether replication began after the group's committed offset.
	pass := row.PassCovering(from)
	if len(pass.Syncs) == 0 || pass.Start < 0 || pass.Syncs[0].Downstream > 0 || pass.Syncs[0].Upstream <= from {
		return row.CountDroppedRecords(from)
	}
	lacks := pass.Syncs[0].Upstream - from
	if lacks <= 1 || row.SourceMayHaveOffsetGaps() {
		return finding.CountBetween(0, lacks)
	}
	return finding.CountBetween(lacks, lacks)
}

// syncedToEmptyTarget reports whether the partition has offset syncs although the target's end offset is 0, and returns the newest
// sync's upstream offset. It applies only when the source connector's stored offsets are unknown.
func syncedToEmptyTarget(row flow.GroupPartition) (passed int64, yes bool) {
	end, known := row.TargetLogEndOffset()
	if !known || end > 0 || !row.Flow.ConnectorOffsets.Unknown() {
		return 0, false
	}
	ps := row.SyncSummary().ValueOr(nil)
	if ps == nil {
		return 0, false
	}
	return ps.Newest.Upstream, true
}
