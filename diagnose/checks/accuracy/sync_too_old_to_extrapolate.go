package accuracy

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var extrapolated = check.Check{Code: codes.SyncTooOldToExtrapolate, Granularity: finding.PerGroupPartition, RequiredFacts: finding.PartitionCheckpoint | finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies: flow.MayPassCheckpointFilters, Run: findExtrapolated, Fixes: upgradeAndRewrite}

// findExtrapolated reports a checkpoint that is too high because MirrorMaker 2 up to 3.4.0 extrapolated from a stale offset sync.
func findExtrapolated(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	checkpoint, cst := row.Checkpoint().Get()
	ps, sst := row.SyncSummary().Get()
	if cst != snapshot.Known || sst != snapshot.Known {
		return nil
	}
	base, ok := extrapolationBase(ps, checkpoint)
	if !ok {
		return nil
	}
	if flow.MatchesPlusOneRule(ps, &checkpoint) {
		return nil // not extrapolated: 3.4.1+ would write the same checkpoint, which is wrong only if the target was truncated or recreated
	}
	if !f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) && !f.PossibleReleases().TranslationGenerations.Has(mm2.Gen33) && (ps.Rewinds > 0 || !drifted(ps, base)) {
		return nil // 3.4.1+ does not extrapolate, and nothing proves that an older version wrote the checkpoint
	}
	proof, wrong := provenTooHigh(row, checkpoint.Downstream, checkpoint.Upstream)
	if !wrong || isCheckpointSuperseded(row) {
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "C", Value: finding.FormatOffsetPair(checkpoint.Upstream, checkpoint.Downstream)}, {Name: "counted on from", Value: fmt.Sprintf("%d -> %d (offset %d)", base.Upstream, base.Downstream, base.Offset)}, {Name: "distance", Value: checkpoint.Upstream - base.Upstream}},
		Cause:           fmt.Sprintf("the checkpoint translates source offset %d to %d, by taking offset sync %d -> %d and adding %d to both, but %s: source and target offsets have drifted since that sync (compaction, transactions, lost offset syncs)", checkpoint.Upstream, checkpoint.Downstream, base.Upstream, base.Downstream, checkpoint.Upstream-base.Upstream, proof),
		Consequence:     "Consumers that fail over skip records or are out of range (negative lag).",
		Bugs:            []string{"KAFKA-12468"},
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Dst, row.Group)},
	}
	observeTarget(fd, row)
	return fd
}

// drifted reports whether a later offset sync has a different distance between its upstream and downstream offsets than base has.
func drifted(ps *snapshot.PartitionSyncs, base snapshot.Sync) bool {
	return slices.ContainsFunc(append([]snapshot.SyncStoreSlotSpan{{Sync: ps.Newest}}, ps.TwoPointerSlots...), func(r snapshot.SyncStoreSlotSpan) bool {
		return r.Sync.Upstream > base.Upstream && r.Sync.Downstream-r.Sync.Upstream != base.Downstream-base.Upstream
	})
}

func extrapolationBase(ps *snapshot.PartitionSyncs, c snapshot.Checkpoint) (snapshot.Sync, bool) {
	explains := func(s *snapshot.Sync) bool {
		return c.Upstream-s.Upstream > 1 && c.Downstream-s.Downstream == c.Upstream-s.Upstream
	}
	if explains(&ps.Newest) {
		return ps.Newest, true
	}
	for i := range ps.TwoPointerSlots {
		if s := &ps.TwoPointerSlots[i].Sync; explains(s) {
			return *s, true
		}
	}
	if explains(&ps.Oldest) {
		return ps.Oldest, true
	}
	return snapshot.Sync{}, false
}
