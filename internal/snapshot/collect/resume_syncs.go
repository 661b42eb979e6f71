package collect

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// resume prepares the summarizer for more records, given the flow's current checkpoints. It returns false if a task has restarted or a
// setting has changed, as the summary of every older sync depends on those.
func (o *OffsetSyncSummarizer) resume(f *snapshot.Flow) bool {
	was := o.spacing.out
	settings := snapshot.SyncSpacing{
		Step:            was.Step,
		StepKnown:       was.StepKnown,
		DelayThreshold:  was.DelayThreshold,
		SourceTaskStart: was.SourceTaskStart,
	}
	if taskStart(f) != o.out.TaskStart || newSpacingTracker(f).out != settings {
		return false
	}
	o.rules = newRuleDetector(f)
	var syncs []snapshot.Sync
	for _, p := range o.folds {
		before := p.checkpoints
		if p.checkpoints = o.rules[kafka.TopicPartition{Topic: p.out.Topic, Partition: p.out.Partition}]; p.checkpoints == nil {
			continue
		}
		p.checkpoints.unseen = p.tail.older
		syncs = p.appendRetained(p.checkpoints.appendMatched(syncs[:0], before))
		slices.SortFunc(syncs, func(a, b snapshot.Sync) int { return cmp.Compare(a.Offset, b.Offset) })
		for _, s := range slices.Compact(syncs) {
			p.checkpoints.observe(s)
		}
	}
	return true
}

// appendRetained appends the syncs from which MirrorMaker 2 can have translated a new checkpoint: the latest, and those in its store.
func (p *partitionSummarizer) appendRetained(syncs []snapshot.Sync) []snapshot.Sync {
	o := &p.out
	for _, spans := range [][]snapshot.SyncStoreSlotSpan{o.GreedySlots, o.TwoPointerSlots, o.GreedySlotsSinceStart, o.TwoPointerSlotsSinceStart} {
		for _, span := range spans {
			if span.Sync.Offset < p.tail.latest[0].Offset {
				syncs = append(syncs, span.Sync)
			}
		}
	}
	return append(syncs, p.tail.latest...)
}

// appendMatched marks the checkpoints that are also in the index before, and appends the syncs that they matched there.
func (c *checkpointIndex) appendMatched(syncs []snapshot.Sync, before *checkpointIndex) []snapshot.Sync {
	if before == nil {
		return syncs
	}
	for _, m := range c.byShift {
		i, found := slices.BinarySearchFunc(before.byShift, m, func(a, b *checkpointMatch) int { return a.compare(b.shift(), b.checkpoint.Upstream) })
		if m.wasCompared = found; !found {
			continue
		}
		if before.byShift[i].extrapolated {
			syncs = append(syncs, before.byShift[i].sync)
		}
		if before.byShift[i].onePast {
			syncs = append(syncs, before.byShift[i].onePastSync)
		}
	}
	return syncs
}

// isConclusive reports whether the syncs that a resumed detector has not seen cannot change its conclusion.
//
// One difference is accepted while no checkpoint is extrapolated. A checkpoint that is one past its sync may by chance also fit
// extrapolation from an unseen one. A full read then counts it for neither rule, whereas here it counts for the rule that produced it.
func (r ruleDetector) isConclusive(hasExtrapolated bool) bool {
	for _, c := range r {
		if c.unseen.count == 0 {
			continue
		}
		for _, m := range c.byShift {
			if m.wasCompared || m.onePast && (m.extrapolated || !hasExtrapolated) {
				continue
			}
			mayBeOnePast := !m.onePast && m.checkpoint.Downstream <= c.unseen.maxDownstream+1
			mayBeExtrapolated := c.unseen.minShift <= m.shift() && m.shift() <= c.unseen.maxShift
			if mayBeOnePast || mayBeExtrapolated && (!m.extrapolated || m.sync.Offset < c.unseen.lastOffset) {
				return false
			}
		}
	}
	return true
}

// syncTail holds the latest offset syncs of a partition, and the bounds of all older ones.
type syncTail struct {
	latest []snapshot.Sync
	older  syncBounds
}

const maxTailSyncs = 16

// syncBounds covers a set of offset syncs. A shift is a downstream offset minus its upstream offset.
type syncBounds struct{ count, maxDownstream, minShift, maxShift, lastOffset int64 }

func (t *syncTail) add(s snapshot.Sync) {
	if len(t.latest) == maxTailSyncs {
		for _, old := range t.latest[:maxTailSyncs/2] {
			t.older.add(old)
		}
		t.latest = slices.Delete(t.latest, 0, maxTailSyncs/2)
	}
	t.latest = append(t.latest, s)
}

func (b *syncBounds) add(s snapshot.Sync) {
	shift := s.Downstream - s.Upstream
	if b.count == 0 {
		b.minShift, b.maxShift = shift, shift
	}
	*b = syncBounds{b.count + 1, max(b.maxDownstream, s.Downstream), min(b.minShift, shift), max(b.maxShift, shift), s.Offset}
}
