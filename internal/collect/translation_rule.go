package collect

import (
	"cmp"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ruleDetector detects how MirrorMaker 2 computed each checkpoint: by extrapolating from an offset sync (up to 3.4.0), or as the sync's
// downstream offset plus one (3.4.1+, KAFKA-12468). It must see every offset sync, not just the few that OffsetSyncStore retains.
type ruleDetector map[kafka.TopicPartition]*checkpointIndex

// checkpointIndex holds one partition's checkpoints in two sort orders, so that an offset sync costs two binary searches.
type checkpointIndex struct {
	byDelta []*checkpointMatch // sorted by the difference between downstream and upstream offset, then by upstream offset
	byDown  []*checkpointMatch
	unseen  syncBounds // set by resume: the bounds of the older syncs, most of which are no longer available
}

// checkpointMatch records which of MirrorMaker 2's two translation rules explain a checkpoint, and from which offset
// sync.
type checkpointMatch struct {
	checkpoint *snapshot.Checkpoint
	// extrapolated: the checkpoint fits extrapolation from a sync (up to 3.4.0). onePast: it fits a sync's downstream offset + 1 (3.4.1+).
	// For speed, observe sets extrapolated only on the checkpoints nearest to a sync; report infers it for the rest.
	extrapolated, onePast bool
	sync                  snapshot.Sync // the newest offset sync that the checkpoint can have been translated from
	onePastSync           snapshot.Sync // the sync for which onePast was set
	wasCompared           bool          // an earlier snapshot has compared the same offsets with the older syncs
}

func (m *checkpointMatch) offsetDelta() int64 { return m.checkpoint.Downstream - m.checkpoint.Upstream }

func newRuleDetector(f *snapshot.Flow) ruleDetector {
	out := ruleDetector{}
	all := f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest
	each := make([]checkpointMatch, len(all))
	var topic string
	var isCopy bool
	for i := range all {
		c := &all[i]
		if i == 0 || c.Topic != all[i-1].Topic {
			topic, isCopy = f.SourceTopicNameOf(c.Topic, mm2.Version{})
		}
		if !isCopy {
			continue
		}
		tp := kafka.TopicPartition{Topic: topic, Partition: c.Partition}
		of := out[tp]
		if of == nil {
			of = &checkpointIndex{}
			out[tp] = of
		}
		each[i].checkpoint = c
		of.byDelta = append(of.byDelta, &each[i])
	}
	for _, of := range out {
		slices.SortFunc(of.byDelta, func(a, b *checkpointMatch) int { return a.compare(b.offsetDelta(), b.checkpoint.Upstream) })
		of.byDown = slices.Clone(of.byDelta)
		slices.SortFunc(of.byDown, func(a, b *checkpointMatch) int { return cmp.Compare(a.checkpoint.Downstream, b.checkpoint.Downstream) })
	}
	return out
}

func (m *checkpointMatch) compare(shift, up int64) int {
	if m.offsetDelta() != shift {
		return cmp.Compare(m.offsetDelta(), shift)
	}
	return cmp.Compare(m.checkpoint.Upstream, up)
}

// observe marks the checkpoints that either translation rule could have produced from offset sync s.
func (c *checkpointIndex) observe(s snapshot.Sync) {
	shift := s.Downstream - s.Upstream
	first := sort.Search(len(c.byDelta), func(i int) bool { return c.byDelta[i].compare(shift, s.Upstream) >= 0 })
	for _, m := range c.byDelta[first:] {
		if m.offsetDelta() != shift {
			break
		}
		m.extrapolated, m.sync = true, s
		if m.checkpoint.Upstream-s.Upstream > 1 {
			break
		}
		m.onePast, m.onePastSync = true, s // both translation rules agree if the group is at most one offset past the sync
	}
	first = sort.Search(len(c.byDown), func(i int) bool { return c.byDown[i].checkpoint.Downstream > s.Downstream })
	for _, m := range c.byDown[first:] {
		if m.checkpoint.Downstream != s.Downstream+1 {
			break
		}
		if m.checkpoint.Upstream > s.Upstream {
			if m.onePast, m.onePastSync = true, s; !m.extrapolated {
				m.sync = s
			}
		}
	}
}

// report counts in out the checkpoints that match exactly one of the two translation rules.
func (r ruleDetector) report(out *snapshot.OffsetSyncSummary) {
	for _, c := range r {
		var before *checkpointMatch
		for _, m := range c.byDelta {
			followsToo := before != nil && before.extrapolated && before.offsetDelta() == m.offsetDelta()
			if followsToo && (!m.extrapolated || before.sync.Offset > m.sync.Offset) {
				m.extrapolated, m.sync = true, before.sync
			}
			m.countIn(out)
			before = m
		}
	}
}

func (m *checkpointMatch) countIn(out *snapshot.OffsetSyncSummary) {
	switch {
	case m.extrapolated && !m.onePast:
		out.Extrapolated++
		out.ExtrapolatedLast, out.ExtrapolatedExample = newerExample(out.ExtrapolatedLast, out.ExtrapolatedExample, m)
	case m.onePast && !m.extrapolated:
		out.SyncPlusOne++
		out.SyncPlusOneLast, out.SyncPlusOneExample = newerExample(out.SyncPlusOneLast, out.SyncPlusOneExample, m)
	}
}

// newerExample keeps the newest checkpoint as the example of a translation rule. shown is the example so far, or nil,
// and last is its timestamp. The function returns both, updated from m if m's checkpoint is newer.
func newerExample(last int64, shown *snapshot.CheckpointWithSync, m *checkpointMatch) (int64, *snapshot.CheckpointWithSync) {
	if shown == nil || m.checkpoint.Time > last || m.checkpoint.Time == last && m.checkpoint.Offset > shown.Checkpoint.Offset {
		if shown == nil {
			shown = new(snapshot.CheckpointWithSync)
		}
		last, shown.Checkpoint, shown.Sync = max(last, m.checkpoint.Time), *m.checkpoint, m.sync
	}
	return last, shown
}
