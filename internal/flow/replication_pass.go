package flow

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReplicationPass is a period in which a partition was replicated without a rewind: source and target offsets only
// increased.
type ReplicationPass struct {
	Syncs []syncstore.Sync // ascending
	Start int64            // lower bound for the first target offset written in this period; -1 if unknown
}

// PassCovering returns the newest ReplicationPass that covers sourceOffset. Older offset syncs describe records that
// have since been replicated again, or a topic that has since been recreated.
func (row GroupPartition) PassCovering(sourceOffset int64) ReplicationPass {
	if ps := row.SyncSummary().ValueOr(nil); ps != nil && ps.Rewinds > 0 {
		return row.findPass(sourceOffset)
	}
	return onlyPassCache.PerPartition(row, func(row GroupPartition) ReplicationPass {
		return ReplicationPass{Syncs: row.findPass(0).Syncs, Start: 0}
	})
}

func (row GroupPartition) findPass(sourceOffset int64) ReplicationPass {
	ps := row.SyncSummary().ValueOr(nil)
	if ps == nil || ps.Rewinds > 0 && ps.LastRewind == nil {
		return ReplicationPass{Start: -1}
	}
	var p ReplicationPass
	switch r := ps.LastRewind; {
	case ps.Rewinds == 0:
		p.Syncs = AllStoredSyncs(ps)
	case !IsSourceReread(r):
		p.Syncs = SyncsSinceLastRewind(ps)
	case sourceOffset >= r.After.Upstream:
		p = ReplicationPass{Syncs: SyncsSinceLastRewind(ps), Start: -1}
	case ps.Rewinds == 1:
		p.Syncs = StoredSyncs(ps, math.MinInt64, r.Before.Offset)
	default:
		p = ReplicationPass{Syncs: []syncstore.Sync{AsStoreSync(r.Before)}, Start: -1}
	}
	if end, ok := row.TargetLogEndOffset(); ok {
		p.Syncs = slices.DeleteFunc(p.Syncs, func(s syncstore.Sync) bool { return s.Downstream >= end })
	}
	return p
}

// IsSourceReread reports whether the source connector replicated records again into the same target log: downstream
// offsets kept rising.
func IsSourceReread(r *snapshot.OffsetSyncRewind) bool {
	return r.After.Downstream > r.Before.Downstream
}

// ReplicatedBeyondSince returns the time (Unix ms) of the oldest known offset sync at or above a target offset, or 0.
func (row GroupPartition) ReplicatedBeyondSince(targetOffset int64) int64 {
	if summary := row.SyncSummary().OrZero(); summary != nil {
		for _, sync := range SyncsSinceLastRewind(summary) {
			if sync.Downstream >= targetOffset {
				return sync.Time
			}
		}
	}
	return 0
}

var onlyPassCache Cache[ReplicationPass]

func SyncsSinceLastRewind(ps *snapshot.PartitionSyncs) []syncstore.Sync {
	if ps.LastRewind == nil {
		return AllStoredSyncs(ps)
	}
	return StoredSyncs(ps, ps.LastRewind.After.Offset, math.MaxInt64)
}

// AllStoredSyncs returns the offset syncs that ps stores individually, in the order in which they were written.
func AllStoredSyncs(ps *snapshot.PartitionSyncs) []syncstore.Sync {
	return StoredSyncs(ps, math.MinInt64, math.MaxInt64)
}

// StoredSyncs returns the offset syncs that ps stores individually. It includes only those whose own offset in the
// offset-syncs topic is in the range [from, to].
func StoredSyncs(ps *snapshot.PartitionSyncs, from, to int64) []syncstore.Sync {
	// Collect the syncs in a buffer that stays on the stack, and return a copy. The copy is much shorter than the
	// buffer, because the lists in slotLists hold mostly the same syncs.
	out := make([]syncstore.Sync, 0, 128)
	add := func(s snapshot.Sync) {
		if from <= s.Offset && s.Offset <= to && !slices.Contains(out, AsStoreSync(s)) {
			out = append(out, AsStoreSync(s))
		}
	}
	add(ps.Oldest)
	add(ps.Newest)
	for _, r := range []*snapshot.OffsetSyncRewind{ps.LastRewind, ps.LastDuplicateEvent} {
		if r != nil {
			add(r.Before)
			add(r.After)
		}
	}
	slotLists := [][]snapshot.SyncStoreSlotSpan{
		ps.GreedySlots, ps.TwoPointerSlots, ps.GreedySlotsSinceStart, ps.TwoPointerSlotsSinceStart,
	}
	for _, slots := range slotLists {
		for _, slot := range slots {
			add(slot.Sync)
		}
	}
	slices.SortFunc(out, func(a, b syncstore.Sync) int {
		return cmp.Or(
			cmp.Compare(a.Offset, b.Offset),
			cmp.Compare(a.Upstream, b.Upstream),
			cmp.Compare(a.Downstream, b.Downstream),
		)
	})
	return append([]syncstore.Sync(nil), out...)
}

func AsStoreSync(s snapshot.Sync) syncstore.Sync {
	return syncstore.Sync{Upstream: s.Upstream, Downstream: s.Downstream, Offset: s.Offset, Time: s.Time}
}
