package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// partitionAccount says which source records the offsets of a target partition hold, as far as the offset syncs and log
// offsets show that without reading records.
type partitionAccount struct {
	*account.Account
	rewinds rewindHistory
	// hasAnchors is set if both logs' offsets are known, and some offset syncs describe these logs.
	hasAnchors bool
}

var accountCache flow.Cache[*partitionAccount]

// accountOf returns the account of the row's partition, or nil if the target's log end offset is unknown.
func accountOf(row flow.GroupPartition) *partitionAccount {
	return accountCache.PerPartition(row, func(row flow.GroupPartition) *partitionAccount {
		target, isTargetKnown := logRange(row.TargetPartition())
		if !isTargetKnown {
			return nil
		}
		source, isSourceKnown := logRange(row.SourcePartition())
		if !isSourceKnown {
			source = account.UnknownLog
		}
		syncs := CurrentSyncs(row.SyncSummary().OrZero(), ranges.LogEnds{Source: source.End, Target: target.End})
		logs := describeLogs(row, source, target, syncs)
		return &partitionAccount{account.FromSyncs(logs), newRewindHistory(logs, syncs), isSourceKnown && len(syncs) > 0}
	})
}

// isAccountedFor reports whether the checker accepts a target offset of unknown origin from the offset syncs alone, and
// without an assumption.
func isAccountedFor(row flow.GroupPartition, sourceOffset, targetOffset int64) bool {
	a := accountOf(row)
	// Pasted offsets may have been read in any order. Offset syncs that go backwards may be those of another target.
	if a == nil || !a.hasAnchors || row.SyncSummary().OrZero().Rewinds > 0 || row.Flow.Model.IsFromPaste() {
		return false
	}
	safe, isSafe := a.Check(sourceOffset, targetOffset, proof.Stored{})
	return isSafe && !safe.Grade().IsAssumedOrUnverified()
}

func logRange(partition snapshot.Fact[snapshot.Partition]) (_ proof.Range, isKnown bool) {
	p := partition.ValueOr(snapshot.Partition{})
	return proof.Range{Start: p.Start.ValueOr(0), End: p.End.ValueOr(0)}, p.End.Known()
}

// CurrentSyncs returns a partition's offset syncs from the snapshot, in the order in which they were written. It omits
// those that predate the recreation of the source or target topic.
func CurrentSyncs(ps *snapshot.PartitionSyncs, ends ranges.LogEnds) []syncstore.Sync {
	locator, _ := NewOffsetSyncLocator(ps)
	if locator == nil {
		return nil
	}
	syncs := locator.CurrentSyncs(ends)
	if r := ps.FurthestRewind; r != nil && len(syncs) > 0 && r.Before.Downstream < syncs[0].Downstream {
		earlier := []syncstore.Sync{flow.AsStoreSync(r.Before), flow.AsStoreSync(r.After)}
		if ps.DownstreamRewinds == 0 {
			earlier = slices.Insert(earlier, 0, flow.AsStoreSync(ps.Oldest))
		}
		return ranges.NewLocator(append(earlier, syncs...), ranges.EvictedRuns{}).CurrentSyncs(ends)
	}
	return syncs
}

// describeLogs describes the source and target partitions to package account, as the translate command does. An unknown
// setting, such as cleanup.policy, counts as off; package account then has to infer its effect from the logs.
func describeLogs(row flow.GroupPartition, source, target proof.Range, syncs []syncstore.Sync) account.Partitions {
	f := row.Flow
	p := account.Partitions{Source: account.Log{Range: source}, Target: account.Log{Range: target},
		IsCompacted:  row.IsSourceCompacted() == tristate.Yes || row.IsTargetCompacted() == tristate.Yes,
		HasMarkers:   f.IsKnownToUseExactlyOnce(),
		MayHaveHoles: f.HasTransforms() || f.ToleratesErrors()}
	for _, s := range syncs {
		p.Syncs = append(p.Syncs, proof.OffsetPair{Source: s.Upstream, Target: s.Downstream})
	}
	return p
}
