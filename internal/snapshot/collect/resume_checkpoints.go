package collect

import (
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// resume prepares the summarizer for more records, given the target's current groups. It returns false if a committed offset has moved to
// where the retained history cannot tell since when the checkpoints have been ahead of it.
func (s *CheckpointSummarizer) resume(groups snapshot.Fact[[]snapshot.Group]) bool {
	s.target = newTargetOffsets(groups)
	for _, n := range s.newest {
		var isKnown bool
		if n.AheadOfTargetSince, isKnown = s.leads[n].aheadSince(s.target.offset(n.Group, n.Topic, n.Partition)); !isKnown {
			return false
		}
	}
	return true
}

// leadHistory tells since when the checkpoints of one group and partition have been ahead of a target offset that is not known in advance.
type leadHistory struct {
	steps    []leadStep // by rising offset; the last one ends at the newest checkpoint
	previous int64      // downstream offset of the checkpoint before the newest
}

// leadStep says that all checkpoints since a time (ms) have been ahead of the target offsets with from <= offset < to.
type leadStep struct{ from, to, since int64 }

func (s leadStep) contains(offset int64) bool { return s.from <= offset && offset < s.to }

// maxLeadSteps is enough for a target offset that group offset sync sets to one of the latest checkpoints.
const maxLeadSteps = 16

func newLeadHistory(downstream, time int64) *leadHistory {
	return &leadHistory{steps: []leadStep{{math.MinInt64, downstream, time}}, previous: math.MinInt64}
}

// add adds a checkpoint. The step of the current target offset is always retained, and so is the first, for an offset that gets deleted.
func (h *leadHistory) add(downstream, time, target int64) {
	h.previous = h.steps[len(h.steps)-1].to
	step := leadStep{h.previous, downstream, time}
	for last := len(h.steps) - 1; last >= 0 && h.steps[last].to >= downstream; last-- {
		step.from, step.since, h.steps = h.steps[last].from, h.steps[last].since, h.steps[:last]
	}
	if len(h.steps) == maxLeadSteps {
		oldest := 1
		if h.steps[oldest].contains(target) {
			oldest++
		}
		h.steps = slices.Delete(h.steps, oldest, oldest+1)
	}
	h.steps = append(h.steps, step)
}

// aheadSince returns the value of Checkpoint.AheadOfTargetSince for a target offset.
func (h *leadHistory) aheadSince(target int64) (since int64, isKnown bool) {
	if min(h.previous, h.steps[len(h.steps)-1].to) <= target {
		return 0, true
	}
	i := slices.IndexFunc(h.steps, func(s leadStep) bool { return s.contains(target) })
	if i < 0 {
		return 0, false
	}
	return h.steps[i].since, true
}
