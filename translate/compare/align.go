package compare

import (
	"cmp"
	"context"
	"math"

	"github.com/mm2doctor/mm2doctor/translate/search"
)

// partitionMatcher reads a source partition, or a range of it, side by side with its target partition and pairs equal records.
type partitionMatcher struct {
	*comparison
	partition      *partition
	source, target *stream
	sourceEnd      int64      // source records from this offset on are not checked
	last           offsetPair // offsets of the last source and target record that matched
	matchedFrom    int64      // source offset at which matching began; the target has already deleted the records before it
	paired         struct{ source, target offsetRange }
	waitExpired    bool
	waitingSince   int64 // timestamp of the first unreplicated record
	hasSuspectPair bool  // an out-of-order match may be false, because a log is compacted or was not read from offset 0
	counts         RecordCounts
	kept           keptPages
}

// offsetRange holds the lowest and highest offset, on one cluster, of the records that matched.
type offsetRange struct{ first, last int64 }

func (o *offsetRange) include(first, last int64) {
	o.first, o.last = min(o.first, first), max(o.last, last)
}

func (o offsetRange) isEmpty() bool { return o.last == none }

func newPartitionMatcher(p *partition, source, target *stream) *partitionMatcher {
	w := &partitionMatcher{
		partition: p,
		source:    source,
		target:    target,
		sourceEnd: min(p.sourceEnd, source.limit),
		last:      offsetPair{none, none},
		counts:    RecordCounts{},
	}
	w.paired.source, w.paired.target = offsetRange{math.MaxInt64, none}, offsetRange{math.MaxInt64, none}
	return w
}

func (w *partitionMatcher) readErr() error { return cmp.Or(w.source.err, w.target.err) }

// matchInOrder pairs equal records in order until the target ends. It leaves the remaining source records unread.
func (w *partitionMatcher) matchInOrder(ctx context.Context) {
	defer w.source.releaseBuffers()
	defer w.target.releaseBuffers()
	w.source.prefetch(ctx)
	w.target.prefetch(ctx)
	// Wait for the target's first page now. Otherwise the source stream would hold its workspace memory during that
	// wait.
	w.target.awaitPage()
	w.skipExpired(ctx)
	for ctx.Err() == nil {
		s, t := w.source.peek(ctx, 1), w.target.peek(ctx, 1)
		switch {
		case w.readErr() != nil:
			return
		case len(s) > 0 && len(t) > 0 && s[0].id == t[0].id:
			w.pairEqual(len(w.source.ahead), len(w.target.ahead))
		case len(s) > 0 && len(t) > 0:
			w.realign(ctx)
		case w.waitForMore(ctx):
		case len(t) > 0:
			w.storeUnpaired(0, len(w.target.ahead))
		default:
			return
		}
	}
	w.source.err = cmp.Or(w.source.err, context.Cause(ctx))
}

// waitForMore waits briefly for source records that are not yet replicated or committed. It returns false if there is no reason to wait.
func (w *partitionMatcher) waitForMore(ctx context.Context) bool {
	at := w.source.next
	if len(w.source.ahead) > 0 {
		at = w.source.ahead[0].Offset
	}
	if at >= w.sourceEnd || w.waitExpired || w.target.LastStable >= w.target.limit {
		return false
	}
	w.waitExpired = !w.pause(ctx)
	source, target, err := w.partition.fetchBounds(ctx)
	if w.source.err = err; err == nil {
		w.source.LastStable, w.source.End = max(w.source.LastStable, source.LastStable), source.End
		w.target.LastStable, w.target.End = max(w.target.LastStable, target.LastStable), target.End
	}
	return true
}

// pairEqual consumes records from both partitions as long as they are equal, and returns how many matched. It looks at no more than the
// given numbers of source and target records.
func (w *partitionMatcher) pairEqual(sources, targets int) (n int) {
	s, t := w.source.ahead[:sources], w.target.ahead[:targets]
	var judged int64
	for ; n < len(s) && n < len(t) && s[n].id == t[n].id; n++ {
		judged += int64(boolToByte(s[n].Offset < w.sourceEnd))
	}
	if n > 0 {
		w.counts[Same] += judged
		w.last = offsetPair{s[n-1].Offset, t[n-1].Offset}
		w.paired.source.include(s[0].Offset, w.last.source)
		w.paired.target.include(t[0].Offset, w.last.target)
		w.source.take(n)
		w.target.take(n)
	}
	return n
}

// storeUnpaired consumes the given numbers of source and target records and stores them as unpaired, to be matched later by sorting.
func (w *partitionMatcher) storeUnpaired(sources, targets int) {
	for _, r := range w.source.take(sources) {
		w.unpaired.source.Add(w.newUnpaired(r, false))
	}
	for _, r := range w.target.take(targets) {
		w.unpaired.target.Add(w.newUnpaired(r, true))
	}
}

func (w *partitionMatcher) newUnpaired(r record, onTarget bool) unpairedRecord {
	// hasIdentical means that the log has an identical record, so that a match may be with the wrong one. Only source
	// records keep the flag, because identical target records may just be duplicates.
	return unpairedRecord{Record: r.Record, sortKey: mixHashes(r.id, uint64(w.partition.number)), after: w.last, partition: w.partition.number,
		seq: r.seq, hasIdentical: r.hasIdentical && !onTarget, onTarget: onTarget, otherOffset: none}
}

// alignmentLength is how many consecutive records must be equal to show that source and target are read at corresponding offsets. A single
// match could be a repeated or reordered record.
const alignmentLength = 16

// realign skips ahead, after a mismatch, to where source and target records are equal again. A wrong guess only costs time, because the
// skipped records are matched later by sorting.
func (w *partitionMatcher) realign(ctx context.Context) {
	s, t := w.source.peek(ctx, w.window), w.target.peek(ctx, w.window)
	if i, j, found := findCommonRun(s, t, alignmentLength); found {
		w.storeUnpaired(w.pairIsolatedRecords(i, j))
		w.pairEqual(alignmentLength, alignmentLength)
		return
	}
	sources, targets := w.pairIsolatedRecords(len(s), len(t))
	switch s, t = s[len(s)-sources:], t[len(t)-targets:]; {
	case sources == 0 || targets == 0:
	// Too few records are buffered to conclude that any is unmatched, so fetch more first.
	case sources < w.window/2 && !w.source.isExhausted(), targets < w.window/2 && !w.target.isExhausted():
	case w.isSourceOlder(s, t):
		w.storeUnpaired(countToStoreUnpaired(sources, w.source), 0)
	default:
		w.storeUnpaired(0, countToStoreUnpaired(targets, w.target))
	}
}

func (w *partitionMatcher) isSourceOlder(s, t []record) bool {
	return s[len(s)/2].Time < t[len(t)/2].Time
}

// countToStoreUnpaired returns how many of n unmatched records to store as unpaired. Until the log ends, half are kept to match later records.
func countToStoreUnpaired(n int, s *stream) int {
	if s.isExhausted() && n == len(s.ahead) {
		return n
	}
	return (n + 1) / 2
}

// pairIsolatedRecords pairs equal records, even single ones, among the next buffered records: sources of them on the
// source and targets on the target. It stores the records that it passes over as unpaired, and returns how many of each
// remain after the last pair.
func (w *partitionMatcher) pairIsolatedRecords(sources, targets int) (int, int) {
	for {
		i, j, found := findCommonRun(w.source.ahead[:sources], w.target.ahead[:targets], 1)
		if !found {
			return sources, targets
		}
		w.storeUnpaired(i, j)
		n := w.pairEqual(sources-i, targets-j)
		sources, targets = sources-i-n, targets-j-n
	}
}

// findCommonRun returns the lowest i and j for which s[i:i+length] equals t[j:j+length], in time proportional to i and j.
func findCommonRun(s, t []record, length int) (i, j int, found bool) {
	if len(s) < length || len(t) < length {
		return 0, 0, false
	}
	inSource, inTarget := map[uint64]int{}, map[uint64]int{}
	visit := func(records []record, at int, own, other map[uint64]int) (int, bool) {
		if at+length > len(records) {
			return 0, false
		}
		var id uint64
		for k := range length {
			id = id*oddFactor + records[at+k].id
		}
		if _, seen := own[id]; !seen {
			own[id] = at
		}
		there, ok := other[id]
		return there, ok
	}
	for at := range max(len(s), len(t)) {
		if i, ok := visit(t, at, inTarget, inSource); ok {
			return i, at, true
		}
		if j, ok := visit(s, at, inSource, inTarget); ok {
			return at, j, true
		}
	}
	return 0, 0, false
}

// skipExpired counts and skips the oldest records of one cluster that retention has deleted on the other. They may be too many to store.
func (w *partitionMatcher) skipExpired(ctx context.Context) {
	if w.fields&search.FieldTimestamp == 0 || w.Partitions != w.TargetPartitions || w.isSample {
		return
	}
	pass := func(s *stream, until, most int64, kind RecordStatus) {
		var n int64
		for ; n < most && len(s.peek(ctx, 1)) > 0 && s.ahead[0].Offset < until; n++ {
			if taken := s.take(1); s == w.source {
				w.matchedFrom = taken[0].Offset + 1
			}
		}
		w.counts[kind] += n
	}
	onSource, onTarget := w.findOverlapStart(ctx, w.target, w.source), w.findOverlapStart(ctx, w.source, w.target)
	pass(w.source, min(onSource, w.sourceEnd), w.target.Start, ExpiredOnTarget)
	if !w.target.skipsStart() {
		pass(w.target, onTarget, w.source.Start, ExpiredOnSource)
	}
}

// findOverlapStart is for two logs of which retention has shortened one. It returns an offset in the longer log shortly
// before the record with which the shorter log begins. It returns 0 if it does not find that record, or if retention
// has deleted nothing from the shorter log.
func (w *partitionMatcher) findOverlapStart(ctx context.Context, shorter, longer *stream) int64 {
	margin := int64(w.window / 2)
	if !shorter.startsAtRetention() || longer.LastStable-longer.from <= margin || len(shorter.peek(ctx, 1)) == 0 {
		return 0
	}
	first := shorter.ahead[0]
	at, err := longer.offsetAt(ctx, first.Time, longer.Bounds)
	if err != nil || at-margin <= longer.from {
		return 0
	}
	isFirst := func(r *search.Record) bool { return fingerprintOf(r, w.fields) == first.id }
	if found, _ := longer.find(ctx, at, min(at+2*margin, longer.end()), isFirst); found == nil {
		return 0 // a read error is ignored here; it recurs when the partition is compared
	}
	return at - margin
}

// readRemainingSource calls give for each source record that was still unread when the target log ended.
func (w *partitionMatcher) readRemainingSource(ctx context.Context, give func(unpairedRecord)) {
	defer w.source.releaseBuffers()
	for w.readErr() == nil && len(w.source.peek(ctx, 1)) > 0 {
		give(w.newUnpaired(w.source.take(1)[0], false))
	}
}

// readNewlyProduced calls give for each source record produced since the comparison began, including those of open transactions. Otherwise their
// replicas would be reported as target-only.
func (w *partitionMatcher) readNewlyProduced(ctx context.Context, give func(unpairedRecord)) {
	if w.readErr() != nil || w.source.skipsEnd() {
		return
	}
	now, err := w.source.bounds(ctx)
	w.source.err = err
	for p := range w.source.pages(ctx, w.source.next, now.End, false) {
		w.source.err = p.err
		for i := range p.records {
			if r := &p.records[i]; isReadCommittedRecord(r) {
				give(w.newUnpaired(record{Record: *r, id: fingerprintOf(r, w.fields)}, false))
			}
		}
	}
}
