package align

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Comparison matches the records in an offset range of a source partition with those in a range of its target partition. It can then
// translate any number of offsets. It is not safe for concurrent use.
type Comparison struct {
	PartitionPair
	// StaleSyncCount is the number of offset syncs dropped from the start of Syncs: the newest sync that the records contradict, and all before
	// it. Such syncs describe a deleted topic, a truncated log or another flow.
	StaleSyncCount int

	// sourceWindow and targetWindow are the compared offset ranges with all their records, including transaction
	// markers and aborted records.
	sourceWindow, targetWindow proof.RecordRange
	source                     []proof.Record // the records that the replicator reads
	target                     []proof.Record // the records that consumers see
	// lastAborted has the source offset of the last aborted record with each fingerprint. It is filled only if the
	// replicator's isolation level is unknown.
	lastAborted map[uint64]int64
	holes       []int32 // holes[j] counts the offsets in targetWindow before target[j] that were compacted away

	// Source records with the same fingerprint form a class. members[first[class]:first[class+1]] are their indexes in source.
	classes map[uint64]int32
	// first and members list the source records of each class: members[first[class]:first[class+1]] are their indexes
	// in source.
	first, members []int32
	surplus        []int32 // by class: number of target records minus number of source records
	classOf        []int32 // by target record; -1 where no source record is equal

	// alignments caches, for each matching method, which source offsets each target record may come from.
	alignments [byCount + 1]*alignment
}

// Compare matches records of a source partition with those of its target partition. Do not modify the records afterwards.
func Compare(p PartitionPair, source, target proof.RecordRange) *Comparison {
	c := &Comparison{PartitionPair: p, sourceWindow: source, targetWindow: target}
	c.target, c.holes = visible(target.Records), make([]int32, 0, len(target.Records))
	for i, r := range target.Records {
		if r.Kind == proof.Committed {
			c.holes = append(c.holes, int32(r.Offset-target.From)-int32(i))
		}
	}
	c.source, c.lastAborted = c.replicable(), map[uint64]int64{}
	for _, r := range source.Records {
		if r.Kind == proof.Aborted && p.Isolation == IsolationUnknown {
			c.lastAborted[r.Fingerprint] = r.Offset
		}
	}
	c.classify()
	for i, s := range slices.Backward(p.Syncs) {
		if c.contradicts(s) {
			c.StaleSyncCount, c.Syncs = i+1, p.Syncs[i+1:]
			break
		}
	}
	return c
}

// Windows returns the compared ranges.
func (c *Comparison) Windows() (source, target proof.RecordRange) {
	return c.sourceWindow, c.targetWindow
}

// contradicts reports whether the compared records show that an offset sync is wrong.
func (c *Comparison) contradicts(s Sync) bool {
	source, target := recordAt(c.sourceWindow, s.Source), recordAt(c.targetWindow, s.Target)
	switch {
	case source != nil && source.Kind == proof.TransactionMarker, target != nil && target.Kind == proof.TransactionMarker:
		return true
	case source != nil && target != nil:
		return source.Fingerprint != target.Fingerprint
	case target == nil || s.Source >= c.Source.Start && (s.Source < c.sourceWindow.From || s.Source >= c.sourceWindow.To):
		return false
	}
	// The source has deleted the record at s.Source. If the target records from s.Target on match two consecutive records that the source
	// still has, they cannot come from s.Source, so the sync is wrong.
	j, equals := firstFrom(c.target, s.Target), c.equals(c.class(*target))
	if len(equals) != 1 || int(equals[0])+1 == len(c.source) {
		return false
	}
	isNext := func(r proof.Record) bool { return r.Fingerprint == c.source[equals[0]+1].Fingerprint }
	return slices.ContainsFunc(c.target[j:min(len(c.target), j+fewRecords)], isNext) &&
		(c.KeepsTimestamps && c.source[equals[0]].Time > c.source[0].Time || len(c.classes) == len(c.source))
}

// confirmsSync reports whether the compared records include both the upstream and the downstream record of some offset sync.
func (c *Comparison) confirmsSync() bool {
	return c != nil && slices.ContainsFunc(c.Syncs, func(s Sync) bool {
		return recordAt(c.sourceWindow, s.Source) != nil && recordAt(c.targetWindow, s.Target) != nil
	})
}

// recordAt returns the record of w at an offset, or nil if the offset is outside w or was compacted away.
func recordAt(w proof.RecordRange, offset int64) *proof.Record {
	if i := firstFrom(w.Records, offset); i < len(w.Records) && w.Records[i].Offset == offset {
		return &w.Records[i]
	}
	return nil
}

// visible returns the records that a read_committed consumer gets: no transaction markers and no aborted records.
func visible(records []proof.Record) []proof.Record {
	return without(records, func(r proof.Record) bool { return r.Kind != proof.Committed })
}

// without returns the records for which drop is false. It never modifies records, and returns that same slice if
// nothing is dropped.
func without(records []proof.Record, drop func(proof.Record) bool) []proof.Record {
	if !slices.ContainsFunc(records, drop) {
		return records
	}
	return slices.DeleteFunc(slices.Clone(records), drop)
}

// replicable returns the source records that the replicator reads: no transaction markers, and aborted records only if they are known to be
// replicated. Wrongly omitting a record is harmless: its replica looks like that of a deleted record. Wrongly including one would shift all
// later matches.
func (c *Comparison) replicable() []proof.Record {
	all := c.sourceWindow.Records
	var onlyOnTarget map[uint64]bool
	canTell := c.Isolation == IsolationUnknown && (c.KeepsTimestamps || c.sourceWindow.From == 0 && c.hasSourceEnd())
	if canTell && slices.ContainsFunc(all, func(r proof.Record) bool { return r.Kind == proof.Aborted }) {
		onlyOnTarget = make(map[uint64]bool, len(c.target))
		for _, r := range c.target {
			onlyOnTarget[r.Fingerprint] = true
		}
		for _, r := range all {
			if r.Kind == proof.Committed {
				delete(onlyOnTarget, r.Fingerprint)
			}
		}
		if isWhole := c.hasSourceStart() && c.hasSourceEnd(); !isWhole && !c.replicatesAborted() {
			onlyOnTarget = nil
		}
	}
	return without(all, func(r proof.Record) bool {
		return r.Kind == proof.TransactionMarker || r.Kind == proof.Aborted && c.Isolation != ReadUncommitted && !onlyOnTarget[r.Fingerprint]
	})
}

// replicatesAborted reports whether the target has the replica of an aborted record between replicas of two committed ones. A match
// elsewhere proves nothing: a producer may have sent the same content and timestamp again, outside the compared source range.
func (c *Comparison) replicatesAborted() bool {
	kinds := make(map[uint64]proof.RecordKind, len(c.sourceWindow.Records))
	for _, r := range c.sourceWindow.Records {
		if _, isKnown := kinds[r.Fingerprint]; r.Kind == proof.Committed || r.Kind == proof.Aborted && !isKnown {
			kinds[r.Fingerprint] = r.Kind
		}
	}
	pattern := []proof.RecordKind{proof.Committed, proof.Aborted, proof.Committed}
	for _, r := range c.target {
		if kind, isKnown := kinds[r.Fingerprint]; isKnown && kind == pattern[0] {
			if pattern = pattern[1:]; len(pattern) == 0 {
				return true
			}
		}
	}
	return false
}

// classify groups the source records into classes of identical ones, and finds the class of each target record.
func (c *Comparison) classify() {
	c.classes = make(map[uint64]int32, len(c.source))
	classOfSource, ends := make([]int32, len(c.source)), make([]int32, 0, len(c.source)+1)
	for i, r := range c.source {
		class, known := c.classes[r.Fingerprint]
		if !known {
			class, ends = int32(len(ends)), append(ends, 0)
			c.classes[r.Fingerprint] = class
		}
		classOfSource[i] = class
		ends[class]++
	}
	for class := 1; class < len(ends); class++ {
		ends[class] += ends[class-1]
	}
	c.first, c.members = append(ends, int32(len(c.source))), make([]int32, len(c.source))
	for i, class := range slices.Backward(classOfSource) {
		c.first[class]--
		c.members[c.first[class]] = int32(i)
	}
	c.classOf, c.surplus = make([]int32, len(c.target)), make([]int32, len(ends))
	for _, class := range classOfSource {
		c.surplus[class]--
	}
	for j, r := range c.target {
		if c.classOf[j] = c.class(r); c.classOf[j] >= 0 {
			c.surplus[c.classOf[j]]++
		}
	}
}

// class returns the number of the class (set of identical source records) that r equals, or -1 if no compared source
// record equals r.
func (c *Comparison) class(r proof.Record) int32 {
	if class, known := c.classes[r.Fingerprint]; known {
		return class
	}
	return -1
}

// equals returns the indexes in c.source of the identical records that form a class, in ascending order.
func (c *Comparison) equals(class int32) []int32 {
	if class < 0 {
		return nil
	}
	return c.members[c.first[class]:c.first[class+1]]
}

// hasSurplus reports whether the target has more records with one fingerprint (a class) than the source ever had, which
// implies duplicates.
func (c *Comparison) hasSurplus(class int32) bool {
	mayBeOfDeleted := c.isOrdered() && c.sourceWindow.From > 0
	return class >= 0 && c.surplus[class] > 0 && !mayBeOfDeleted
}

// hasSourceStart reports whether the compared source range begins at the source's log start offset.
func (c *Comparison) hasSourceStart() bool { return c.sourceWindow.From <= c.Source.Start }

// hasSourceEnd reports whether the compared source range reaches the source's log end offset.
func (c *Comparison) hasSourceEnd() bool { return c.sourceWindow.To >= c.Source.End }

// hasTargetStart reports whether the compared target range begins at the target's log start offset.
func (c *Comparison) hasTargetStart() bool { return c.targetWindow.From <= c.Target.Start }

// hasTargetEnd reports whether the compared target range reaches the end of the target log.
func (c *Comparison) hasTargetEnd() bool { return c.targetWindow.To >= c.Target.End }

// intactBelow returns the highest n such that the compared source range has a record at every offset in [0, n).
func (c *Comparison) intactBelow() int64 {
	var n int64
	for n < int64(len(c.sourceWindow.Records)) && c.sourceWindow.Records[n].Offset == n {
		n++
	}
	return n
}

// countAbsent counts the source offsets strictly between after and before whose records were deleted, compacted away or not read.
func (c *Comparison) countAbsent(after, before int64) int64 {
	records := c.sourceWindow.Records
	return before - after - 1 - int64(firstFrom(records, before)-firstFrom(records, after+1))
}

// targetOffset returns the offset of c.target[j], or the end of the compared range if j is past the last record.
func (c *Comparison) targetOffset(j int) int64 {
	if j < len(c.target) {
		return c.target[j].Offset
	}
	return c.targetWindow.To
}

// HasMatchingRecords reports whether any compared target record equals a compared source record.
func (c *Comparison) HasMatchingRecords() bool {
	return slices.ContainsFunc(c.classOf, func(class int32) bool { return class >= 0 })
}

// SourceHasNoOffsetGaps reports whether the replicator reads a record at every compared source offset: no markers, no compaction.
func (c *Comparison) SourceHasNoOffsetGaps() bool {
	return int64(len(c.source)) == c.sourceWindow.To-c.sourceWindow.From
}
