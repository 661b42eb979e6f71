package align

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// TranslateOffsetBack translates a committed target offset back to the source, for a failback. Result.Offset is the source offset of the record
// that the consumer would read next.
//
// Result.TargetOnly counts the records of other producers from the committed offset on. If no replicated record follows the committed
// offset, Result.Unreplicated counts all records after the last replicated one.
func (c *Comparison) TranslateOffsetBack(committed int64, outside EvidenceOutsideRange) Result {
	best := c.align(strictly).verifyReverse(committed, outside)
	if !c.KeepsTimestamps || best.IsExact() {
		return best
	}
	r := c.align(byTimestamp).verifyReverse(committed, outside)
	if r.Offset < best.Offset {
		return best
	}
	if r.Offset > best.Offset {
		best.Confidence = r.withDoubt(proof.AssumeUniqueRecords)
	}
	r.Confidence = best.Confidence
	return r
}

// verifyReverse translates a committed target offset back to the source, with the assumptions of this alignment's
// method.
func (a *alignment) verifyReverse(committed int64, outside EvidenceOutsideRange) Result {
	r := Result{Offset: a.Source.Start, High: a.Source.End, MaxDuplicates: a.Source.End - a.Source.Start, TimestampToLookUp: -1}
	j := firstFrom(a.target, committed)
	// Fall back to the source's log start. The source may still have records that the target has deleted.
	if committed < a.targetWindow.From || j == len(a.target) && !a.hasTargetEnd() || a.isTooRepetitive(j) {
		return r
	}
	previous, next := a.replicatedAround(j)
	offset := previous.min + 1
	if next.index >= 0 && (!a.HasOtherProducers || next.min < offset || previous.index < 0) && a.areTargetOnly(j, next) {
		offset = next.min
	} else if next.index < 0 && next != unknownOrigin || next.index >= 0 && next.min < offset {
		offset = min(offset, next.min) // MirrorMaker 2 may have restarted here, at a lower source offset
	}
	// A later offset sync with a lower source offset may mean that the source topic was recreated. It caps the result if its source
	// offset is below that of the oldest sync. It also does if no record next to the committed offset matched a source record.
	isUncompared := previous.index < 0 && next.index < 0
	for _, later := range a.Syncs {
		if isBeforeFirstPass := later.Source < a.Syncs[0].Source; later.Target >= committed && (isBeforeFirstPass || isUncompared) {
			offset = min(offset, later.Source)
		}
	}
	offset = min(offset, a.lowestUnconsumed(j))
	if offset < a.Source.Start || offset == 0 && next.index < 0 {
		return r
	}
	r.Offset, r.IsCompared, r.MaxDuplicates = offset, true, a.Source.End-offset
	// hasAllPasses is set if the offset syncs go back far enough to show every MirrorMaker 2 restart that affects the committed offset.
	hasAllPasses := a.isOrdered() && a.Syncs[0].Target <= committed && a.lowestSync() == a.Syncs[0].Source
	hasAllLater := a.hasTargetEnd() && (a.hasSourceStart() || !slices.Contains(a.classOf[j:], -1))
	if !hasAllPasses && !(hasAllLater && (a.isOrdered() || a.hasTargetStart())) {
		r.Confidence = r.withDoubt(proof.AssumeInOrder)
	}
	if isUncompared && a.isOrdered() {
		r.Confidence = r.withDoubt(proof.AssumeSyncsCurrent)
	}
	if !a.hasUsefulTimestamps() && len(a.source) < fewRecords { // too few records: a recreated topic could match by chance
		r.Confidence = r.withDoubt(proof.AssumeUniqueRecords)
	}
	r.FoundFirstUnconsumed = next.index >= 0 && (next.min == offset || previous.index >= 0 && previous.min+1 == offset) || next == unknownOrigin && previous.index >= 0
	if r.FoundFirstUnconsumed && a.resumesWithoutDuplicates(&r, j, outside) {
		r.High = max(offset, next.min)
		r.MaxDuplicates = int64(firstFrom(a.source, r.High) - firstFrom(a.source, offset))
	}
	r.HasDuplicates = r.MaxDuplicates > 0 && (a.highestSync(0, committed) >= offset || j < len(a.target) && a.hasSurplus(a.classOf[j]))
	for n := len(a.origins) - 1; n >= j; n-- {
		if a.origins[n].isTargetOnly {
			r.TargetOnly++
			r.FirstTargetOnly = a.target[n].Offset
		}
	}
	for n := len(a.origins) - 1; next == unknownOrigin && n >= 0 && a.origins[n].isTargetOnly; n-- {
		r.Unreplicated++
	}
	return r
}

// lowestUnconsumed returns the lowest source offset of a record that the target has at index j or later, but not before j. The consumer has
// not read that record, even if it has read records with higher source offsets.
func (a *alignment) lowestUnconsumed(j int) int64 {
	passedFrom := int64(unbounded) // from this source offset on, offset syncs show that replication was in order
	if a.isOrdered() && a.Syncs[0].Target < a.targetOffset(j) {
		passedFrom = a.Syncs[0].Source
	}
	isConsumed, lowest := make([]bool, len(a.first)), int64(unbounded)
	for n, class := range a.classOf {
		if class >= 0 && n < j {
			isConsumed[class] = true
		} else if class >= 0 && !isConsumed[class] && a.origins[n].max < passedFrom {
			lowest = min(lowest, max(a.origins[n].min, a.source[a.equals(class)[0]].Offset))
		}
	}
	return lowest
}

// lowestSync returns the lowest source offset of all offset syncs. There must be at least one.
func (a *alignment) lowestSync() int64 {
	return slices.MinFunc(a.Syncs, func(x, y Sync) int { return cmp.Compare(x.Source, y.Source) }).Source
}

// isTooRepetitive reports whether the records around target record j are so repetitive that a recreated source topic would match them too.
func (a *alignment) isTooRepetitive(j int) bool {
	return !a.hasUsefulTimestamps() && 2*len(a.classes) <= len(a.source) && !a.isInIrregularSequence(min(j, len(a.origins)-1))
}

// hasUsefulTimestamps reports whether timestamps can help to tell records apart: they are preserved, and those of the
// first and the last compared source record differ.
func (a *alignment) hasUsefulTimestamps() bool {
	return a.KeepsTimestamps && len(a.source) > 0 && a.source[0].Time != a.source[len(a.source)-1].Time
}

// isInIrregularSequence reports whether source and target have the same long, non-repeating sequence of records around target record j. Such a
// sequence identifies a topic even if there are few distinct payloads.
func (a *alignment) isInIrregularSequence(j int) bool {
	const length = 8 * fewRecords
	from := max(0, min(j-length/2, len(a.origins)-length))
	if from+length > len(a.origins) || a.origins[from].index < 0 {
		return false
	}
	for n, o := range a.origins[from : from+length] {
		if o.index != a.origins[from].index+int32(n) {
			return false
		}
	}
	return !hasPeriod(a.classOf[from:from+length], length/2)
}

// hasPeriod reports whether a sequence repeats itself with a period of at most longest elements, as 1 2 3 1 2 3 does
// with period 3.
func hasPeriod(classes []int32, longest int) bool {
	for period := 1; period <= longest; period++ {
		if slices.Equal(classes[period:], classes[:len(classes)-period]) {
			return true
		}
	}
	return false
}

// replicatedAround returns the possible source offsets of the nearest target records before j and at or after j,
// skipping those of other producers.
func (a *alignment) replicatedAround(j int) (previous, next sourceOffsetBounds) {
	previous, next = unknownOrigin, unknownOrigin
	for _, o := range slices.Backward(a.origins[:j]) {
		if !o.isTargetOnly {
			previous = o
			break
		}
	}
	if n := slices.IndexFunc(a.origins[j:], func(o sourceOffsetBounds) bool { return !o.isTargetOnly }); n >= 0 {
		next = a.origins[j+n]
	}
	return previous, next
}

// areTargetOnly reports whether every record between target record j and the next replicated record can be attributed
// to another producer. That holds if the topic is known to have other producers, or if there is no record in between.
// next holds the possible source offsets of the replicated record.
func (a *alignment) areTargetOnly(j int, next sourceOffsetBounds) bool {
	return a.origins[j] == next || a.HasOtherProducers
}

// resumesWithoutDuplicates reports whether a consumer that resumes at source offset r.Offset gets no duplicates. That holds if no target record before
// index j comes from that offset or a later one.
func (a *alignment) resumesWithoutDuplicates(r *Result, j int, outside EvidenceOutsideRange) bool {
	if slices.ContainsFunc(a.origins[:j], func(o sourceOffsetBounds) bool { return !o.isTargetOnly && o.max != unbounded && o.max >= r.Offset }) {
		return false
	}
	unexplained := a.unexplainedBelow(j, a.targetOffset(j))
	switch {
	case unexplained <= a.Target.Start || r.Offset >= a.Source.End:
		return true
	case !a.isOrdered() || a.highestSync(0, unexplained) >= r.Offset:
		return false
	}
	return a.syncsRuleOutReplicaBeyond(unexplained, r.Offset-1, a) || a.hasSourceEnd() && a.areAbsentBelow(r, r.Offset, unexplained, outside.OffsetsByTimestamp)
}
