package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// TranslateOffline translates offsets using only the offset syncs in a snapshot. The results are in the order of the
// requests.
func TranslateOffline(s *snapshot.Snapshot, requests []TranslationRequest) []TranslationResult {
	o := newOfflineTranslator(s)
	return lists.Map(requests, o.translate)
}

// offlineTranslator translates offsets from a snapshot, and caches what the groups of a partition share.
type offlineTranslator struct {
	snap     *snapshot.Snapshot
	clusters map[string]*flow.Cluster
	bounds   map[*snapshot.PartitionSyncs]BoundsFunc
	accounts map[*PartitionPair]*account.Account
}

func newOfflineTranslator(s *snapshot.Snapshot) offlineTranslator {
	return offlineTranslator{
		snap:     s,
		clusters: map[string]*flow.Cluster{},
		bounds:   map[*snapshot.PartitionSyncs]BoundsFunc{},
		accounts: map[*PartitionPair]*account.Account{},
	}
}

// partition returns the snapshot's data on a partition, or the zero value if it has none.
func (o offlineTranslator) partition(at ClusterPartition) snapshot.Partition {
	if o.clusters[at.Cluster] == nil {
		o.clusters[at.Cluster] = flow.ClusterByAlias(o.snap, at.Cluster)
	}
	return o.clusters[at.Cluster].Partition(at.Topic, at.Partition).OrZero()
}

// translate returns the range in which the offset syncs place one source offset, or the reason why they give none.
func (o offlineTranslator) translate(request TranslationRequest) TranslationResult {
	source := o.partition(request.From)
	t := TranslationResult{
		Source:         boundsOf(source),
		Target:         boundsOf(o.partition(request.To)),
		EpochUnchecked: request.LeaderEpoch != nil && source.MayBeTruncatedSince(*request.LeaderEpoch),
	}

	switch syncs, err := syncsIn(o.snap, request.Syncs); {
	case t.Target == nil:
		t.Reason = fmt.Sprintf("the snapshot does not contain the log start and end offsets of %s on %s",
			request.To.TopicPartition, request.To.Cluster)
	case request.Syncs.IsFailback:
		t.Reason = "a snapshot is not enough for a failback; both clusters must be reachable"
	case err != nil:
		t.Reason = err.Error()
	default:
		o.boundBySyncs(&t, request, syncs)
	}
	return t
}

// boundBySyncs fills t from the offset syncs: the range of possible target offsets, the estimated duplicates and
// skipped records at the request's CompareOffsets, and the Account, which says where the target's records were
// replicated from.
func (o offlineTranslator) boundBySyncs(t *TranslationResult, request TranslationRequest, syncs *snapshot.PartitionSyncs) {
	if o.accounts[request.PartitionPair] == nil {
		locator := ranges.NewLocator(offsetbounds.CurrentSyncs(syncs, t.logEnds()), ranges.EvictedRuns{})
		o.accounts[request.PartitionPair] = account.FromSyncs(request.Syncs.Partitions(t.Source, *t.Target, locator))
	}
	if o.bounds[syncs] == nil {
		o.bounds[syncs] = BoundsFuncFromSyncs(syncs)
	}

	t.Account = o.accounts[request.PartitionPair]
	t.SyncBounds, t.Reason = o.bounds[syncs](request.Offset, t.logEnds())
	if t.SyncBounds != nil {
		t.Reason = "a snapshot contains no records"
		t.Impacts = t.SyncBounds.EstimateImpacts(*t.Target, request.CompareOffsets)
	}
}

// logEnds returns the log end offsets of both partitions. The target's must be known.
func (t *TranslationResult) logEnds() ranges.LogEnds {
	ends := ranges.LogEnds{Source: -1, Target: t.Target.End}
	if t.Source != nil {
		ends.Source = t.Source.End
	}
	return ends
}

// boundsOf returns a partition's log start, last stable and log end offsets, or nil if the start or the end is unknown.
// The last stable offset defaults to the end.
func boundsOf(p snapshot.Partition) *search.Bounds {
	if !p.Start.Known() || !p.End.Known() {
		return nil
	}
	end := p.End.OrZero()
	return &search.Bounds{Start: p.Start.OrZero(), LastStable: p.LastStable.ValueOr(end), End: end}
}
