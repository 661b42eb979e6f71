package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// maxRanges limits the offset sync history, in ranges.Range values over all partitions, to 32 MiB (64 MiB with spare slice capacity).
const maxRanges = 1 << 20

// syncHistory accumulates the offset syncs of all partitions. If it outgrows its limit, it thins out the syncs of the partitions that
// have the most. If that frees too little, it drops their oldest syncs entirely.
type syncHistory struct {
	limit       int
	total       int
	byPartition map[*partitionSummarizer]*partitionHistory
}

type partitionHistory struct {
	ranges.SyncIndex
	thinned bool
}

func (h *syncHistory) add(p *partitionSummarizer, s syncstore.Sync) {
	k := h.byPartition[p]
	if k == nil {
		k = &partitionHistory{}
		h.byPartition[p] = k
	}
	before := k.SizeInRanges()
	k.Add(s)
	h.total += k.SizeInRanges() - before
	if h.total > h.limit {
		h.shrink()
	}
}

// shrink reduces the history to three quarters of the limit. The headroom keeps calls to shrink rare.
func (h *syncHistory) shrink() {
	for h.total > h.limit*3/4 {
		before, largest := h.total, 0
		for _, p := range h.byPartition {
			largest = max(largest, p.SizeInRanges())
		}
		for _, p := range h.byPartition {
			if size := p.SizeInRanges(); size > largest/2 {
				p.shrink()
				h.total += p.SizeInRanges() - size
			}
		}
		if h.total == before { // nothing left to drop: each partition keeps its newest offset sync
			h.limit = 2 * h.total
		}
	}
}

func (p *partitionHistory) shrink() {
	before := p.SizeInRanges()
	if p.Downsample() {
		p.thinned = true
	}
	if p.SizeInRanges() > before*3/4 {
		p.EvictOldestRuns()
	}
}

func (h *syncHistory) result(p *partitionSummarizer) {
	k := h.byPartition[p]
	if k == nil {
		return
	}
	p.out.Thinned = k.thinned
	if l := k.Evicted(); l.Count > 0 {
		p.out.Evicted = &snapshot.EvictedSyncRuns{
			Count:                   l.Count,
			MaxUpstream:             l.MaxUpstream,
			MaxRecordsAfterLastSync: l.MaxRecordsAfterLastSync,
		}
	}
	p.out.SyncRuns = nil
	for _, e := range k.Runs() {
		var out snapshot.SyncRun
		for _, r := range e.Ranges() {
			out = append(out, snapshot.SyncSegment(r))
		}
		p.out.SyncRuns = append(p.out.SyncRuns, out)
	}
}
