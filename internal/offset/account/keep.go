package account

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// newestEntries is how many entries the ledger keeps as they are. Most groups are near the log end, and a caller that
// translates round after round can then check their offsets without reading.
const newestEntries = 128

// updateLedger stores what the records read so far have shown. What is assumed only for lack of reading is left out.
func (s *Survey) updateLedger() {
	var entries []proof.Entry
	a := s.accountToKeep()
	for _, e := range a.ledger.Entries() {
		if kept, isLasting := s.lastingFormOf(e, a); isLasting {
			entries = append(entries, kept)
		}
	}
	s.Ledger.Entries = entries
	s.Ledger.Condense(newestEntries)
	s.forgetSettledDoubts(entries)
	for _, g := range s.account.gaps {
		s.keepDoubts(g)
	}
}

// accountToKeep leaves out the pairs that are uncertain only because a read of a compacted log has ended there. The
// summary of the whole range after such a pair would stay uncertain for good.
func (s *Survey) accountToKeep() *Account {
	a := s.Account()
	isUncertainPair := func(e proof.Entry) bool { return e.Reason == proof.Paired && !e.IsCertainOnceConsumed() }
	if !s.sourceIsCompacted || s.IsFailback || a.needsWholeLogs || !slices.ContainsFunc(a.ledger.Entries(), isUncertainPair) {
		return a
	}
	return s.assessWith(proof.Entry.IsCertainOnceConsumed)
}

// lastingFormOf returns an entry as the ledger stores it. isLasting is false if reading more could change the entry.
func (s *Survey) lastingFormOf(e proof.Entry, a *Account) (_ proof.Entry, isLasting bool) {
	switch e.Reason {
	case proof.Empty, proof.Compared:
		return e, true
	case proof.Paired:
		return e, e.Assumptions&^proof.AssumeUniqueRecords == 0
	}
	g, _ := a.gapAt(e.Target.Start)
	isBetweenPairs := !g.isHead && !g.isTail && !g.isRewind() && !g.isRefused
	wasCompared := s.target.IsRead(g.Range) && s.source.IsRead(g.origins)
	isInOrder := e.Reason != proof.AnyOrder
	if e.Assumptions&proof.AssumeDeletedOriginsConsumed != 0 {
		e.Assumptions &^= proof.AssumeOnlyReplicas // it stood for a neighbour that was not read yet
	}
	e.Reason, e.Source, e.HasOmissions = proof.Compared, g.origins, e.Reason == proof.Excused
	// The entry before it may have taken in the markers that follow its last record.
	if before := proof.EntriesFrom(a.ledger.Entries(), g.withEdges.Start-1); isBetweenPairs {
		e.Source.Start = min(max(e.Source.Start, before[0].Source.End), e.Source.End)
	}
	return e, isBetweenPairs && wasCompared && isInOrder
}

// forgetIgnoredRecords makes a survey look again at what an earlier one has passed because of --ignore-target-only.
func forgetIgnoredRecords(p *ledger.Partition, logStart int64) {
	isIgnored := func(e proof.Entry) bool { return e.Assumptions&proof.AssumeOtherProducersNotNeeded != 0 }
	if i := slices.IndexFunc(p.Entries, isIgnored); i >= 0 {
		start := max(logStart, p.Entries[i].Target.Start)
		p.Entries, p.Scans = slices.DeleteFunc(slices.Clone(p.Entries), isIgnored), p.Scans.Within(proof.Range{End: start})
		p.Unexplained = p.Unexplained.With(ledger.RangesAt(start)...)
	}
}

// forgetRefutedEntries empties the ledger if records contradict one of its pairs. A broker before Kafka 4.0 that is
// the only replica can lose records in a crash without beginning a new leader epoch, so nothing else shows that.
func (s *Survey) forgetRefutedEntries() {
	for _, e := range s.Ledger.Entries {
		if e.Reason != proof.Paired {
			continue
		}
		for r := range s.target.Records(e.Target) {
			if s.differsAt(proof.OffsetPair{Source: e.Source.Start + r.Offset - e.Target.Start, Target: r.Offset}) {
				s.Ledger.Entries, s.Ledger.Scans = nil, nil
				return
			}
		}
	}
}

// forgetCompactedRecords removes from the ledger's pairs the target offsets that are seen to be empty by now. Otherwise
// a group would be held back for a record that it can no longer get.
func (s *Survey) forgetCompactedRecords() {
	var entries []proof.Entry
	for _, e := range s.Ledger.Entries {
		if e.Reason == proof.Paired {
			for hole := range s.target.holesIn(e.Target) {
				if before := e.Below(hole.Start); before.Target.Len() > 0 {
					entries = append(entries, before)
				}
				e = e.From(hole.End)
			}
		}
		if e.Target.Len() > 0 {
			entries = append(entries, e)
		}
	}
	s.Ledger.Entries = entries
}
