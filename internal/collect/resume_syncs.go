package collect

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// resume prepares a summarizer from the previous snapshot for more records, and compares the flow's current checkpoints
// with the offset syncs that it has retained. It returns false if a task has restarted or a setting has changed,
// because all older syncs would then be summarized differently.
func (o *OffsetSyncSummarizer) resume(f *snapshot.Flow) bool {
	was := o.spacing.out
	settings := snapshot.SyncSpacing{
		Step:            was.Step,
		StepKnown:       was.StepKnown,
		DelayThreshold:  was.DelayThreshold,
		SourceTaskStart: was.SourceTaskStart,
	}
	if checkpointTaskStart(f) != o.out.TaskStart || newSpacingTracker(f).out != settings {
		return false
	}
	o.rules = newRuleDetector(f)
	var syncs []snapshot.Sync
	for _, p := range o.partitions {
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

// appendRetained appends the offset syncs from which MirrorMaker 2 may have translated a new checkpoint: the
// partition's latest syncs, and the older ones that its OffsetSyncStore still holds.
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

// appendMatched finds the checkpoints that were already in before, the index of the previous snapshot. It sets their
// wasCompared flag, and appends the offset syncs that they matched in that snapshot.
func (c *checkpointIndex) appendMatched(syncs []snapshot.Sync, before *checkpointIndex) []snapshot.Sync {
	if before == nil {
		return syncs
	}
	for _, m := range c.byDelta {
		i, found := slices.BinarySearchFunc(before.byDelta, m, func(a, b *checkpointMatch) int { return a.compare(b.offsetDelta(), b.checkpoint.Upstream) })
		if m.wasCompared = found; !found {
			continue
		}
		if before.byDelta[i].extrapolated {
			syncs = append(syncs, before.byDelta[i].sync)
		}
		if before.byDelta[i].onePast {
			syncs = append(syncs, before.byDelta[i].onePastSync)
		}
	}
	return syncs
}

// isConclusive reports whether the detected translation rule is the one that reading the whole offset-syncs topic would
// give. After a resume, new checkpoints are compared only with the retained offset syncs, and a discarded older sync
// might have matched one of them.
//
// One difference is accepted as long as no checkpoint is extrapolated. A checkpoint at a sync's downstream offset plus
// one may by chance also fit extrapolation from a discarded sync. A full read would count that checkpoint for neither
// rule, whereas here it counts for the plus-one rule, which produced it.
func (r ruleDetector) isConclusive(hasExtrapolated bool) bool {
	for _, c := range r {
		if c.unseen.count == 0 {
			continue
		}
		for _, m := range c.byDelta {
			if m.wasCompared || m.onePast && (m.extrapolated || !hasExtrapolated) {
				continue
			}
			mayBeOnePast := !m.onePast && m.checkpoint.Downstream <= c.unseen.maxDownstream+1
			mayBeExtrapolated := c.unseen.minDelta <= m.offsetDelta() && m.offsetDelta() <= c.unseen.maxDelta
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

// syncBounds holds the count and the extreme values of a set of offset syncs. A delta is a sync's downstream offset
// minus its upstream offset. lastOffset is the newest sync's offset in the offset-syncs topic.
type syncBounds struct{ count, maxDownstream, minDelta, maxDelta, lastOffset int64 }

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
		b.minDelta, b.maxDelta = shift, shift
	}
	*b = syncBounds{b.count + 1, max(b.maxDownstream, s.Downstream), min(b.minDelta, shift), max(b.maxDelta, shift), s.Offset}
}
