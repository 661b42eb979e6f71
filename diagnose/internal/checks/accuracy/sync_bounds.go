package accuracy

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var syncsSinceRewindCache flow.Cache[[]snapshot.Sync]

// syncsSinceRewind returns the partition's offset syncs, unordered. If their offsets ever went backwards, it omits the
// syncs before that point, which describe other records. It returns nil if that point is unknown.
func syncsSinceRewind(row flow.GroupPartition) []snapshot.Sync {
	return syncsSinceRewindCache.PerPartition(row, findSyncsSinceRewind)
}

func findSyncsSinceRewind(row flow.GroupPartition) []snapshot.Sync {
	syncs := row.SyncSummary().OrZero()
	from := int64(-1) // in the offset-syncs topic
	if syncs.Rewinds > 0 {
		if syncs.LastRewind == nil {
			return nil
		}
		from = syncs.LastRewind.After.Offset
	}
	out := make([]snapshot.Sync, 0, len(syncs.TwoPointerSlots)+1)
	syncs.ForEach(func(s snapshot.Sync) {
		if s.Offset >= from && !slices.Contains(out, s) {
			out = append(out, s)
		}
	})
	return out
}

var onlyReplicatedCache flow.Cache[bool]

// targetOffsetBounds returns the lowest and highest target offset that the offset syncs allow for a source offset.
// Without a sync at or above that offset, high is UnboundedOffset. Without one at or below it, ok is false.
func targetOffsetBounds(row flow.GroupPartition, syncs *snapshot.PartitionSyncs, sourceOffset int64) (low, high int64, ok bool) {
	low, high = -1, flow.UnboundedOffset
	for _, s := range syncsSinceRewind(row) {
		switch {
		case s.Upstream == sourceOffset:
			low, high = max(low, s.Downstream), min(high, s.Downstream)
		case s.Upstream < sourceOffset:
			low = max(low, s.Downstream+1)
		default:
			high = min(high, s.Downstream)
		}
	}
	if low < 0 {
		return 0, high, false
	}
	if onlyReplicatedCache.PerPartition(row, hasOnlyReplicatedRecords) {
		low = max(low, lowerBoundFromLaterRecords(row, syncs, sourceOffset))
	}
	if end, ok := row.TargetLogEndOffset(); ok {
		low = min(low, end)
	}
	return min(low, high), high, true
}

// lowerBoundFromLaterRecords returns a lower bound for the target offset that corresponds to sourceOffset. It counts
// back from later offset syncs and from the log end offsets. The bound is valid if the target holds only replicated
// records, because two records are then never more offsets apart on the target than on the source.
func lowerBoundFromLaterRecords(row flow.GroupPartition, syncs *snapshot.PartitionSyncs, sourceOffset int64) (low int64) {
	for _, s := range syncsSinceRewind(row) {
		if s.Upstream > sourceOffset {
			low = max(low, s.Downstream-(s.Upstream-sourceOffset))
		}
	}
	sourceEnd, hasSourceEnd := row.SourcePartition().OrZero().End.Value()
	targetEnd, hasTargetEnd := row.TargetLogEndOffset()
	if hasSourceEnd && hasTargetEnd && syncs.Rewinds == 0 {
		low = max(low, targetEnd-max(sourceEnd-sourceOffset, 0))
	}
	return low
}

// hasOnlyReplicatedRecords reports whether the target topic can be assumed to hold only replicated records. An identity
// policy lets other producers share the topic, and exactly-once replication (3.5.0+) adds transaction markers.
func hasOnlyReplicatedRecords(row flow.GroupPartition) bool {
	f := row.Flow
	if f.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault {
		return false
	}
	exactlyOnce := f.Setting(flow.WorkerComponent, mm2.KeyExactlyOnce).OrZero().Value
	return !strings.EqualFold(strings.TrimSpace(exactlyOnce), "enabled")
}

// nearestSyncBelow returns the last offset sync at or below a source offset.
func nearestSyncBelow(row flow.GroupPartition, sourceOffset int64) (nearest snapshot.Sync, ok bool) {
	for _, s := range syncsSinceRewind(row) {
		if s.Upstream <= sourceOffset && (!ok || s.Upstream > nearest.Upstream) {
			nearest, ok = s, true
		}
	}
	return nearest, ok
}

// isSkipped reports whether a failover would skip the record that the offset sync s refers to: the group has not
// consumed it on the source, but on the target it lies below the group's committed offset.
func isSkipped(s snapshot.Sync, targetOffset, sourceOffset int64) bool {
	return s.Upstream >= sourceOffset && s.Downstream < targetOffset
}

// firstSkippedSync returns the earliest offset sync whose record the target offset would skip.
func firstSkippedSync(row flow.GroupPartition, targetOffset, sourceOffset int64) (first snapshot.Sync, ok bool) {
	for _, s := range syncsSinceRewind(row) {
		if isSkipped(s, targetOffset, sourceOffset) && (!ok || s.Downstream < first.Downstream) {
			first, ok = s, true
		}
	}
	return first, ok
}
