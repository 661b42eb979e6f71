package account

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// verifyPairs returns a checker for the records read so far, and the list (ledger) of the target ranges that the
// checker accepts as one-to-one copies of source ranges.
func (s *Survey) verifyPairs() (*proof.Checker, *proof.Ledger) {
	checker := proof.NewChecker(proof.Evidence{Source: s.source.Log, Target: s.target.Log, Syncs: s.Syncs, IsFailback: s.IsFailback,
		KeepsTimestamps: s.KeepsTimestamps, SkipsAborted: s.SkipsAborted, MayHaveHoles: s.MayHaveHoles, Earlier: s.Ledger.Entries})
	if s.SkipsAborted && !s.IsFailback { // the replicator's isolation.level may be unknown, or may have been changed
		checker.SkipsAborted = !s.hasReplicaOfAborted(checker)
	}
	paired := checker.VerifyPairs(s.pairingClaims(checker), s.wasScanned)
	if !checker.HasHoles() && lacksSourceRecords(paired) {
		// Some source records have no replica, because they were filtered out or lost. Ranges that were paired only by
		// their equal length may hide more such records, so start again without trusting lengths.
		s.MayHaveHoles = true
		return s.verifyPairs()
	}
	return checker, paired
}

// hasReplicaOfAborted reports whether the target has a record that the source has only in an aborted transaction.
func (s *Survey) hasReplicaOfAborted(checker *proof.Checker) bool {
	for r := range s.source.Records(s.Source.Range) {
		if r.Kind == proof.Aborted && checker.InSource.Occurrences(r).Len() == 1 && checker.InTarget.Occurrences(r).Len() > 0 {
			return true
		}
	}
	return false
}

// lacksSourceRecords reports whether some source offsets have no copy on the target. paired lists the ranges of matched
// records. If source offset 100 is certainly at target offset 500, and 200 at 590, then at least 10 source offsets in
// between have no copy.
func lacksSourceRecords(paired *proof.Ledger) bool {
	var last *proof.Entry
	for _, e := range paired.Entries() {
		if !e.IsIdentified() {
			continue
		}
		if last != nil && e.Source.Start-last.Source.Start > e.Target.Start-last.Target.Start {
			return true
		}
		last = &e
	}
	return false
}

// pairingClaims returns, for internal/offset/proof to verify, every source and target offset from which the two logs may hold
// the same sequence of records. They come from the offset syncs, the log starts, the ends of ranges matched earlier,
// and records with equal content. The checker ignores those that begin within a range that it has already accepted.
func (s *Survey) pairingClaims(checker *proof.Checker) []proof.Claim {
	starts := slices.Concat(s.Syncs, []proof.OffsetPair{{}, {Source: s.Source.Start, Target: s.Target.Start}})
	for _, e := range s.Ledger.Entries {
		if e.Reason == proof.Paired {
			starts = append(starts, proof.OffsetPair{Source: e.Source.Start + e.Target.Len(), Target: e.Target.End})
		}
	}
	last := proof.OffsetPair{Source: -2}
	for r := range s.target.Records(s.Target.Range) {
		pair, isFound := s.counterpart(r, checker)
		if !isFound {
			continue
		}
		if pair != (proof.OffsetPair{Source: last.Source + 1, Target: last.Target + 1}) {
			starts = append(starts, pair)
		}
		last = pair
	}
	slices.SortStableFunc(starts, func(a, b proof.OffsetPair) int { return cmp.Compare(a.Target, b.Target) })

	claims := make([]proof.Claim, len(starts))
	for i, p := range starts {
		claims[i] = proof.Claim{
			Reason: proof.Paired,
			Source: proof.Range{Start: p.Source},
			Target: proof.Range{Start: p.Target, End: s.Target.End},
		}
	}
	return claims
}

// counterpart returns the source offset of the record that the target record r seems to be, judging by its content
// alone, together with r's own offset. isFound is false if no source record equals r, or if the match may be chance.
func (s *Survey) counterpart(r proof.Record, checker *proof.Checker) (_ proof.OffsetPair, isFound bool) {
	onSource := checker.InSource.Occurrences(r)
	pair, inOrigin := proof.OffsetPair{Source: onSource.Start, Target: r.Offset}, onSource
	if s.IsFailback {
		inOrigin = checker.InTarget.Occurrences(r)
	}
	if r.Kind != proof.Committed || onSource.Len() == 0 || inOrigin.Len() != 1 {
		return pair, false
	}
	if checker.InSource.HasEquals && !s.hasEqualNeighbour(pair, -1) && !s.hasEqualNeighbour(pair, +1) {
		return pair, false // where records repeat, a single one matches by chance
	}
	if s.KeepsTimestamps || s.source.IsRead(s.Source.Range) {
		return pair, true
	}
	// Payloads often repeat. Without timestamps, an equal record in a distant part of the source is probably another one.
	return pair, slices.ContainsFunc(s.guesses, func(g expectedMatch) bool { return g.target.Contains(pair.Target) && g.source.Contains(pair.Source) })
}

// hasEqualNeighbour reports whether the source and target records just before (direction -1) or after (+1) the offsets
// p are equal too, passing over transaction markers. It is also true if both offsets were read and compaction has
// removed one of the records. It is false if either was not read.
func (s *Survey) hasEqualNeighbour(p proof.OffsetPair, direction int64) bool {
	neighbour := func(log *readLog, offset int64) (_ *proof.Record, wasRead bool) {
		for {
			offset += direction
			if r, wasRead := log.At(offset); r == nil || r.Kind != proof.TransactionMarker {
				return r, wasRead
			}
		}
	}
	source, isSourceRead := neighbour(&s.source, p.Source)
	target, isTargetRead := neighbour(&s.target, p.Target)
	if source == nil || target == nil {
		return isSourceRead && isTargetRead // compaction has removed one
	}
	return source.Fingerprint == target.Fingerprint
}

// mayMatchByChance reports whether, in a failback, a recreated topic could have the same records as those that were read.
// The cluster that the groups return to may have been rebuilt. Distinct timestamps identify a topic, and so do several
// distinct records, or a long sequence that does not repeat itself.
func (s *Survey) mayMatchByChance() bool {
	const enoughDistinct, longSequence = 8, 64
	if !s.IsFailback {
		return false
	}
	var (
		sequence  []uint64
		firstTime int64
	)
	distinct := map[uint64]bool{}
	for r := range s.target.Records(s.Target.Range) {
		if r.Kind != proof.Committed {
			continue
		}
		if len(sequence) < longSequence {
			sequence = append(sequence, r.Fingerprint)
		}
		distinct[r.Fingerprint], firstTime = true, cmp.Or(firstTime, r.Time)
		hasDistinctTimes := s.KeepsTimestamps && r.Time != firstTime
		if hasDistinctTimes || len(distinct) == enoughDistinct {
			return false
		}
	}
	return len(sequence) > 0 && (len(sequence) < longSequence || isPeriodic(sequence))
}

// isPeriodic reports whether a sequence repeats itself, as 1 2 3 1 2 3 1 does.
func isPeriodic(sequence []uint64) bool {
	for period := 1; period <= len(sequence)/2; period++ {
		if slices.Equal(sequence[period:], sequence[:len(sequence)-period]) {
			return true
		}
	}
	return false
}
