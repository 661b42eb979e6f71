package compare

import (
	"context"
	"slices"
	"sort"
	"sync/atomic"

	"github.com/mm2doctor/mm2doctor/translate/search"
)

// keptPages holds the fingerprints of a compacted source partition. Whether compaction explains a difference depends on
// all records of a key, so the whole partition would have to be fetched again.
type keptPages struct {
	pages []page        // ascending and disjoint
	total *atomic.Int64 // the records that all partitions keep
}

// add keeps a copy of p, if there is room.
func (k *keptPages) add(p page) {
	if n := len(k.pages); n > 0 && p.from < k.pages[n-1].next {
		return
	}
	if records := int64(len(p.records)); k.total.Add(records) > maxKeptRecords {
		k.total.Add(-records)
		return
	}
	p.records = slices.Clone(p.records)
	k.pages = append(k.pages, p)
}

func (k *keptPages) release() {
	for _, p := range k.pages {
		k.total.Add(-int64(len(p.records)))
	}
	k.pages = nil
}

// between returns the pages that have offsets in [from, to).
func (k *keptPages) between(from, to int64) []page {
	pages := k.pages[sort.Search(len(k.pages), func(i int) bool { return k.pages[i].next > from }):]
	return pages[:sort.Search(len(pages), func(i int) bool { return pages[i].from >= to })]
}

func (w *partitionMatcher) keepIfCompacted(p page) {
	if w.hasCompactionGaps() {
		w.kept.add(p)
	}
}

// readSource calls give for each source record in [from, to), including aborted ones. It fetches only what was not kept.
func (w *partitionMatcher) readSource(ctx context.Context, from, to int64, give func(*search.Record)) {
	giveAll := func(p page) {
		for i := range p.records {
			if r := &p.records[i]; from <= r.Offset && r.Offset < to && !r.HasFlags(search.TransactionMarker) {
				give(r)
			}
		}
	}
	fetch := func(from, to int64) {
		for p := range w.source.pages(ctx, from, to, true) {
			w.source.err = p.err
			giveAll(p)
		}
	}
	next := from
	for _, p := range w.kept.between(from, to) {
		if fetch(next, p.from); w.source.err != nil {
			return
		}
		giveAll(p)
		next = p.next
	}
	fetch(next, to)
}
