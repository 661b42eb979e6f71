package account

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// ProbeReader reads one target partition. Each call may cost a round trip.
type ProbeReader interface {
	// Page returns whole batches from the one that holds an offset, about maxBytes of them, with their actual size.
	Page(from int64, maxBytes int) (page proof.RecordRange, bytes int64, isRead bool)
	// OffsetAt returns the first offset whose timestamp is at least ms.
	OffsetAt(ms int64) (offset int64, isFound bool)
}

const (
	// windowBytes is how much is read at each place.
	windowBytes = 32 << 10
	// wholeLogWindows is the size of a log that is read at once.
	wholeLogWindows = 4
	// maxTracedProducers limits the round trips that the earlier ids of an idempotent MirrorMaker 2 cause.
	maxTracedProducers = 2
	// maxPagesPerRange allows for records that are larger than the first ones read.
	maxPagesPerRange = 3
)

// targetProbe samples a target log for signs. It reads more than a few pages only after it has found one.
type targetProbe struct {
	*TargetSigns
	reader ProbeReader
	pages  []proof.RecordRange
	// window is the number of offsets in about windowBytes.
	window int64
}

// Probe reads the places that the listing points to. A failed read leaves its place unread.
func (l *TargetListing) Probe(reader ProbeReader) *TargetSigns {
	p := targetProbe{TargetSigns: l.Unprobed(), reader: reader}
	if l.MayBeRecreated() {
		p.sampleAge()
	}
	if l.mayHaveOtherProducer() {
		p.findOtherProducers()
	}
	return p.TargetSigns
}

func (p *targetProbe) read(from int64, maxBytes int) (proof.RecordRange, bool) {
	page, bytes, isRead := p.reader.Page(from, maxBytes)
	if !isRead {
		return page, false
	}
	p.pages = append(p.pages, page)
	p.unread = p.unread.Without(proof.Range{Start: page.From, End: page.To})
	p.window = cmp.Or(p.window, max(2, (page.To-page.From)*windowBytes/max(1, bytes)))
	return page, true
}

func (p *targetProbe) readRange(r proof.Range) {
	for range maxPagesPerRange {
		left := p.unread.Within(r)
		if len(left) == 0 {
			return
		}
		windows := left[0].Len()/p.window + 1
		if _, isRead := p.read(left[0].Start, int(windows)*windowBytes); !isRead {
			return
		}
	}
}

// sampleAge notes the timestamps at the log start, just below the highest offset in doubt, and at the log end.
// Transaction markers do not count, since they have the broker's time.
func (p *targetProbe) sampleAge() {
	var doubted int64
	for _, w := range p.Witnesses {
		if p.beginsAfter(w) {
			doubted = max(doubted, min(w.End, p.Log.End))
		}
	}
	for _, offset := range []int64{doubted - 1, p.FirstOffset, p.Log.End - 1} {
		if !p.unread.Contains(offset) {
			continue
		}
		if _, isRead := p.read(offset, windowBytes); !isRead {
			return
		}
	}
	p.oldest = math.MaxInt64
	for _, r := range p.committedIn(p.Log) {
		p.oldest, p.newest = min(p.oldest, r.Time), max(p.newest, r.Time)
		p.sampled++
	}
}

// committedIn returns the committed records that were read in a range, in order and each once.
func (p *targetProbe) committedIn(r proof.Range) (records []proof.Record) {
	records = lists.FlatMap(p.pages, func(page proof.RecordRange) []proof.Record { return page.Between(r) })
	records = slices.DeleteFunc(records, func(r proof.Record) bool { return r.Kind != proof.Committed })
	slices.SortFunc(records, func(a, b proof.Record) int { return cmp.Compare(a.Offset, b.Offset) })
	return slices.Compact(records)
}

// findOtherProducers looks below the last witness, whose own record shows how MirrorMaker 2 writes. A producer that is
// still writing has records just below it, and one that has stopped has some near its last timestamp.
func (p *targetProbe) findOtherProducers() {
	last := p.lastWitness()
	witnessed := proof.Range{Start: p.Log.Start, End: last.End}
	if _, isRead := p.read(witnessed.End-1, windowBytes/2); !isRead {
		return
	}
	if p.isOwnRecordAt(last) {
		witnessed.End++
	}
	unexplained := slices.Clone(p.Producers)
	if records := p.committedIn(witnessed); len(records) > 0 {
		replicator := records[len(records)-1].Writer
		unexplained = slices.DeleteFunc(unexplained, func(listed ListedProducer) bool { return listed.Writer == replicator })
	}

	switch {
	case witnessed.Len() <= wholeLogWindows*p.window: // a producer without an id is not listed
		p.readRange(witnessed)
	case len(unexplained) > 0:
		p.readRange(proof.Range{Start: witnessed.End - p.window, End: witnessed.End})
		p.traceLastBatches(unexplained, witnessed)
	}
	p.judgeWriters(witnessed)
	if len(p.unlike) > 0 && !p.HasOtherProducer() { // it takes a batch of MirrorMaker 2 on both sides
		p.readRange(proof.Range{Start: witnessed.Start, End: witnessed.Start + p.window})
		p.judgeWriters(witnessed)
	}
	// Without an interruption, the record at the witness may as well be a producer's that moved later, with an old event time.
	if witnessed.End > last.End && !p.HasOtherProducer() {
		p.unlike, p.unlikeRecords = nil, 0
	}
	p.locateFirstOther(witnessed)
}

// isOwnRecordAt reports whether MirrorMaker 2's record is the one at the witness's offset, and not the one below it. A
// commit that equals an offset sync translates to that sync's record, which may follow another producer's.
func (p *targetProbe) isOwnRecordAt(w Witness) bool {
	pair := p.committedIn(proof.Range{Start: w.End - 1, End: w.End + 1})
	return len(pair) == 2 && pair[0].Writer != proof.Anonymous && pair[1].Writer == proof.Anonymous && pair[1].Time <= w.Time
}

// traceLastBatches reads around the last batches of the producers that stopped most recently before the last witness.
// Only then does it turn to those that have written since, which may have moved after the source was lost.
func (p *targetProbe) traceLastBatches(producers []ListedProducer, witnessed proof.Range) {
	until := p.lastWitness().Time + clockToleranceMs
	slices.SortFunc(producers, func(a, b ListedProducer) int {
		if a.LastTime > until || b.LastTime > until {
			return cmp.Compare(a.LastTime, b.LastTime)
		}
		return cmp.Compare(b.LastTime, a.LastTime)
	})
	for _, listed := range producers[:min(len(producers), maxTracedProducers)] {
		if at, isFound := p.reader.OffsetAt(listed.LastTime); isFound && witnessed.Contains(at) {
			p.readRange(proof.Range{Start: at - p.window/2, End: at + p.window/2}.Intersect(witnessed))
		}
	}
}

// locateFirstOther bisects the unread range below the first record that is known to be another producer's. A producer
// with pauses misleads it, and isFirstLocated then stays unset.
func (p *targetProbe) locateFirstOther(witnessed proof.Range) {
	for low := witnessed.Start; p.HasOtherProducer() && !p.isFirstLocated; {
		first := p.others[0].Start
		left := p.unread.Within(proof.Range{Start: low, End: first})
		if len(left) == 0 {
			return
		}
		gap := left[len(left)-1]
		page, isRead := p.read(max(gap.Start, gap.Start+(gap.Len()-p.window)/2), windowBytes)
		if !isRead {
			return
		}
		if p.judgeWriters(witnessed); p.HasOtherProducer() && p.others[0].Start == first {
			low = page.To
		}
	}
}
