package compare

import (
	"context"
	"math/bits"

	"github.com/mm2doctor/mm2doctor/translate/search"
)

// findDuplicates checks whether unmatched target records are duplicates. It rereads the source around their timestamps.
func (c *comparison) findDuplicates(ctx context.Context) {
	if c.unpaired.target.Len() == 0 {
		return
	}
	copies, originals := c.unpaired.target, c.newSorter()
	defer originals.Close()
	ids, moments := newBloomFilter(copies.Len()), newBloomFilter(copies.Len())
	for rows := copies.NewCursor(); rows.Peek() != nil; {
		r := rows.Take()
		ids.add(r.sortKey)
		moments.add(uint64(r.Time >> timeBucketBits))
	}
	c.eachMatcher((*partitionMatcher).sourceOffsets, func(w *partitionMatcher) {
		mayHoldOne := func(z timeRange) bool { return c.fields&search.FieldTimestamp == 0 || z.overlaps(moments) }
		w.rereadSourceRanges(ctx, mayHoldOne, func(r *search.Record) {
			if id := fingerprintOf(r, c.fields); ids.has(id) {
				originals.Add(unpairedRecord{Record: *r, sortKey: id, partition: w.partition.number})
			}
		})
	})
	c.unpaired.target = c.newSorter()
	candidates := originals.NewCursor()
	var original unpairedRecord
	hasOriginal := false
	for r := range copies.Drain() {
		hasOriginal = hasOriginal && original.sortKey == r.sortKey
		for o := candidates.Peek(); o != nil && o.sortKey <= r.sortKey; o = candidates.Peek() {
			if hasOriginal && o.sortKey == r.sortKey && o.partition > r.partition {
				break // r already has a source record; leave o for the target records of a later partition
			}
			if next := candidates.Take(); next.sortKey == r.sortKey {
				original, hasOriginal = likelierSourceRecord(original, next, hasOriginal), true
			}
		}
		if hasOriginal {
			c.addResult(c.classifyDuplicate(&r, &original), r.withCounterpart(&original))
		} else {
			c.unpaired.target.Add(r)
		}
	}
}

// likelierSourceRecord picks which of two identical source records an unmatched target record was replicated from. It prefers an aborted
// record, because aborted records have not been matched with any target record yet.
func likelierSourceRecord(first, next unpairedRecord, hasFirst bool) unpairedRecord {
	if hasFirst && first.partition == next.partition && !next.HasFlags(search.Aborted) {
		next = first
	}
	next.hasIdentical = hasFirst
	return next
}

func (c *comparison) classifyDuplicate(r, original *unpairedRecord) RecordStatus {
	w, mayHaveTwin := c.matcherOf(r), original.hasIdentical || r.HasFlags(search.NullValue) || c.fields != AllFields || c.matcherOf(original).hasManyIdentical()
	switch {
	case original.HasFlags(search.Aborted):
		return ReplicatedDespiteAbort
	case w.readErr() != nil:
		return Undecided
	case mayHaveTwin && w.isOutsideComparedRange(r):
		return w.classifyTarget(r)
	case mayHaveTwin && w.mayLackSourceRecord(r):
		return c.markUndecided(whyIdentical)
	case original.Offset < c.matcherOf(original).matchedFrom:
		return TargetOnlyOrDuplicate
	}
	return Duplicated
}

// rereadSourceRanges rereads the source offset ranges for which wanted returns true, and calls give for each record, including aborted ones.
func (w *partitionMatcher) rereadSourceRanges(ctx context.Context, wanted func(timeRange) bool, give func(*search.Record)) {
	for zones := w.source.timeRanges; len(zones) > 0 && w.readErr() == nil; {
		n := 0
		for n < len(zones) && wanted(zones[n]) {
			n++
		}
		if n > 0 {
			w.readSource(ctx, zones[0].from, zones[n-1].to, give)
		}
		zones = zones[max(n, 1):]
	}
}

// timeRange.overlaps compares timestamps in 64 ms buckets. It assumes an overlap if the range spans more than maxTimeBuckets.
const (
	timeBucketBits = 6
	maxTimeBuckets = 1 << 20
)

func (z timeRange) overlaps(moments bloomFilter) bool {
	first, last := z.oldest>>timeBucketBits, z.newest>>timeBucketBits
	for m := first; m <= last; m++ {
		if last-first > maxTimeBuckets || moments.has(uint64(m)) {
			return true
		}
	}
	return false
}

type bloomFilter []uint64

func newBloomFilter(entries int64) bloomFilter { return make(bloomFilter, min(16*entries+1, 1<<19)) }

func (f bloomFilter) slot(x uint64) (word *uint64, mask uint64) {
	x = mixHashes(mixHashes(0, x), 0)
	i, _ := bits.Mul64(x, uint64(len(f)))
	return &f[i], 1<<(x&63) | 1<<(x>>6&63) | 1<<(x>>12&63)
}

func (f bloomFilter) add(x uint64) {
	word, mask := f.slot(x)
	*word |= mask
}

func (f bloomFilter) has(x uint64) bool {
	word, mask := f.slot(x)
	return *word&mask == mask
}
