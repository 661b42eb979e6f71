package offsetbounds

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Bounds is the range that contains the correct target offset for a group's committed source offset. A consumer that starts at or
// below Low skips nothing, unless there is an Obstacle; one that starts above High skips records. The range comes from the offset syncs,
// and is narrowed by interpolation, the group's checkpoint and any compared records.
type Bounds struct {
	Low, High int64
	basis     boundEvidence
	// ProvenHigh is the upper bound without interpolation. Use it, not High, to report skipped records: interpolation is wrong
	// if an offset gap on the source and duplicates on the target cancel out.
	ProvenHigh      int64
	lowKnown        bool
	dense           bool // each target offset holds one replicated record, so subtracting offsets gives a record count
	SourceOffset    int64
	Syncs           []syncstore.Sync // the newest rewind-free series of offset syncs that covers sourceOffset
	logStart        int64            // log start offset of the target partition
	repeats         duplicateStats
	comparedImpacts []snapshot.ResumeImpact

	// mayBeEmptyAbove is set if compaction may have removed the target's records from ProvenHigh on.
	mayBeEmptyAbove bool
	// isOnlyConfirmed is set if no offset sync or checkpoint gives Low, which confirmTargetOffset has set.
	isOnlyConfirmed bool
	// confirmedBy is set if Low rests on a saved translation, and so on its assumptions.
	confirmedBy *snapshot.SavedOffset
}

// boundEvidence is the evidence for Bounds.Low, such as an offset sync or a checkpoint. To save work, only
// DescribeEvidence formats it.
type boundEvidence struct {
	what string
	at   *syncstore.Sync // set only if the evidence is an offset sync or a checkpoint
}

// DescribeEvidence describes the evidence for the bounds, such as "offset sync 100 -> 80".
func (b *Bounds) DescribeEvidence() string {
	if at := b.basis.at; at != nil {
		return b.basis.what + " " + strconv.FormatInt(at.Upstream, 10) + " -> " + strconv.FormatInt(at.Downstream, 10)
	}
	return b.basis.what
}

func (b *Bounds) String() string {
	if !b.lowKnown {
		return fmt.Sprintf("the log start offset and %d", b.High)
	}
	return fmt.Sprintf("%d and %d", b.Low, b.High)
}

// Of returns the range that contains the correct target offset for sourceOffset.
func Of(row flow.GroupPartition, sourceOffset int64) *Bounds {
	b := withoutComparison(row, sourceOffset)
	b.applyRecordComparison(RecordComparison(row), row.TargetEnd().ValueOr(flow.UnboundedOffset))
	return b
}

// withoutComparison can return bounds below the target's log start offset, whereas compared records lead to that offset.
func withoutComparison(row flow.GroupPartition, sourceOffset int64) *Bounds {
	target := row.TargetPartition().ValueOr(snapshot.Partition{})
	end, pass := target.End.ValueOr(flow.UnboundedOffset), row.PassCovering(sourceOffset)
	b := &Bounds{High: end, SourceOffset: sourceOffset, Syncs: pass.Syncs, logStart: target.Start.ValueOr(0),
		dense: TargetOffsetsAreDense(row), repeats: duplicateStatsOf(row)}
	b.mayBeEmptyAbove = row.IsTargetCompacted() == tristate.Yes
	boundBySyncs(row, b, pass)
	b.ProvenHigh = b.High
	if ps := row.SyncSummary().ValueOr(nil); ps != nil && ps.LastRewind != nil && flow.IsSourceReread(ps.LastRewind) && sourceOffset < ps.LastRewind.After.Upstream {
		// After the rewind, the source task may have replicated the unconsumed records again.
		b.ProvenHigh = max(b.High, ps.LastRewind.After.Downstream)
	}
	if b.dense {
		narrowByInterpolation(row, b)
	}
	// A checkpoint narrows the bounds when compaction has removed the offset sync that it was translated from.
	if c, trust := checkpointFor(row, sourceOffset); trust == checkpoint.LowerBound {
		b.raiseLow(c.Downstream, boundEvidence{"checkpoint", &syncstore.Sync{Upstream: c.Upstream, Downstream: c.Downstream}})
	}
	b.Low = min(b.Low, b.High)
	confirmTargetOffset(row, b)
	return b
}

func boundBySyncs(row flow.GroupPartition, b *Bounds, pass flow.ReplicationPass) {
	bound, ok := BoundFromOffsetSyncs(row, b.SourceOffset)
	if !ok || bound.IsReplicatedAgain {
		// Use only the offset syncs of the newest replication pass that covers the source offset, as MirrorMaker 2
		// does. assessOffset checks separately whether the group would then skip records of an earlier pass.
		bound, ok = ranges.NewLocator(pass.Syncs, ranges.EvictedRuns{}).Locate(b.SourceOffset, ranges.LogEnds{Source: -1, Target: -1})
	}
	switch {
	case ok:
		b.High = min(b.High, bound.High)
		b.raiseLow(bound.Low, boundEvidence{"offset sync", bound.SyncBelow})
	case len(pass.Syncs) > 0:
		first := &pass.Syncs[0]
		b.High, b.basis = first.Downstream, boundEvidence{"offset sync", first}
		if first.Downstream <= pass.Start {
			b.raiseLow(first.Downstream, boundEvidence{what: "the target topic starts after the committed offset"})
		}
	}
}

// confirmTargetOffset raises the bounds to the group's offset on the target, as far as a stored proof, a current
// state file or the accounting of offset syncs shows that it skips nothing. translate and follow commit exact offsets,
// which lie above what MirrorMaker 2 would commit.
func confirmTargetOffset(row flow.GroupPartition, b *Bounds) {
	offset := row.TargetOffset().ValueOr(-1)
	if offset <= max(b.Low, b.logStart) {
		return
	}
	wasLowKnown := b.lowKnown
	switch stored, isStored := storedSafeOffset(row, b.SourceOffset); {
	case isStored && stored >= offset:
		b.raiseLow(stored, boundEvidence{what: "a stored proof"})
		b.High, b.ProvenHigh = max(b.High, stored), max(b.ProvenHigh, stored)
	case offset <= b.High && isAccountedFor(row, b.SourceOffset, offset):
		b.raiseLow(offset, boundEvidence{what: "offset syncs between which both logs advance equally"})
	case isConfirmedBySaved(row, b, offset):
		b.raiseLow(offset, boundEvidence{what: "the state file"})
		b.High, b.ProvenHigh = max(b.High, offset), max(b.ProvenHigh, offset)
		b.confirmedBy = currentSavedOffset(row)
	}
	b.isOnlyConfirmed = b.lowKnown && !wasLowKnown
}

func (b *Bounds) raiseLow(low int64, why boundEvidence) {
	if !b.lowKnown || low > b.Low {
		b.Low, b.lowKnown, b.basis = low, true, why
	}
}

// narrowByInterpolation may be called only if every target offset holds one replicated record.
func narrowByInterpolation(row flow.GroupPartition, b *Bounds) {
	ends := ranges.LogEnds{Source: row.SourcePartition().OrZero().End.ValueOr(-1), Target: row.TargetEnd().ValueOr(-1)}
	counted, ok := ranges.Interpolate(b.SourceOffset, b.Syncs, b.logStart, ends)
	if !ok || !b.repeats.noneBetween(counted.Below, counted.Above) {
		return
	}
	b.High = min(b.High, counted.High)
	if counted.Low >= 0 {
		b.raiseLow(counted.Low, boundEvidence{"records counted back from", new(counted.Above)})
	}
}

// duplicateStats counts how often records of a partition were replicated a second time, and how many.
type duplicateStats struct {
	times   int64
	records int64
	last    snapshot.OffsetSyncRewind // the offset syncs just before and after the latest rewind that caused duplicates
}

func duplicateStatsOf(row flow.GroupPartition) duplicateStats {
	switch ps := row.SyncSummary().ValueOr(nil); {
	case ps == nil:
	case ps.LastDuplicateEvent != nil:
		return duplicateStats{ps.DuplicateEvents, ps.DuplicateRecords, *ps.LastDuplicateEvent}
	case ps.LastRewind != nil && flow.IsSourceReread(ps.LastRewind): // older snapshot files lack LastDuplicateEvent
		return duplicateStats{ps.Rewinds, flow.UnboundedOffset, *ps.LastRewind}
	}
	return duplicateStats{}
}

// noneBetween reports whether it is certain that no duplicates lie between two offset syncs on the target.
func (d duplicateStats) noneBetween(below, above syncstore.Sync) bool {
	return d.times == 0 || below.Downstream >= d.last.After.Downstream || d.times == 1 && above.Downstream <= d.last.Before.Downstream
}

// checkpointFor returns the group's checkpoint, and how far it can be trusted for a committed source offset.
func checkpointFor(row flow.GroupPartition, sourceOffset int64) (snapshot.Checkpoint, checkpoint.Trust) {
	c, isKnown := row.Checkpoint().Value()
	if !isKnown || c.Upstream > sourceOffset {
		return c, checkpoint.MaySkip
	}
	return c, row.Flow.CheckpointEvidence(row.Topic, row.Part).Trust(c.Downstream, c.Time)
}

var denseTargetCache flow.Cache[bool]

// TargetOffsetsAreDense reports whether every target offset holds one replicated record: no other producers, markers or compaction.
func TargetOffsetsAreDense(row flow.GroupPartition) bool {
	return denseTargetCache.PerPartition(row, func(row flow.GroupPartition) bool {
		f := row.Flow
		if f.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault || f.MayUseExactlyOnce() {
			return false
		}
		return row.IsTargetCompacted() == tristate.No
	})
}

// DuplicatesIfResumedAt returns the number of duplicates for a consumer that resumes at target offset at.
func (b *Bounds) DuplicatesIfResumedAt(at int64) *finding.CountRange {
	at = max(at, b.logStart)
	if c, ok := b.comparedImpactAt(at); ok {
		return finding.CountBetween(c.Duplicates, c.Duplicates)
	}
	var least int64
	if b.dense && b.lowKnown {
		least = b.Low - at
		if b.repeats.times > 0 && at < b.repeats.last.After.Downstream {
			least -= b.repeats.records // records replicated twice may be ones that the group has not consumed yet
		}
		least = max(0, least)
	}
	if b.High >= flow.UnboundedOffset {
		return finding.CountAtLeast(least)
	}
	most := max(0, b.High-at)
	if first, ok := b.lowestSourceOffset(at); ok {
		most = min(most, max(0, b.SourceOffset-first))
	}
	return finding.CountBetween(least, max(most, least))
}

// lowestSourceOffset returns a lower bound for the source offsets of the records at or after target offset at.
func (b *Bounds) lowestSourceOffset(at int64) (offset int64, ok bool) {
	for _, s := range b.Syncs {
		switch {
		case s.Downstream == at:
			offset, ok = max(offset, s.Upstream), true
		case s.Downstream < at:
			offset, ok = max(offset, s.Upstream+1), true
		}
	}
	return offset, ok
}

// SkippedIfResumedAt returns the number of unconsumed records that a consumer skips if it resumes at target offset at.
func (b *Bounds) SkippedIfResumedAt(at int64) *finding.CountRange {
	if c, ok := b.comparedImpactAt(at); ok {
		return finding.CountBetween(c.Skipped, c.Skipped)
	}
	switch {
	case b.lowKnown && at <= b.Low, at <= b.logStart:
		return finding.CountBetween(0, 0)
	case at > b.ProvenHigh && !b.mayBeEmptyAbove:
		least := int64(1)
		if b.dense {
			least = at - max(b.ProvenHigh, b.logStart)
		}
		return finding.CountBetween(least, at-max(b.Low, b.logStart))
	}
	return finding.CountBetween(0, max(0, at-max(b.Low, b.logStart)))
}

// IsJustAfterSync reports whether a target offset follows the record of an offset sync, as most checkpoints do.
func (b *Bounds) IsJustAfterSync(at int64) bool {
	return slices.ContainsFunc(b.Syncs, func(s syncstore.Sync) bool { return at == s.Downstream+1 })
}

// IsExceededBy reports whether a consumer that resumes at target offset at skips records, unless compaction has removed them.
func (b *Bounds) IsExceededBy(at int64) bool {
	skipped := b.SkippedIfResumedAt(at)
	return skipped.Min > 0 || at > b.ProvenHigh && !skipped.IsZeroCount()
}

// UnconsumedCountRange returns the number of unconsumed records on the target, given its log end offset.
func (b *Bounds) UnconsumedCountRange(end int64) *finding.CountRange {
	low := max(b.Low, b.logStart)
	if !b.lowKnown {
		low = b.logStart
	}
	out := finding.CountBetween(0, max(0, end-low))
	if b.dense && b.High < flow.UnboundedOffset {
		out.Min = max(0, end-max(b.High, b.logStart))
	}
	return out
}

// AreBothLogsDense reports whether each offset of either log is known to hold a replicated record.
func AreBothLogsDense(row flow.GroupPartition) bool {
	return sourceOffsetsAreDense(row) && TargetOffsetsAreDense(row)
}

// sourceOffsetsAreDense reports whether every source offset is known to hold a record that the connector replicates.
func sourceOffsetsAreDense(row flow.GroupPartition) bool {
	f := row.Flow
	return row.IsSourceCompacted() == tristate.No && f.Src.HasTransactions() == tristate.No && !f.MayDropRecords()
}

func sourceStillHasOffset(row flow.GroupPartition, sourceOffset int64) bool {
	return row.SourcePartition().ValueOr(snapshot.Partition{}).Start.ValueOr(flow.UnboundedOffset) <= sourceOffset
}

// SourceEndOrUnbounded returns the log end offset on the source, or UnboundedOffset if it is unknown.
func SourceEndOrUnbounded(row flow.GroupPartition) int64 {
	return row.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(flow.UnboundedOffset)
}
