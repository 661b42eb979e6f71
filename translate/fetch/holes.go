package fetch

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// holeSearch looks for records that one target partition lacks. The search for an offset reads only near the commit, whereas
// such records may lie anywhere above it.
type holeSearch struct {
	pair    *partitionPair
	indexes []int                // into locator.positions
	syncs   ranges.OffsetLocator // may be nil
	tracked []loss.Hole
	holes   loss.Holes
}

func (p *partitionPair) newHoleSearch() *holeSearch {
	s := &holeSearch{pair: p, indexes: slices.Clone(p.indexes), syncs: p.locator()}
	if p.nearbySyncs != nil {
		s.tracked = p.nearbySyncs.TrackedHoles()
	}
	return s
}

// findHoles gives each result the holes of its partition. It counts their records with what the translations have left of
// the read budget, and keeps the counts in the ledger.
func (l *locator) findHoles(ctx context.Context, searches []*holeSearch, rereader Rereader) {
	var readable []*holeSearch
	for _, s := range searches {
		p := s.pair
		if p.dst.err != nil {
			continue
		}
		s.holes = loss.Find(l.evidenceOfHoles(s))
		p.ledger.Holes = s.holes.Counted()
		for _, i := range s.indexes {
			l.answers[i].Holes = &s.holes
		}
		if len(s.holes.All) > 0 && p.src.err == nil && p.readErr == nil && l.opts.CompareRecords {
			readable = append(readable, s)
		}
	}
	if len(readable) == 0 {
		return
	}
	reading, cancel := l.beginReading(ctx, len(searches))
	defer cancel()
	share := max(minShareBytes, l.budget.left()/int64(len(readable)))
	l.runSearches("counting missing records in", "partitions", len(readable), func(n int, memory *lease) {
		s, p := readable[n], readable[n].pair
		query := HoleQuery{
			Source:   p.from,
			Log:      p.src.Bounds,
			IsTiered: tristate.Of(p.syncs.Topics.IsSourceTiered),
			Holes:    s.holes,
			From:     l.lowestCommit(s.indexes),
		}
		// A caller may ration what nothing speaks against. A diagnosis would warn of each hole that may be a rejected record.
		if l.opts.ComparisonBytes == nil || l.opts.Unasked != nil && p.syncs.ToleratesErrors {
			query.Depth = loss.Thorough
		}
		// A hole that cannot be read stays possible, so a failure needs no report of its own.
		allowed := &allowance{budget: l.budget, memory: memory, left: share}
		count := func() loss.Holes { return l.countHoles(reading, query, allowed).Holes }
		s.holes = rereader.countHoles(l.positions[s.indexes[0]].PartitionPair, query.Holes, count)
		p.ledger.Holes = s.holes.Counted()
	})
	l.noteUsage()
}

func (l *locator) evidenceOfHoles(s *holeSearch) loss.Evidence {
	p := s.pair
	e := loss.Evidence{
		Source:          account.UnknownLog,
		Target:          proof.Range{Start: p.dst.Start, End: p.dst.End},
		IsSourceLost:    p.src.err != nil,
		Tracked:         s.tracked,
		Counted:         p.ledger.Holes,
		Excuse:          p.syncs.HoleExcuse,
		ToleratesErrors: p.syncs.ToleratesErrors,
	}
	if l.opts.CountedHoles != nil {
		e.Counted = slices.Concat(e.Counted, l.opts.CountedHoles(p.from))
	}
	if left := p.syncs.LeftBehind; left != nil {
		e.LeftBehind = *left
	}
	if p.src.err == nil {
		e.Source = proof.Range{Start: p.src.Start, End: p.src.End}
	}
	refutesSyncs := func(i int) bool { return l.answers[i].RecordMatch != nil && l.answers[i].RecordMatch.AreSyncsRefuted }
	if s.syncs != nil && !slices.ContainsFunc(s.indexes, refutesSyncs) {
		e.Syncs = l.withLowestTranslation(s, s.syncs.CurrentSyncs(ranges.LogEnds{Source: e.Source.End, Target: e.Target.End}))
	}
	// No offset sync follows the last records of a quiet partition, if those were dropped.
	if hasPassedAll := p.syncs.ReplicatedEnd == e.Source.End; hasPassedAll {
		e.Syncs = loss.WithReached(e.Syncs, syncstore.Sync{Upstream: e.Source.End, Downstream: e.Target.End})
	}
	return e
}

// withLowestTranslation lets an exact translation stand in for the older offset syncs, which compaction has removed.
func (l *locator) withLowestTranslation(s *holeSearch, syncs []syncstore.Sync) []syncstore.Sync {
	if len(syncs) == 0 {
		return nil
	}
	for _, i := range s.indexes {
		commit, found := l.positions[i].Offset, l.answers[i].RecordMatch
		if found == nil || !found.Verdict.IsAtFirstUnconsumed() || commit < s.pair.src.Start {
			continue
		}
		if commit < syncs[0].Upstream && found.Offset <= syncs[0].Downstream {
			return slices.Concat([]syncstore.Sync{{Upstream: commit, Downstream: found.Offset}}, syncs)
		}
	}
	return syncs
}

func (l *locator) lowestCommit(indexes []int) int64 {
	lowest := int64(noLimit)
	for _, i := range indexes {
		x := &l.positions[i]
		if commit := *cmp.Or(x.TranslatedBefore, &x.Offset); commit >= 0 {
			lowest = min(lowest, commit)
		}
	}
	return lowest
}
