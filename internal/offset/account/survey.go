package account

import (
	"cmp"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Reader reads the fingerprints of a partition's records.
type Reader interface {
	// Read returns all records in the offset range r, including transaction markers and aborted records.
	Read(r proof.Range) (proof.RecordRange, error)
	// OffsetAt returns the first offset with a timestamp at or after ms, as ListOffsets does, or the log end.
	OffsetAt(ms int64) (int64, error)
}

// Log is a partition's log start and end offsets. Reader is nil if its records cannot be read.
type Log struct {
	proof.Range
	Reader Reader
	// EpochStarts has the first offset of each leader epoch, if they are known and the records were produced to this log.
	EpochStarts []int64
}

// UnknownLog stands for a source whose log offsets could not be read.
var UnknownLog = proof.Range{End: math.MaxInt64 / 4}

// Partitions describes a source partition and its target partition. The source is the log that the groups leave, and
// the target the one in which they resume, also in a failback.
type Partitions struct {
	Source, Target Log
	// Syncs are MirrorMaker 2's offset syncs, in the order in which they were written.
	Syncs []proof.OffsetPair

	// IsFailback is set if the records were replicated from Target to Source. KeepsTimestamps is set if the producers'
	// timestamps are preserved, and are part of the record fingerprints. SkipsAborted is set if the replicator is
	// thought to leave out aborted records (isolation.level=read_committed).
	IsFailback, KeepsTimestamps, SkipsAborted bool
	// MayHaveHoles is set if a filter or transactions may keep source offsets from reaching the target.
	MayHaveHoles bool
	// IsCompacted is set if either topic's cleanup.policy includes compact, and HasMarkers if the replicator may use transactions.
	IsCompacted, HasMarkers bool
	// IgnoresTargetOnly is set if the operator has declared that the groups do not need the records of other producers
	// (--ignore-target-only).
	IgnoresTargetOnly bool

	// IsReturn is set if the groups return to the cluster that their producers first wrote to.
	IsReturn bool
	Failover Failover

	// Affords reports whether reading this many offsets of each log fits the read budget. MayCompare is asked instead
	// for a range that nothing speaks against, where reading can wait. Nil means yes.
	Affords, MayCompare func(source, target int64) bool
	// PutsOffProof is asked before the log below the proposed offsets is compared or sampled, if nothing in it is suspicious. The
	// offsets are then assumed until a later survey. Nil means no.
	PutsOffProof func(source, target int64) bool
	// WidestRead is the most offsets of a log that are compared in memory, by default 131,072. More are compared as a stream.
	WidestRead int64
	// ShortRead is set if records are large. A read that can be widened then begins with this many offsets to spare.
	ShortRead int64
	// StreamFrom is a target offset below which nothing is compared as a stream.
	StreamFrom int64
	// Ledger has what earlier surveys of the same logs have found, and Cover adds to it. It may be nil.
	Ledger *ledger.Partition
	// KeepsProgress is set if the Ledger outlives the survey. A comparison is then begun even if it cannot be finished.
	KeepsProgress bool
}

// Survey reads parts of a source log and its target log, to find out where the target's records come from. It is not
// safe for concurrent use.
type Survey struct {
	Partitions
	// source and target hold the records read so far.
	source, target readLog
	// guesses are ranges of the two logs that were read because they were expected to correspond.
	guesses []expectedMatch
	// searched has the target offsets whose record was looked for on the source. targetOnlyOffsets lists those whose
	// record certainly is not there.
	searched          map[int64]bool
	targetOnlyOffsets []int64 // ascending
	// unexplained is Ledger.Unexplained as earlier surveys have left it.
	unexplained ledger.Ranges

	// targetHasMarkers, targetIsCompacted and sourceIsCompacted say whether the configuration or the records read so
	// far point to transactions or compaction.
	targetHasMarkers, targetIsCompacted, sourceIsCompacted bool
	// isSampled, hasProbedTargetStart and hasProbedSourceStart mark the reads that are made at most once.
	isSampled, hasProbedTargetStart, hasProbedSourceStart bool

	// lowestCommit and highestCommit are the extremes of the committed source offsets passed to the current call of
	// Cover.
	lowestCommit, highestCommit int64
	// consumedBelow is the highest target offset up to which one of the groups has read on the target itself.
	consumedBelow int64
	// scans says who wrote the ranges of the target that this survey or an earlier one has read.
	scans ledger.Scans
	// revision counts the additions to the evidence, so that a caller can tell whether its reads have added any.
	revision int
	// err is the error of a failed read. It stops further reads until the next call of Cover.
	err     error
	account *Account // nil if the evidence has grown since it was made
}

// expectedMatch is a source range and the target range that is expected to hold its replicas.
type expectedMatch struct{ source, target proof.Range }

// NewSurvey returns a Survey of the two partitions, without reading any records. It drops the offset syncs that do not
// fit the logs.
func NewSurvey(p Partitions) *Survey {
	p.Syncs, p.MayHaveHoles = usableSyncs(p), p.MayHaveHoles || p.IsCompacted || p.HasMarkers
	p.WidestRead = cmp.Or(p.WidestRead, 1<<17)
	if p.Ledger == nil {
		p.Ledger = &ledger.Partition{}
	}
	p.Ledger.Restrict(p.Target.Range, p.Source.End)
	if !p.IgnoresTargetOnly {
		forgetIgnoredRecords(p.Ledger, p.Target.Start)
	}
	return &Survey{
		Partitions:  p,
		source:      readLog{Log: proof.Log{Range: p.Source.Range, EpochStarts: p.Source.EpochStarts}},
		target:      readLog{Log: proof.Log{Range: p.Target.Range, EpochStarts: uncountableOffsets(p)}},
		unexplained: p.Ledger.Unexplained,
		searched:    map[int64]bool{},
	}
}

// FromSyncs returns an Account that is based on offset syncs and log offsets alone. It reads no records.
func FromSyncs(p Partitions) *Account {
	p.Source.Reader, p.Target.Reader = nil, nil
	account, _ := NewSurvey(p).Cover(nil) // only reads can fail
	return account
}

// usableSyncs returns the offset syncs that lie in both logs, with ascending target offsets.
func usableSyncs(p Partitions) []proof.OffsetPair {
	var syncs []proof.OffsetPair
	for _, s := range p.Syncs {
		if s.Source < 0 || s.Target < 0 || s.Source >= p.Source.End || s.Target >= p.Target.End {
			continue
		}
		if n := len(syncs); n > 0 && s.Target <= syncs[n-1].Target {
			// The target offset did not increase. In a failback that means that records were replicated again, and the
			// earlier sync is kept, because the group read the first replica first. Otherwise the target topic was
			// recreated or truncated, and the earlier syncs describe a log that is gone.
			if p.IsFailback || s == syncs[n-1] {
				continue
			}
			syncs = syncs[:0]
		}
		syncs = append(syncs, s)
	}
	return syncs
}

// ReplaceSyncs replaces the survey's offset syncs, and discards the Account that was based on the old ones. Call it if
// some of the offset syncs have turned out to be stale.
func (s *Survey) ReplaceSyncs(syncs []proof.OffsetPair) {
	s.Syncs = syncs
	s.Syncs, s.account = usableSyncs(s.Partitions), nil
}

// Add gives the survey a range of each log that the caller has read, and expects to correspond.
func (s *Survey) Add(source, target proof.RecordRange) {
	g := expectedMatch{proof.Range{Start: source.From, End: source.To}, proof.Range{Start: target.From, End: target.To}}
	if n := len(s.guesses); n > 0 && s.guesses[n-1] == g {
		return
	}
	s.guesses = append(s.guesses, g)
	isNewOnSource, isNewOnTarget := s.source.add(source), s.target.add(target)
	if isNewOnSource || isNewOnTarget {
		s.account = nil
	}
}

// maxRounds limits the rounds of reads, since each round may find new ranges to read. Bisecting 2^40 offsets takes
// fewer.
const maxRounds = 64

// Cover reads the records that are needed to check the proposed offsets, and returns the resulting Account. If a read
// fails, it returns the error together with an Account of what was read so far, which is still valid.
func (s *Survey) Cover(proposals []Proposal) (*Account, error) {
	s.err, s.lowestCommit, s.highestCommit = nil, s.Source.End, 0
	needed := proof.Range{Start: s.Target.End}
	for _, p := range proposals {
		needed.Start, needed.End = min(needed.Start, p.firstUnproved()), max(needed.End, p.Offset)
		s.lowestCommit, s.highestCommit = min(s.lowestCommit, p.Commit), max(s.highestCommit, p.Commit)
		s.consumedBelow = max(s.consumedBelow, p.ConsumedOnTarget)
		for _, r := range p.ConsumedRanges {
			s.consumedBelow = max(s.consumedBelow, r.End)
		}
	}
	s.readAtFailover()
	s.coverPrefix(needed)
	// An offset with unconsumed records below it is safe only if they were replicated again above it. So the rest of
	// the log must be examined too.
	if slices.ContainsFunc(proposals, s.account.mayHaveUnconsumedBelow) {
		needed.End = s.Target.End
		s.coverRange(needed)
	}
	for _, p := range slices.Backward(proposals) { // the budget may suffice for the groups that lag least
		if p.NeedsRest {
			s.coverRange(proof.Range{Start: p.Offset, End: s.Target.End})
		}
	}
	if s.canCompare() {
		s.updateLedger()
	}
	return s.account, s.err
}

// Account returns the Account for the records read so far. It reads nothing.
func (s *Survey) Account() *Account {
	if s.account == nil {
		s.account = s.assess()
	}
	return s.account
}

// canCompare reports whether the records of both logs can be read.
func (s *Survey) canCompare() bool { return s.Source.Reader != nil && s.Target.Reader != nil }

// coverRange reads records to explain a range of the target log.
func (s *Survey) coverRange(needed proof.Range) {
	var streamedTo int64
	s.readInRounds(func() { streamedTo = s.explore(needed, streamedTo) })
}

// coverPrefix is coverRange for the log below the proposed offsets. Comparing it proves them, but is not needed to find them.
func (s *Survey) coverPrefix(needed proof.Range) {
	if s.PutsOffProof == nil {
		s.coverRange(needed)
		return
	}
	var streamedTo int64
	s.readInRounds(func() {
		unread := s.account.unreadIn(needed, s.consumedBelow)
		if unread.Target > 0 && !slices.ContainsFunc(s.gapsIn(needed), s.isSuspicious) && s.PutsOffProof(unread.Source, unread.Target) {
			s.takeFirstStep(s.gapsIn(needed), needed, s.compareAtEpochStarts, s.findPairAtLogStart, s.identify)
			return
		}
		streamedTo = s.explore(needed, streamedTo)
	})
}

// readInRounds calls round with a current Account, until it reads nothing new or maxRounds is reached.
func (s *Survey) readInRounds(round func()) {
	for range maxRounds {
		s.Account()
		before := s.revision
		if s.err == nil && s.Target.Reader != nil {
			round()
		}
		if s.revision == before {
			return
		}
		s.account = nil
	}
	s.account = s.assess()
}

// assess builds the Account from the records read so far. internal/offset/proof first verifies which target records are
// one-to-one copies of source records, and then the possible explanations of the target ranges between them.
func (s *Survey) assess() *Account { return s.assessWith(nil) }

// assessWith uses only the pairs for which isUsed is true. Nil means all.
func (s *Survey) assessWith(isUsed func(proof.Entry) bool) *Account {
	s.targetHasMarkers, s.targetIsCompacted = s.HasMarkers || s.target.hasMarkers(), s.IsCompacted || s.target.isCompacted()
	s.sourceIsCompacted = s.IsCompacted || s.source.isCompacted()
	s.forgetRefutedEntries()
	if s.targetIsCompacted {
		s.forgetCompactedRecords()
	}
	s.scans = s.Ledger.Scans.Union(s.scansOf(s.Target.Range))
	checker, paired := s.verifyPairs()
	if isUsed != nil {
		paired = paired.Keep(isUsed)
	}
	gaps := s.findGaps(paired)
	var claims []proof.Claim
	for i := range gaps {
		s.findOtherWriters(&gaps[i], checker)
		claims = append(claims, s.limitToReplicated(gaps[i], s.claimsFor(gaps[i], checker))...)
	}
	a := &Account{
		ledger:            checker.Verify(paired, claims),
		source:            s.Source.Range,
		target:            s.Target.Range,
		replicator:        s.replicator(),
		hasHoles:          checker.HasHoles(),
		needsWholeLogs:    s.needsWholeLogs(checker),
		isCompacted:       s.sourceIsCompacted || s.targetIsCompacted,
		mayHaveLostEquals: s.sourceIsCompacted && checker.InSource.HasEquals,
		mayMatchByChance:  s.mayMatchByChance(),
	}
	for _, g := range gaps {
		if g.Len() > 0 || g.isRewind() {
			s.describe(&g, a.ledger, checker)
			s.markFailover(&g)
			a.gaps = append(a.gaps, g)
		}
	}
	return a
}

func (s *Survey) needsWholeLogs(checker *proof.Checker) bool {
	return !s.KeepsTimestamps || checker.InSource.HasEquals
}

// readSource reads the parts of a source range that were not read yet. A failure is stored in s.err.
func (s *Survey) readSource(r proof.Range) { s.read(&s.source, s.Source.Reader, r) }

// readTarget reads the parts of a target range that were not read yet. A failure is stored in s.err.
func (s *Survey) readTarget(r proof.Range) { s.read(&s.target, s.Target.Reader, r) }

// read adds the unread parts of r to log. It does nothing if reader is nil or an earlier read has failed.
func (s *Survey) read(log *readLog, reader Reader, r proof.Range) {
	for _, part := range log.unread(r) {
		if reader == nil || s.err != nil {
			return
		}
		var w proof.RecordRange
		if w, s.err = reader.Read(part); s.err == nil && log.add(w) {
			s.revision++
		}
	}
}

// affords reports whether the unread parts of a source range and a target range fit into memory together, and
// into the read budget.
func (s *Survey) affords(source, target proof.Range) bool {
	onSource, onTarget := s.source.unreadCount(source), s.target.unreadCount(target)
	return max(onSource, onTarget) <= s.WidestRead && permits(s.Affords, onSource, onTarget)
}

func permits(budget func(source, target int64) bool, source, target int64) bool {
	return budget == nil || budget(source, target)
}
