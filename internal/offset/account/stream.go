package account

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// wasScanned reports whether a stream has passed over all of a target range.
func (s *Survey) wasScanned(r proof.Range) bool { return len(s.Ledger.Scans.Missing(r)) == 0 }

// unreadPartsOf returns the parts of g that were not compared, or not scanned if their origins are deleted. No group
// passes a target-only record, so what follows the first one does not count.
func (s *Survey) unreadPartsOf(g gap) []proof.Range {
	origins := s.plausibleOrigins(g).Intersect(s.Source.Range)
	if g.isHead {
		origins.Start = max(origins.Start, origins.End-g.Len())
	}
	isInMemory := s.target.IsRead(g.withNeighbours().Intersect(s.Target.Range)) && (g.hasLostOrigins || s.source.IsRead(origins))
	showsNothing := g.hasLostOrigins && (!s.judgesWriters() || s.IgnoresTargetOnly)
	if !s.canCompare() || isInMemory || showsNothing {
		return nil
	}
	if g.hasTargetOnly && !s.IgnoresTargetOnly && g.firstTargetOnly >= s.consumedBelow {
		g.End = g.firstTargetOnly
	}
	return s.Ledger.Scans.Missing(g.Range)
}

// stream compares the unread gaps of needed window by window, from the target offset from on, and keeps only what the ledger
// needs. It ends at the first record that no group may pass. It returns the offset at which a later call goes on, whether it
// has compared a window, and the error of a failed read.
func (s *Survey) stream(needed proof.Range, from int64) (next int64, hasCompared bool, _ error) {
	needed.Start = max(needed.Start, s.StreamFrom)
	unread := s.account.unreadIn(needed, s.consumedBelow)
	if unread.Target == 0 || !s.KeepsProgress && !permits(s.Affords, unread.Source, unread.Target) {
		return from, false, nil
	}
	s.updateLedger()
	for next = from; ; {
		// Each window has a survey of its own, so that its records are dropped with it.
		w := s.withoutRecords()
		g, window, isFound := w.nextWindow(proof.Range{Start: max(needed.Start, next), End: needed.End})
		if !isFound || s.account.holdsBackBelow(window.Start, s.consumedBelow) {
			return next, hasCompared, nil
		}
		var err error
		next, err = w.compareWindow(g, window)
		hasCompared = true
		s.takeLogTraitsOf(w)

		refused, isRefused := w.firstRefusedIn(window)
		holdsBackAll := isRefused && refused.holdsBack(s.consumedBelow)
		if holdsBackAll {
			s.takeRecordsOf(w) // the ledger has the gap only if it is certain, so the caller needs the records
		}
		if holdsBackAll || err != nil {
			return next, true, err
		}
	}
}

// takeLogTraitsOf keeps what another survey's records have shown of transactions, filters and compaction.
func (s *Survey) takeLogTraitsOf(other *Survey) {
	s.MayHaveHoles, s.HasMarkers, s.IsCompacted = other.account.hasHoles, other.targetHasMarkers, other.sourceIsCompacted
}

// firstRefusedIn leaves out a gap that is refused for a record beyond r, since the stream has yet to get there.
func (s *Survey) firstRefusedIn(r proof.Range) (_ gap, isFound bool) {
	return lists.Find(s.account.gaps, func(g gap) bool {
		return g.isRefused && g.Intersect(r).Len() > 0 && (!g.hasTargetOnly || g.firstTargetOnly < r.End)
	})
}

func (s *Survey) takeRecordsOf(other *Survey) {
	for _, part := range other.source.Read {
		s.source.add(part)
	}
	for _, part := range other.target.Read {
		s.target.add(part)
	}
	s.guesses = append(s.guesses, other.guesses...)
	maps.Copy(s.searched, other.searched)
}

// withoutRecords returns a survey of the same logs that shares the ledger.
func (s *Survey) withoutRecords() *Survey {
	p := s.Partitions
	p.MayHaveHoles, p.HasMarkers = p.MayHaveHoles || s.account.hasHoles, p.HasMarkers || s.targetHasMarkers
	p.IsCompacted = p.IsCompacted || s.sourceIsCompacted
	w := NewSurvey(p)
	w.consumedBelow, w.lowestCommit = s.consumedBelow, s.Source.End
	return w
}

// nextWindow returns the first unread offsets of a target range, as many as the read budget allows, and their gap.
func (s *Survey) nextWindow(rest proof.Range) (_ gap, window proof.Range, isFound bool) {
	for g, part := range s.Account().unreadParts(rest, s.consumedBelow) {
		size := min(max(1, s.WidestRead/8), max(part.End, rest.End)-part.Start)
		if !s.account.hasHoles { // otherwise the window takes in the next gaps too: there is one after each offset sync
			size = min(size, part.Len())
		}
		for ; size > 0; size /= 2 {
			onSource := size
			if g.hasLostOrigins {
				onSource = 0
			}
			if permits(s.MayCompare, onSource, size) {
				return g, proof.Range{Start: part.Start, End: part.Start + size}, true
			}
			if size <= probeWidth {
				break
			}
		}
		break
	}
	return gap{}, proof.Range{}, false
}

// compareWindow compares a target range that begins in g, and updates the ledger. It returns the offset at which the
// next window begins, which is after the last pair if there is one.
func (s *Survey) compareWindow(g gap, window proof.Range) (next int64, _ error) {
	if g.hasLostOrigins {
		if next := slices.IndexFunc(s.account.gaps, func(x gap) bool { return x.Start >= g.End && !x.hasLostOrigins }); next >= 0 {
			window.End = min(window.End, s.account.gaps[next].Start)
		}
		s.readTarget(widened(window, 1))
		s.account = nil
	} else {
		window.End = s.pairWindow(g, window)
	}
	s.readInRounds(func() {
		gaps := slices.DeleteFunc(slices.Clone(s.account.gaps), func(x gap) bool {
			return x.isSettled || x.Start < window.Start || x.End > window.End
		})
		hasRead := s.takeFirstStep(gaps, window, s.compareIfSmall, s.narrowSuspicious, s.readSecondPasses)
		if !hasRead && !s.account.needsWholeLogs {
			s.identify(nil, window) // the last pair may be the last source record that was read
		}
	})
	if s.err != nil {
		return window.End, s.err
	}
	scanned := widened(window, 1)
	if refused, isFound := s.firstRefusedIn(window); isFound && !refused.hasTargetOnly {
		scanned.End = refused.Start // a later survey must come to that refusal itself
	}
	s.Ledger.AddScans(s.scansOf(scanned))
	s.updateLedger()
	return window.End, nil
}

// pairWindow reads a target range and the source records that it should hold. It returns the end of the last pair in
// the range, or of the range if it has none.
func (s *Survey) pairWindow(g gap, window proof.Range) (end int64) {
	origin := g.origins.Start + window.Start - g.Start
	if g.isHead {
		origin = max(s.Source.Start, g.origins.End-(g.End-window.Start))
	}
	// A pair is identified only if the records with the same timestamp were read too, hence the margin.
	margin := max(probeWidth, window.Len()/8)
	s.readBoth(expectedMatch{widened(proof.Range{Start: origin, End: origin + window.Len()}, margin), widened(window, 1)})
	if last, isPaired := s.lastPairIn(window); isPaired {
		return min(window.End, last.Target.End)
	}
	// The replicator has restarted or left out records here, or the records are another producer's.
	records := s.withoutEmptyEdges(window)
	for _, edge := range []int64{records.Start, records.End} {
		s.locate(g, around(edge, probeWidth).Intersect(records))
	}
	if last, isPaired := s.lastPairIn(window); isPaired {
		s.readBoth(expectedMatch{widened(last.Source, 2*window.Len()), window})
		last, _ = s.lastPairIn(window)
		return min(window.End, max(window.Start+1, last.Target.End))
	}
	return window.End
}

// lastPairIn returns the last entry that pairs records in a target range, among those whose origins were read.
func (s *Survey) lastPairIn(window proof.Range) (_ proof.Entry, isFound bool) {
	s.account = s.assess()
	for _, e := range slices.Backward(s.account.ledger.Entries()) {
		part := e.Target.Intersect(window)
		if _, isRead := s.source.At(e.Source.Start + part.Start - e.Target.Start); e.Reason == proof.Paired && part.Len() > 0 && isRead {
			return e, true
		}
	}
	return proof.Entry{}, false
}

func widened(r proof.Range, margin int64) proof.Range {
	return proof.Range{Start: r.Start - margin, End: r.End + margin}
}
