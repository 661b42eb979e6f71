package search

import (
	"errors"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// logFrom returns a log of consecutive records from the start offset.
func logFrom(start int64, rs ...Record) *mem {
	m := &mem{page: 100, bounds: Bounds{Start: start}}
	for i, r := range rs {
		r.Offset = start + int64(i)
		m.rs = append(m.rs, r)
	}
	m.bounds.End = start + int64(len(rs))
	m.bounds.LastStable = m.bounds.End
	return m
}

// uniqueRecords returns the records plain(n) for n in [from, to).
func uniqueRecords(from, to int64) []Record {
	var out []Record
	for n := from; n < to; n++ {
		out = append(out, plain(n))
	}
	return out
}

func TestLocateCases(t *testing.T) {
	first := []syncstore.Sync{{Upstream: 0, Downstream: 0}}
	marker := Record{Flags: TransactionMarker}
	aborted := func(rs []Record) []Record {
		for i := range rs {
			rs[i].Flags |= Aborted
		}
		return rs
	}
	join := func(parts ...[]Record) (all []Record) {
		for _, p := range parts {
			all = append(all, p...)
		}
		return all
	}
	open := logFrom(0, uniqueRecords(0, 60)...)
	open.bounds.LastStable = 50
	tombstones := uniqueRecords(0, 40)
	for i := range tombstones {
		tombstones[i].Key, tombstones[i].Value, tombstones[i].Flags = mixed(int64(i)), 0, NullValue
	}
	noted := uniqueRecords(0, 40)
	for i := range noted {
		noted[i].Headers = 7
	}
	dated := uniqueRecords(0, 40)
	for i := range dated {
		dated[i].Time, dated[i].Flags = int64(i), dated[i].Flags|LogAppendTime
	}
	for _, c := range []struct {
		name     string
		src, dst *mem
		syncs    []syncstore.Sync
		o        Options
		u        int64
		want     Translation // Offset, Verdict, Unreplicated, Gone are compared
	}{
		{"beyond the end of the source", logFrom(0, uniqueRecords(0, 40)...), logFrom(0, uniqueRecords(0, 40)...), first, Options{}, 47, Translation{Offset: 0, Verdict: Ambiguous}},
		{"at the end of the source", logFrom(0, uniqueRecords(0, 40)...), logFrom(0, uniqueRecords(0, 40)...), first, Options{}, 40, Translation{Offset: 40, Verdict: Exact}},
		{"nothing copied yet", logFrom(0, uniqueRecords(0, 40)...), logFrom(0), nil, Options{}, 25, Translation{Offset: 0, Verdict: NotReplicated, Unreplicated: 25}},
		{"the end is a marker on the target", logFrom(0, uniqueRecords(0, 40)...), logFrom(0, join(uniqueRecords(0, 40), []Record{marker})...), first, Options{}, 40, Translation{Offset: 41, Verdict: Exact}},
		{"open transaction, copied", open, logFrom(0, uniqueRecords(0, 60)...), first, Options{}, 55, Translation{Offset: 55, Verdict: Exact}},
		{"open transaction, not copied", open, logFrom(0, uniqueRecords(0, 50)...), first, Options{Isolation: align.ReadCommitted}, 55, Translation{Offset: 50, Verdict: NotReplicated, Unreplicated: 5}},
		{"aborted, copied, unknown", logFrom(0, join(uniqueRecords(0, 20), aborted(uniqueRecords(20, 30)), []Record{marker}, uniqueRecords(30, 50))...), logFrom(0, uniqueRecords(0, 50)...), first, Options{}, 41, Translation{Offset: 40, Verdict: Exact}},
		{"aborted, left out, unknown", logFrom(0, join(uniqueRecords(0, 20), aborted(uniqueRecords(20, 30)), []Record{marker}, uniqueRecords(30, 50))...), logFrom(0, join(uniqueRecords(0, 20), uniqueRecords(30, 50))...), first, Options{}, 41, Translation{Offset: 30, Verdict: Exact}},
		{"tombstones", logFrom(0, tombstones...), logFrom(0, tombstones...), first, Options{}, 21, Translation{Offset: 21, Verdict: Exact}},
		{"headers added on the way", logFrom(0, uniqueRecords(0, 40)...), logFrom(0, noted...), first, Options{}, 21, Translation{Offset: 21, Verdict: Exact}},
		{"times of the broker", logFrom(0, uniqueRecords(0, 40)...), logFrom(0, dated...), first, Options{}, 21, Translation{Offset: 21, Verdict: Exact}},
		{"removed from the target", logFrom(0, uniqueRecords(0, 40)...), logFrom(15, uniqueRecords(15, 40)...), first, Options{}, 5, Translation{Offset: 15, Verdict: DeletedOnTarget, DeletedOnTarget: 10}},
		{"under way once more", logFrom(0, uniqueRecords(0, 60)...), logFrom(0, join(uniqueRecords(0, 60), uniqueRecords(40, 50))...), []syncstore.Sync{{}, {Upstream: 40, Downstream: 60}}, Options{}, 45, Translation{Offset: 45, Verdict: Ambiguous}}, // 40 to 44 follow
		{"mirrored once more", logFrom(0, uniqueRecords(0, 60)...), logFrom(0, join(uniqueRecords(0, 50), uniqueRecords(40, 60))...), []syncstore.Sync{{}, {Upstream: 40, Downstream: 50}}, Options{}, 45, Translation{Offset: 55, Verdict: Exact}},
		{"mirrored once more, the sync lost", logFrom(0, uniqueRecords(0, 60)...), logFrom(0, join(uniqueRecords(0, 50), uniqueRecords(40, 60))...), first, Options{}, 45, Translation{Offset: 55, Verdict: Exact}},
		{"target made anew", logFrom(0, uniqueRecords(0, 60)...), logFrom(0, uniqueRecords(40, 60)...), []syncstore.Sync{{}, {Upstream: 30, Downstream: 30}, {Upstream: 40, Downstream: 0}}, Options{}, 35, Translation{Offset: 0, Verdict: Exact}},
		{"target made anew, its first syncs lost", logFrom(0, uniqueRecords(0, 5200)...), logFrom(0, uniqueRecords(4500, 5200)...), []syncstore.Sync{{Upstream: 4700, Downstream: 200}}, Options{}, 1395, Translation{Offset: 0, Verdict: Exact}},
		{"target made anew, its first syncs lost, an old one left", logFrom(0, uniqueRecords(0, 5200)...), logFrom(0, uniqueRecords(4500, 5200)...), []syncstore.Sync{{Upstream: 100, Downstream: 100}, {Upstream: 4700, Downstream: 200}}, Options{}, 1395, Translation{Offset: 0, Verdict: Exact}},
		{"syncs of another flow", logFrom(0, uniqueRecords(0, 60)...), logFrom(0, uniqueRecords(20, 60)...), []syncstore.Sync{{Upstream: 10, Downstream: 10}, {Upstream: 25, Downstream: 25}}, Options{}, 40, Translation{Offset: 20, Verdict: Exact}},
		{"back to the first of two copies", logFrom(0, join(uniqueRecords(0, 50), uniqueRecords(40, 60))...), logFrom(0, uniqueRecords(0, 60)...), []syncstore.Sync{{}, {Upstream: 50, Downstream: 40}}, Options{Reverse: true}, 20, Translation{Offset: 20, Verdict: Exact}},
		{"back to the second of two copies", logFrom(0, join(uniqueRecords(0, 50), uniqueRecords(40, 60))...), logFrom(0, uniqueRecords(0, 60)...), []syncstore.Sync{{}, {Upstream: 50, Downstream: 40}}, Options{Reverse: true}, 55, Translation{Offset: 45, Verdict: Ambiguous}},
		{"back behind local records of one topic", logFrom(0, join(uniqueRecords(0, 40), uniqueRecords(100, 107))...), logFrom(0, uniqueRecords(0, 40)...), first, Options{Reverse: true, HasOtherProducers: true}, 43, Translation{Offset: 40, Verdict: NotReplicated, Unreplicated: 7}},
		{"back before local records of one topic", logFrom(0, join(uniqueRecords(0, 40), uniqueRecords(100, 107))...), logFrom(0, uniqueRecords(0, 40)...), first, Options{Reverse: true, HasOtherProducers: true}, 30, Translation{Offset: 30, Verdict: Exact}},
		{"back from the end of the copy", logFrom(0, uniqueRecords(0, 50)...), logFrom(0, uniqueRecords(0, 60)...), first, Options{Reverse: true}, 50, Translation{Offset: 50, Verdict: Exact}},
	} {
		t.Run(c.name, func(t *testing.T) {
			a, err := NewLocator(c.src, c.dst, c.syncs, c.o).Translate(c.u)
			if err != nil {
				t.Fatal(err)
			}
			got := Translation{Offset: a.Offset, Verdict: a.Verdict, Unreplicated: a.Unreplicated, DeletedOnTarget: a.DeletedOnTarget}
			if got != c.want {
				t.Errorf("got %+v\nwant %+v", a, c.want)
			}
		})
	}
}

// failing is a log whose reads fail while down is set.
type failing struct {
	*mem
	down error
}

func (f *failing) Read(from, to int64) ([]Record, int64, error) {
	if f.down != nil {
		return nil, 0, f.down
	}
	return f.mem.Read(from, to)
}

func TestReadErrorFailsOnlyThatLookup(t *testing.T) {
	down := errors.New("no leader")
	src, dst := &failing{mem: logFrom(0, uniqueRecords(0, 9000)...)}, &failing{mem: logFrom(0, uniqueRecords(0, 9000)...)}
	var syncs []syncstore.Sync
	for at := int64(0); at < 9000; at += 100 {
		syncs = append(syncs, syncstore.Sync{Upstream: at, Downstream: at})
	}
	m := NewLocator(src, dst, syncs, Options{})
	for i, f := range []*failing{src, dst, src} {
		u := int64(20 + 2000*i)
		f.down = down
		if _, err := m.Translate(u); !errors.Is(err, down) {
			t.Errorf("error %v", err)
		}
		f.down = nil
		if a, err := m.Translate(u + 10); err != nil || a.Offset != u+10 || a.Verdict != Exact {
			t.Errorf("%+v, %v", a, err)
		}
	}
}
