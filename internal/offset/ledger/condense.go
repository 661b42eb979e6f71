package ledger

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Condense summarises all but the newest entries. Transactions and compaction leave an entry every few records. Of each
// run that was replicated in order, only the first and the last pairs remain, with one Compared entry between them.
func (p *Partition) Condense(newest int) {
	entries := slices.Clone(p.Entries)
	identifyBetweenAnchors(entries)
	var kept []proof.Entry
	for _, r := range findRuns(entries) {
		// A stream goes on from its last pair, however few it has made so far.
		if wasStreamed := len(p.Scans.Within(r[0].Target)) > 0; wasStreamed || !r.mayMatchByChance() {
			kept = append(kept, r.summary(entries[max(0, len(entries)-1-newest)].Target.Start)...)
		}
	}
	if len(kept) > maxItems+newest {
		kept = withoutShortRuns(kept, maxItems+newest)
	}
	p.Entries = slices.Clip(kept)
}

// identifyBetweenAnchors extends the checker's rule for counting across the windows of a stream: records that agree one
// to one between two identified pairs are identified too.
func identifyBetweenAnchors(entries []proof.Entry) {
	opened, sourceEnd := -1, int64(0)
	for i, e := range entries {
		continuesSource := e.Reason == proof.Empty || e.Source.Start == sourceEnd && e.Assumptions == 0 && !e.HasOmissions
		if opened >= 0 && (!continuesSource || e.Target.Start != entries[i-1].Target.End) {
			opened = -1
		}
		if e.Reason != proof.Empty {
			sourceEnd = e.Source.End
		}
		if !e.IsIdentified() {
			continue
		}
		for j := opened; j >= 0 && j < i; j++ {
			entries[j].UnreadBelow = 0
		}
		opened = i
	}
}

// run is a sequence of entries that adjoin on the target and ascend on the source.
type run []proof.Entry

// findRuns also begins a new run where the evidence gets weaker, so that groups below that offset keep their proof.
func findRuns(entries []proof.Entry) (runs []run) {
	var (
		first            int
		sourceEnd, reach int64
		emptyOffsets     int64 // just before the entry
		doubts           proof.Assumptions
	)
	for i, e := range entries {
		isApart := i > 0 && e.Target.Start != entries[i-1].Target.End
		// Within records that were replicated before, an omission means that a second pass was given up. Compaction
		// on the target also omits records, but leaves their offsets behind.
		isJump := sourceEnd < reach && e.Source.Start-sourceEnd > 2*emptyOffsets
		isOutOfOrder := e.Reason != proof.Empty && (e.Source.Start < sourceEnd || isJump)
		own := e.AssumptionsFor(e.Source.End)
		if i > 0 && (isApart || isOutOfOrder || own&^doubts != 0) {
			runs, first = append(runs, entries[first:i]), i
		}
		if isApart || isOutOfOrder {
			doubts = 0
		}
		if doubts |= own; e.Reason == proof.Empty {
			emptyOffsets += e.Target.Len()
		} else {
			sourceEnd, reach, emptyOffsets = e.Source.End, max(reach, e.Source.End), 0
		}
	}
	if len(entries) > 0 {
		runs = append(runs, entries[first:])
	}
	return runs
}

func (r run) offsets() int64 { return r[len(r)-1].Target.End - r[0].Target.Start }

// mayMatchByChance reports whether the run is short, and each of its records may be another one with equal content.
func (r run) mayMatchByChance() bool {
	const long = 1 << 12
	isCertain := func(e proof.Entry) bool { return e.Reason != proof.Empty && e.IsCertainOnceConsumed() }
	return r.offsets() < long && !slices.ContainsFunc(r, isCertain)
}

// summary merges what lies between the run's first entry and its last pairs at or below a target offset.
func (r run) summary(upTo int64) []proof.Entry {
	first, last := 0, len(r)-1
	if r[0].Reason == proof.Paired {
		first = 1
	}
	for last > first && (r[last].Reason != proof.Paired || r[last].Target.Start > upTo) {
		last--
	}
	if last-first < 2 {
		return r
	}
	return slices.Concat(r[:first], run{r[first:last].merged()}, r[last:])
}

func (r run) merged() proof.Entry {
	all := proof.Entry{Claim: proof.Claim{Reason: proof.Empty, Target: proof.Range{Start: r[0].Target.Start, End: r[len(r)-1].Target.End}}}
	isCertain := true
	for _, e := range r {
		if e.Reason == proof.Empty {
			continue
		}
		if all.Reason == proof.Empty {
			all.Reason, all.Source = proof.Compared, proof.Range{Start: e.Source.Start, End: e.Source.Start}
		}
		all.HasOmissions = all.HasOmissions || e.HasOmissions || e.Source.Start > all.Source.End
		all.Source.End, all.UnreadBelow = e.Source.End, max(all.UnreadBelow, e.UnreadBelow)
		all.Assumptions |= e.Assumptions
		isCertain = isCertain && e.IsCertainOnceConsumed()
	}
	if !isCertain {
		all.UnreadBelow = max(all.UnreadBelow, all.Source.End+1)
	}
	return all
}

// withoutShortRuns keeps the runs that would cost most to read again.
func withoutShortRuns(entries []proof.Entry, limit int) (kept []proof.Entry) {
	runs := findRuns(entries)
	slices.SortStableFunc(runs, func(a, b run) int { return cmp.Compare(b.offsets(), a.offsets()) })
	for _, r := range runs {
		if len(kept)+len(r) <= limit {
			kept = append(kept, r...)
		}
	}
	slices.SortFunc(kept, func(a, b proof.Entry) int { return cmp.Compare(a.Target.Start, b.Target.Start) })
	return kept
}
