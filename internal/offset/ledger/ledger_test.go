package ledger

import (
	"reflect"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func span(start, end int64) proof.Range { return proof.Range{Start: start, End: end} }

// pairs says that n records from a target offset on are the replicas of those from a source offset on.
func pairs(target, source, n int64) proof.Entry {
	return proof.Entry{Claim: proof.Claim{Reason: proof.Paired, Target: span(target, target+n), Source: span(source, source+n)}}
}

func compared(target, source, n int64) proof.Entry {
	e := pairs(target, source, n)
	e.Reason = proof.Compared
	return e
}

func expect[T comparable](t *testing.T, name string, got []T, want ...T) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s:\n got %+v\nwant %+v", name, got, want)
	}
}

func example() Partition {
	entries := []proof.Entry{pairs(0, 100, 10), compared(10, 110, 10)}
	return Partition{Fields: 0b011, Entries: entries, TargetOnly: []int64{20}, Unexplained: RangesAt(25), Scans: Scans{{Range: span(0, 30)}}}
}

func TestOtherFieldsDropProofsAndKeepDoubts(t *testing.T) {
	all := example()
	for name, want := range map[string]Partition{
		"same":  all,
		"more":  {Fields: 0b111, TargetOnly: []int64{20}, Unexplained: RangesAt(25)},
		"fewer": {Fields: 0b001, Entries: all.Entries, Scans: all.Scans, Unexplained: RangesAt(20, 25)},
		"other": {Fields: 0b101, Unexplained: RangesAt(20, 25)},
	} {
		p := example()
		if p.UseFields(want.Fields); !reflect.DeepEqual(p, want) {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestRestrictKeepsOnlyWhatIsIntact(t *testing.T) {
	all := example()
	for name, c := range map[string]struct {
		target    proof.Range
		sourceEnd int64
		entries   []proof.Entry
		scanned   proof.Range
		doubts    []int64
	}{
		"intact":                  {span(0, 30), 120, all.Entries, span(0, 30), []int64{20, 25}},
		"retention":               {span(21, 30), 120, nil, span(21, 30), []int64{25}},
		"target cut in pairs":     {span(0, 4), 120, []proof.Entry{pairs(0, 100, 4)}, span(0, 0), nil},
		"source cut in pairs":     {span(0, 30), 104, []proof.Entry{pairs(0, 100, 4)}, span(0, 0), []int64{20, 25}},
		"target cut in a summary": {span(0, 19), 120, all.Entries[:1], span(0, 10), nil},
		"source cut in a summary": {span(0, 30), 119, all.Entries[:1], span(0, 10), []int64{20, 25}},
		"target recreated":        {span(0, 0), 120, nil, span(0, 0), nil},
	} {
		p := all
		p.Restrict(c.target, c.sourceEnd)
		expect(t, name, p.Entries, c.entries...)
		expect(t, name, p.Scans, all.Scans.Within(c.scanned)...)
		expect(t, name, slices.Concat(p.TargetOnly, p.Unexplained.Edges()), c.doubts...)
	}
	if !reflect.DeepEqual(all, example()) {
		t.Error("a copy was modified")
	}
}

func TestLowestDoubtsAreKept(t *testing.T) {
	var p Partition
	for offset := int64(2 * maxItems); offset >= 0; offset-- {
		p.TargetOnly = WithOffset(WithOffset(p.TargetOnly, offset), offset)
	}
	if len(p.TargetOnly) != maxItems || p.Reach().Target != maxItems {
		t.Error(p.TargetOnly)
	}
}

func TestCondenseClaimsNoMoreThanItsEntries(t *testing.T) {
	type entries = []proof.Entry
	assumed := func(e proof.Entry) proof.Entry { e.Assumptions = proof.AssumeOnlyReplicas; return e }
	// A record with equal content may lie below this source offset.
	unsureBelow := func(offset int64, e proof.Entry) proof.Entry { e.UnreadBelow = offset; return e }
	unsure := func(e proof.Entry) proof.Entry { return unsureBelow(1000, e) }
	omitting := proof.Entry{Claim: proof.Claim{Reason: proof.Compared, Target: span(1, 3), Source: span(1, 4)}, HasOmissions: true}
	a, b, c, d := pairs(0, 0, 1), pairs(1, 1, 1), pairs(2, 2, 1), pairs(3, 3, 1)
	for name, x := range map[string]struct{ given, want entries }{ // a nil want means unchanged
		"in order":             {entries{a, b, c, d}, entries{a, compared(1, 1, 2), d}},
		"hole on the source":   {entries{a, b, pairs(2, 3, 1), pairs(3, 4, 1)}, entries{a, omitting, pairs(3, 4, 1)}},
		"hole on the target":   {entries{a, b, pairs(3, 2, 1), pairs(4, 3, 1)}, nil},
		"replicated again":     {entries{a, b, pairs(2, 0, 1), pairs(3, 1, 1)}, nil},
		"second pass jumps":    {entries{pairs(0, 0, 9), pairs(9, 0, 1), pairs(10, 1, 1), pairs(11, 9, 1), pairs(12, 10, 1)}, nil},
		"weaker evidence":      {entries{a, b, assumed(c), d}, nil},
		"assumption is kept":   {entries{assumed(a), assumed(b), c, d}, entries{assumed(a), assumed(compared(1, 1, 2)), d}},
		"doubt is kept":        {entries{unsure(a), unsure(b), c, d}, entries{unsure(a), unsure(compared(1, 1, 2)), d}},
		"doubt inside a run":   {entries{unsure(a), unsureBelow(3, b), c, d}, entries{unsure(a), unsureBelow(4, compared(1, 1, 2)), d}},
		"between anchors":      {entries{a, unsure(b), c}, entries{a, b, c}},
		"one anchor":           {entries{a, unsure(b)}, entries{a}},
		"anchors, source hole": {entries{a, unsure(b), pairs(2, 3, 1)}, nil},
		"anchors, target hole": {entries{a, unsure(pairs(2, 1, 1)), pairs(3, 2, 1)}, nil},
	} {
		if x.want == nil {
			x.want = slices.Clone(x.given)
		}
		p := Partition{Entries: x.given}
		p.Condense(0)
		expect(t, name, p.Entries, x.want...)
	}
}

func TestScansKeepWritersAndUnreadRangesApart(t *testing.T) {
	other := proof.WriterOf(7, false)
	records := []proof.Record{{Offset: 0}, {Offset: 1, Writer: other, Kind: proof.Aborted}, {Offset: 2, Writer: other}, {Offset: 3}}
	var p Partition
	p.AddScans(ScansOf(&proof.Log{Range: span(0, 10), Read: []proof.RecordRange{{To: 4, Records: records}}}, span(0, 10)))
	p.AddScans(Scans{{Range: span(4, 6)}, {Range: span(7, 9)}})
	expect(t, "scans", p.Scans, Scans{{Range: span(0, 2)}, {Range: span(2, 3), Writer: other}, {Range: span(3, 6)}, {Range: span(7, 9)}}...)
	expect(t, "unread", p.Scans.Missing(span(0, 10)), span(6, 7), span(9, 10))
}

func TestTooManyScansAreJoinedOnlyIfAdjacentAndOfOneKind(t *testing.T) {
	scans := Scans{
		{Range: span(0, 1), Writer: proof.Transactional},
		{Range: span(1, 2), Writer: proof.WriterOf(1, false)},
	}
	for offset := int64(3); len(scans) <= maxItems; offset++ { // offset 2 is unread
		scans = append(scans, Scan{Range: span(offset, offset+1), Writer: proof.WriterOf(offset, false)})
	}
	var p Partition
	p.AddScans(scans)
	expect(t, "oldest", p.Scans[:3], scans[0], scans[1], Scan{Range: span(3, 5), Writer: scans[3].Writer})
	expect(t, "newer", p.Scans[3:], scans[4:]...)
}
