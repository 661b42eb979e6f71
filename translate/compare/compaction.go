package compare

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/compare/spill"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// mayBeCompacted reports whether compaction may explain why the other cluster lacks r. Compaction leaves a gap in that cluster's offsets,
// whereas a record lost by the replicator does not.
func (w *partitionMatcher) mayBeCompacted(r *unpairedRecord) bool {
	if r.onTarget {
		return !r.HasFlags(search.NullKey) && w.source.lastCompactedOffset > r.after.source
	}
	return !r.HasFlags(search.NullKey) && w.target.lastCompactedOffset > r.after.target
}

func (w *partitionMatcher) hasCompactionGaps() bool {
	return w.source.lastCompactedOffset != none || w.target.lastCompactedOffset != none
}

func keySortKey(key uint64, partition int32) uint64 { return mixHashes(key, uint64(partition)) }

// keyHistory summarizes the records with one key in one partition, to decide whether compaction explains why some of
// them are on only one cluster.
type keyHistory struct {
	originals, unpaired, unpairedOnTarget int64
	newest, newestReplicated              int64           // the key's highest source offset: overall, and up to the last matched pair
	newestUnpaired                        int64           // the key's highest unpaired source offset up to the last matched pair
	targetTombstone                       int64           // offset of the newest unpaired tombstone on the target
	lastOnTarget                          *unpairedRecord // last unpaired record on the target, tombstone or not
}

// explainByCompaction classifies the unpaired records that compaction has removed from the other cluster.
func (c *comparison) explainByCompaction(ctx context.Context) {
	unpaired := c.unpaired.source.Len() + c.unpaired.target.Len()
	if unpaired == 0 || c.isSample || c.isRepartitioned || !slices.ContainsFunc(c.matchers, (*partitionMatcher).hasCompactionGaps) {
		return
	}
	old, byKey, keys := c.takeUnpaired(), c.newSorter(), newBloomFilter(unpaired)
	for _, side := range []*sorter{old.source, old.target} {
		for r := range side.Drain() {
			r.sortKey = keySortKey(r.Key, r.partition)
			keys.add(r.sortKey)
			byKey.Add(r)
		}
	}
	originals := c.recordsOfKeys(ctx, keys)
	defer originals.Close()
	defer byKey.Close()
	isTargetCompacted := slices.ContainsFunc(c.matchers, func(w *partitionMatcher) bool { return w.target.lastCompactedOffset != none })
	hasPairs := c.total()[Same] > 0
	ahead, rows, versions := byKey.NewCursor(), byKey.NewCursor(), originals.NewCursor()
	for rows.Peek() != nil {
		key := rows.Peek().sortKey
		h := c.historyOf(key, ahead, versions)
		for rows.Peek() != nil && rows.Peek().sortKey == key {
			r := rows.Take()
			w := c.matcherOf(&r)
			kind := w.statusByKeyHistory(&r, h)
			// Require a matched pair: if the replicator modifies every record, each target record would look like a newer value.
			if kind == "" && isTargetCompacted && hasPairs {
				kind = w.statusByNewerValue(&r, h)
			}
			if kind == "" && w.awaitsNewerValue(&r, h) {
				kind = w.markUndecided(whyNewerWaits)
			}
			switch {
			case kind != "":
				c.addResult(kind, r)
			case r.onTarget:
				c.unpaired.target.Add(r)
			default:
				c.unpaired.source.Add(r)
			}
		}
	}
}

// recordsOfKeys reads the source records with the given keys. It includes records produced during the comparison, because those too can
// make compaction remove an older record.
func (c *comparison) recordsOfKeys(ctx context.Context, keys bloomFilter) *sorter {
	found := c.newSorter()
	c.eachMatcher((*partitionMatcher).sourceOffsets, func(w *partitionMatcher) {
		if w.readErr() != nil {
			return
		}
		now, err := w.source.bounds(ctx)
		w.source.err = err
		w.readSource(ctx, w.source.from, now.LastStable, func(r *search.Record) {
			if rank := keySortKey(r.Key, w.partition.number); isReadCommittedRecord(r) && keys.has(rank) {
				found.Add(unpairedRecord{Record: *r, sortKey: rank, partition: w.partition.number})
			}
		})
	})
	return found
}

func (c *comparison) historyOf(key uint64, unpaired, originals *spill.Cursor[unpairedRecord]) keyHistory {
	h := keyHistory{newest: none, newestReplicated: none, newestUnpaired: none, targetTombstone: none}
	for unpaired.Peek() != nil && unpaired.Peek().sortKey == key {
		switch r := unpaired.Take(); {
		case !r.onTarget:
			if r.Offset <= c.matcherOf(&r).paired.source.last {
				h.unpaired, h.newestUnpaired = h.unpaired+1, r.Offset
			}
		case r.HasFlags(search.NullValue):
			h.targetTombstone, h.lastOnTarget = r.Offset, new(r)
		default:
			h.unpairedOnTarget, h.lastOnTarget = h.unpairedOnTarget+1, new(r)
		}
	}
	for originals.Peek() != nil && originals.Peek().sortKey <= key {
		if r := originals.Take(); r.sortKey == key {
			h.newest = r.Offset
			if w := c.matcherOf(&r); w.matchedFrom <= r.Offset && r.Offset <= w.paired.source.last {
				h.originals, h.newestReplicated = h.originals+1, r.Offset
			}
		}
	}
	return h
}

// statusByKeyHistory returns CompactedOnSource or CompactedOnTarget if compaction explains why r is on only one cluster, and "" otherwise. A
// tombstone is removed after delete.retention.ms, and never before the older records of its key.
func (w *partitionMatcher) statusByKeyHistory(r *unpairedRecord, h keyHistory) RecordStatus {
	if !w.mayBeCompacted(r) || w.isOutsideComparedRange(r) {
		return ""
	}
	if r.onTarget {
		if isDeleted := h.newest == none && h.targetTombstone >= r.Offset; isDeleted || h.newest > r.after.source {
			return CompactedOnSource
		}
		return ""
	}
	targetLacksKey := h.originals <= h.unpaired && h.unpairedOnTarget == 0
	switch {
	case r.Offset > w.paired.source.last, r.Offset >= w.sourceEnd:
		return ""
	case h.newestReplicated > r.Offset, r.HasFlags(search.NullValue) && targetLacksKey:
		return CompactedOnTarget
	}
	return ""
}

// awaitsNewerValue reports whether the target may have compacted source record r away because the source has a newer record for its key.
func (w *partitionMatcher) awaitsNewerValue(r *unpairedRecord, h keyHistory) bool {
	isBeforeLastPair := !r.onTarget && r.Offset <= w.paired.source.last && r.Offset < w.sourceEnd
	return isBeforeLastPair && w.mayBeCompacted(r) && h.newest > r.Offset
}

// statusByNewerValue returns SupersededOnTarget if the target has a newer value for the key of source record r. It returns Undecided if it
// cannot tell which value is newer, and "" otherwise.
func (w *partitionMatcher) statusByNewerValue(r *unpairedRecord, h keyHistory) RecordStatus {
	if r.onTarget || r.HasFlags(search.NullKey) || r.Offset >= w.sourceEnd || w.Since > 0 && r.Time < w.Since {
		return ""
	}
	if isNewestReplicated := h.newestReplicated > h.newestUnpaired; isNewestReplicated && h.newestReplicated > r.Offset {
		return SupersededOnTarget
	}
	last := h.lastOnTarget
	if last == nil || last.Offset < r.after.target {
		return ""
	}
	// If no matched pair separates the two records, only timestamps show which is newer. Equal timestamps suggest a modified replica.
	isInSameGap, hasLaterTime := last.after == r.after, w.comparesTimestamps() && last.Time > r.Time
	switch {
	case isInSameGap && !w.comparesTimestamps():
		return w.markUndecided(whyNewerOrOlder)
	case isInSameGap && !hasLaterTime, w.comparesTimestamps() && last.Time == r.Time:
		return ""
	case w.mayBeOlderValue(last, r):
		return w.markUndecided(whyNewerOrOlder)
	}
	return SupersededOnTarget
}

// mayBeOlderValue reports whether the target record may be the replica of a deleted source record that is older than source record r.
func (w *partitionMatcher) mayBeOlderValue(onTarget, r *unpairedRecord) bool {
	if onTarget.after == r.after { // no matched pair separates the two records, and event timestamps can be out of order, so either may be newer
		return (w.mayBeCompacted(onTarget) || w.mayHaveExpiredOnSource(onTarget)) && onTarget.Time <= w.source.newest
	}
	return !w.source.isIntact() && w.comparesTimestamps() && onTarget.Time < r.Time // a restarted replicator can write old records again, after newer ones
}
