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

// capturedSyncs are one partition's offset syncs from a saved snapshot. If they are unusable, locator is nil and why
// may hold the reason.
type capturedSyncs struct {
	locator ranges.OffsetLocator
	count   int
	why     string
}

// NewSnapshotSyncs returns the offset syncs saved in old. now is a current snapshot of the target, used to detect
// recreated topics.
func NewSnapshotSyncs(old, now *snapshot.Snapshot) *SnapshotSyncs {
	return &SnapshotSyncs{
		old:      old,
		now:      now,
		clusters: map[string][2]*flow.Cluster{},
		pairs:    map[PartitionPair]capturedSyncs{},
	}
}

// LocatorForPartition returns the saved offset syncs of a request's partition (nil if there are none), their number,
// and the snapshot's time in ms.
func (ss *SnapshotSyncs) LocatorForPartition(request TranslationRequest) (locator ranges.OffsetLocator, syncs int, takenAt int64) {
	saved := ss.of(*request.PartitionPair)
	return saved.locator, saved.count, ss.old.TakenAt
}

// of returns a partition's saved offset syncs. The result is cached, since all groups share it.
func (ss *SnapshotSyncs) of(pair PartitionPair) capturedSyncs {
	saved, isKnown := ss.pairs[pair]
	if !isKnown {
		saved = ss.find(pair)
		ss.pairs[pair] = saved
	}
	return saved
}

// find looks up and indexes a partition's saved offset syncs. The result has no locator if they are missing or
// unusable, if the target topic has been recreated since, or in a failback.
func (ss *SnapshotSyncs) find(pair PartitionPair) capturedSyncs {
	if pair.Syncs.IsFailback {
		return capturedSyncs{}
	}
	if ss.isRecreated(pair.To) {
		return capturedSyncs{why: pair.To.Topic + " was recreated after the snapshot, whose offset syncs describe the previous topic"}
	}

	syncs, err := syncsIn(ss.old, pair.Syncs)
	if err != nil {
		return capturedSyncs{}
	}
	locator, why := offsetbounds.NewOffsetSyncLocator(syncs)
	if locator == nil {
		return capturedSyncs{why: why}
	}
	return capturedSyncs{locator: locator, count: int(syncs.Count)}
}

// isRecreated reports whether a target topic has another id (KIP-516) now than in the saved snapshot.
func (ss *SnapshotSyncs) isRecreated(target ClusterPartition) bool {
	alias := target.Cluster
	clusters, isKnown := ss.clusters[alias]
	if !isKnown {
		clusters = [2]*flow.Cluster{flow.ClusterByAlias(ss.old, alias), flow.ClusterByAlias(ss.now, alias)}
		ss.clusters[alias] = clusters
	}
	saved, current := clusters[0], clusters[1]
	return IDsDiffer(saved.TopicID(target.Topic), current.TopicID(target.Topic))
}

// FillMissingBounds sets SyncBounds from the saved offset syncs in each result that has none yet. The two lists have
// the same order.
func (ss *SnapshotSyncs) FillMissingBounds(requests []TranslationRequest, results []TranslationResult) {
	for i := range min(len(requests), len(results)) {
		if t := &results[i]; t.SyncBounds == nil && t.Target != nil && requests[i].Offset >= 0 {
			ss.fillBounds(&requests[i], t)
		}
	}
}

// fillBounds sets t.SyncBounds from the saved offset syncs, and estimates t.Impacts from those bounds. If the offset
// syncs give no bounds, it sets t.Reason instead, provided that the reason is known.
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
