package search

import (
	"cmp"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// Options configures a Locator. Its callbacks may be nil.
type Options struct {
	// Isolation is the isolation.level with which the replicator reads the source.
	Isolation align.Isolation
	// HasOtherProducers is set if other producers are likely to write to the target topic too (identity policy). The
	// search then looks for the exact offset before their records. Certify is not told, and looks for them in any topic.
	HasOtherProducers bool
	// Reverse is set for a failback. Offsets are then translated from the remote topic to the original one, so each
	// offset sync's Upstream must be an offset in the remote topic.
	Reverse bool
	// Replication describes what a replicator without offset syncs preserves, as found by sampling.
	Replication ReplicationTraits
	// MaxSyncGap returns the longest gap, in offsets, between consecutive offset syncs in [from, to], including any not passed to
	// NewLocator.
	MaxSyncGap func(from, to syncstore.Sync) int64
	// LimitReadsOnceFound makes the Locator read less, at the cost of looser bounds. It is for callers that poll every few seconds.
	LimitReadsOnceFound bool
	// Verified, unless nil, has what earlier Locators proved about the same two logs. This Locator adds its own
	// results. It must be nil in a failback.
	Verified *VerifiedRanges
	// RecordBytes estimates the compressed size of a record from those read so far. It returns 0 before the first.
	RecordBytes func() int64
	// FitsBudget reports whether the read budget allows reading this many offsets of the source (from) and of the target (to).
	FitsBudget func(from, to int64) bool
	// FitsShare is like FitsBudget, but is asked about optional reads, which can only raise the evidence level. If it
	// refuses one, the offset need not be retried with a larger share of the read budget.
	FitsShare func(from, to int64) bool
	// MayCompare is like FitsShare, for a range that nothing speaks against. The caller may put such reads off.
	MayCompare func(from, to int64) bool
	// PutsOffProof reports whether to leave out a comparison of this many offsets that would only prove the translations.
	PutsOffProof func(from, to int64) bool
	// Ledger, unless nil, has the known origins of the records in the log where the groups resume. Certify adds to it.
	Ledger *ledger.Partition
	// KeepsProgress is set if the Ledger will be used again, so that it pays to begin a comparison that cannot be finished.
	KeepsProgress bool
	// WidestRead, unless 0, is the most offsets that Certify compares in memory and not as a stream.
	WidestRead int64
	// StreamFrom is an offset of the log where the groups resume, below which Certify compares no long range.
	StreamFrom int64
	// EpochStarts has the first offset of each leader epoch of the log that the records were produced to.
	EpochStarts []int64
	// Topics is what the configuration and the operator say about the two topics, such as whether they are compacted.
	Topics TopicFacts
	// The Locator calls BeforeLargeRead before it loads more than largeWindow offsets, so that the caller can limit memory use.
	BeforeLargeRead func()
}

// Sizes of the ranges read from a partition, in offsets.
const (
	// sampleWidth is the size of a short read that only looks at a few records.
	sampleWidth = 32
	// largeWindow is the size above which a read counts as large: Options.BeforeLargeRead is called first.
	largeWindow = 1 << 17
	// MaxComparedOffsets is the most offsets of each partition that are compared at once. The comparison takes about 150 bytes of memory per offset.
	MaxComparedOffsets = 1 << 21
)

// widths are how many offsets the Locator reads on each side of a guessed offset. It tries them in this order.
var widths = [...]int64{128, 1 << 10, 1 << 13, 1 << 16}

// Locator translates the committed offsets of one partition. It is not safe for concurrent use.
type Locator struct {
	// source and target are meant in the direction of replication, so in a failback the groups move from target to
	// source.
	source, target PartitionReader
	options        Options
	syncs          []syncstore.Sync // the offset syncs in use; partition.Syncs has them converted for package align
	// partition describes the two logs to package align: their bounds, the offset syncs, and what is known about the
	// replicator.
	partition align.PartitionPair
	// fields are the record fields to compare. They are 0 until the first offset is translated.
	fields RecordFields
	// counter counts records in the partition in which the groups resume.
	counter counter

	comparisons map[rangePair]*align.Comparison // cache: nearby committed offsets need the same ranges
	last        rangePair                       // the ranges that gave the previous result
	// targetOffsetByTimestamp caches the results of ListOffsets on the target, by timestamp in ms.
	targetOffsetByTimestamp map[int64]int64
	// isRefuted is set once compared records have contradicted an offset sync.
	isRefuted bool
	survey    *account.Survey  // nil until records were compared
	account   *account.Account // of the last call of Certify
	// newestTime is the timestamp of the source's last record, in ms, or 0 if that was not read.
	newestTime int64

	// isOverBudget is set once the read budget has prevented a read, and hasSeenMatch once a target record has equalled
	// a source record. Both are reset for each committed offset.
	isOverBudget, hasSeenMatch bool
}

// NewLocator returns a Locator for two partitions, without reading any records. syncs must be in the order of the offset-syncs topic.
func NewLocator(from, to PartitionReader, syncs []syncstore.Sync, o Options) *Locator {
	l := &Locator{source: from, target: to, options: o, counter: counter{side: to}, targetOffsetByTimestamp: map[int64]int64{}}
	if o.Reverse {
		l.source, l.target, syncs = to, from, slices.Clone(syncs)
		for i, s := range syncs {
			syncs[i] = swapped(s)
		}
	}
	s, t := l.source.Bounds(), l.target.Bounds()
	// The target range ends at the last stable offset, because records of an open transaction may still be aborted.
	l.partition = align.PartitionPair{
		Source:            align.LogBounds{Start: s.Start, End: s.End},
		Target:            align.LogBounds{Start: t.Start, End: t.LastStable},
		Isolation:         o.Isolation,
		HasOtherProducers: o.HasOtherProducers || o.Replication.PreservedFields != 0,
	}
	l.useSyncs(currentSyncs(syncs, s, t))
	return l
}

// Propose searches for the translation of a committed offset; calls in ascending offset order are cheapest. If the read budget runs out,
// it returns the best result so far. An error affects only this offset.
func (l *Locator) Propose(committed int64) (*Proposal, error) {
	switch p, err := l.proposeByRanges(committed); {
	case p != nil:
		return p, nil
	case err != nil && !errors.Is(err, ErrOverBudget):
		return nil, err
	}
	return l.search(committed, shortSearch)
}

// firstDepth leaves a long log to the ledger. That cannot count duplicates in a failback, or records that another
// replicator has put into another partition.
func (l *Locator) firstDepth() depth {
	isShort := l.wholeLogs().size().target <= cmp.Or(l.options.WidestRead, nearSync*2)
	if isShort || l.options.Reverse || l.options.Replication.PreservedFields != 0 {
		return toLogEnds
	}
	return firstMatch
}

// search translates a committed offset by comparing records of both partitions, without using the ranges verified
// earlier. If the records contradict some offset syncs, it starts again without those.
func (l *Locator) search(committed int64, d depth) (*Proposal, error) {
	from, to := l.sides()
	if committed > from.Bounds().End && l.options.Replication.PreservedFields != 0 {
		return &Proposal{Translation: unverified(to.Bounds(), "the committed offset is beyond the source's log end offset")}, nil
	}
	if log := to.Bounds(); log.Start == log.LastStable {
		return &Proposal{Translation: l.translateIntoEmptyLog(committed, from.Bounds(), log), isSettled: true}, nil
	}
	if err := l.prepare(); err != nil {
		return nil, err
	}
	s := &search{Locator: l, depth: d, committed: min(committed, from.Bounds().End)}
	l.isOverBudget, l.hasSeenMatch = false, false
	best, err := s.run()
	if errors.Is(err, errStaleSyncs) {
		return l.search(committed, d)
	}
	if err != nil {
		return nil, err
	}
	l.last = best.span
	l.addEvidence(best.comparison.Windows())
	l.addEvidence(best.tail.Windows())

	p := &Proposal{commit: committed, confidence: best.Confidence, depth: s.depth, needsRest: s.depth < toLogEnds && !s.isFinished()}
	if l.options.Reverse {
		p.Translation = l.reverseTranslation(best.Result)
	} else {
		p.Translation = l.forwardTranslation(s.committed, best.Result, best.comparison)
		l.keepVerified(s.committed, best)
	}
	p.IsOverBudget = l.isOverBudget && (!best.IsExact() || best.Doubts != 0)
	p.AnchorSync, p.AreSyncsRefuted, p.LastSourceTimestamp = l.anchorSync(best), l.isRefuted, l.newestTime
	return p, nil
}

// sides returns the partition that the groups leave, and the one in which they resume.
func (l *Locator) sides() (from, to PartitionReader) {
	if l.options.Reverse {
		return l.target, l.source
	}
	return l.source, l.target
}

// prepare decides which record fields to compare, unless that is already known.
func (l *Locator) prepare() error {
	fields := cmp.Or(l.fields, l.options.Replication.PreservedFields)
	if fields == 0 {
		var err error
		if fields, err = l.chooseFields(); err != nil {
			return err
		}
	}
	l.useFields(fields)
	return nil
}

// useFields sets the record fields to compare, unless they are already set. They must not change, because fingerprints
// of different fields cannot be compared.
func (l *Locator) useFields(fields RecordFields) {
	l.fields = cmp.Or(l.fields, fields)
	l.partition.KeepsTimestamps = l.fields&FieldTimestamp != 0
}

// anchorSync returns the last offset sync that lies in c's compared target range and not above c's translated offset, or nil.
func (l *Locator) anchorSync(c candidate) *syncstore.Sync {
	for _, s := range slices.Backward(l.syncs) {
		isCompared := c.span.from.target <= s.Downstream && s.Downstream < c.span.to.target
		if l.options.Reverse {
			s = swapped(s)
		}
		if isCompared && s.Downstream <= c.Offset {
			return &s
		}
	}
	return nil
}

// MissingRecords returns the unconsumed records that the last call of Propose found to be missing from the target
// partition.
func (l *Locator) MissingRecords(committed int64) []proof.Record {
	if c := l.comparisons[l.last]; c != nil {
		return c.MissingOnTarget(committed)
	}
	return nil
}

var (
	// errStaleSyncs means that offset syncs were dropped because records contradict them, so the search must start
	// again.
	errStaleSyncs = errors.New("records contradict some offset syncs")
	// errTooLarge means that two ranges exceed MaxComparedOffsets or the read budget. The search goes on with other
	// ranges.
	errTooLarge = errors.New("the offset ranges are too large to compare")
)

// compare reads the given offset ranges of both partitions and matches their records. The result is cached.
func (l *Locator) compare(s rangePair) (*align.Comparison, error) {
	if c := l.comparisons[s]; c != nil {
		return c, nil
	}
	size := s.size()
	if l.options.Reverse {
		size = offsetPair{size.target, size.source}
	}
	switch largest := max(size.source, size.target); {
	case largest > MaxComparedOffsets:
		return nil, errTooLarge
	case l.isCostly(largest) && l.options.FitsBudget != nil && !l.options.FitsBudget(size.source, size.target):
		l.isOverBudget = true
		return nil, errTooLarge
	case largest > largeWindow && l.options.BeforeLargeRead != nil:
		l.options.BeforeLargeRead()
	}
	l.evictComparisons()
	source, err := l.fields.window(l.source, s.from.source, s.to.source)
	if err != nil {
		return nil, err
	}
	target, err := l.fields.window(l.target, s.from.target, s.to.target)
	if err != nil {
		return nil, err
	}
	if source.To == l.partition.Source.End && !l.options.Reverse {
		for _, r := range slices.Backward(source.Records) {
			if r.Kind != proof.TransactionMarker { // a marker may be written after the producer has stopped
				l.newestTime = r.Time
				break
			}
		}
	}
	c := align.Compare(l.partition, source, target)
	if c.StaleSyncCount > 0 {
		l.isRefuted = true
		l.useSyncs(l.syncs[c.StaleSyncCount:])
		return nil, errStaleSyncs
	}
	l.comparisons[s] = c
	return c, nil
}

// isCostly reports whether a read of this many offsets should begin only if the read budget can finish it.
func (l *Locator) isCostly(offsets int64) bool {
	return offsets > nearSync || offsets > widths[1] && l.shortWidth() > 0 && len(l.syncs) > 0
}

// evictComparisons frees memory before a new comparison. It drops all large cached comparisons and, if the cache is
// full, all others except the one that gave the previous result.
func (l *Locator) evictComparisons() {
	const kept = 16
	isFull := len(l.comparisons) >= kept
	for r := range l.comparisons {
		if isLarge := r.size().source+r.size().target > largeWindow; isLarge || isFull && r != l.last {
			delete(l.comparisons, r)
		}
	}
}

// window reads the records in [from, to), each reduced to a fingerprint of the fields f.
func (f RecordFields) window(side PartitionReader, from, to int64) (proof.RecordRange, error) {
	w := proof.RecordRange{From: from, To: to, Records: make([]proof.Record, 0, to-from)}
	err := scan(side, from, to, func(r Record) {
		x := proof.Record{Offset: r.Offset, Time: r.Time, Fingerprint: f.id(r), Sequence: r.Sequence, Writer: r.Writer}
		if r.HasFlags(TransactionMarker) {
			x.Kind = proof.TransactionMarker
		} else if r.HasFlags(Aborted) {
			x.Kind = proof.Aborted
		}
		w.Records = append(w.Records, x)
	})
	return w, err
}

// targetOffsetAtTime returns the first target offset with a timestamp at or after time (ms), or the log end. The result
// is cached.
func (l *Locator) targetOffsetAtTime(time int64) (int64, error) {
	offset, isKnown := l.targetOffsetByTimestamp[time]
	if !isKnown {
		var err error
		if offset, err = offsetAt(l.target, time); err != nil {
			return 0, err
		}
		l.targetOffsetByTimestamp[time] = offset
	}
	return offset, nil
}
