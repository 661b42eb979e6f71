package ranges

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
)

// maxIndexSize is the size, in Ranges, above which a BoundedSyncHistory shrinks its index.
const maxIndexSize = 128

// BoundedSyncHistory keeps one partition's offset syncs in bounded memory, for a long-running process. All syncs are merged into Index. The newest are
// also kept individually, since most committed offsets are recent. The zero value is empty.
type BoundedSyncHistory struct {
	Index  SyncIndex
	recent syncList // the newest offset syncs since the last rewind
	holes  loss.Tracker
}

// Add adds the next offset sync, in topic order. The second argument limits how many recent syncs are kept individually. Add returns
// true if earlier translations may be outdated, because replication has just rewound or has just caught up after a rewind.
func (h *BoundedSyncHistory) Add(s syncstore.Sync, most int) (copiedAgain bool) {
	if n := len(h.Index.runs); n > 0 {
		last := h.Index.runs[n-1].Last
		h.holes.Add(last, s)
		switch {
		case sameOffsets(last, s):
			return false
		case !follows(last, s):
			h.recent, copiedAgain = nil, true
		case n > 1:
			top := h.Index.runs[n-2].Last.Upstream
			copiedAgain = last.Upstream < top && top <= s.Upstream
		}
	}
	if h.Index.Add(s); h.Index.size > maxIndexSize && !h.Index.Downsample() {
		h.Index.EvictOldestRuns()
	}
	if len(h.recent) >= most {
		h.recent = slices.Clone(h.recent[len(h.recent)-most/2:])
	}
	h.recent = append(h.recent, s)
	return copiedAgain
}

// Newest returns the last few offset syncs since the last rewind. The caller must not modify them.
func (h *BoundedSyncHistory) Newest() []syncstore.Sync {
	return h.recent[max(0, len(h.recent)-nearBelow):]
}

// TrackedHoles returns the newest holes between neighbouring syncs, which shrinking the index would blur.
func (h *BoundedSyncHistory) TrackedHoles() []loss.Hole { return h.holes.Holes }

// SyncsAround returns the stored syncs around the given source offsets, which must not be empty. No sync is interpolated.
func (h *BoundedSyncHistory) SyncsAround(positions []int64) *SyncSelector {
	ss := NewSyncSelector(positions)
	ss.evicted = h.Index.evicted
	lowest, _ := h.recent.search(ss.sourceOffsets[0])
	near := h.recent[max(0, lowest-nearBelow):]
	for i := range h.Index.runs {
		sr := &h.Index.runs[i]
		endsInNear := i == len(h.Index.runs)-1 && len(near) > 0
		for _, r := range sr.ranges {
			if endsInNear && r.Up >= near[0].Upstream {
				break
			}
			ss.Add(*sr.sync(r.Up, r.Down))
			last := *sr.sync(r.Up+r.Span, r.Down+r.Span)
			if endsInNear && last.Upstream >= near[0].Upstream {
				ss.add(near[0], r.Gap-1)
				near = near[1:]
				break
			}
			ss.add(last, r.Gap-1)
		}
	}
	for _, s := range near {
		ss.Add(s)
	}
	return ss
}
