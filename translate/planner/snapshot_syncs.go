package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SnapshotSyncs bounds offsets by the offset syncs of a saved snapshot, when the live ones can no longer be read. Logs
// only grow, so the lower bounds still skip nothing. It is not safe for concurrent use.
type SnapshotSyncs struct {
	old, now *snapshot.Snapshot
	clusters map[string][2]*flow.Cluster // by alias: saved and current
	pairs    map[PartitionPair]capturedSyncs
}

// capturedSyncs are one partition's offset syncs from a saved snapshot. If they are unusable, locator is nil and why may
// hold the reason.
type capturedSyncs struct {
	locator ranges.OffsetLocator
	count   int
	why     string
}

// NewSnapshotSyncs returns the offset syncs saved in old. now is a current snapshot of the target, used to detect
// recreated topics.
func NewSnapshotSyncs(old, now *snapshot.Snapshot) *SnapshotSyncs {
	return &SnapshotSyncs{old, now, map[string][2]*flow.Cluster{}, map[PartitionPair]capturedSyncs{}}
}

// LocatorForPartition returns the saved offset syncs of p's partition (nil if there are none), their number, and the
// snapshot's time in ms.
func (ss *SnapshotSyncs) LocatorForPartition(p TranslationRequest) (l ranges.OffsetLocator, syncs int, at int64) {
	s := ss.of(*p.PartitionPair)
	return s.locator, s.count, ss.old.TakenAt
}

func (ss *SnapshotSyncs) of(p PartitionPair) capturedSyncs {
	s, isKnown := ss.pairs[p]
	if !isKnown {
		s = ss.find(p)
		ss.pairs[p] = s
	}
	return s
}

func (ss *SnapshotSyncs) find(p PartitionPair) capturedSyncs {
	if p.Syncs.IsFailback {
		return capturedSyncs{}
	}
	to, isKnown := ss.clusters[p.To.Cluster]
	if !isKnown {
		to = [2]*flow.Cluster{flow.ClusterByAlias(ss.old, p.To.Cluster), flow.ClusterByAlias(ss.now, p.To.Cluster)}
		ss.clusters[p.To.Cluster] = to
	}
	if idsDiffer(to[0].TopicID(p.To.Topic), to[1].TopicID(p.To.Topic)) {
		return capturedSyncs{why: p.To.Topic + " was recreated after the snapshot, whose offset syncs describe the previous topic"}
	}
	ps, err := syncsIn(ss.old, p.Syncs)
	if err != nil {
		return capturedSyncs{}
	}
	l, why := offsetbounds.NewOffsetSyncLocator(ps)
	if l == nil {
		return capturedSyncs{why: why}
	}
	return capturedSyncs{l, int(ps.Count), ""}
}

// FillMissingBounds sets SyncBounds from the saved offset syncs in each result that has none yet. The two lists have the
// same order.
func (ss *SnapshotSyncs) FillMissingBounds(requests []TranslationRequest, results []TranslationResult) {
	for i := range min(len(requests), len(results)) {
		if t := &results[i]; t.SyncBounds == nil && t.Target != nil && requests[i].Offset >= 0 {
			ss.fillBounds(&requests[i], t)
		}
	}
}

func (ss *SnapshotSyncs) fillBounds(request *TranslationRequest, t *TranslationResult) {
	syncs := ss.of(*request.PartitionPair)
	if syncs.locator == nil {
		t.Reason = cmp.Or(syncs.why, t.Reason)
		return
	}
	if t.Account == nil {
		t.Account = account.FromSyncs(request.Syncs.Partitions(nil, *t.Target, syncs.locator))
	}
	bounds, isBounded := syncs.locator.Locate(request.Offset, ranges.LogEnds{Source: -1, Target: t.Target.End})
	if !isBounded {
		t.Reason = "the snapshot has no offset sync for the current topics at or below the source offset"
		return
	}
	t.SyncBounds = NewSyncBounds(bounds, syncs.count, ss.old.TakenAt, t.Target.End)
	t.Reason = ""
	t.Impacts = t.SyncBounds.EstimateImpacts(*t.Target, request.CompareOffsets)
}
