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
	byShift []*checkpointMatch // sorted by the difference between downstream and upstream offset, then by upstream offset
	byDown  []*checkpointMatch
	unseen  syncBounds // after a resume: covers the older syncs, of which observe has seen only some
}

type checkpointMatch struct {
	checkpoint *snapshot.Checkpoint
	// extrapolated: the checkpoint fits extrapolation from a sync (up to 3.4.0). onePast: it fits a sync's downstream offset + 1 (3.4.1+).
	// For speed, observe sets extrapolated only on the checkpoints nearest to a sync; report infers it for the rest.
	extrapolated, onePast bool
	sync                  snapshot.Sync // the newest offset sync that the checkpoint can have been translated from
	onePastSync           snapshot.Sync // the sync for which onePast was set
	wasCompared           bool          // a checkpoint with these offsets was compared with the older syncs before the resume
}

func (m *checkpointMatch) shift() int64 { return m.checkpoint.Downstream - m.checkpoint.Upstream }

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
		of.byShift = append(of.byShift, &each[i])
	}
	for _, of := range out {
		slices.SortFunc(of.byShift, func(a, b *checkpointMatch) int { return a.compare(b.shift(), b.checkpoint.Upstream) })
		of.byDown = slices.Clone(of.byShift)
		slices.SortFunc(of.byDown, func(a, b *checkpointMatch) int { return cmp.Compare(a.checkpoint.Downstream, b.checkpoint.Downstream) })
	}
	return out
}

func (m *checkpointMatch) compare(shift, up int64) int {
	if m.shift() != shift {
		return cmp.Compare(m.shift(), shift)
	}
	return cmp.Compare(m.checkpoint.Upstream, up)
}

func (c *checkpointIndex) observe(s snapshot.Sync) {
	shift := s.Downstream - s.Upstream
	first := sort.Search(len(c.byShift), func(i int) bool { return c.byShift[i].compare(shift, s.Upstream) >= 0 })
	for _, m := range c.byShift[first:] {
		if m.shift() != shift {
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
		for _, m := range c.byShift {
			followsToo := before != nil && before.extrapolated && before.shift() == m.shift()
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
		out.ExtrapolatedLast, out.ExtrapolatedExample = newer(out.ExtrapolatedLast, out.ExtrapolatedExample, m)
	case m.onePast && !m.extrapolated:
		out.SyncPlusOne++
		out.SyncPlusOneLast, out.SyncPlusOneExample = newer(out.SyncPlusOneLast, out.SyncPlusOneExample, m)
	}
}

// newer returns the time and example of m if it is newer than the current example, shown. Otherwise it returns last and shown unchanged.
func newer(last int64, shown *snapshot.CheckpointWithSync, m *checkpointMatch) (int64, *snapshot.CheckpointWithSync) {
	if shown == nil || m.checkpoint.Time > last || m.checkpoint.Time == last && m.checkpoint.Offset > shown.Checkpoint.Offset {
		if shown == nil {
			shown = new(snapshot.CheckpointWithSync)
		}
		last, shown.Checkpoint, shown.Sync = max(last, m.checkpoint.Time), *m.checkpoint, m.sync
	}
	return last, shown
}
