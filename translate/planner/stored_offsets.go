package planner

import (
	"cmp"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storedOffsets holds the state file's still valid translations for one partition, across all groups, sorted for binary search.
type storedOffsets struct {
	stored []*statefile.Entry // sorted by source offset, then by time
	lowest []*statefile.Entry // lowest[i] is the exact entry with the lowest target offset in stored[i:], or nil
	// highWater shows how far replication had got (it is not Kafka's high watermark). It has the entries of groups that
	// had consumed records that were not replicated yet. Each entry's Target is a lower bound for the translation of
	// its own source offset and of higher ones. It says nothing about lower source offsets: the replicator may have
	// restarted, and not have reached them again yet.
	highWater []*statefile.Entry
	// byGroup has each group's entries, sorted by source offset and then by time. Unlike stored, it includes those that
	// are valid only for their own group.
	byGroup map[string][]*statefile.Entry
	// held has, in ascending order, the target offsets of the entries that were lowered to stay below records that only
	// the target has, such as those of other producers.
	held   []int64
	oldest *statefile.Entry // the entry of stored or highWater that was saved first; nil if both are empty
}

// storedOffsetsOf returns the state file's translations for x's partition that still apply, and caches them in x. It
// leaves out entries of recreated topics, and all entries if the target log has shrunk since the file was saved.
func (d *Draft) storedOffsetsOf(x *rowDraft) *storedOffsets {
	if x.stored != nil {
		return x.stored
	}
	l := &storedOffsets{}
	if d.hasTargetShrunk(x) {
		l.lowest, x.stored = make([]*statefile.Entry, 1), l
		return l
	}
	for _, s := range slices.Backward(d.storedByPartition[x.From.TopicPartition]) {
		if x.Syncs.Topics.IgnoresTargetOnly {
			s = beyondTargetOnly(s)
		}
		if matchesLogs(x.row, s) {
			l.stored = append(l.stored, s)
		}
	}
	slices.SortStableFunc(l.stored, func(a, b *statefile.Entry) int {
		return cmp.Or(cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Time, b.Time))
	})
	l.byGroup = make(map[string][]*statefile.Entry, len(l.stored))
	for _, s := range l.stored {
		l.byGroup[s.Group] = append(l.byGroup[s.Group], s)
		if s.Obstacle == proof.Unaccounted {
			l.held = append(l.held, s.Target)
		}
	}
	slices.Sort(l.held)
	usable := slices.Clone(l.stored)
	l.stored = slices.DeleteFunc(l.stored, (*statefile.Entry).IsForItsGroupOnly)
	l.lowest = make([]*statefile.Entry, len(l.stored)+1)
	for i, s := range slices.Backward(l.stored) {
		if l.lowest[i] = l.lowest[i+1]; s.IsExact() && s.Level != proof.Assumed && (l.lowest[i] == nil || s.Target < l.lowest[i].Target) {
			l.lowest[i] = s
		}
	}
	if d.sel.State != nil {
		isListed := map[[3]int64]bool{} // drops duplicates: many groups store the same offsets
		for _, s := range d.sel.State.Index().HighWater[x.From.TopicPartition] {
			if key := [3]int64{s.Offset, s.Target, s.Time}; !isListed[key] && matchesLogs(x.row, s) && !s.IsForItsGroupOnly() {
				l.highWater, isListed[key] = append(l.highWater, s), true
			}
		}
	}
	if all := slices.Concat(usable, l.highWater); len(all) > 0 {
		l.oldest = slices.MinFunc(all, func(a, b *statefile.Entry) int { return cmp.Compare(a.Time, b.Time) })
	}
	x.stored = l
	return l
}

// hasTargetShrunk reports whether the target log ends below the end that the state file has.
func (d *Draft) hasTargetShrunk(x *rowDraft) bool {
	s := d.sel.State
	return s != nil && x.row.TargetLogEnd < s.Index().Ends[x.From.TopicPartition].Target
}

// hasNoUsableEntry reports whether all of a partition's state file entries were saved after r's source offset was read. That happens with a
// snapshot older than the state file. Checking this first avoids scanning the entries for every group.
func (d *Draft) hasNoUsableEntry(l *storedOffsets, r *plan.Row) bool {
	return l.oldest == nil || d.isNewerThanRow(l.oldest, r)
}

// firstAbove returns the index of the first entry in l.stored with a source offset above the given one, or
// len(l.stored).
func (l *storedOffsets) firstAbove(offset int64) int {
	return sort.Search(len(l.stored), func(i int) bool { return l.stored[i].Offset > offset })
}

// checkpointFloor is a lower bound taken from a checkpoint: any source offset >= from translates to best.Downstream or higher.
type checkpointFloor struct {
	from int64
	best *snapshot.Checkpoint
}

// checkpointFloorsOf returns the lower bounds that all groups' checkpoints give for x's partition, in ascending order of both offsets.
func (d *Draft) checkpointFloorsOf(x *rowDraft) []checkpointFloor {
	if x.floors != nil {
		return x.floors
	}
	all := d.checkpoints(x.To.TopicPartition)
	evidence := d.checkpointEvidence(x.row)
	var order []int
	for i, c := range all {
		if evidence.Trust(c.Downstream, c.Time) == checkpoint.LowerBound && !d.isRecreatedSince(x.row, c.Time) {
			order = append(order, i)
		}
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(all[a].Upstream, all[b].Upstream) })
	x.floors = []checkpointFloor{}
	best := -1
	for _, i := range order {
		if best < 0 || cmp.Or(cmp.Compare(all[i].Downstream, all[best].Downstream), best-i) > 0 {
			best, x.floors = i, append(x.floors, checkpointFloor{all[i].Upstream, all[i]})
		}
	}
	return x.floors
}
