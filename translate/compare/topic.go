package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// topic holds the state and the result of comparing one source topic with its target topic.
type topic struct {
	*sharedState
	TopicPair
	fields     search.RecordFields
	partitions []*partition
	share      []*partition // the partitions to compare: all, unless Options.Shard is set

	plannedOffsets, readOffsets atomic.Int64 // on the source, for the progress line

	mu     sync.Mutex // guards the fields below and the partitions' results
	out    TopicResult
	listed rangeList
}

// partition is a source partition and the target partition with the same number.
type partition struct {
	number             int32
	source, target     partitionLog
	onSource, onTarget search.Bounds
	sourceEnd          int64 // the source's log end offset when the comparison began
	from               offsetPair
	err                error
	out                PartitionResult
}

// margin is the number of extra target offsets read on each side of where the records are expected.
const margin = 1000

func (s *sharedState) newTopic(pair TopicPair) *topic {
	t := &topic{sharedState: s, TopicPair: pair, fields: cmp.Or(s.Fields, AllFields)}
	t.out = t.emptyResult()
	if pair.SkipReason != "" {
		t.addInconclusiveReason(pair.SkipReason)
		return t
	}
	var sourceRecordBytes, targetRecordBytes atomic.Int64
	for n := range int32(max(pair.Partitions, pair.TargetPartitions)) {
		logOf := func(c Cluster, name string, partitions int, recordBytes *atomic.Int64) partitionLog {
			if int(n) >= partitions {
				c = nil
			}
			return partitionLog{c, kafka.TopicPartition{Topic: name, Partition: n}, recordBytes}
		}
		p := &partition{number: n, source: logOf(s.source, pair.Topic, pair.Partitions, &sourceRecordBytes),
			target: logOf(s.target, pair.TargetTopic, pair.TargetPartitions, &targetRecordBytes)}
		p.out = p.emptyResult()
		if t.partitions = append(t.partitions, p); s.Shard.owns(pair.Topic, n) {
			t.share = append(t.share, p)
		}
	}
	return t
}

func (t *topic) emptyResult() TopicResult {
	return TopicResult{Topic: t.Topic, TargetTopic: t.TargetTopic, Counts: RecordCounts{}}
}

func (p *partition) emptyResult() PartitionResult {
	return PartitionResult{Partition: p.number, Counts: RecordCounts{}}
}

// fetchSourceRange looks up the range of source offsets to compare. Its end is final. Its start is an estimate until
// findStartOffsets is called.
func (p *partition) fetchSourceRange(ctx context.Context, since int64) {
	p.onSource, p.err = p.source.bounds(ctx)
	if p.from.source, p.sourceEnd = p.onSource.Start, p.onSource.End; since > 0 && p.err == nil {
		p.from.source, p.err = p.source.offsetAt(ctx, since, p.onSource)
	}
}

// fetchBounds returns both logs' offsets. It queries the target first, so that every target record's source record is within the bounds.
func (p *partition) fetchBounds(ctx context.Context) (source, target search.Bounds, err error) {
	if target, err = p.target.bounds(ctx); err == nil {
		source, err = p.source.bounds(ctx)
	}
	return source, target, err
}

// findStartOffsets fetches the bounds of both logs and sets p.from, the offsets at which the comparison starts. since
// is a timestamp in Unix ms, or 0 for the start of the logs.
func (p *partition) findStartOffsets(ctx context.Context, since int64) (err error) {
	if p.onSource, p.onTarget, err = p.fetchBounds(ctx); err != nil {
		return err
	}
	if p.from = (offsetPair{p.onSource.Start, p.onTarget.Start}); since == 0 {
		return nil
	}
	if p.from.source, err = p.source.offsetAt(ctx, since, p.onSource); err != nil {
		return err
	}
	// If compaction removed the record just before the --since offset, include that gap, so that the comparison detects compaction.
	before := max(p.from.source-1, p.onSource.Start)
	if r, err := p.source.find(ctx, before, p.from.source, anyRecord); r == nil && err == nil {
		p.from.source = before
	}
	at, err := p.target.offsetAt(ctx, since, p.onTarget)
	p.from.target = max(at-margin, p.onTarget.Start)
	return err
}

func (t *topic) compare(ctx context.Context) {
	if t.SkipReason != "" {
		return
	}
	if t.out.TargetTopicMissing = t.TargetPartitions == 0; t.out.TargetTopicMissing {
		return
	}
	// A shard looks up the offsets of all partitions, not only its own, so that it chooses the same fields and sample
	// density as the other shards.
	inParallel(t.limits.lookups, t.partitions, unitWeight, func(p *partition) {
		if p.err == nil {
			p.err = p.findStartOffsets(ctx, t.Since)
		}
	})
	t.chooseFields(ctx)
	if t.isWorthSampling() {
		t.sample(ctx)
		return
	}
	var matchers []*partitionMatcher
	for _, p := range t.share {
		matchers = append(matchers, t.newMatcher(p, p.from, offsetPair{noLimit, noLimit}))
	}
	t.runMatchers(ctx, matchers, false)
}

func (t *topic) newMatcher(p *partition, from, limit offsetPair) *partitionMatcher {
	w := newPartitionMatcher(p, newStream(p.source, p.onSource, t.fields, from.source, limit.source), newStream(p.target, p.onTarget, t.fields, from.target, limit.target))
	w.source.readOffsets = &t.readOffsets
	if w.source.err = p.err; p.err != nil {
		w.sourceEnd = 0
	}
	return w
}

// chooseFields excludes timestamps from the comparison if the target uses LogAppendTime (KIP-32), unless the user chose the fields.
func (t *topic) chooseFields(ctx context.Context) {
	var hasRecord, isAppendTime atomic.Bool
	probe := func(p *partition) {
		if t.Fields != 0 || p.err != nil {
			return
		}
		var first *search.Record
		if first, p.err = p.target.find(ctx, p.from.target, p.onTarget.LastStable, anyRecord); first != nil {
			hasRecord.Store(true)
			isAppendTime.CompareAndSwap(false, first.HasFlags(search.LogAppendTime))
		}
	}
	// One record shows the timestamp type, so try one partition first. If that yields no record, probe all others
	// concurrently, because each may have to time out.
	n := min(1, len(t.partitions))
	inParallel(t.limits.lookups, t.partitions[:n], unitWeight, probe)
	if !hasRecord.Load() {
		inParallel(t.limits.lookups, t.partitions[n:], unitWeight, probe)
	}
	if isAppendTime.Load() {
		t.fields &^= search.FieldTimestamp
		t.addNote("timestamps are not compared: the target topic has message.timestamp.type=LogAppendTime")
	}
	t.out.ComparedFields = t.fields.String()
}

func (t *topic) addInconclusiveReason(text string) { t.appendUnique(&t.out.InconclusiveReasons, text) }
func (t *topic) addNote(text string)               { t.appendUnique(&t.out.Notes, text) }

func (t *topic) appendUnique(texts *[]string, text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	*texts = lists.AppendNew(*texts, text)
}

func (t *topic) addMatcherResults(matchers []*partitionMatcher, listed *rangeList) {
	for _, w := range matchers {
		w.addCaveats()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if listed != nil {
		t.listed.merge(listed)
	}
	for _, w := range matchers {
		out := &w.partition.out
		out.Counts.add(w.counts)
		out.producedSinceMove += out.Counts[producedSinceMove]
		delete(out.Counts, producedSinceMove)
		if w.partition.err == nil {
			out.Source, out.Target = w.source.extendScannedRange(out.Source), w.target.extendScannedRange(out.Target)
		}
		since := time.UnixMilli(w.waitingSince).UTC()
		if isDate := w.waitingSince > 0 && since.Year() < 10000; isDate && (out.UnreplicatedSince.IsZero() || since.Before(out.UnreplicatedSince)) {
			out.UnreplicatedSince = since
		}
	}
}

func (s *stream) extendScannedRange(e *ScannedRange) *ScannedRange {
	switch {
	case s.cluster == nil:
		return nil
	case e == nil:
		return &ScannedRange{s.from, s.next, s.records}
	}
	return &ScannedRange{min(e.From, s.from), max(e.To, s.next), e.Records + s.records}
}

// addCaveats adds to the topic's result anything that makes this partition's comparison inconclusive or incomplete.
func (w *partitionMatcher) addCaveats() {
	n := w.partition.number
	if err := w.readErr(); err != nil {
		w.addInconclusiveReason(fmt.Sprintf("partition %d was not read to the end: %v", n, err))
		return
	}
	switch {
	case w.source.confusable > 0:
		w.addInconclusiveReason(fmt.Sprintf("different records have the same %s, so a missing record and a duplicate can hide each other; add more fields to --match", w.fields))
	case w.source.identical > 0:
		w.addNote("some records are identical in all compared fields: they are counted, but a reported offset may belong to an identical record")
	}
	if w.counts[ExpiredOnSource] > 0 && w.counts[ExpiredOnTarget] > 0 && !w.hasCompactionGaps() {
		w.addInconclusiveReason(fmt.Sprintf("partition %d: each side begins with records that the other lacks, and retention can explain only one side", n))
	}
	if w.target.aborted > 0 {
		w.addNote("the target topic contains aborted transactions, which are not compared: consumers see them unless they set isolation.level=read_committed")
	}
	if w.counts[NotYetReplicated] > 0 && w.target.cluster == nil && !w.isRepartitioned {
		w.addNote(fmt.Sprintf("the source topic has %s partitions and the target topic has %s: add the missing partitions to the "+
			"target topic, unless the replicator does that", finding.FormatCount(w.Partitions), finding.FormatCount(w.TargetPartitions)))
	}
	if w.counts[NotYetReplicated] > 0 && w.target.LastStable < w.target.End {
		w.addNote("a transaction is open on the target: it may contain the unreplicated records")
	}
	if hasFewerBefore := w.paired.target.first < w.source.Start; hasFewerBefore && w.source.startsAtRetention() && !w.isRepartitioned {
		w.addNote("the source topic's oldest records are already deleted, so mm2doctor cannot check whether they " +
			"were replicated")
	}
}

func (t *topic) result() TopicResult {
	out := t.out
	out.hasMoved = t.hasMoved()
	for _, p := range t.share {
		out.Partitions = append(out.Partitions, p.out)
	}
	out.RecordRanges = slices.Clone(t.listed.ranges)
	for _, n := range t.listed.seen {
		out.UnlistedRanges += max(n-maxRangesPerStatus, 0)
	}
	out.computeVerdict(t.Allow)
	if len(t.share) == len(t.partitions) {
		out.boundFaultyFraction()
	}
	return out
}
