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
	oldest *statefile.Entry // the entry of byGroup or highWater that was saved first; nil if both are empty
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

// applicableEntries returns the state file's translations for x's partition, sorted by source offset and then by time.
// It omits those whose topic was recreated, or whose target offset is beyond the log end.
func (d *Draft) applicableEntries(x *rowDraft) (entries []*statefile.Entry) {
	for _, entry := range slices.Backward(d.storedByPartition[x.From.TopicPartition]) {
		if x.Syncs.Topics.IgnoresTargetOnly {
			entry = beyondTargetOnly(entry)
		}
		if matchesLogs(x.row, entry) {
			entries = append(entries, entry)
		}
	}

	slices.SortStableFunc(entries, func(a, b *statefile.Entry) int {
		return cmp.Or(cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Time, b.Time))
	})
	return entries
}

// applicableHighWater returns the entries for storedOffsets.highWater: those of x's partition that still match the logs
// and are valid for any group, without duplicates.
func (d *Draft) applicableHighWater(x *rowDraft) (entries []*statefile.Entry) {
	isListed := map[[3]int64]bool{} // many groups store the same offsets
	for _, entry := range d.sel.State.Index().HighWater[x.From.TopicPartition] {
		key := [3]int64{entry.Offset, entry.Target, entry.Time}
		if !isListed[key] && matchesLogs(x.row, entry) && !entry.IsForItsGroupOnly() {
			entries = append(entries, entry)
			isListed[key] = true
		}
	}
	return entries
}

// newStoredOffsets indexes one partition's entries, which must be sorted by source offset and then by time.
func newStoredOffsets(entries, highWater []*statefile.Entry) *storedOffsets {
	offsets := &storedOffsets{highWater: highWater, byGroup: make(map[string][]*statefile.Entry, len(entries))}
	for _, entry := range entries {
		offsets.byGroup[entry.Group] = append(offsets.byGroup[entry.Group], entry)
		if entry.Obstacle == proof.Unaccounted {
			offsets.held = append(offsets.held, entry.Target)
		}
		if !entry.IsForItsGroupOnly() {
			offsets.stored = append(offsets.stored, entry)
		}
	}
	slices.Sort(offsets.held)

	// lowest has an extra nil element, so that every result of firstAbove is a valid index.
	offsets.lowest = make([]*statefile.Entry, len(offsets.stored)+1)
	for i, entry := range slices.Backward(offsets.stored) {
		offsets.lowest[i] = tighterUpperBound(offsets.lowest[i+1], entry)
	}

	if all := slices.Concat(entries, highWater); len(all) > 0 {
		offsets.oldest = slices.MinFunc(all, func(a, b *statefile.Entry) int { return cmp.Compare(a.Time, b.Time) })
	}
	return offsets
}

// tighterUpperBound returns s if it is certainly exact and lower than best, which may be nil. Otherwise it
// returns best.
func tighterUpperBound(best, s *statefile.Entry) *statefile.Entry {
	if isCertain := s.IsExact() && s.Level != proof.Assumed; isCertain && (best == nil || s.Target < best.Target) {
		return s
	}
	return best
}

// hasTargetShrunk reports whether the target log ends below the end that the state file has. The log was then truncated
// or recreated, so the saved translations cannot be trusted.
func (d *Draft) hasTargetShrunk(x *rowDraft) bool {
	s := d.sel.State
	return s != nil && x.row.TargetLogEnd < s.Index().Ends[x.From.TopicPartition].Target
}

// hasNoUsableEntry reports whether all of a partition's state file entries were saved after r's source offset was read.
// That happens with a snapshot older than the state file. Checking this first avoids scanning the entries for every
// group.
func (d *Draft) hasNoUsableEntry(offsets *storedOffsets, r *plan.Row) bool {
	return offsets.oldest == nil || d.isNewerThanRow(offsets.oldest, r)
}

// firstAbove returns the index of the first entry in l.stored with a source offset above the given one, or
// len(l.stored).
func (l *storedOffsets) firstAbove(offset int64) int {
	return sort.Search(len(l.stored), func(i int) bool { return l.stored[i].Offset > offset })
}
