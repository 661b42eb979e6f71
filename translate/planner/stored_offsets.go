package planner

import (
	"cmp"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storedOffsets holds the state file's still valid translations for one partition, across all groups, sorted for binary
// search.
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

// storedOffsetsOf returns the state file's translations for x's partition that still apply, and caches them in x.
func (d *Draft) storedOffsetsOf(x *rowDraft) *storedOffsets {
	switch {
	case x.stored != nil:
	case d.sel.State == nil, d.hasTargetShrunk(x):
		x.stored = newStoredOffsets(nil, nil)
	default:
		x.stored = newStoredOffsets(d.applicableEntries(x), d.applicableHighWater(x))
	}
	return x.stored
}

// applicableEntries leaves out those of recreated topics. The result is sorted by source offset, and then by time.
func (d *Draft) applicableEntries(x *rowDraft) (entries []*statefile.Entry) {
	for _, s := range slices.Backward(d.storedByPartition[x.From.TopicPartition]) {
		if x.Syncs.Topics.IgnoresTargetOnly {
			s = beyondTargetOnly(s)
		}
		if matchesLogs(x.row, s) {
			entries = append(entries, s)
		}
	}
	slices.SortStableFunc(entries, func(a, b *statefile.Entry) int {
		return cmp.Or(cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Time, b.Time))
	})
	return entries
}

func (d *Draft) applicableHighWater(x *rowDraft) (entries []*statefile.Entry) {
	isListed := map[[3]int64]bool{} // many groups store the same offsets
	for _, s := range d.sel.State.Index().HighWater[x.From.TopicPartition] {
		key := [3]int64{s.Offset, s.Target, s.Time}
		if !isListed[key] && matchesLogs(x.row, s) && !s.IsForItsGroupOnly() {
			entries, isListed[key] = append(entries, s), true
		}
	}
	return entries
}

func newStoredOffsets(entries, highWater []*statefile.Entry) *storedOffsets {
	l := &storedOffsets{highWater: highWater, byGroup: make(map[string][]*statefile.Entry, len(entries))}
	for _, s := range entries {
		l.byGroup[s.Group] = append(l.byGroup[s.Group], s)
		if s.Obstacle == proof.Unaccounted {
			l.held = append(l.held, s.Target)
		}
		if !s.IsForItsGroupOnly() {
			l.stored = append(l.stored, s)
		}
	}
	slices.Sort(l.held)
	l.lowest = make([]*statefile.Entry, len(l.stored)+1)
	for i, s := range slices.Backward(l.stored) {
		l.lowest[i] = tighterUpperBound(l.lowest[i+1], s)
	}
	if all := slices.Concat(entries, highWater); len(all) > 0 {
		l.oldest = slices.MinFunc(all, func(a, b *statefile.Entry) int { return cmp.Compare(a.Time, b.Time) })
	}
	return l
}

// tighterUpperBound returns s if it is certainly exact and lower than best, which may be nil. Otherwise it returns best.
func tighterUpperBound(best, s *statefile.Entry) *statefile.Entry {
	if isCertain := s.IsExact() && s.Level != proof.Assumed; isCertain && (best == nil || s.Target < best.Target) {
		return s
	}
	return best
}

// hasTargetShrunk reports whether the target log ends below the end that the state file has.
func (d *Draft) hasTargetShrunk(x *rowDraft) bool {
	s := d.sel.State
	return s != nil && x.row.TargetLogEnd < s.Index().Ends[x.From.TopicPartition].Target
}

// hasNoUsableEntry reports whether all of a partition's state file entries were saved after r's source offset was read.
// That happens with a snapshot older than the state file. Checking this first avoids scanning the entries for every
// group.
func (d *Draft) hasNoUsableEntry(l *storedOffsets, r *plan.Row) bool {
	return l.oldest == nil || d.isNewerThanRow(l.oldest, r)
}

// firstAbove returns the index of the first entry in l.stored with a source offset above the given one, or
// len(l.stored).
func (l *storedOffsets) firstAbove(offset int64) int {
	return sort.Search(len(l.stored), func(i int) bool { return l.stored[i].Offset > offset })
}
