package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// TranslateOffline translates offsets offline, using only the offset syncs in a snapshot. The results are in the order of ps.
func TranslateOffline(s *snapshot.Snapshot, ps []TranslationRequest) []TranslationResult {
	sides := map[string]*flow.Cluster{}
	of := func(alias string) *flow.Cluster {
		if sides[alias] == nil {
			sides[alias] = flow.ClusterByAlias(s, alias)
		}
		return sides[alias]
	}
	out := make([]TranslationResult, len(ps))
	rangers, accounts := map[*snapshot.PartitionSyncs]BoundsFunc{}, map[*PartitionPair]*account.Account{}
	for i, p := range ps {
		out[i] = translateFromSnapshot(s, of(p.From.Cluster), of(p.To.Cluster), p, rangers)
		t := &out[i]
		if syncs, lack := syncsIn(s, p.Syncs); t.Target != nil && lack == "" && !p.Syncs.IsFailback && accounts[p.PartitionPair] == nil {
			locator := ranges.NewLocator(offsetbounds.CurrentSyncs(syncs, t.logEnds()), ranges.EvictedRuns{})
			accounts[p.PartitionPair] = account.FromSyncs(p.Syncs.Partitions(t.Source, *t.Target, locator))
		}
		t.Account = accounts[p.PartitionPair]
	}
	return out
}

func translateFromSnapshot(s *snapshot.Snapshot, from, to *flow.Cluster, p TranslationRequest, rangers map[*snapshot.PartitionSyncs]BoundsFunc) TranslationResult {
	t := TranslationResult{
		Source:         boundsOf(from, p.From.TopicPartition),
		Target:         boundsOf(to, p.To.TopicPartition),
		EpochUnchecked: p.LeaderEpoch != nil && from.Partition(p.From.Topic, p.From.Partition).OrZero().MayBeTruncatedSince(*p.LeaderEpoch),
	}
	switch {
	case t.Target == nil:
		t.Reason = fmt.Sprintf("the snapshot does not contain the log start and end offsets of %s on %s", p.To.TopicPartition, p.To.Cluster)
		return t
	case p.Syncs.IsFailback:
		t.Reason = "a snapshot is not enough for a failback; both clusters must be reachable"
		return t
	}
	of, lack := syncsIn(s, p.Syncs)
	if lack != "" {
		t.Reason = lack
		return t
	}
	if rangers[of] == nil {
		rangers[of] = BoundsFuncFromSyncs(of)
	}
	t.SyncBounds, t.Reason = rangers[of](p.Offset, t.logEnds())
	if t.SyncBounds == nil {
		return t
	}
	t.Reason = "a snapshot contains no records"
	t.Impacts = t.SyncBounds.EstimateImpacts(*t.Target, p.CompareOffsets)
	return t
}

// logEnds returns the log end offsets of both partitions. The target's must be known.
func (t *TranslationResult) logEnds() ranges.LogEnds {
	ends := ranges.LogEnds{Source: -1, Target: t.Target.End}
	if t.Source != nil {
		ends.Source = t.Source.End
	}
	return ends
}

// EstimateImpacts returns upper bounds on duplicates and skipped records for each start offset in at, from offset differences alone.
func (s *SyncBounds) EstimateImpacts(log search.Bounds, at []int64) (out []plan.OffsetImpact) {
	for _, o := range at {
		out = append(out, plan.OffsetImpact{
			Offset:     o,
			Duplicates: max(0, log.Clamp(s.High)-log.Clamp(o)),
			Skipped:    max(0, log.Clamp(o)-log.Clamp(s.Low)),
		})
	}
	return out
}

// syncsIn returns a partition's offset syncs from a snapshot, or nil. If the snapshot has none for the whole flow, lack says why.
func syncsIn(s *snapshot.Snapshot, ref OffsetSyncsRef) (of *snapshot.PartitionSyncs, lack string) {
	i := slices.IndexFunc(s.Flows, func(f snapshot.Flow) bool { return f.Name() == ref.Flow })
	if i < 0 {
		return nil, "the snapshot does not contain flow " + ref.Flow
	}
	syncs, st := s.Flows[i].Syncs.Get()
	if st != snapshot.Known {
		return nil, "the snapshot contains no offset syncs for " + ref.Flow
	}
	return partitionSyncs(&syncs, ref.SyncedPartition), ""
}

func partitionSyncs(s *snapshot.OffsetSyncSummary, tp kafka.TopicPartition) *snapshot.PartitionSyncs {
	i, ok := slices.BinarySearchFunc(s.Partitions, tp, func(x snapshot.PartitionSyncs, tp kafka.TopicPartition) int {
		return cmp.Or(cmp.Compare(x.Topic, tp.Topic), cmp.Compare(x.Partition, tp.Partition))
	})
	if !ok {
		return nil
	}
	return &s.Partitions[i]
}

// boundsOf returns a partition's log start, last stable and log end offsets, or nil if unknown. The last stable offset defaults to the end.
func boundsOf(s *flow.Cluster, tp kafka.TopicPartition) *search.Bounds {
	p, st := s.Partition(tp.Topic, tp.Partition).Get()
	if st != snapshot.Known {
		return nil
	}
	start, sst := p.Start.Get()
	end, est := p.End.Get()
	if sst != snapshot.Known || est != snapshot.Known {
		return nil
	}
	return &search.Bounds{Start: start, LastStable: p.LastStable.ValueOr(end), End: end}
}
