package align

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// checkEarlierRecords looks for unconsumed records that a consumer starting at target record j would skip, in the part
// of the target log that the comparison does not explain. If there may be one, it returns a lower offset to start at.
// If it cannot tell, it notes in r that the result depends on records having been replicated in order (AssumeInOrder).
func (a *alignment) checkEarlierRecords(
	r *Result, committed int64, j int, outside EvidenceOutsideRange,
) (floor int64, isRefuted bool) {
	unexplained := a.unexplainedBelow(j, r.Offset)
	if unexplained <= a.Target.Start || committed >= a.Source.End {
		return 0, false
	}
	// pending is the lowest source offset whose record might still have a replica before r.Offset. furthest is the
	// alignment used to check that: the one at the end of the target log, if available.
	furthest, pending, isOrderKnown := a, committed, true
	if a.isOrdered() {
		compared := max(committed-1, a.highestOrigin(j))
		if outside.Tail != nil {
			furthest = outside.Tail.align(a.method)
		}
		// reach is the highest source offset that is consumed, or known to be replicated at or after r.Offset. earlier
		// is the highest one that the offset syncs show in the unexplained part of the target log.
		reach := max(
			compared,
			furthest.highestOrigin(firstFrom(furthest.target, r.Offset)),
			a.highestSync(r.Offset, a.Target.End),
		)
		earlier := a.highestSync(0, unexplained)
		missing := a.MissingOnTarget(committed)
		mayHoldMissingRecord := len(missing) > 0 && earlier >= missing[0].Offset
		if earlier > reach || mayHoldMissingRecord {
			return a.Target.Start, true
		}
		isOrderKnown = earlier <= compared
		if isOrderKnown && a.syncsRuleOutReplicaBeyond(unexplained, reach, furthest) {
			return 0, false
		}
		pending = reach + 1
	}
	hasAllPending := isOrderKnown && furthest.hasSourceRecordsFrom(pending)
	if hasAllPending && furthest.areAbsentBelow(r, pending, unexplained, outside.OffsetsByTimestamp) {
		return 0, false
	}
	if a.mayHaveMissingBlockBelow(r, committed, unexplained, outside.OffsetsByTimestamp) {
		return a.Target.Start, true
	}
	r.Confidence = r.withDoubt(proof.AssumeInOrder)
	return furthest.checkSamples(r, pending, unexplained, outside.Samples)
}

// mayHaveMissingBlockBelow reports whether a block of unconsumed records that is missing from the compared range may
// lie below a target offset, out of order. Scattered missing records do not count: they were probably filtered out. It
// is false if there are offset syncs, since MirrorMaker 2 replicates in order.
func (a *alignment) mayHaveMissingBlockBelow(r *Result, committed, offset int64, firstAt map[int64]int64) bool {
	block := firstMissingRange(a.MissingOnTarget(committed))
	return !a.isOrdered() && block != nil && !a.isAbsentByTime(r, oldestOf(block), offset, firstAt)
}

// unexplainedBelow returns the target offset at which the explained part of the log before target record j begins. The
// records below it were not compared, or may come from beyond the compared source range, so they could be unconsumed.
// offset is the proposed translation.
func (a *alignment) unexplainedBelow(j int, offset int64) int64 {
	for n, o := range slices.Backward(a.origins[:j]) {
		if o.isUnexplained {
			return a.target[n].Offset + 1
		}
	}
	return min(offset, a.targetWindow.From)
}

// highestSync returns the highest source offset of the offset syncs with a target offset in [from, to), or -1.
func (a *alignment) highestSync(from, to int64) int64 {
	highest := int64(-1)
	for _, s := range a.Syncs {
		if from <= s.Target && s.Target < to {
			highest = max(highest, s.Source)
		}
	}
	return highest
}

// hasSourceRecordsFrom reports whether the compared source range reaches from an offset to the log end. Without offset
// syncs, it is enough that the range has every record that the source still has.
func (a *alignment) hasSourceRecordsFrom(offset int64) bool {
	startsEarlyEnough := a.sourceWindow.From <= offset || !a.isOrdered() && a.hasSourceStart()
	return a.hasSourceEnd() && startsEarlyEnough
}

// syncsRuleOutReplicaBeyond reports whether the offset syncs rule out a replica with target offset < below and source
// offset > reach. They do if they are too close together for the replicator to have got that far between two of them.
// It counts records, since transaction markers and aborted records inflate offset differences.
//
// For example, take two consecutive syncs at source offsets 900 and 1000, 100 target offsets apart, and a reach of
// 1500. If the records from 1000 to 1500 are known to be replicated, there is no room between the two syncs for a pass
// that got beyond 1500.
func (a *alignment) syncsRuleOutReplicaBeyond(below, reach int64, tail *alignment) bool {
	if a.Syncs[0].Target > a.Target.Start {
		return false // it is unknown what was replicated before the oldest offset sync
	}
	for n, s := range a.Syncs {
		if s.Target >= below-1 {
			break
		}
		if n+1 == len(a.Syncs) {
			return false
		}
		next := a.Syncs[n+1]
		from := max(s.Source+1, next.Source)
		recordsUpToReach := max(
			a.countReplicated(from, reach+1, next.MaxGap),
			tail.countReplicated(from, reach+1, next.MaxGap),
		)
		if recordsUpToReach < next.MaxGap {
			return false
		}
	}
	return true
}

// countReplicated counts the compared source records in [from, to) that have a replica. The result is at most the
// argument enough.
func (a *alignment) countReplicated(from, to, enough int64) (n int64) {
	for i := firstFrom(a.source, from); i < len(a.source) && a.source[i].Offset < to && n < enough; i++ {
		if a.hasReplica[i] {
			n++
		}
	}
	return n
}

// areAbsentBelow reports whether a consumer starting at the target offset gets every record with source offset >=
// pending. Each record needs a replica in the compared range, or a timestamp which shows, through ListOffsets, that it
// has no replica below that target offset.
func (a *alignment) areAbsentBelow(r *Result, pending, offset int64, firstAt map[int64]int64) bool {
	oldest, i := int64(math.MaxInt64), firstFrom(a.source, pending)
	for _, x := range a.sourceWindow.Records[firstFrom(a.sourceWindow.Records, pending):] {
		mayBeBelow := x.Kind == proof.Aborted && a.Isolation == IsolationUnknown
		if i < len(a.source) && a.source[i].Offset == x.Offset {
			mayBeBelow = !a.hasReplica[i] || a.isOrdered()
			i++
		}
		if mayBeBelow {
			oldest = min(oldest, x.Time)
		}
	}
	return oldest == math.MaxInt64 || a.isAbsentByTime(r, oldest, offset, firstAt)
}

// isAbsentByTime reports whether ListOffsets shows that every target record below offset is older than time. firstAt
// maps timestamps to the ListOffsets results so far. If it lacks time, r.TimestampToLookUp is set, so that the caller
// looks it up.
func (a *alignment) isAbsentByTime(r *Result, time, offset int64, firstAt map[int64]int64) bool {
	first, isKnown := firstAt[time]
	if !isKnown && a.KeepsTimestamps {
		r.TimestampToLookUp = time
	}
	return a.KeepsTimestamps && isKnown && first >= offset
}

// firstMissingRange returns the first block of missing records that is too long and too dense to be chance, or nil.
func firstMissingRange(records []proof.Record) []proof.Record {
	const n = 2 * fewRecords
	for i := 0; i+n <= len(records); i++ {
		if records[i+n-1].Offset-records[i].Offset < n+n/2 {
			return records[i : i+n]
		}
	}
	return nil
}

// oldestOf returns the lowest timestamp of the records, in ms. There must be at least one.
func oldestOf(records []proof.Record) int64 {
	return slices.MinFunc(records, func(a, b proof.Record) int { return cmp.Compare(a.Time, b.Time) }).Time
}

// checkSamples searches the samples for a record that a consumer would skip: one with target offset < below and source
// offset >= pending. If it finds one, it returns the end of the previous sample as the offset to start at instead.
func (a *alignment) checkSamples(
	r *Result, pending, below int64, samples []proof.RecordRange,
) (floor int64, isRefuted bool) {
	_, latest := a.align(byTimestamp).edgeTimestamps()
	isPending := func(x proof.Record) bool {
		equals := a.equals(a.class(x))
		return len(equals) > 0 && a.source[equals[0]].Offset >= pending && !a.hasReplica[equals[0]]
	}
	mayBeFromWindow := func(x proof.Record) bool { return x.Time <= latest || a.class(x) >= 0 }
	floor = a.Target.Start
	for _, sample := range samples {
		records := visible(sample.Records[:firstFrom(sample.Records, below)])
		if len(records) == 0 {
			continue
		}
		// A sample counts as coming from beyond the compared source range only if all its records are newer: one
		// timestamp could be wrong.
		isBeyondWindow := !a.hasSourceEnd() && latest > math.MinInt64 && !slices.ContainsFunc(records, mayBeFromWindow)
		if isBeyondWindow || slices.ContainsFunc(records, isPending) {
			return floor, true
		}
		r.SampleSpacing, floor = max(r.SampleSpacing, records[0].Offset-floor+1), records[len(records)-1].Offset+1
	}
	if r.SampleSpacing > 0 {
		r.SampleSpacing = max(r.SampleSpacing, below-floor+1)
	}
	return 0, false
}

// endOfPossibleRepeat returns the target offset (>= from) after which no MirrorMaker 2 restart can have duplicated
// consumed records. A restart can hide between two offset syncs only if the gap has room for all source records from
// the committed offset to the second sync.
func (a *alignment) endOfPossibleRepeat(committed, from int64, tail *Comparison) int64 {
	newest := a.Syncs[len(a.Syncs)-1]
	if tail == nil || !tail.hasTargetEnd() || tail.targetWindow.From > max(from, newest.Target) {
		return a.Target.End
	}
	last := tail.align(a.method)
	for _, o := range last.origins[firstFrom(last.target, max(from, newest.Target)):] {
		if o.min <= committed {
			return a.Target.End
		}
	}
	for n, s := range slices.Backward(a.Syncs) {
		if s.Target < from {
			break
		}
		room, top := s.MaxGap, s.Source
		if n == 0 {
			room = s.Target - a.Target.Start
		}
		if a.countReplicated(committed, top, room+1) <= room {
			return s.Target + 1
		}
	}
	return from
}
