package align

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// boundUnmatched handles target records that equal no source record, and infers their possible source offsets from their neighbours. Such a
// record was transformed or comes from another producer, or its source record was deleted or not read.
func (a *alignment) boundUnmatched() {
	isUnmatched := func(j int) bool { return a.classOf[j] < 0 && a.origins[j] == unknownOrigin }
	isSourceIntact := a.hasSourceEnd() && a.intactBelow() == a.Source.End
	for from := 0; from < len(a.origins); from++ {
		if !isUnmatched(from) {
			a.origins[from].isUnexplained = a.origins[from].max == unbounded
			continue
		}
		to := from + 1
		for to < len(a.origins) && isUnmatched(to) {
			to++
		}
		a.boundUnmatchedRange(from, to, isSourceIntact)
		from = to - 1
	}
}

// boundUnmatchedRange sets the possible source offsets of the unmatched records target[from:to]. If the replicator did not restart among
// them, they lie between their matched neighbours. Otherwise they may come from any source offset that was not read.
func (a *alignment) boundUnmatchedRange(from, to int, isSourceIntact bool) {
	before, after := unknownOrigin, unknownOrigin
	if from > 0 {
		before = a.origins[from-1]
	}
	if to < len(a.origins) {
		after = a.origins[to]
	}
	isBetweenAscending := before.max < after.max && after.max != unbounded
	isFromFirstRecord := a.method == byCount && from == 0 && after.max != unbounded && a.targetWindow.From == 0 &&
		a.possibleOriginBelow(after.max) == int64(to-1) && !a.mayHaveUnseenMarkers()
	// isOnePass is set if the replicator cannot have restarted here: there is no duplicate, and no compaction gap that could hide one.
	isOnePass := (isBetweenAscending || isFromFirstRecord) && a.holes[max(0, from-1)] == a.holes[to] && a.areDifferent(max(0, from-1), to)
	highest := a.possibleOriginBelow(after.max)
	// If the replicator restarted right after the unmatched records, they may come from higher source offsets than the next matched record.
	if !isOnePass && after.max < a.sourceWindow.From {
		highest = a.sourceWindow.From - 1
	} else if !isOnePass && after.max >= a.sourceWindow.To {
		highest = a.possibleOriginBelow(unbounded)
	}
	below := before.max
	if from == 0 && a.hasTargetStart() {
		below = -1
	}
	isTargetOnly := below < after.max && (after.max != unbounded || to == len(a.origins)) && !a.hasPossibleOriginBetween(below, min(after.max, a.Source.End), a.target[from])
	isTargetOnly = isTargetOnly && (isBetweenAscending || a.hasSourceEnd()) // otherwise the source records may simply not have been read
	isNewer := a.method >= byTimestamp && a.KeepsTimestamps && before.index >= 0 && (isBetweenAscending || to == len(a.origins)) &&
		!slices.ContainsFunc(a.target[from:to], func(r proof.Record) bool { return r.Time <= a.target[from-1].Time })
	for j := from; j < to; j++ {
		o := &a.origins[j]
		o.max, o.isTargetOnly = highest, isTargetOnly
		if aborted, has := a.lastAborted[a.target[j].Fingerprint]; has && !isOnePass {
			o.max = max(highest, aborted)
		}
		o.isUnexplained = !a.hasSourceEnd() && !(isBetweenAscending && a.isOrdered() && highest < after.max)
		switch fits := int64(to-from) <= highest-before.min; {
		case isTargetOnly && highest <= below && (isSourceIntact || from == 0):
			o.min = unbounded // min above max means that no source offset is possible
		case isOnePass && fits && !a.HasOtherProducers && (before.min >= 0 || from == 0):
			o.min, o.isCounted = before.min+1+int64(j-from), true
		case before.index >= 0 && isBetweenAscending && (a.isOrdered() || isOnePass && fits), isNewer:
			o.min = before.min + 1
		}
		if o.isCounted && a.method == byCount {
			o.max -= int64(to - 1 - j)
		}
	}
}

// mayHaveUnseenMarkers reports whether the source is transactional, and was not compared from offset 0. Markers are not
// replicated, so equal offsets in both logs then suggest that other records have taken their place.
func (a *alignment) mayHaveUnseenMarkers() bool {
	isMarker := func(r proof.Record) bool { return r.Kind == proof.TransactionMarker }
	return a.sourceWindow.From > 0 && slices.ContainsFunc(a.sourceWindow.Records, isMarker)
}

// hasPossibleOriginBetween reports whether the unmatched target record r could come from a source offset in (after, before). That takes a source
// record that was deleted, was not read, or is aborted and identical to r.
func (a *alignment) hasPossibleOriginBetween(after, before int64, r proof.Record) bool {
	aborted, hasAborted := a.lastAborted[r.Fingerprint]
	return a.countAbsent(after, before) > 0 || hasAborted && aborted > after
}

// possibleOriginBelow returns the highest source offset below offset that may have been replicated, skipping transaction markers.
func (a *alignment) possibleOriginBelow(offset int64) int64 {
	if offset == unbounded && !a.hasSourceEnd() {
		return unbounded
	}
	offset = min(offset, a.Source.End)
	records := a.sourceWindow.Records
	for i := firstFrom(records, offset) - 1; i >= 0 && records[i].Offset == offset-1 && records[i].Kind == proof.TransactionMarker; i-- {
		offset--
	}
	return offset - 1
}

// areDifferent reports whether the target records from first to last are all distinct. A restart among them would have duplicated one.
func (a *alignment) areDifferent(first, last int) bool {
	seen := make(map[uint64]struct{}, last-first+1)
	for _, r := range a.target[first : last+1] {
		seen[r.Fingerprint] = struct{}{}
	}
	return len(seen) == last-first+1
}

// countBack tells identical records apart by counting backward through both logs, from each offset sync and from the log ends. It keeps
// the matches only if both logs reach the previous sync (or offset 0) after equally many records. Otherwise there may be duplicates.
func (a *alignment) countBack() {
	previous := Sync{Source: -1, Target: -1}
	for _, s := range a.Syncs {
		if s.Target < a.targetWindow.To && s.Source <= a.sourceWindow.To {
			a.countBackFrom(s.Source, s.Target, previous)
		}
		previous = s
	}
	if a.hasSourceEnd() && a.hasTargetEnd() {
		a.countBackFrom(a.Source.End, a.Target.End, previous)
	}
}

// countBackFrom matches records by position, going back from a pair of offsets to the previous offset sync. See
// countBack.
func (a *alignment) countBackFrom(sourceOffset, targetOffset int64, previous Sync) {
	from, to, i := firstFrom(a.target, previous.Target+1), firstFrom(a.target, targetOffset), firstFrom(a.source, sourceOffset)
	var offsets []int64
	for j := to - 1; j >= from; j-- {
		switch i--; {
		case i >= 0 && a.source[i].Fingerprint == a.target[j].Fingerprint:
			sourceOffset = a.source[i].Offset
		case i >= 0:
			return
		default:
			sourceOffset--
		}
		offsets = append(offsets, sourceOffset)
	}
	if len(offsets) == 0 {
		return
	}
	beginTogether := i == 0 && from == 0 && previous.Target < 0 && a.sourceWindow.From == 0 && a.targetWindow.From == 0
	hasOnlyData := a.SourceHasNoOffsetGaps() && int64(len(a.target)) == a.targetWindow.To-a.targetWindow.From
	if isEven := a.target[from].Offset-previous.Target == sourceOffset-previous.Source; !beginTogether && !(isEven && hasOnlyData) {
		return
	}
	for n, offset := range offsets {
		a.origins[to-1-n] = a.originAt(offset)
	}
}
