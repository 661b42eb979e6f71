package account

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// MirrorMaker 2 can repeat records and add transaction markers, but it cannot write more distinct records than the source
// had offsets. That exposes a producer whose batches look like MirrorMaker 2's.

const (
	// maxSurplusOffsets is the longest range that is read to settle a surplus, and surplusPageWindows the size of one read.
	maxSurplusOffsets  = 1 << 17
	surplusPageWindows = 32
	// heldRecordBytes is about the memory that a record takes while it is counted.
	heldRecordBytes = 64

	// The jumps of the timestamps at which an earlier life of a topic may have ended: where the surplus points to, and elsewhere.
	expectedPauseMs = 1000
	longPauseMs     = 5 * 60_000
)

// SurplusReader is the ProbeReader for ranges that are read in full.
type SurplusReader interface {
	ProbeReader
	// Reserve reports whether this many more bytes may be read.
	Reserve(bytes int64) bool
	// HasAppendTimes reports whether a record that was read has the broker's timestamp, and not its producer's.
	HasAppendTimes() bool
}

// Surplus is a range of the target log with more records than the source had offsets, which neither repeats nor
// transaction markers are known to explain.
type Surplus struct {
	proof.Range
	// Records is a lower bound on their number.
	Records int64
	// IsOtherProducer is set if only another producer can have written them.
	IsOtherProducer bool
	// Since is the time (ms) of the oldest checkpoint that shows it.
	Since int64
}

// SurplusSearch has the rises of a partition, and what else decides on their cause.
type SurplusSearch struct {
	Rises []Rise
	// MayChangeRecords is set if a transform may give a repeated record another content.
	MayChangeRecords bool
	// IsRemoteTopic is set if the topic's name has the source's alias, so that it was not made for the target's producers.
	IsRemoteTopic bool
}

type surplusProbe struct {
	targetProbe
	SurplusSearch
	limits SurplusReader
}

// SettleSurplus reads where the checkpoints show a surplus. It reads nothing if another producer's first record is known.
func (s *TargetSigns) SettleSurplus(search SurplusSearch, reader SurplusReader) {
	if s.HasOtherProducer() && s.isFirstLocated {
		return
	}
	p := surplusProbe{targetProbe{TargetSigns: s.Unprobed(), reader: reader}, search, reader}
	var settledTo int64
	firstOther := s.Log.End
	for _, rise := range search.Rises {
		if rise.isFromZero() {
			rise = rise.endingBy(firstOther) // a later start costs fewer duplicates
		} else if rise.from.Target < settledTo || rise.from.Target >= firstOther { // several groups show the same rise
			continue
		}
		found := p.settle(rise)
		if found.Records <= 0 {
			continue
		}
		if settledTo = found.End; found.IsOtherProducer {
			firstOther = found.Start
		}
		s.surpluses = append(s.surpluses, found)
	}
	// The batches may show where the records begin, although the broker has forgotten their producer.
	if len(s.surpluses) > 0 && len(p.pages) > 0 && !s.HasOtherProducer() {
		if p.findOtherProducers(); p.HasOtherProducer() {
			s.others, s.isFirstLocated, s.unread = p.others, p.isFirstLocated, p.unread
		}
	}
}

// settle reads a rise up to one end after another, until another producer is certain or the range is too long.
func (p *surplusProbe) settle(rise Rise) (found Surplus) {
	firstNew, isKnown := p.firstNewOffset(rise)
	if !isKnown {
		return Surplus{}
	}
	surplusAt := func(end Checkpoint) int64 { return (end.Target - firstNew) - (end.Source - rise.from.Source) }
	upTo := func(end Checkpoint, records int64) Surplus {
		offsets := proof.Range{Start: rise.from.Target, End: end.Target}
		return Surplus{Range: offsets, Records: records, Since: cmp.Or(rise.from.Time, end.Time)}
	}
	var explained int64
	for _, end := range rise.ends {
		if surplusAt(end) <= rise.margin() {
			continue
		}
		isRead := p.readAll(proof.Range{Start: rise.from.Target, End: end.Target + 1}.Intersect(p.Log))
		if isRead {
			found = upTo(end, p.excessOfDistinct(rise, end))
			explained = surplusAt(end) - max(0, found.Records)
			if found.IsOtherProducer = found.Records > rise.margin() && p.leavesOnlyOtherProducer(rise, found); found.IsOtherProducer {
				return found
			}
		}
		// With exactly-once support (KIP-618), the target has at most one marker for each record.
		last := rise.last()
		if fitsMarkers := surplusAt(last) <= last.Source-rise.from.Source; fitsMarkers && found.Records <= 0 && p.hasMarkers() {
			return Surplus{}
		}
		if !isRead {
			return upTo(last, surplusAt(last)-explained)
		}
	}
	return found
}

// firstNewOffset undoes the rounding of the checkpoint at which a rise begins. The source had all records below that
// checkpoint's commit by then, so a record with a later timestamp is none of them.
func (p *surplusProbe) firstNewOffset(rise Rise) (offset int64, isKnown bool) {
	if rise.isFromZero() {
		return 0, true
	}
	offset, isKnown = p.reader.OffsetAt(rise.from.Time + clockToleranceMs + 1)
	return max(offset, rise.from.Target), isKnown
}

func (p *surplusProbe) hasMarkers() bool {
	isListed := slices.ContainsFunc(p.Producers, func(listed ListedProducer) bool { return listed.Writer == proof.Transactional })
	return p.UsesTransactions || isListed || slices.ContainsFunc(p.pages, func(page proof.RecordRange) bool {
		return slices.ContainsFunc(page.Records, func(r proof.Record) bool { return r.Writer == proof.Transactional })
	})
}

// readAll reads a range if the limits allow all of it. It reads one short page in any case, to learn the size of the records.
func (p *surplusProbe) readAll(r proof.Range) (isRead bool) {
	if p.window == 0 {
		if !p.limits.Reserve(windowBytes) {
			return false
		}
		if _, isRead := p.read(r.Start, windowBytes); !isRead {
			return false
		}
	}
	offsets := lists.Sum(p.unread.Within(r), proof.Range.Len)
	windows := offsets/p.window + 1
	if offsets > 0 && (r.Len() > maxSurplusOffsets || !p.limits.Reserve(max(windows*windowBytes, offsets*heldRecordBytes))) {
		return false
	}
	for pagesLeft := 2*windows/surplusPageWindows + maxPagesPerRange; ; pagesLeft-- {
		left := p.unread.Within(r)
		if len(left) == 0 || pagesLeft == 0 {
			return len(left) == 0
		}
		size := min(left[0].Len()/p.window+1, surplusPageWindows) * windowBytes
		if _, isRead := p.read(left[0].Start, int(size)); !isRead {
			return false
		}
	}
}

// excessOfDistinct returns how many more distinct records a rise has, up to one of its ends, than the source had offsets.
func (p *surplusProbe) excessOfDistinct(rise Rise, end Checkpoint) int64 {
	distinct := map[uint64]bool{}
	for _, r := range p.committedIn(proof.Range{Start: rise.from.Target, End: end.Target}) {
		if rise.isFromZero() || r.Time > rise.from.Time+clockToleranceMs {
			distinct[r.Fingerprint] = true
		}
	}
	return int64(len(distinct)) - (end.Source - rise.from.Source)
}

// leavesOnlyOtherProducer reports whether each way in which MirrorMaker 2 can cause an excess of distinct records is ruled out.
func (p *surplusProbe) leavesOnlyOtherProducer(rise Rise, excess Surplus) bool {
	withNext := proof.Range{Start: excess.Start, End: excess.End + 1}.Intersect(p.Log)
	records := p.committedIn(withNext)
	if p.MayChangeRecords || p.mayEndInSecondPass(records, withNext) {
		return false
	}
	if rise.isFromZero() {
		return !p.IsRemoteTopic && !mayHaveEarlierLife(records, excess.Records)
	}
	// The count rests on timestamps, which must not be later than the time at which the source got a record.
	return !p.limits.HasAppendTimes() && !p.mayHaveClockAhead(rise)
}

// mayHaveClockAhead reports whether a checkpoint has a record below it that is newer than the checkpoint itself.
func (p *surplusProbe) mayHaveClockAhead(rise Rise) bool {
	witnesses := lists.Map(append([]Checkpoint{rise.from}, rise.ends...), func(c Checkpoint) Witness { return Witness{c.Target, c.Time} })
	return slices.ContainsFunc(append(witnesses, p.lastWitness()), func(w Witness) bool {
		newer, isFound := p.reader.OffsetAt(w.Time + clockToleranceMs + 1)
		return isFound && newer < w.End
	})
}

// mayEndInSecondPass reports whether the offset sync behind a checkpoint may be that of a repeated record. The first pass has
// then left replicas of later source offsets below it. That sync's record is one of the last two, and compaction may have
// removed its first replica.
func (p *surplusProbe) mayEndInSecondPass(records []proof.Record, r proof.Range) bool {
	offsets := map[int64]bool{}
	for _, page := range p.pages {
		for _, record := range page.Between(r) {
			offsets[record.Offset] = true
		}
	}
	if isCompacted := int64(len(offsets)) < r.Len(); isCompacted {
		return true
	}
	for i := max(0, len(records)-2); i < len(records); i++ {
		if slices.ContainsFunc(records[:i], func(earlier proof.Record) bool { return earlier.Fingerprint == records[i].Fingerprint }) {
			return true
		}
	}
	return false
}

// mayHaveEarlierLife reports whether the first records of a log may be from before the present source topic was replicated.
// There are then at least excess of them, usually just that many, and they do not end in the middle of steady traffic.
func mayHaveEarlierLife(records []proof.Record, excess int64) bool {
	for i := excess; i < int64(len(records)); i++ {
		before, next := records[i-1], records[i]
		pause := next.Time - before.Time
		isExpectedHere := i <= excess+usualRounding && max(pause, -pause) >= expectedPauseMs
		if isExpectedHere || pause >= longPauseMs || pause < -clockToleranceMs || before.Writer != next.Writer {
			return true
		}
	}
	return false
}

// SurplusIn returns the surplus that a group passes: the first that is another producer's, or else the sum of the unsettled
// ones. consumed has the offsets that do not matter, and isTrusted says whether the checkpoints behind a surplus count.
func (s *TargetSigns) SurplusIn(passed proof.Range, consumed ledger.Ranges, isTrusted func(Surplus) bool) (total Surplus) {
	var fromZero int64 // it includes the others
	for _, surplus := range s.surpluses {
		inDoubt := ledger.Ranges{surplus.Range}.Within(proof.Range{Start: passed.Start, End: s.Log.End}).Without(consumed...)
		if len(inDoubt.Within(passed)) == 0 || !isTrusted(surplus) {
			continue
		}
		surplus.Records -= surplus.Len() - lists.Sum(inDoubt, proof.Range.Len)
		switch {
		case surplus.Records <= 0:
		case surplus.IsOtherProducer && (!total.IsOtherProducer || inDoubt[0].Start < total.Start):
			total = surplus
			total.Start = inDoubt[0].Start
		case total.IsOtherProducer:
		case surplus.Start == 0:
			fromZero = max(fromZero, surplus.Records)
		default:
			total.Records += surplus.Records
		}
	}
	if !total.IsOtherProducer {
		total.Records = max(total.Records, fromZero)
	}
	return total
}

// UnreadSurplusIn returns how many more offsets the target has in a range than the offset syncs account for, where nothing
// was read that explains them.
func (a *Account) UnreadSurplusIn(r proof.Range) (offsets int64) {
	for _, g := range a.gaps {
		if g.Intersect(r).Len() > 0 {
			offsets += g.unreadSurplus
		}
	}
	return offsets
}
