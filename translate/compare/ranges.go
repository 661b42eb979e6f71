package compare

import (
	"slices"
)

// maxRangesPerStatus limits the offset ranges listed per topic and RecordStatus. The counts still include all records.
const maxRangesPerStatus = 1000

// listedStatuses are the record statuses for which the report lists offset ranges, in report order.
var listedStatuses = []RecordStatus{Missing, MissingFromSample, Modified, Duplicated, TargetOnly, TargetOnlyOrDuplicate, ReplicatedDespiteAbort, OutOfOrder, InOtherPartition, Undecided, NotYetReplicated}

// addResult counts a record under its status. If the report lists offset ranges for that status, it also keeps the record.
func (c *comparison) addResult(kind RecordStatus, r unpairedRecord) {
	if c.matcherOf(&r).mayBeMispaired() && kind != ReplicatedDespiteAbort && slices.Contains(DifferenceStatuses, kind) {
		kind = c.markUndecided(whyIdentical)
	}
	if kind == TargetOnly && c.isAfterMove(&r) {
		kind = producedSinceMove
	}
	if i := slices.Index(listedStatuses, c.matcherOf(&r).count(kind, &r)); i >= 0 {
		c.toList.Add(r.withSortKey(uint64(i)<<1 | uint64(boolToByte(r.onTarget))))
	}
}

func (w *partitionMatcher) count(kind RecordStatus, r *unpairedRecord) RecordStatus {
	if kind == NotYetReplicated && w.counts[NotYetReplicated] == 0 {
		w.waitingSince = r.Time
	}
	if kind != "" {
		w.counts[kind]++
	}
	return kind
}

func (c *comparison) listRanges() *rangeList {
	var all rangeList
	for r := range c.toList.Drain() {
		all.add(listedStatuses[r.sortKey>>1], &r)
	}
	return &all
}

type rangeList struct {
	ranges []RecordRange
	seen   map[RecordStatus]int64 // number of ranges found, including those beyond maxRangesPerStatus
	kind   RecordStatus
	last   unpairedRecord
}

func (l *rangeList) add(kind RecordStatus, r *unpairedRecord) {
	if !slices.Contains(listedStatuses, kind) {
		return
	}
	isNew := kind != l.kind || !r.follows(&l.last)
	if l.kind, l.last = kind, *r; isNew {
		l.countRanges(kind, 1)
	}
	if l.seen[kind] > maxRangesPerStatus {
		return
	}
	if isNew {
		l.ranges = append(l.ranges, rangeAt(kind, r))
	}
	s := &l.ranges[len(l.ranges)-1]
	own, other := s.Source, s.Target
	if r.onTarget {
		own, other = other, own
	}
	s.Records++
	if own.Last = r.Offset; other != nil {
		other.Last = r.otherOffset
	}
}

func (l *rangeList) countRanges(kind RecordStatus, n int64) {
	if l.seen == nil {
		l.seen = map[RecordStatus]int64{}
	}
	l.seen[kind] += n
}

// follows reports whether r directly follows the given record, so that the report can list both in one offset range. Their matching records
// on the other cluster, if any, must be adjacent too; one transaction marker may lie between those.
func (r *unpairedRecord) follows(before *unpairedRecord) bool {
	isNext := r.partition == before.partition && r.onTarget == before.onTarget && r.seq == before.seq+1 && r.changed == before.changed
	if r.otherOffset == none || before.otherOffset == none {
		return isNext && r.otherOffset == before.otherOffset
	}
	return isNext && r.otherPartition == before.otherPartition && before.otherOffset <= r.otherOffset && r.otherOffset <= before.otherOffset+2
}

func rangeAt(kind RecordStatus, r *unpairedRecord) RecordRange {
	s := RecordRange{Status: kind, Source: &OffsetRange{r.partition, r.Offset, r.Offset}, ModifiedFields: r.changed.String()}
	after := r.after.target
	if r.otherOffset != none {
		s.Target = &OffsetRange{r.otherPartition, r.otherOffset, r.otherOffset}
	}
	if r.onTarget {
		s.Source, s.Target, after = s.Target, s.Source, r.after.source
	}
	if r.otherOffset == none && after != none {
		s.AfterOffset = &after
	}
	return s
}

// merge appends the ranges of other to l. Do not call add on either list afterwards.
func (l *rangeList) merge(other *rangeList) {
	taken := map[RecordStatus]int64{}
	for _, s := range other.ranges {
		if taken[s.Status]++; l.seen[s.Status]+taken[s.Status] <= maxRangesPerStatus {
			l.ranges = append(l.ranges, s)
		}
	}
	for kind, n := range other.seen {
		l.countRanges(kind, n)
	}
}
