package flow

import (
	"cmp"
	"math"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ToleratesErrors reports whether a source connector drops the records that it cannot convert or produce.
func (f *Flow) ToleratesErrors() bool {
	return f.AnySourceConnectorHas(mm2.KeyErrorsTolerance, func(value string) bool { return strings.EqualFold(value, "all") })
}

// HasTransforms reports whether a source connector is known to have transforms, which may drop records or send them elsewhere.
func (f *Flow) HasTransforms() bool {
	return f.AnySourceConnectorHas(mm2.KeyTransforms, func(value string) bool { return value != "" })
}

// MayDropRecords reports whether the source connector may drop records, through a transform or errors.tolerance=all.
// Snapshots up to d471e32 lack both settings. They count as unset there, or missing records would no longer be reported.
func (f *Flow) MayDropRecords() bool {
	return *f.mayDropRecords.get(func() bool { return f.Settings().UnknownReason != nil || f.HasTransforms() || f.ToleratesErrors() })
}

// HasTransactions reports whether a transactional producer has ever used the cluster: the first one makes Kafka create
// __transaction_state. If that topic is not listed, it may just be hidden. So the answer is No only if the cluster has
// no authorizer and does list __consumer_offsets, another internal topic.
func (c *Cluster) HasTransactions() tristate.Value {
	switch {
	case c.Topic("__transaction_state") != nil:
		return tristate.Yes
	case c.Topic(ConsumerOffsetsTopic) != nil && c.Acls.Absent():
		return tristate.No
	}
	return tristate.Unknown
}

// OffsetGap is a range between two replicated records in which the source has more offsets than the target. The extra offsets are
// transaction markers, aborted or compacted records, or records that the source connector dropped.
type OffsetGap struct{ Before, After syncstore.Sync }

// Size returns how many more offsets the source has in this range than the target.
func (g OffsetGap) Size() int64 {
	return g.After.Upstream - g.Before.Upstream - (g.After.Downstream - g.Before.Downstream)
}

// sizeFrom returns how many of the gap's source offsets without a target offset (see Size) are certain to lie at or
// after the given source offset.
func (g OffsetGap) sizeFrom(offset int64) int64 {
	return max(0, g.Size()-max(0, offset-g.Before.Upstream-1))
}

var noOffsetGapsCache Cache[bool]

// OffsetGapsFrom returns the gaps that end after a source offset, as far as the offset syncs and the connector's stored offset show them.
func (row GroupPartition) OffsetGapsFrom(offset int64) []OffsetGap {
	if noOffsetGapsCache.PerPartition(row, GroupPartition.hasNoOffsetGaps) {
		return nil
	}
	return row.findOffsetGaps(offset)
}

// hasNoOffsetGaps reports whether the partition is known to have no OffsetGap at all, as is true for most. It returns
// false after a rewind of replication, because the gaps then depend on the source offset in question.
func (row GroupPartition) hasNoOffsetGaps() bool {
	syncs := row.SyncSummary().ValueOr(nil)
	return syncs == nil || syncs.Rewinds == 0 && len(row.findOffsetGaps(math.MinInt64)) == 0
}

func (row GroupPartition) findOffsetGaps(offset int64) []OffsetGap {
	points := row.PassCovering(offset).Syncs
	if len(points) == 0 {
		return nil
	}
	// The connector's stored offset was read before the target's log end offset. So every record up to the stored
	// offset that was replicated lies below that log end offset.
	stored, st := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Get()
	end, known := row.TargetLogEndOffset()
	sourceEnd := row.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(0)
	var out []OffsetGap
	add := func(g OffsetGap) {
		if g.Size() > 0 && g.After.Upstream >= offset && g.After.Downstream >= g.Before.Downstream && !row.wasReplicatedEarlier(g) {
			out = append(out, g)
		}
	}
	for i := 1; i < len(points); i++ {
		add(OffsetGap{points[i-1], points[i]})
	}
	if neverRewound := row.SyncSummary().ValueOr(nil).Rewinds == 0; st == snapshot.Known && known && neverRewound && stored.Offset < sourceEnd {
		add(OffsetGap{points[len(points)-1], syncstore.Sync{Upstream: stored.Offset, Downstream: end - 1}})
	}
	return out
}

// wasReplicatedEarlier reports whether a gap that follows a rewind may consist of records that were already replicated
// before the rewind. The target then has those records, although a group may skip them (see Obstacle).
func (row GroupPartition) wasReplicatedEarlier(g OffsetGap) bool {
	syncs := row.SyncSummary().ValueOr(nil)
	r := cmp.Or(syncs.FurthestRewind, syncs.LastRewind)
	if r == nil || syncs.DownstreamRewinds > 0 || g.Before.Downstream < r.After.Downstream {
		return false
	}
	first := OffsetGap{AsStoreSync(syncs.Oldest), AsStoreSync(r.Before)}
	reached := r.Before.Upstream + r.After.Downstream - r.Before.Downstream
	return g.Size() <= reached-g.Before.Upstream && first.Size() <= row.Flow.MaxTransactionOffsets(first)
}

// IsSourceCompacted reports whether the source topic's cleanup.policy includes compact.
func (row GroupPartition) IsSourceCompacted() tristate.Value {
	e, st := row.Flow.Src.TopicSetting(row.Topic, "cleanup.policy").Get()
	if st != snapshot.Known {
		return tristate.Unknown
	}
	return tristate.Of(strings.Contains(e.Value, "compact"))
}

// CountDroppedRecords counts the records at or after a source offset that the source connector passed without
// replicating them. It returns nil if compaction or transactions could explain all the gaps, or if the connector has
// transforms, which may drop records on purpose.
func (row GroupPartition) CountDroppedRecords(offset int64) *finding.CountRange {
	gaps := row.OffsetGapsFrom(offset)
	if len(gaps) == 0 || row.IsSourceCompacted() != tristate.No || row.SourceConnector().HasTransforms() {
		return nil
	}
	var least, most int64
	for _, g := range gaps {
		most += g.Size()
		least += max(0, g.sizeFrom(offset)-row.Flow.MaxTransactionOffsets(g))
	}
	if least == 0 {
		return nil
	}
	return finding.CountBetween(least, most)
}

// MaxTransactionOffsets returns how many offsets of a gap transactions can explain. Each transaction writes one marker
// after at least one record, so there is at most one marker per replicated record. lag.MaxGap is added
// for transactions that began before the gap, and for those that added the partition but wrote nothing to it.
func (f *Flow) MaxTransactionOffsets(g OffsetGap) int64 {
	switch {
	case f.Src.HasTransactions() == tristate.No:
		return 0
	case f.UsesReadCommitted() || f.SourceConsumerSetting(mm2.KeyIsolation).Unknown():
		return g.Size() // an aborted transaction can be of any size
	}
	return g.After.Downstream - g.Before.Downstream + lag.MaxGap
}

// SourceMayHaveOffsetGaps reports whether the source partition may have offsets with no record to replicate, due to compaction or aborted transactions.
func (row GroupPartition) SourceMayHaveOffsetGaps() bool {
	return row.SourceConnector().UsesReadCommitted() || row.IsSourceCompacted() != tristate.No
}
