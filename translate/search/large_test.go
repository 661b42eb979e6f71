package search

import (
	"slices"
	"sort"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// syntheticLog computes its records instead of storing them: one per offset within bounds, except for offset gaps and markers. Data records
// are numbered, so that a replicated record can be found by counting.
type syntheticLog struct {
	bounds  Bounds
	first   int64 // number of the first data record
	odd     []int64
	control map[int64]bool
	record  func(n int64) Record // returns the nth data record, without its offset
	page    int64
	pages   map[int64]bool // pages already read, which a real reader caches
	records int
}

func (m *syntheticLog) Bounds() Bounds { return m.bounds }

// number returns the number of the data record at or after an offset.
func (m *syntheticLog) number(offset int64) int64 {
	return m.first + offset - int64(sort.Search(len(m.odd), func(i int) bool { return m.odd[i] >= offset }))
}

func (m *syntheticLog) Read(from, to int64) ([]Record, int64, error) {
	if m.pages == nil {
		m.pages = map[int64]bool{}
	}
	m.pages[from/m.page] = true
	var out []Record
	from, to = max(from, m.bounds.Start), min(to, m.bounds.End, (from/m.page+1)*m.page)
	for ; from < to; from++ {
		if _, odd := slices.BinarySearch(m.odd, from); odd {
			if m.control[from] {
				out = append(out, Record{Offset: from, Flags: TransactionMarker})
			}
			continue
		}
		r := m.record(m.number(from))
		r.Offset = from
		out = append(out, r)
	}
	m.records += len(out)
	return out, from, nil
}

type timedSyntheticLog struct{ *syntheticLog }

func (m timedSyntheticLog) OffsetAt(ts int64) (int64, bool, error) {
	b := m.bounds
	at := b.Start + int64(sort.Search(int(b.End-b.Start), func(i int) bool { return m.record(m.number(b.Start+int64(i))).Time >= ts }))
	return at, at < b.End, nil
}

// mixed returns a distinct value for each record.
func mixed(n int64) uint64 { return uint64(n)*0x9e3779b97f4a7c15 + 1 }

func plain(n int64) Record {
	return Record{Time: 1_700_000_000_000 + n/3, Value: mixed(n), Flags: NullKey}
}

// millionRecords returns a topic of a million records, replicated from offset 100,000 up to 1,000,000.
func millionRecords(record func(int64) Record, odd []int64, control map[int64]bool, onTarget bool) (src, dst *syntheticLog) {
	src = &syntheticLog{bounds: Bounds{0, 1_000_200, 1_000_200}, record: record, page: 500}
	dst = &syntheticLog{bounds: Bounds{0, 900_000, 900_000}, first: 100_000, record: record, page: 500}
	if onTarget {
		dst.odd, dst.control = odd, control
		dst.bounds.LastStable += int64(len(odd))
		dst.bounds.End = dst.bounds.LastStable
	} else {
		src.odd, src.control = odd, control
		dst.bounds.LastStable -= int64(len(odd))
		dst.bounds.End = dst.bounds.LastStable
	}
	return src, dst
}

// markersAndGaps returns the offsets of 40 markers and 7 gaps after from, to place between an offset sync and the committed offset.
func markersAndGaps(from int64) (odd []int64, control map[int64]bool) {
	control = map[int64]bool{}
	for i := range int64(47) {
		at := from + 20 + 29*i
		odd = append(odd, at)
		control[at] = i < 40
	}
	return odd, control
}

// TestQuickSearchReadsFewPages uses a million records. Far from the log end and without offset syncs, so few pages cannot rule out a
// repeated pass.
func TestQuickSearchReadsFewPages(t *testing.T) {
	sync := []syncstore.Sync{{Upstream: 100_000}, {Upstream: 996_900, Downstream: 896_900}}
	source, onSource := markersAndGaps(996_900)
	target, onTarget := markersAndGaps(896_900)
	for _, c := range []struct {
		name          string
		odd           []int64
		control       map[int64]bool
		onTarget      bool
		syncs         []syncstore.Sync
		timed         bool
		u, want       int64
		verdict       Verdict
		uncopied      int64
		mm2, mm2Reads int64
		pages         int
	}{
		{"plain", nil, nil, false, sync, true, 998_400, 898_400, Exact, 0, 896_901, 1_499, 24},
		{"plain, no time index", nil, nil, false, sync, false, 998_400, 898_400, Exact, 0, 896_901, 1_499, 24},
		{"markers and holes on the source", source, onSource, false, sync, true, 998_400, 898_353, Exact, 0, 896_901, 1_452, 24},
		{"markers and holes on the target", target, onTarget, true, sync, true, 998_400, 898_447, Exact, 0, 896_901, 1_499, 24},
		{"beyond the mirrored end", nil, nil, false, sync, true, 1_000_100, 900_000, NotReplicated, 100, 896_901, 3_099, 24},
		{"only the first sync", nil, nil, false, sync[:1], true, 998_400, 898_400, Exact, 0, 1, 898_399, 20},
		{"no sync", nil, nil, false, nil, true, 998_400, 898_400, Exact, 0, 0, 898_400, 20},
		{"no sync, far from both ends", nil, nil, false, nil, true, 550_000, 450_000, ExactMayRepeat, 0, 0, 450_000, 20},
		{"no sync, nothing copied yet", nil, nil, false, nil, true, 1_000_100, 900_000, NotReplicated, 100, 0, 900_000, 20},
		{"no sync, before anything copied", nil, nil, false, nil, true, 500, 0, ExactMayRepeat, 0, 0, 0, 20},
		{"only the first sync, with markers and holes", source, onSource, false, sync[:1], true, 998_400, 898_353, Exact, 0, 1, 898_352, 20},
	} {
		t.Run(c.name, func(t *testing.T) {
			src, dst := millionRecords(plain, c.odd, c.control, c.onTarget)
			var s, d PartitionReader = src, dst
			if c.timed {
				s, d = timedSyntheticLog{src}, timedSyntheticLog{dst}
			}
			later := func(from, to int64) bool { return false } // ranges that nothing speaks against can wait
			m := NewLocator(s, d, c.syncs, Options{Isolation: align.ReadUncommitted, LimitReadsOnceFound: true, MayCompare: later})
			a, err := m.Translate(c.u)
			if err != nil {
				t.Fatal(err)
			}
			if a.Offset != c.want || a.Verdict != c.verdict || a.Unreplicated != c.uncopied {
				t.Errorf("got %+v, want %d, %s, %d not mirrored", a, c.want, c.verdict, c.uncopied)
			}
			if n := len(src.pages) + len(dst.pages); n > c.pages {
				t.Errorf("%d pages of the source, %d of the target, at most %d in all", len(src.pages), len(dst.pages), c.pages)
			}
			if n := src.records + dst.records; n > 20_000 {
				t.Errorf("%d records read", n)
			}
			t.Logf("%d + %d pages, %d + %d records", len(src.pages), len(dst.pages), src.records, dst.records)
			if n, err := m.ImpactOfResumingAt(a, c.mm2); err != nil || n.Duplicates < c.mm2Reads || n.IsExact && n.Duplicates != c.mm2Reads {
				t.Errorf("count %+v, %v; want %d duplicates", n, err, c.mm2Reads)
			}
		})
	}
}
