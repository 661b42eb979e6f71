package align

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// TranslateOffset translates a committed source offset. If the compared records prove nothing, it returns the target's log start offset.
func (c *Comparison) TranslateOffset(committed int64, outside EvidenceOutsideRange) Result {
	best := c.align(strictly).verify(committed, outside)
	if c.KeepsTimestamps && (!best.IsExact() || best.Doubts != 0) {
		// If best depends on assumptions, prefer the result that uses timestamps even if it is lower: timestamps can refute them.
		if r := c.align(byTimestamp).verify(committed, outside); r.Offset >= best.Offset || best.Doubts != 0 {
			best = c.addDoubtIfNeeded(best, r, proof.AssumeUniqueRecords)
		}
	}
	if best.FoundFirstUnconsumed {
		return best
	}
	r := c.align(byCount).verify(committed, outside)
	if !r.FoundFirstUnconsumed || r.Offset < best.Offset {
		return best
	}
	r.HasDuplicates = r.HasDuplicates || !c.isOrdered() && slices.ContainsFunc(c.classOf, c.hasSurplus)
	// r was found by assuming that there are no duplicates, so its upper bounds must come from best, which did not assume that.
	r.High, r.MaxDuplicates = max(best.High, r.Offset), min(best.MaxDuplicates, c.Target.End-r.Offset)
	return c.addDoubtIfNeeded(best, r, proof.AssumeReplicatedOnce)
}

// addDoubtIfNeeded returns the translation r, which was found with the additional assumption premise, marked as
// depending on it. The mark is left out if the earlier result reached the same offset without that assumption, or if r
// is the target's log start offset, which cannot skip anything.
func (c *Comparison) addDoubtIfNeeded(earlier, r Result, premise proof.Assumptions) Result {
	r.TimestampToLookUp = max(r.TimestampToLookUp, earlier.TimestampToLookUp)
	switch {
	case r.Offset == earlier.Offset && earlier.Doubts&^r.Doubts == 0:
		r.Confidence = earlier.Confidence
	case r.Offset > c.Target.Start:
		r.Confidence = r.withDoubt(premise)
	}
	return r
}

// verify translates a committed source offset, with the assumptions of this alignment's method.
func (a *alignment) verify(committed int64, outside EvidenceOutsideRange) Result {
	j, offset, isCompared := a.resumeOffset(committed)
	r := Result{Offset: offset, Confidence: Confidence{IsCompared: isCompared}, TimestampToLookUp: -1}
	if a.mayFollowLongerPass(&r, committed, j, outside) {
		r.Confidence = r.withDoubt(proof.AssumeInOrder)
	}
	a.countDuplicates(&r, committed, j, outside.Tail)
	passesRecords, isCommitDeleted := offset > a.Target.Start, committed < a.Source.Start
	if passesRecords && isCommitDeleted && !a.isOrdered() { // the order of the deleted records on the target is unknown
		r.Confidence, r.High, r.MaxDuplicates = r.withDoubt(proof.AssumeInOrder), a.Target.End, a.Target.End-offset
	}
	hasEqualRecords := len(a.classes) < len(a.source)
	if hasEqualRecords && a.reliesOnUnsyncedRestart(j, committed) {
		r.Confidence = r.withDoubt(proof.AssumeUniqueRecords)
	}
	followsUnmatched := j > 0 && a.origins[j-1].index < 0 && !r.FoundFirstUnconsumed
	reliesOnSyncs := passesRecords && a.isOrdered() && (isCommitDeleted || followsUnmatched)
	if reliesOnSyncs && !a.confirmsSync() && !outside.Tail.confirmsSync() {
		r.Confidence = r.withDoubt(proof.AssumeSyncsCurrent)
	}
	if r.MaxDuplicates > 0 && a.hasExcessRecordsAtEnd(j) {
		r.HasDuplicates = true
		return r
	}
	a.countLosses(&r, committed, j)
	return r
}

// reliesOnUnsyncedRestart reports whether an unconsumed record precedes target record j, with no offset sync in between. Starting at j is
// then safe only if MirrorMaker 2 restarted and replicated that record again. But a truncated source log can look like such a restart.
func (a *alignment) reliesOnUnsyncedRestart(j int, committed int64) bool {
	for n, o := range slices.Backward(a.origins[:j]) {
		if o.index >= 0 && o.min >= committed {
			return a.isOrdered() && a.highestSync(a.target[n].Offset+1, a.targetOffset(j)+1) < 0
		}
	}
	return false
}

// hasExcessRecordsAtEnd reports whether the target ends in more identical records, from index j on, than the source has. Either some were
// replicated twice, or the offset syncs belong to another flow.
func (a *alignment) hasExcessRecordsAtEnd(j int) bool {
	n := len(a.origins) - 1
	return n > j && a.holes[n] == a.holes[j] && len(a.equals(a.classOf[n])) > 1 && a.origins[n].max != unbounded && a.origins[n].max == a.origins[n-1].max &&
		int64(n-j) > a.origins[n].max-a.origins[j].max
}

// resumeOffset returns the target offset at which a consumer must start, and its index j in a.target. It uses only compared records and syncs.
func (a *alignment) resumeOffset(committed int64) (j int, offset int64, isCompared bool) {
	if committed >= a.sourceWindow.From || a.hasSourceStart() {
		j = a.firstNeeded(committed)
	}
	needed := a.targetOffset(j)
	for j > 0 && !a.isConsumed(j-1, committed) && !a.isRestartAtFirstUnconsumed(j, committed) {
		j--
	}
	if a.HasOtherProducers && a.missesLastConsumed(j, committed) {
		j = 0
	}
	floor := a.Target.Start
	for _, s := range a.Syncs {
		isConsumed := s.Source < committed && s.Target < needed
		isFirstUnconsumed := s.Source == committed && s.Target <= needed
		if isConsumed {
			floor = max(floor, s.Target+1)
		} else if isFirstUnconsumed && !a.HasOtherProducers {
			floor = max(floor, s.Target)
		}
	}
	isShown := j > 0 || a.isFirstUnconsumed(j, committed) || a.hasTargetStart()
	if isShown && floor <= a.targetOffset(j) {
		return j, a.targetOffset(j), true
	}
	return firstFrom(a.target, floor), floor, false
}

// isConsumed reports whether the group certainly consumed target record j on the source. Other producers' records count as unconsumed.
func (a *alignment) isConsumed(j int, committed int64) bool {
	o := a.origins[j]
	if o.isTargetOnly && a.HasOtherProducers {
		return false
	}
	return o.max < committed || committed >= a.Source.End
}

// missesLastConsumed reports whether the source has the last consumed record, but the compared target range begins after
// its replica: no record before j matches. The search must then look further back to find the exact offset.
func (a *alignment) missesLastConsumed(j int, committed int64) bool {
	i := firstFrom(a.source, committed)
	hasLastConsumed := i > 0 && a.countAbsent(a.source[i-1].Offset, committed) == 0
	hasMatch := slices.ContainsFunc(a.classOf[:j], func(class int32) bool { return class >= 0 })
	return hasLastConsumed && !hasMatch && !a.hasTargetStart()
}

// isRestartAtFirstUnconsumed reports whether target record j is the first unconsumed one, and the replicator went back to it.
func (a *alignment) isRestartAtFirstUnconsumed(j int, committed int64) bool {
	return a.isFirstUnconsumed(j, committed) && a.origins[j-1].index >= a.origins[j].index
}

// isFirstUnconsumed reports whether target record j is certainly the next record that the consumer would read on the source.
func (a *alignment) isFirstUnconsumed(j int, committed int64) bool {
	return j < len(a.origins) && a.origins[j].index >= 0 && a.possibleOriginBelow(a.origins[j].max) < committed
}

// firstNeeded returns the index of the first target record that a consumer must read. Each earlier record is either
// consumed, or was replicated again later, where the consumer reads it in source order. If the target holds source
// offsets 100 101 102 101 102 103 and the group committed 102, that is the second 102.
func (a *alignment) firstNeeded(committed int64) int {
	i := firstFrom(a.source, committed)
	needed := int(a.inOrderFrom[i])
	covered := max(committed, a.highestOrigin(needed)+1) // each source record in [committed, covered) has a replica in a.target[needed:]
	if n := slices.Index(a.hasReplica[i:], false); n >= 0 {
		covered = min(covered, a.source[i+n].Offset)
	}
	for j, o := range a.origins[:needed] {
		mayBeCopy := !o.isTargetOnly || o.max < a.sourceWindow.From // what looks like another producer's record may be a replica from before a restart
		if o.index < 0 && mayBeCopy && o.max != unbounded && o.max >= covered {
			return j
		}
	}
	return needed
}

// highestOrigin returns the highest source offset that a target record from index j on is known to come from, or -1.
func (a *alignment) highestOrigin(j int) int64 {
	highest := int64(-1)
	for _, o := range a.origins[j:] {
		if o.min == o.max {
			highest = max(highest, o.min)
		}
	}
	return highest
}

// countDuplicates sets r.High and r.MaxDuplicates for a consumer starting at target record j. It counts from j up to the last record that
// the group may have consumed, or at which the replicator may have restarted.
func (a *alignment) countDuplicates(r *Result, committed int64, j int, tail *Comparison) {
	end := len(a.origins)
	for end > j && a.origins[end-1].isUnexplained {
		end--
	}
	unread := max(0, a.targetWindow.From-r.Offset)
	r.FoundFirstUnconsumed, r.High, r.MaxDuplicates = unread == 0 && a.beginsUnconsumed(j, committed), r.Offset+unread, unread
	// top is the highest possible source offset of the first unconsumed record. A later target record from an offset at or below top may
	// mark a restart, so r.High must cover it.
	top, isTopKnown := int64(-1), false
	for n := j; n < end; n++ {
		o := a.origins[n]
		if o.min < committed || o.min <= top && !o.isCounted && !o.isTargetOnly {
			r.High, r.MaxDuplicates = a.targetOffset(n+1), unread+int64(n+1-j)
			r.HasDuplicates = r.HasDuplicates || a.isRepeat(n, committed)
		} else if !isTopKnown && !o.isTargetOnly && (top < 0 || o.index >= 0) {
			top, isTopKnown = max(top, o.max), a.isFirstUnconsumed(n, committed)
		}
	}
	from, high := a.targetOffset(end), a.Target.End
	if from < high && a.isOrdered() && r.MaxDuplicates == 0 {
		high = a.endOfPossibleRepeat(committed, from, tail)
	}
	if high > from {
		r.High, r.MaxDuplicates = high, unread+int64(end-j)+high-from
	}
}

// isRepeat reports whether target record j shows evidence of being a duplicate, rather than just being indistinguishable from one.
func (a *alignment) isRepeat(j int, committed int64) bool {
	if class := a.classOf[j]; a.isOrdered() && (a.HasOtherProducers || len(a.equals(class)) > 1) {
		return class >= 0 && a.origins[j].max < committed
	}
	return a.classOf[j] < 0 || a.origins[j].max < committed || a.hasSurplus(a.classOf[j])
}

// beginsUnconsumed reports whether the first replicated record at or after index j is unconsumed, or equals only an unconsumed record.
func (a *alignment) beginsUnconsumed(j int, committed int64) bool {
	for j < len(a.origins) && a.origins[j].isTargetOnly && a.origins[j].min >= committed {
		j++
	}
	if j == len(a.origins) {
		return a.hasTargetEnd()
	}
	o := a.origins[j]
	return o.min >= committed || o.max >= committed && o.max != unbounded && len(a.equals(a.classOf[j])) == 1
}

// countLosses sets r.Unreplicated and r.BeforeTargetStart for a consumer starting at target record j.
func (a *alignment) countLosses(r *Result, committed int64, j int) {
	i, replicated := firstFrom(a.source, committed), int64(-1)
	for _, o := range a.origins[:j] {
		if !o.isTargetOnly && o.max != unbounded {
			replicated = max(replicated, o.max)
		}
	}
	switch {
	case !r.FoundFirstUnconsumed:
	case j == len(a.target):
		r.Unreplicated = int64(max(0, i-firstFrom(a.source, replicated+1))) + max(0, committed-max(a.sourceWindow.To, replicated+1))
	case j == 0 && a.hasTargetStart() && a.holes[0] == 0 && !a.origins[0].isTargetOnly:
		first := a.origins[0].min
		if slices.Contains(a.hasReplica[i:max(i, firstFrom(a.source, first))], true) { // the records are on the target, out of order
			return
		}
		r.BeforeTargetStart = int64(max(0, firstFrom(a.source, first)-i)) + max(0, min(first, a.sourceWindow.From)-committed)
	}
}
