package account

import (
	"cmp"
	"math"
	"slices"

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
}

// UnknownLog stands for a source whose log offsets could not be read.
var UnknownLog = proof.Range{End: math.MaxInt64 / 4}

// Effort is the most offsets that a Survey may compare for the sole purpose of replacing an assumption by a proof.
type Effort int64

const (
	// Quick is the effort for callers that poll every few seconds.
	Quick Effort = 1 << 12
	// Normal is the default effort.
	Normal Effort = 1 << 17
	// Thorough is the effort for --require-proof.
	Thorough Effort = 1 << 21
)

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

	// Effort limits how many offsets are compared only to replace an assumption by a proof.
	Effort Effort
	// Affords reports whether reading this many offsets of each log fits the read budget. Nil means yes.
	Affords func(source, target int64) bool
	// Earlier is the result of Account.ReusableEntries for an earlier survey of the same logs, neither of which was
	// truncated since. It may be nil.
	Earlier *proof.Ledger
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

	// targetHasMarkers, targetIsCompacted and sourceIsCompacted say whether the configuration or the records read so
	// far point to transactions or compaction.
	targetHasMarkers, targetIsCompacted, sourceIsCompacted bool
	// isSampled, hasProbedTargetStart and hasProbedSourceStart mark the reads that are made at most once.
	isSampled, hasProbedTargetStart, hasProbedSourceStart bool

	// lowestCommit and highestCommit are the extremes of the committed source offsets passed to the current call of
	// Cover.
	lowestCommit, highestCommit int64
	hasReadMore                 bool // the current round has added to the evidence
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
	return &Survey{
		Partitions: p,
		source:     readLog{Log: proof.Log{Range: p.Source.Range}},
		target:     readLog{Log: proof.Log{Range: p.Target.Range}},
		searched:   map[int64]bool{},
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
	}
	s.coverRange(needed)
	// An offset with unconsumed records below it is safe only if they were replicated again above it. So the rest of
	// the log must be examined too.
	if slices.ContainsFunc(proposals, s.account.mayHaveUnconsumedBelow) {
		s.coverRange(proof.Range{Start: needed.Start, End: s.Target.End})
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

// coverRange reads records in rounds to explain a range of the target log, until a round reads nothing new or maxRounds
// is reached.
func (s *Survey) coverRange(needed proof.Range) {
	for range maxRounds {
		s.Account()
		if s.hasReadMore = false; s.err == nil && s.Target.Reader != nil {
			s.explore(needed)
		}
		if !s.hasReadMore {
			return
		}
		s.account = nil
	}
	s.account = s.assess()
}

// assess builds the Account from the records read so far. internal/offset/proof first verifies which target records are
// one-to-one copies of source records, and then the possible explanations of the target ranges between them.
func (s *Survey) assess() *Account {
	s.targetHasMarkers, s.targetIsCompacted = s.HasMarkers || s.target.hasMarkers(), s.IsCompacted || s.target.isCompacted()
	s.sourceIsCompacted = s.IsCompacted || s.source.isCompacted()
	checker, paired := s.verifyPairs()
	gaps := s.findGaps(paired)
	var claims []proof.Claim
	for _, g := range gaps {
		claims = append(claims, s.claimsFor(g, checker)...)
	}
	a := &Account{ledger: checker.Verify(paired, claims), source: s.Source.Range, target: s.Target.Range,
		mayHaveLostEquals: s.sourceIsCompacted && checker.InSource.HasEquals, mayMatchByChance: s.mayMatchByChance()}
	for _, g := range gaps {
		if g.Len() > 0 || g.isRewind() {
			s.describe(&g, a.ledger, checker)
			a.gaps = append(a.gaps, g)
		}
	}
	return a
}

// readLog collects the parts of a log that were read.
type readLog struct {
	proof.Log
	// records is the number of records held in memory.
	records int
}

// maxHeldRecords limits a readLog to about 100 MB. Above that it discards all its records. Their ranges then count as
// unread: they are read again, or what they hold is only assumed, as for any other unread range.
const maxHeldRecords = 3 << 20

// add merges the records of w into the parts of the log that were read. It reports whether w has offsets that were not
// read before.
func (l *readLog) add(w proof.RecordRange) bool {
	if l.IsRead(proof.Range{Start: w.From, End: w.To}) {
		return false
	}
	if l.records+len(w.Records) > maxHeldRecords {
		l.Read, l.records = nil, 0
	}
	first, _ := slices.BinarySearchFunc(l.Read, w.From, func(part proof.RecordRange, from int64) int { return cmp.Compare(part.To, from) })
	end := first
	for ; end < len(l.Read) && l.Read[end].From <= w.To; end++ {
		l.records -= len(l.Read[end].Records)
	}
	w.Records = slices.Clip(w.Records) // the caller may still use the array
	if first < end {
		w = join(join(l.Read[first], w), l.Read[end-1])
	}
	l.Read, l.records = slices.Replace(l.Read, first, end, w), l.records+len(w.Records)
	return true
}

// join returns the union of two ranges that overlap or touch.
func join(a, b proof.RecordRange) proof.RecordRange {
	if b.From < a.From {
		a, b = b, a
	}
	if b.To > a.To {
		a.Records, a.To = append(a.Records, b.Between(proof.Range{Start: a.To, End: b.To})...), b.To
	}
	return a
}

// unread returns the parts of r that were not read.
func (l *readLog) unread(r proof.Range) (parts []proof.Range) {
	r = r.Intersect(l.Range)
	for _, part := range l.ReadFrom(r.Start) {
		if part.From >= r.End {
			break
		}
		if part.From > r.Start {
			parts = append(parts, proof.Range{Start: r.Start, End: part.From})
		}
		r.Start = part.To
	}
	if r.Len() > 0 {
		parts = append(parts, r)
	}
	return parts
}

// isCompacted reports whether an offset that was read has no record, which is the sign of compaction.
func (l *readLog) isCompacted() bool {
	return slices.ContainsFunc(l.Read, func(part proof.RecordRange) bool { return int64(len(part.Records)) < part.To-part.From })
}

// hasMarkers reports whether a transaction marker or an aborted record was read.
func (l *readLog) hasMarkers() bool {
	for r := range l.Records(l.Range) {
		if r.Kind != proof.Committed {
			return true
		}
	}
	return false
}

// unreadCount returns how many offsets of r lie in the log and were not read.
func (l *readLog) unreadCount(r proof.Range) (n int64) {
	for _, part := range l.unread(r) {
		n += part.Len()
	}
	return n
}

// readSource reads the parts of a source range that were not read yet. A failure is stored in s.err.
func (s *Survey) readSource(r proof.Range) { s.read(&s.source, s.Source.Reader, r) }

// readTarget reads the parts of a target range that were not read yet. A failure is stored in s.err.
func (s *Survey) readTarget(r proof.Range) { s.read(&s.target, s.Target.Reader, r) }

// read adds the unread parts of r to log, and sets s.hasReadMore if there were any. It does nothing if reader is nil or
// an earlier read has failed.
func (s *Survey) read(log *readLog, reader Reader, r proof.Range) {
	for _, part := range log.unread(r) {
		if reader == nil || s.err != nil {
			return
		}
		var w proof.RecordRange
		if w, s.err = reader.Read(part); s.err == nil {
			s.hasReadMore = log.add(w) || s.hasReadMore
		}
	}
}

// affords reports whether the unread parts of a source range and a target range are each at most s.Effort offsets long,
// and fit the read budget.
func (s *Survey) affords(source, target proof.Range) bool {
	onSource, onTarget := s.source.unreadCount(source), s.target.unreadCount(target)
	return max(onSource, onTarget) <= int64(s.Effort) && (s.Affords == nil || s.Affords(onSource, onTarget))
}
