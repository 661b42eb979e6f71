package accuracy

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var extrapolated = check.Check{
	Code:          codes.SyncTooOldToExtrapolate,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.PartitionCheckpoint | finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies:       flow.MayPassCheckpointFilters,
}.OnRow(findWrongExtrapolation)

// findWrongExtrapolation reports a checkpoint that is too high because MirrorMaker 2 up to 3.4.0 extrapolated from a
// stale offset sync (KAFKA-12468).
func findWrongExtrapolation(row flow.GroupPartition) check.Problem {
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	syncs, hasSyncs := row.SyncSummary().Value()
	if !hasCheckpoint || !hasSyncs {
		return nil
	}
	base, ok := extrapolationBase(syncs, checkpoint)
	if !ok {
		return nil
	}
	if flow.MatchesPlusOneRule(syncs, &checkpoint) {
		return nil // 3.4.1+ would write the same checkpoint, which is wrong only if the target was truncated or recreated
	}
	if !row.Flow.MayExtrapolate() && (syncs.Rewinds > 0 || !hasDriftedSince(syncs, base)) {
		return nil // nothing proves that an older version wrote the checkpoint
	}
	limit, isTooHigh := exceededLimit(row, checkpoint.Downstream, checkpoint.Upstream)
	if !isTooHigh || isCheckpointSuperseded(row) {
		return nil
	}
	return wrongExtrapolation{row: row, checkpoint: checkpoint, base: base, limit: limit}
}

// extrapolationBase returns an offset sync from which the checkpoint follows by adding the same number to both offsets.
func extrapolationBase(syncs *snapshot.PartitionSyncs, c snapshot.Checkpoint) (snapshot.Sync, bool) {
	isBase := func(s *snapshot.Sync) bool {
		distance := c.Upstream - s.Upstream
		return distance > 1 && c.Downstream-s.Downstream == distance // a distance of 1 also fits 3.4.1+
	}
	if isBase(&syncs.Newest) {
		return syncs.Newest, true
	}
	for i := range syncs.TwoPointerSlots {
		if s := &syncs.TwoPointerSlots[i].Sync; isBase(s) {
			return *s, true
		}
	}
	return syncs.Oldest, isBase(&syncs.Oldest)
}

// hasDriftedSince reports whether a later offset sync has a different distance between its two offsets than base has.
func hasDriftedSince(syncs *snapshot.PartitionSyncs, base snapshot.Sync) bool {
	differs := func(s snapshot.Sync) bool {
		return s.Upstream > base.Upstream && s.Downstream-s.Upstream != base.Downstream-base.Upstream
	}
	return differs(syncs.Newest) ||
		slices.ContainsFunc(syncs.TwoPointerSlots, func(span snapshot.SyncStoreSlotSpan) bool { return differs(span.Sync) })
}

type wrongExtrapolation struct {
	row        flow.GroupPartition
	checkpoint snapshot.Checkpoint
	base       snapshot.Sync
	limit      targetOffsetLimit
}

func (p wrongExtrapolation) Finding() *finding.Finding {
	f, c := p.row.Flow, p.checkpoint
	distance := c.Upstream - p.base.Upstream
	fd := &finding.Finding{
		Cause: fmt.Sprintf("MirrorMaker 2 translated source offset %d of %s-%d to %d, but %s. It extrapolated from an offset "+
			"sync at source offset %d, which is %s offsets earlier. Compaction or transactions can make such an "+
			"estimate too high",
			c.Upstream, p.row.Topic, p.row.Part, c.Downstream, p.limit, p.base.Upstream, finding.FormatCount(distance)),
		Consequence: "After a failover, the group skips records, or its offset is past the end of the partition " +
			"(negative lag).",
		Bugs: []string{"KAFKA-12468"},
	}
	fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
	fd.AddEvidence("counted on from", formatSyncWithOffset(p.base))
	fd.AddEvidence("distance", distance)
	addTargetOffsetAndLogEnd(fd, p.row)
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.ConsumeCheckpointsCommand(f))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, p.row.Group))
	return fd
}

func (wrongExtrapolation) Fixes(m check.MergedFinding) []repair.Fix {
	return upgradeAndRebuildCheckpointsFix(m)
}
