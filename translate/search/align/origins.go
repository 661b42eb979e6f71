package align

import (
	"math"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// sourceOffsetBounds is the range of source offsets, both inclusive, that one target record may have been replicated
// from.
type sourceOffsetBounds struct {
	min, max int64
	index    int32 // index in Comparison.source if the exact source record is known and still exists; else -1

	isTargetOnly bool // written by another producer: it cannot come from any source offset
	isCounted    bool // the source record is deleted; min comes from counting the preceding target records
	// isUnexplained is set if the target record may come from a source offset beyond the compared range.
	isUnexplained bool
}

// unbounded stands for an unknown upper bound of a source offset.
const unbounded = math.MaxInt64

// unknownOrigin describes a target record that may have been replicated from any source offset.
var unknownOrigin = sourceOffsetBounds{min: -1, max: unbounded, index: -1}

// method selects what an alignment may assume when it matches records. Each method also makes the assumptions of those before it.
type method uint8

const (
	// strictly makes no assumption about timestamps, or about how often identical records were replicated.
	strictly    method = iota
	byTimestamp        // assumes that no source record outside the compared range has the same content and timestamp as one inside
	byCount            // assumes that identical records were each replicated once, so that counting tells them apart
)

// alignment holds, for each target record of a Comparison, the source offsets that it may have been replicated from.
type alignment struct {
	*Comparison
	// method says which assumptions were allowed in matching the records.
	method method
	// origins has, for each record in Comparison.target, the source offsets that it may have been replicated from.
	origins []sourceOffsetBounds
	// inOrderFrom[i] is the highest index in target at which a consumer can start and still read the known replicas of source[i:] in source
	// order. A record with no replica in that order is left out of the calculation.
	inOrderFrom []int32
	// hasReplica says, by index in Comparison.source, whether a compared target record is known to be a copy of that
	// record.
	hasReplica []bool
	// missing caches the source records that the replicator dropped. It is nil until findMissing has run.
	missing []proof.Record
}

// align works out which source offsets each target record may come from, with the assumptions of method m. The result
// is cached.
func (c *Comparison) align(m method) *alignment {
	if c.alignments[m] == nil {
		a := &alignment{Comparison: c, method: m}
		a.boundMatched()
		a.matchEnclosedByPosition()
		if m == byCount {
			a.countBack()
		}
		a.boundUnmatched()
		a.findReplicaOrder()
		c.alignments[m] = a
	}
	return c.alignments[m]
}

// Directions in which the target records are scanned. Scanning forward gives upper bounds for their source offsets. Scanning backward uses
// the same code, with indexes and offsets negated, and gives lower bounds.
const (
	forward  = 1
	backward = -1
)

// noBound stands for an unknown bound of an index in Comparison.source.
const noBound = math.MaxInt32

// fewRecords is the number of records that may match, or differ, by chance.
const fewRecords = 8

// boundMatched determines the possible source offsets of each target record that equals a source record or appears in an offset sync.
func (a *alignment) boundMatched() {
	// For each target record: the highest and the lowest index in a.source that it can come from. The lowest is stored negated.
	contentUpper, contentLower := a.boundByContent(forward), a.boundByContent(backward)
	upper := a.boundByOrder(forward, contentUpper)
	if last := len(a.target) - 1; a.isCaughtUp(upper) {
		contentLower[last] = -upper[last]
	}
	lower := a.boundByOrder(backward, contentLower)
	a.origins = make([]sourceOffsetBounds, len(a.target))
	isAfterDescent := false
	for j := range a.origins {
		low, high := -lower[j], upper[j]
		isUnique := len(a.equals(a.classOf[j])) == 1
		// A "descent" is a target record that seems to come from no later in the source log than the record before it. That does not prove
		// duplicates: a truncated source log or another producer can also yield identical records.
		if isAfterDescent = high != noBound && !isUnique && (isAfterDescent || j > 0 && high <= upper[j-1] && upper[j-1] != noBound); isAfterDescent {
			low = -contentLower[j]
		}
		// low and high assume that the replicator preserves order. Discard them if the order is unknown and could change the match.
		isOrderNeedless := low == high && (a.method == byCount || isUnique)
		if low > high || !a.isOrdered() && !isOrderNeedless {
			low, high = -contentLower[j], contentUpper[j]
		}
		a.origins[j] = a.originBetween(low, high)
	}
	for _, s := range a.Syncs {
		if j := firstFrom(a.target, s.Target); j < len(a.target) && a.target[j].Offset == s.Target {
			a.origins[j] = a.originAt(s.Source)
		}
	}
	// Target records after the newest offset sync have no lower bound yet. Match one anyway if exactly one source record equals it, and the
	// records just before the two also match.
	for j := 1; j < len(a.origins) && a.isOrdered(); j++ {
		before, equals := a.origins[j-1].index, a.equals(a.classOf[j])
		if before >= 0 && len(equals) == 1 && equals[0] == before+1 && upper[j] == before+1 && a.countAbsent(a.source[before].Offset, a.source[before+1].Offset) == 0 {
			a.origins[j] = a.originBetween(upper[j], upper[j])
		}
	}
}

// matchEnclosedByPosition matches identical records by position if they lie between two exactly matched records. Both
// logs must have the same sequence there, and the identical records must not occur outside it. Swapping two would not
// matter: consumers cannot tell them apart.
func (a *alignment) matchEnclosedByPosition() {
	before := -1
	for j, after := range a.origins {
		if after.index < 0 {
			continue
		}
		if before >= 0 && j-before > 1 && int(after.index-a.origins[before].index) == j-before && a.isEnclosed(before, j) {
			for n := before + 1; n < j; n++ {
				index := a.origins[before].index + int32(n-before)
				a.origins[n] = a.originBetween(index, index)
			}
		}
		before = j
	}
}

// isEnclosed reports whether the target records between the indexes before and after equal, one for one, the source
// records between the ones that those two were copied from, and cannot come from anywhere else.
func (a *alignment) isEnclosed(before, after int) bool {
	first, last := a.origins[before], a.origins[after]
	for n := before + 1; n < after; n++ {
		if o := a.origins[n]; o.min <= first.max || o.max >= last.min || a.target[n].Fingerprint != a.source[int(first.index)+n-before].Fingerprint {
			return false
		}
	}
	return true
}

// originBetween returns the possible source offsets of a target record that comes from one of a.source[low] to
// a.source[high]. A negative low or a high of noBound leaves that side open. If low > high, nothing is known.
func (a *alignment) originBetween(low, high int32) sourceOffsetBounds {
	o := unknownOrigin
	if low > high {
		return o
	}
	if low >= 0 {
		o.min = a.source[low].Offset
	}
	if high != noBound {
		o.max = a.source[high].Offset
	}
	if low == high {
		o.index = low
	}
	return o
}

// originAt describes a target record that is known to come from exactly this source offset, even if the source record
// was deleted or not read.
func (a *alignment) originAt(offset int64) sourceOffsetBounds {
	o := sourceOffsetBounds{min: offset, max: offset, index: -1}
	if i := firstFrom(a.source, offset); i < len(a.source) && a.source[i].Offset == offset {
		o.index = int32(i)
	}
	return o
}

// boundByContent returns, for each target record, the index of the last identical source record. Scanning backward, it returns the negated
// index of the first. The entry is noBound if another identical record may be unread or compacted away. (Compaction keeps the latest
// record of a key, so it removes a later identical record only if that one was aborted.)
func (a *alignment) boundByContent(direction int32) []int32 {
	bounds, intactBelow := make([]int32, len(a.target)), a.intactBelow()
	earliest, latest := a.edgeTimestamps()
	hasAbortedEqual, mayHaveLostAborted := map[int32]bool{}, false
	for _, r := range a.sourceWindow.Records {
		mayHaveLostAborted = mayHaveLostAborted || r.Kind != proof.Committed && a.Isolation != ReadCommitted
		if r.Kind == proof.Aborted && a.Isolation == IsolationUnknown && a.originAt(r.Offset).index < 0 {
			hasAbortedEqual[a.class(r)] = true
		}
	}
	for j := range bounds {
		bounds[j] = noBound
		equals := a.equals(a.classOf[j])
		if len(equals) == 0 || hasAbortedEqual[a.classOf[j]] {
			continue
		}
		first, last, time := equals[0], equals[len(equals)-1], a.target[j].Time
		isLast := a.hasSourceEnd() && !(mayHaveLostAborted && a.countAbsent(a.source[last].Offset, a.Source.End) > 0)
		if direction == forward && (isLast || time < latest && a.fitsNeighbours(j)) {
			bounds[j] = last
		}
		if direction == backward && (a.source[first].Offset < intactBelow || time > earliest && a.fitsNeighbours(j)) {
			bounds[j] = -first
		}
	}
	return bounds
}

// fitsNeighbours reports whether the neighbours of target record j also match the neighbours of its source record. A single record can
// match by chance if payloads repeat and timestamps are out of order.
func (a *alignment) fitsNeighbours(j int) bool {
	equals := a.equals(a.classOf[j])
	fits := func(direction, index int32, slack int64) bool {
		n := j + int(direction)
		if n < 0 || n == len(a.target) {
			return slack > 0
		}
		reach := int64(direction*index) + int64(direction*(a.holes[n]-a.holes[j])) + 1 + slack
		return int64(nextEqual(a.equals(a.classOf[n]), direction*index, reach, direction)) <= reach
	}
	first, last := equals[0], equals[len(equals)-1]
	return fits(forward, first, 0) || fits(backward, last, 0) || fits(forward, first, fewRecords) && fits(backward, last, fewRecords)
}

// edgeTimestamps returns the timestamps at the start and end of the compared source range. Records before the range are assumed to be no newer
// than earliest, and those after it no older than latest. Each value comes from several records, since timestamps are only roughly ordered.
func (a *alignment) edgeTimestamps() (earliest, latest int64) {
	if a.method < byTimestamp || !a.KeepsTimestamps || len(a.source) == 0 {
		return math.MaxInt64, math.MinInt64
	}
	edge := max(1, min(len(a.source)/8, 64))
	earliest, latest = math.MinInt64, math.MaxInt64
	for i := range edge {
		earliest, latest = max(earliest, a.source[i].Time), min(latest, a.source[len(a.source)-1-i].Time)
	}
	return earliest, latest
}

// isCaughtUp reports whether the target log ends with the source's last record, and not just with one that looks the same.
func (a *alignment) isCaughtUp(upper []int32) bool {
	j, i := len(a.target)-1, int32(len(a.source)-1)
	if j < 0 || upper[j] != i || !a.hasSourceEnd() || !a.hasTargetEnd() {
		return false
	}
	isUnique := len(a.equals(a.classOf[j])) == 1
	if !a.isOrdered() {
		return isUnique && len(a.classes) >= fewRecords && a.hasTargetStart() && a.countAbsent(a.Source.Start-1, a.Source.End) == 0
	}
	newest := a.Syncs[len(a.Syncs)-1]
	isCounted := j > 0 && upper[j-1] == i-1 && newest.Target >= a.targetWindow.From
	return (isUnique || isCounted) && a.countAbsent(newest.Source, a.Source.End) == 0
}

// boundByOrder returns, for each target record, the highest index of a source record that it can be a replica of.
// Scanning backward, it returns the lowest index, negated. It counts records from the offset syncs and from the matches
// in byContent.
//
// Each target record advances the bound by one source record, plus one for each offset compacted away on the target. If none of those
// source records is identical, the replicator dropped them, and the next identical one is the bound. A restart only moves back in the
// source log, so upper bounds stay valid.
func (a *alignment) boundByOrder(direction int32, byContent []int32) []int32 {
	bounds, step := make([]int32, len(a.target)), int64(direction)
	lastIndex, isLogEdge := int32(len(a.source)-1), a.hasSourceEnd()
	if direction == backward {
		lastIndex, isLogEdge = 0, a.hasSourceStart()
	}
	previous, slack, syncs := int32(noBound), int64(0), 0
	for n := range a.target {
		j := nth(n, len(a.target), direction)
		if n > 0 {
			slack += step * int64(a.holes[j]-a.holes[j-int(direction)])
		}
		isSynced := false
		for ; syncs < len(a.Syncs); syncs++ {
			s := a.Syncs[nth(syncs, len(a.Syncs), direction)]
			distance := step * (a.target[j].Offset - s.Target)
			if distance < 0 {
				break
			}
			previous, slack, isSynced = a.indexUpTo(s.Source, direction), max(0, distance-1), distance == 0
		}
		bounds[j] = byContent[j]
		if isSynced {
			bounds[j] = noBound
			continue
		}
		reach := int64(previous) + slack + 1
		if reach > int64(lastIndex) && !isLogEdge {
			previous = noBound
		}
		if previous != noBound {
			bounds[j] = min(bounds[j], nextEqual(a.equals(a.classOf[j]), previous, reach, direction))
		}
		// Without timestamps, a record that equals an earlier source record does not prove a restart: its real source record may have
		// been lost in a log truncation. So the next record's bound is not derived from it.
		if leadsBack := previous != noBound && bounds[j] <= previous; bounds[j] != noBound && (a.KeepsTimestamps || !leadsBack) {
			previous, slack = bounds[j], 0
		}
	}
	return bounds
}

// nth returns the index of the n-th element of a slice that is scanned in the given direction.
func nth(n, length int, direction int32) int {
	if direction == backward {
		return length - 1 - n
	}
	return n
}

// indexUpTo returns the index of the last source record <= offset. Scanning backward, it returns the negated index of the first >= offset.
func (a *alignment) indexUpTo(offset int64, direction int32) int32 {
	if direction == backward {
		return -int32(firstFrom(a.source, offset))
	}
	return int32(firstFrom(a.source, offset+1)) - 1
}

// nextEqual picks from the source indexes in equals: the highest in (previous, reach], else the lowest above reach, else noBound.
func nextEqual(equals []int32, previous int32, reach int64, direction int32) int32 {
	at := func(n int) int32 { return direction * equals[nth(n, len(equals), direction)] }
	beyond := sort.Search(len(equals), func(n int) bool { return int64(at(n)) > reach })
	switch {
	case beyond > 0 && at(beyond-1) > previous:
		return at(beyond - 1)
	case beyond < len(equals):
		return at(beyond)
	}
	return noBound
}

// findReplicaOrder determines, for each source record, whether the target has its replica (a.hasReplica), and where a
// consumer must start to read it and the later records in source order (a.inOrderFrom).
func (a *alignment) findReplicaOrder() {
	lastCopy, previousCopy := make([]int32, len(a.source)), make([]int32, len(a.target)+1) // both hold 1-based target indexes; 0 means none
	for j, o := range a.origins {
		if o.index >= 0 {
			previousCopy[j+1], lastCopy[o.index] = lastCopy[o.index], int32(j+1)
		}
	}
	a.inOrderFrom, a.hasReplica = make([]int32, len(a.source)+1), make([]bool, len(a.source))
	from := int32(len(a.target))
	a.inOrderFrom[len(a.source)] = from
	for i := len(a.source) - 1; i >= 0; i-- {
		j := lastCopy[i]
		for a.hasReplica[i] = j > 0; j > from; {
			j = previousCopy[j]
		}
		if j > 0 {
			from = j - 1
		}
		a.inOrderFrom[i] = from
	}
}
