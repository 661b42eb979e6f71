package proof

import (
	"math"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Index finds the records of a log by fingerprint, among those that were read.
type Index struct {
	// occurrences has, by fingerprint, the offset range from the first to the last record with that fingerprint.
	occurrences map[uint64]Range
	HasEquals   bool // some fingerprint occurs more than once
}

// newIndex indexes the records of log that were read, including aborted ones but not transaction markers.
func newIndex(log *Log) Index {
	size := lists.Sum(log.Read, func(part RecordRange) int { return len(part.Records) })
	index := Index{occurrences: make(map[uint64]Range, size)}
	for r := range log.Records(log.Range) {
		if r.Kind == TransactionMarker {
			continue
		}
		at, isKnown := index.occurrences[r.Fingerprint]
		if !isKnown {
			at.Start = r.Offset
		}
		index.occurrences[r.Fingerprint] = Range{at.Start, r.Offset + 1}
		index.HasEquals = index.HasEquals || isKnown
	}
	return index
}

// Occurrences returns the range from the first to the last record that equals r. Its length is 1 if there is only one.
// It is 0 if no record that was read equals r.
func (x Index) Occurrences(r Record) Range { return x.occurrences[r.Fingerprint] }

// Special values of Entry.UnreadBelow, which is otherwise a source offset. They say how certain it is that a source
// record and a target record with equal content are the same record. A lower value is more certain.
const (
	// identified means that no other record can have the same content, so the two are certainly the same record.
	identified = 0
	// anywhere means that a record with the same content may be in any part of the log that was not read.
	anywhere = math.MaxInt64 - 1
	// ambiguous means that content does not identify the record: another one equals it, or it was not read.
	ambiguous = math.MaxInt64
)

// originLog is the log that the records were produced to: the source or, in a failback, the target. Equal records in it
// are different records, whereas equal records in the other log may be one record that was replicated twice.
type originLog struct {
	*Log
	Index
	// completeFrom is the offset from which every record up to the log end was read. If the end of the log was not
	// read, it is the constant anywhere.
	completeFrom int64
	// compactedBelow is the offset after the last one that compaction has emptied, among those read.
	compactedBelow int64
}

// newOriginLog describes the log that the records were produced to (the source or, in a failback, the target): how much
// of its end was read, and how far compaction is seen to reach.
func (c *Checker) newOriginLog() originLog {
	o := originLog{Log: &c.Source, Index: c.InSource, completeFrom: anywhere}
	if c.IsFailback {
		o.Log, o.Index = &c.Target, c.InTarget
	}
	if n := len(o.Read); n > 0 && o.Read[n-1].To == o.End {
		o.completeFrom = o.Read[n-1].From
	}
	for _, part := range o.Read {
		next := part.From
		for _, r := range part.Records {
			if r.Offset > next {
				o.compactedBelow = r.Offset
			}
			next = r.Offset + 1
		}
	}
	return o
}

// unreadBelow returns Entry.UnreadBelow for a source record and a target record with equal content. That is the offset
// below which another record with this content may exist unseen, or one of identified, anywhere and ambiguous. For
// example, if source offsets 100 to the log end were read and timestamps are not preserved, an identical record may
// hide in 0-99, and the result is 100.
func (c *Checker) unreadBelow(source, target Record) int64 {
	r := source
	if c.IsFailback {
		r = target
	}
	if c.origin.Occurrences(r).Len() > 1 {
		return ambiguous
	}
	below := c.origin.completeFrom
	// Equal records have the same timestamp, so they were produced together. None is hidden beyond a record with a later
	// timestamp, or before one with an earlier timestamp. That is not relied on in a log that is known to repeat records.
	if c.KeepsTimestamps && !c.origin.HasEquals {
		part := c.origin.ReadFrom(r.Offset)[0]
		if part.To == c.origin.End || part.Records[len(part.Records)-1].Time > r.Time {
			below = min(below, part.From)
			if part.Records[0].Time < r.Time {
				below = identified
			}
		}
	}
	// Compaction removes the earlier of two equal records, so any offset that it has emptied below r may have held a
	// record equal to r. That is ruled out if the record just before r has an older timestamp.
	if previous, _ := c.origin.At(r.Offset - 1); !c.KeepsTimestamps || previous == nil || previous.Time >= r.Time {
		below = max(below, min(c.origin.compactedBelow, r.Offset))
	}
	if c.IsFailback && below != identified {
		// In a failback the records were produced to the target. The group's committed offset is a source offset, so it
		// does not show which of the unread target records the group has consumed.
		return anywhere
	}
	return below
}

// assumptionsToTrustSync returns what must be assumed to trust an offset sync whose two records were not compared.
func (c *Checker) assumptionsToTrustSync(sync OffsetPair, isTargetRead bool) (a Assumptions) {
	if c.hasHoles && !isTargetRead {
		a |= AssumeOnlyReplicas // the record may have been aborted, or compacted away since
	}
	for _, rewind := range c.unconfirmedRewinds {
		if sync.Source >= rewind.Source && sync.Target < rewind.Target {
			a |= AssumeSyncsCurrent
		}
	}
	return a
}

// findUnconfirmedRewinds returns where the offset syncs go back in the source log, or may have. That happens when the
// replicator restarts, but also when the source was truncated or recreated and no longer has what was replicated. A
// rewind is left out if both records of the previous sync were read and are equal, which shows that it was a restart.
//
// The offset sync of a rewind can be lost (KAFKA-12558). Between the syncs 5 -> 5 and 29 -> 193, the target has room for
// source offsets 0-28 of a recreated topic. That counts as a rewind to 0, unless records confirm any earlier sync.
func (c *Checker) findUnconfirmedRewinds() (rewinds []OffsetPair) {
	isSameTopic := false
	for i := 1; i < len(c.Syncs); i++ {
		before, sync := c.Syncs[i-1], c.Syncs[i]
		room := sync.Target - before.Target
		if c.hasHoles {
			room /= 2 // with exactly-once support, each record may have its own transaction marker (KIP-618)
		}
		switch {
		case c.hasEqualRecordsAt(before):
			isSameTopic = true
		case sync.Source <= before.Source:
			rewinds = append(rewinds, sync)
		case room > sync.Source && !isSameTopic:
			rewinds = append(rewinds, OffsetPair{0, sync.Target})
		}
	}
	return rewinds
}

// hasEqualRecordsAt reports whether the records at both offsets were read, and are equal.
func (c *Checker) hasEqualRecordsAt(p OffsetPair) bool {
	source, _ := c.Source.At(p.Source)
	target, _ := c.Target.At(p.Target)
	return source != nil && target != nil && source.Fingerprint == target.Fingerprint
}
