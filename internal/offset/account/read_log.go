package account

import (
	"cmp"
	"iter"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// readLog collects the parts of a log that were read.
type readLog struct {
	proof.Log
	// records is the number of records held in memory.
	records int
}

// maxHeldRecords limits a readLog to about 100 MB. Above that it discards all its records. Their ranges then count as
// unread: they are read again, or what they hold is only assumed, as for any other unread range.
const maxHeldRecords = 3 << 20

// add merges the records of w into the parts of the log that were read. It reports whether w has offsets that were not
// read before.
func (l *readLog) add(w proof.RecordRange) bool {
	if l.IsRead(proof.Range{Start: w.From, End: w.To}) {
		return false
	}
	if l.records+len(w.Records) > maxHeldRecords {
		l.Read, l.records = nil, 0
	}
	first, _ := slices.BinarySearchFunc(l.Read, w.From, func(part proof.RecordRange, from int64) int { return cmp.Compare(part.To, from) })
	end := first
	for ; end < len(l.Read) && l.Read[end].From <= w.To; end++ {
		l.records -= len(l.Read[end].Records)
	}
	w.Records = slices.Clip(w.Records) // the caller may still use the array
	if first < end {
		w = join(join(l.Read[first], w), l.Read[end-1])
	}
	l.Read, l.records = slices.Replace(l.Read, first, end, w), l.records+len(w.Records)
	return true
}

// join returns the union of two ranges that overlap or touch.
func join(a, b proof.RecordRange) proof.RecordRange {
	if b.From < a.From {
		a, b = b, a
	}
	if b.To > a.To {
		a.Records, a.To = append(a.Records, b.Between(proof.Range{Start: a.To, End: b.To})...), b.To
	}
	return a
}

// unread returns the parts of r that were not read.
func (l *readLog) unread(r proof.Range) (parts []proof.Range) {
	r = r.Intersect(l.Range)
	for _, part := range l.ReadFrom(r.Start) {
		if part.From >= r.End {
			break
		}
		if part.From > r.Start {
			parts = append(parts, proof.Range{Start: r.Start, End: part.From})
		}
		r.Start = part.To
	}
	if r.Len() > 0 {
		parts = append(parts, r)
	}
	return parts
}

// isCompacted reports whether an offset that was read has no record, which is the sign of compaction.
func (l *readLog) isCompacted() bool {
	return slices.ContainsFunc(l.Read, func(part proof.RecordRange) bool { return int64(len(part.Records)) < part.To-part.From })
}

// hasMarkers reports whether a transaction marker or an aborted record was read.
func (l *readLog) hasMarkers() bool {
	for r := range l.Records(l.Range) {
		if r.Kind != proof.Committed {
			return true
		}
	}
	return false
}

// unreadCount returns how many offsets of r lie in the log and were not read.
func (l *readLog) unreadCount(r proof.Range) int64 {
	return lists.Sum(l.unread(r), proof.Range.Len)
}

// holesIn yields the parts of r that were read and have no record.
func (l *readLog) holesIn(r proof.Range) iter.Seq[proof.Range] {
	return func(yield func(proof.Range) bool) {
		for _, part := range l.ReadFrom(r.Start) {
			rest := r.Intersect(proof.Range{Start: part.From, End: part.To})
			if rest.Len() == 0 {
				return
			}
			for _, record := range part.Between(rest) {
				if record.Offset > rest.Start && !yield(proof.Range{Start: rest.Start, End: record.Offset}) {
					return
				}
				rest.Start = record.Offset + 1
			}
			if rest.Len() > 0 && !yield(rest) {
				return
			}
		}
	}
}

// hasRemovedAnyOf reports whether retention or compaction is seen to have removed a record in r.
func (l *readLog) hasRemovedAnyOf(r proof.Range) bool {
	for range l.holesIn(r) {
		return true
	}
	return r.Intersect(proof.Range{End: l.Start}).Len() > 0
}
