package search

import (
	"math"
	"slices"
	"sort"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// upTo returns the simulation as it was when the target log ended at targetEnd and the source at sourceEnd.
func (s *simulation) upTo(sourceEnd, targetEnd int64) *simulation {
	prefix := func(l *indexedLog, end int64) *indexedLog {
		n := sort.Search(len(l.rs), func(i int) bool { return l.rs[i].Offset >= end })
		return &indexedLog{mem: mem{rs: l.rs[:n], page: l.page, bounds: Bounds{Start: l.bounds.Start, LastStable: end, End: end}}}
	}
	then := *s
	then.source, then.target = prefix(s.source, sourceEnd), prefix(s.target, targetEnd)
	then.syncs = s.syncs[:sort.Search(len(s.syncs), func(i int) bool { return s.syncs[i].Downstream >= targetEnd })]
	then.findTruth()
	return &then
}

// earliestReplay returns the lowest target log end at which both logs and the offset syncs were prefixes of what they are at the end.
func (s *simulation) earliestReplay() int64 {
	from := s.target.bounds.Start
	if len(s.syncs) > 0 {
		from = max(from, s.syncs[0].Downstream+1)
	}
	if s.Truncated || s.CompactSource || s.CompactTarget {
		from = s.target.bounds.End
	}
	return from
}

// hasRestartWithoutSync reports whether the first record of some later pass has no offset sync. Ranges cannot know of such a pass without
// reading, so they may miss its duplicates (docs/internals/proof.md, Limits).
func (s *simulation) hasRestartWithoutSync() bool {
	for i, c := range s.truth.copies {
		isSynced := func(x syncstore.Sync) bool { return x.Downstream == c.offset }
		if len(s.syncs) > 0 && i > 0 && c.origin <= s.truth.copies[i-1].origin && !slices.ContainsFunc(s.syncs, isSynced) {
			return true
		}
	}
	return false
}

// Groups advance while the logs grow. Every translation from a verified range is checked against the truth of that moment.
func TestVerifiedRangesInSimulation(t *testing.T) {
	t.Parallel()
	fromRanges, searched := 0, 0
	for seed, s := range drawSimulations {
		if *firstSeed == 0 && seed%4 != 3 { // each partition is translated 25 times, so the default run takes fewer
			continue
		}
		g, verified, known, observed := s.g, &VerifiedRanges{}, &ledger.Partition{}, 0
		targetEnd := max(s.earliestReplay(), s.target.bounds.End-g.between64(0, 3000))
		sourceEnd, step := s.source.bounds.Start, pick(g, []int64{3, 40, 400})
		var offsets []int64
		for range 25 {
			targetEnd = min(targetEnd+g.Int64N(step), s.target.bounds.End)
			sourceEnd = max(sourceEnd, slices.Max(append(s.origins[:targetEnd:targetEnd], 0))+1+g.Int64N(5))
			if sourceEnd = min(sourceEnd, s.source.bounds.End); targetEnd == s.target.bounds.End {
				sourceEnd = s.source.bounds.End
			}
			now := s.upTo(sourceEnd, targetEnd)
			if offsets == nil {
				offsets = now.offsets()[14:]
			}
			for i := range offsets {
				offsets[i] = min(offsets[i]+g.Int64N(step), sourceEnd)
			}
			slices.Sort(offsets)
			for ; observed < len(now.syncs); observed++ {
				verified.Observe(align.Sync{Source: now.syncs[observed].Upstream, Target: now.syncs[observed].Downstream})
			}
			left := int64(math.MaxInt64)
			now.Quick = true
			l := now.locator(offsets, &left)
			l.options.Verified, l.options.Ledger = verified, known
			for _, offset := range offsets {
				a, err := l.proposeByRanges(offset)
				isFromRanges := a != nil
				if err == nil && !isFromRanges {
					a, err = l.search(offset, l.firstDepth())
				}
				if err != nil || l.Certify(a) != nil {
					t.Fatal(err)
				}
				if !isFromRanges {
					searched++
					continue
				}
				fromRanges++
				if fault, skips := now.truth.fault(offset, a.Translation, now.target.bounds); fault != "" && (skips || !now.hasRestartWithoutSync()) {
					t.Fatalf("seed %d: %s; %+v\n%s", seed, fault, s.history, now.truth.describe(l, l.last))
				}
			}
		}
	}
	if t.Logf("%d from ranges, %d searched", fromRanges, searched); fromRanges < searched/4 {
		t.Error("ranges that answer nothing pass too")
	}
}

// plainReplication has unique records, replicated once with all offset syncs. The target's offsets are 50 lower than the source's.
func plainReplication(records int) *simulation {
	s := &simulation{history: history{Payload: "unique", Timestamps: "kept", Syncs: "intact", Period: 1, Quick: true}, g: newDraw(1),
		source: &indexedLog{mem: mem{page: 4096}}, target: &indexedLog{mem: mem{page: 4096}}}
	s.produce(records)
	s.replicate(50, int64(records))
	s.age()
	return s
}

type earlierRounds struct {
	VerifiedRanges
	ledger ledger.Partition
}

// translateCounting translates an offset of plainReplication at a moment, and returns the number of records that it read.
func translateCounting(t *testing.T, s *simulation, v *earlierRounds, sourceEnd, committed int64) int {
	t.Helper()
	now, left := s.upTo(sourceEnd, sourceEnd-50), int64(math.MaxInt64)
	l := now.locator([]int64{committed}, &left)
	l.options.Verified, l.options.Ledger = &v.VerifiedRanges, &v.ledger
	if a, err := l.Translate(committed); err != nil || a.Offset != committed-50 || a.Verdict != Exact || a.Safe.Grade().Level != proof.Proved {
		t.Fatalf("%d: %+v, %v", committed, a, err)
	}
	return now.source.records + now.target.records
}

func TestVerifiedRangeReadsOnlyNewRecords(t *testing.T) {
	s, v := plainReplication(20_000), &earlierRounds{}
	translateCounting(t, s, v, 10_000, 9990)
	for _, c := range []struct {
		sourceEnd, committed int64
		want                 int
	}{{10_004, 9992, 2 * 14}, {10_008, 10_000, 0}, {10_012, 10_003, 0}, {10_016, 10_004, 2 * 12}} {
		if got := translateCounting(t, s, v, c.sourceEnd, c.committed); got != c.want {
			t.Errorf("%+v: read %d records", c, got)
		}
	}
}

func TestLaggingGroupReadsAhead(t *testing.T) {
	s, v := plainReplication(20_000), &earlierRounds{}
	translateCounting(t, s, v, 20_000, 1000)
	translateCounting(t, s, v, 20_000, 1010)
	for committed := int64(1020); committed < 1000+maxExtension/2; committed += 10 {
		if got := translateCounting(t, s, v, 20_000, committed); got != 0 {
			t.Fatalf("offset %d: read %d records", committed, got)
		}
	}
}

func TestReadsDoNotGrowWithThroughput(t *testing.T) {
	s := plainReplication(310_000)
	for _, perRound := range []int64{10, 500, 1000, 5000, 100_000} {
		v := &earlierRounds{}
		for end := int64(10_000); end <= 10_000+3*perRound; end += perRound {
			if got := translateCounting(t, s, v, end, end-20); got > 3*maxExtension {
				t.Errorf("%d records a round: read %d", perRound, got)
			}
		}
	}
}

// MirrorMaker 2 restarts above its last offset sync, so the syncs keep ascending. Only the range shows that records were repeated.
func TestOffsetSyncOfRestartDropsRanges(t *testing.T) {
	for name, c := range map[string]struct {
		sync        align.Sync
		wereDropped bool
	}{
		"in the range":          {align.Sync{Source: 1120, Target: 1070}, false},
		"after the range":       {align.Sync{Source: 1200, Target: 1150}, false},
		"after dropped records": {align.Sync{Source: 1210, Target: 1150}, true},
		"of another record":     {align.Sync{Source: 1121, Target: 1070}, true},
		"of a restart":          {align.Sync{Source: 1110, Target: 1090}, true},
		"later after a restart": {align.Sync{Source: 1200, Target: 1180}, true},
	} {
		s, v := plainReplication(1140), &earlierRounds{}
		translateCounting(t, s, v, 1140, 1100)
		translateCounting(t, s, v, 1140, 1130)
		v.Observe(c.sync)
		if got := translateCounting(t, s, v, 1140, 1120) > 0; got != c.wereDropped {
			t.Errorf("sync %s: dropped %v", name, got)
		}
	}
}

// logOfOrigins has one record for each origin, at consecutive offsets.
func logOfOrigins(spans ...[2]int64) *mem {
	m := &mem{page: 4096}
	for _, s := range spans {
		for o := s[0]; o < s[1]; o++ {
			m.rs = append(m.rs, Record{Offset: int64(len(m.rs)), Time: 1000 + o, Value: uint64(o + 1)})
		}
	}
	m.bounds = Bounds{LastStable: int64(len(m.rs)), End: int64(len(m.rs))}
	return m
}

func translateWith(t *testing.T, source, target *mem, syncs []syncstore.Sync, o Options, v *VerifiedRanges, committed int64) Translation {
	o.Verified, o.LimitReadsOnceFound = v, true
	a, err := NewLocator(timed{source}, timed{target}, syncs, o).Translate(committed)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// The sync of a restart arrives on time, but lies beyond the target's last stable offset. Observe sees it once, before the range exists.
func TestRestartSyncOlderThanTheRange(t *testing.T) {
	source, target := logOfOrigins([2]int64{0, 300}), logOfOrigins([2]int64{0, 300}, [2]int64{250, 300})
	syncs := []syncstore.Sync{{Upstream: 0, Downstream: 0}, {Upstream: 100, Downstream: 100}, {Upstream: 200, Downstream: 200}, {Upstream: 250, Downstream: 300}}
	v, o := &VerifiedRanges{}, Options{Isolation: align.ReadUncommitted}
	for _, s := range syncs {
		v.Observe(align.Sync{Source: s.Upstream, Target: s.Downstream})
	}
	target.bounds.LastStable = 300
	translateWith(t, source, target, syncs, o, v, 210)
	translateWith(t, source, target, syncs, o, v, 220)
	target.bounds.LastStable = 350
	got, want := translateWith(t, source, target, syncs, o, v, 280), translateWith(t, source, target, syncs, o, nil, 280)
	if got.Offset != 330 || want.Offset != 330 {
		t.Errorf("range: %d %v %s, %d duplicates; search: %d %v", got.Offset, got.Verdict, got.Safe.Grade().Level, got.MaxDuplicates, want.Offset, want.Verdict)
	}
}

// Records of an open source transaction are noted as unreplicated. It is then aborted, so a read_committed replicator never copies them.
func TestAbortedRecordsAreNoLongerUnreplicated(t *testing.T) {
	source, target := logOfOrigins([2]int64{0, 310}), logOfOrigins([2]int64{0, 300})
	syncs := []syncstore.Sync{{Upstream: 0, Downstream: 0}, {Upstream: 100, Downstream: 100}, {Upstream: 200, Downstream: 200}}
	v, o := &VerifiedRanges{}, Options{Isolation: align.ReadCommitted}
	source.bounds.LastStable = 300
	translateWith(t, source, target, syncs, o, v, 210)
	translateWith(t, source, target, syncs, o, v, 220)
	for i := 300; i < 310; i++ {
		source.rs[i].Flags = Aborted
	}
	source.rs, source.bounds = append(source.rs, Record{Offset: 310, Flags: TransactionMarker}), Bounds{LastStable: 311, End: 311}
	got, want := translateWith(t, source, target, syncs, o, v, 310), translateWith(t, source, target, syncs, o, nil, 310)
	if got.Verdict != Exact || want.Verdict != Exact {
		t.Errorf("range: %v (%s); search: %v", got.Verdict, got.Reason, want.Verdict)
	}
}

// MirrorMaker 2 has stopped and left its syncs. Another replicator, which writes none, copies the partition again.
func TestOldSyncsDoNotCoverAnotherReplicator(t *testing.T) {
	source, target := logOfOrigins([2]int64{0, 300}), logOfOrigins([2]int64{0, 300})
	syncs := []syncstore.Sync{{Upstream: 0, Downstream: 0}, {Upstream: 100, Downstream: 100}, {Upstream: 200, Downstream: 200}}
	v, o := &VerifiedRanges{}, Options{Isolation: align.ReadUncommitted, HasOtherProducers: true}
	translateWith(t, source, target, syncs, o, v, 210)
	translateWith(t, source, target, syncs, o, v, 220)
	target = logOfOrigins([2]int64{0, 300}, [2]int64{0, 300})
	got, want := translateWith(t, source, target, syncs, o, v, 280), translateWith(t, source, target, syncs, o, nil, 280)
	if got.Offset != 580 || got.Verdict != want.Verdict {
		t.Errorf("range: %d %v %s; search: %d %v", got.Offset, got.Verdict, got.Safe.Grade().Level, want.Offset, want.Verdict)
	}
}
