package align

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// mayFollowLongerPass reports whether the replicator may have got further before the compared range than it has since.
// The exact offset would then lie in that earlier pass, where wider ranges can find it.
func (a *alignment) mayFollowLongerPass(r *Result, committed int64, j int, outside EvidenceOutsideRange) bool {
	unexplained := a.unexplainedBelow(j, r.Offset)
	if unexplained <= a.Target.Start || committed >= a.Source.End {
		return false
	}
	if !a.isOrdered() {
		return !a.hasSourceEnd() || !a.areAbsentBelow(r, committed, unexplained, outside.OffsetsByTimestamp)
	}
	compared := max(committed-1, a.highestOrigin(j))
	if a.highestSync(0, unexplained) > compared {
		return true
	}
	tail := cmp.Or(outside.Tail, a.Comparison).align(a.method)
	// reach is the highest source offset that is consumed, or known to be replicated at or after r.Offset.
	reach := max(compared, tail.highestOrigin(firstFrom(tail.target, r.Offset)), a.highestSync(r.Offset, a.Target.End))
	if a.syncsRuleOutReplicaBeyond(unexplained, reach, tail) {
		return false
	}
	hasAllBeyondReach := tail.hasSourceEnd() && tail.sourceWindow.From <= reach+1
	return !hasAllBeyondReach || !tail.areAbsentBelow(r, reach+1, unexplained, outside.OffsetsByTimestamp)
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
