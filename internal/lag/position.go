package lag

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Anchor is a source offset and a target offset that hold the same record, such as an offset sync.
type Anchor struct{ Source, Target int64 }

func AnchorOf(s snapshot.Sync) Anchor { return Anchor{Source: s.Upstream, Target: s.Downstream} }

// OffsetsBehind returns how much further the source has grown than the target since the anchor. The result includes
// transaction markers. It is negative if the target holds other records too, which may hide a lag.
func (a Anchor) OffsetsBehind(sourceEnd, targetEnd int64) int64 {
	return (sourceEnd - a.Source) - (targetEnd - a.Target)
}

// provenNext returns a lower bound for the next source offset to replicate, and whether the connector has left any trace.
// A trace at or beyond end is that of an earlier topic.
func (o *Observation) provenNext(end int64) (next int64, hasTrace bool) {
	next = o.sourceStart()
	if stored, isStored := o.Stored.Value(); isStored && stored.Offset < end {
		next, hasTrace = max(next, stored.Offset+1), true
	}
	if syncs := o.Syncs.OrZero(); syncs != nil && syncs.Newest.Upstream < end {
		next, hasTrace = max(next, syncs.Newest.Upstream+1), true
	}
	return next, hasTrace
}

// nextBySyncs returns an upper bound for the next source offset to replicate, from the growth of the target since the
// newest offset sync.
//
// From 3.4.1 on, each gap on the source causes an offset sync, so both logs advance equally after the newest one.
// Markers and other producers on the target only raise the bound. It is too low while the task has yet to send the sync
// for a gap (KAFKA-14610), which is why a fault is reported only after the task has flushed its offsets.
func (o *Observation) nextBySyncs(end int64) (int64, *snapshot.UnknownReason) {
	syncs, target := o.Syncs.OrZero(), o.Target.OrZero()
	targetEnd, hasTargetEnd := target.End.Value()
	switch {
	case !o.SyncsEveryLagMax && !o.isSourceDense():
		return 0, snapshot.Undetermined("up to 3.4.0, offset syncs do not show the source connector's progress, and " +
			"its connector offsets are unknown")
	case syncs == nil:
		return 0, cmp.Or(o.Syncs.Reason(),
			snapshot.Undetermined("the partition has no offset sync, and the source connector's offsets are unknown"))
	case !hasTargetEnd:
		return 0, logEndUnknownReason(o.Target)
	case syncs.Newest.Downstream >= targetEnd:
		return 0, snapshot.Undetermined("the newest offset sync is beyond the target's log end offset")
	case o.hasUnconfirmedGrowth():
		return 0, snapshot.Undetermined("the target has grown, but neither an offset sync nor the connector's stored " +
			"offset shows that MirrorMaker 2 wrote those records")
	}
	behind := AnchorOf(syncs.Newest).OffsetsBehind(end, targetEnd)
	if behind < -MaxGap {
		return 0, snapshot.Undetermined("the target has grown further than the source since the newest offset sync")
	}
	return end - behind, nil
}

// hasUnconfirmedGrowth reports whether the target partition has grown further than the connector can have written in
// silence. It writes an offset sync at least every offset.lag.max records, and stores its offset at every flush. If it
// has done neither, the records may come from another producer, and are no sign of replication.
func (o *Observation) hasUnconfirmedGrowth() bool {
	syncs := o.Syncs.OrZero()
	stored, isStored := o.Stored.Value()
	targetEnd, hasTargetEnd := o.targetEnd()
	sourceEnd, hasSourceEnd := o.readableEnd()
	if syncs == nil || !isStored || !hasTargetEnd || !hasSourceEnd {
		return false
	}
	lacksSync := targetEnd-syncs.Newest.Downstream > o.OffsetLagMax+MaxTrailingMarkers
	lacksStoredOffset := sourceEnd-max(stored.Offset, syncs.Newest.Upstream) > MaxGap
	return lacksSync && lacksStoredOffset && !o.hasRecentProgress()
}

// position is the range in which the next source offset to replicate lies.
type position struct {
	low, high int64
	// unknown says why there is no upper bound. The lower one alone shows no lag: the connector stores its offset only
	// about once a minute.
	unknown *snapshot.UnknownReason
	// isUntraced is set if there is no upper bound, and the lower one is only the source's log start offset.
	isUntraced bool
}

func (o *Observation) locate(end int64, isStoredOffsetCurrent bool) position {
	start := o.sourceStart()
	isAtStart := o.hasNothingOnTarget() && o.Source.OrZero().Start.Known()
	if end <= start || isAtStart {
		return position{low: min(start, end), high: min(start, end)}
	}
	low, hasTrace := o.provenNext(end)
	high, unknown := o.nextBySyncs(end)
	first := o.firstUnreplicated()
	switch {
	case unknown == nil && o.IsTargetDense && o.SyncsEveryLagMax:
		low = max(low, min(high, end))
	case unknown == nil:
	case hasTrace && (isStoredOffsetCurrent || end-low <= firstMarker):
		high = low
	case first != nil:
		high = first.Offset
	default:
		return position{low: low, unknown: unknown, isUntraced: !hasTrace && o.Target.Known()}
	}
	return position{low: low, high: max(low, min(high, end))}
}

func logEndUnknownReason(p snapshot.Fact[snapshot.Partition]) *snapshot.UnknownReason {
	return cmp.Or(p.Reason(), p.OrZero().End.Reason(), snapshot.Undetermined("the log end offset is unknown"))
}
