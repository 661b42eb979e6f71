package collect

import (
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// resume prepares a summarizer from the previous snapshot for more records. It recomputes each checkpoint's
// AheadOfTargetSince for the current committed offsets of the target's groups. It returns false if the retained history
// is not enough for that, and the topic must then be summarized again.
func (s *CheckpointSummarizer) resume(groups snapshot.Fact[[]snapshot.Group]) bool {
	s.target = newTargetOffsets(groups)
	for _, n := range s.newest {
		var isKnown bool
		if n.AheadOfTargetSince, isKnown = s.aheadHistories[n].aheadSince(s.target.offset(n.Group, n.Topic, n.Partition)); !isKnown {
			return false
		}
	}
	return true
}

// aheadHistory summarizes the checkpoints of one group and partition. For a committed offset on the target, which may
// change between snapshots, it tells since when the checkpoints have been ahead of that offset.
type aheadHistory struct {
	steps    []aheadRange // by rising offset; the last one ends at the newest checkpoint
	previous int64        // downstream offset of the checkpoint before the newest
}

// aheadRange is a range of target offsets, from <= offset < to. Every checkpoint written at or after the time since
// (ms) is ahead of all offsets in the range.
type aheadRange struct{ from, to, since int64 }

func (s aheadRange) contains(offset int64) bool { return s.from <= offset && offset < s.to }

// maxAheadRanges limits the ranges in an aheadHistory. A few are enough, because group offset sync sets the committed
// offset on the target to one of the latest checkpoints.
const maxAheadRanges = 16

func newAheadHistory(downstream, time int64) *aheadHistory {
	return &aheadHistory{steps: []aheadRange{{math.MinInt64, downstream, time}}, previous: math.MinInt64}
}

// add records a checkpoint's downstream offset and time. If the history is full, it drops an old range. It never drops
// the range that contains target, the group's current offset on the target. Nor does it drop the first range, which
// applies if that offset is deleted.
func (h *aheadHistory) add(downstream, time, target int64) {
	h.previous = h.steps[len(h.steps)-1].to
	step := aheadRange{h.previous, downstream, time}
	for last := len(h.steps) - 1; last >= 0 && h.steps[last].to >= downstream; last-- {
		step.from, step.since, h.steps = h.steps[last].from, h.steps[last].since, h.steps[:last]
	}
	if len(h.steps) == maxAheadRanges {
		oldest := 1
		if h.steps[oldest].contains(target) {
			oldest++
		}
		h.steps = slices.Delete(h.steps, oldest, oldest+1)
	}
	h.steps = append(h.steps, step)
}

// aheadSince returns the time (ms) since which all checkpoints have been ahead of target, a committed offset on the
// target cluster. It is 0 unless the last two checkpoints are ahead. isKnown is false if that part of the history has
// been dropped.
func (h *aheadHistory) aheadSince(target int64) (since int64, isKnown bool) {
	if min(h.previous, h.steps[len(h.steps)-1].to) <= target {
		return 0, true
	}
	i := slices.IndexFunc(h.steps, func(s aheadRange) bool { return s.contains(target) })
	if i < 0 {
		return 0, false
	}
	return h.steps[i].since, true
}
