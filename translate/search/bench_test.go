package search

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// nearSyncs returns a partition of 5,000 records with an offset sync every hundred and a replication lag of 100.
func nearSyncs() (src, dst *mem, syncs []syncstore.Sync) {
	src = &mem{page: 500, bounds: Bounds{0, 5000, 5000}}
	dst = &mem{page: 500, bounds: Bounds{0, 4900, 4900}}
	for i := range int64(5000) {
		r := plain(i)
		r.Offset = i
		src.rs = append(src.rs, r)
		if i < 4900 {
			dst.rs = append(dst.rs, r)
		}
		if i%100 == 0 && i < 4900 {
			syncs = append(syncs, syncstore.Sync{Upstream: i, Downstream: i})
		}
	}
	return src, dst, syncs
}

// BenchmarkLocate translates one offset near an offset sync.
func BenchmarkLocate(b *testing.B) {
	src, dst, syncs := nearSyncs()
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		u := int64(i*37) % 4900
		a, err := NewLocator(src, dst, syncs, Options{Isolation: align.ReadUncommitted}).Translate(u)
		if err != nil || a.Offset != u || a.Verdict != Exact {
			b.Fatal(u, a, err)
		}
	}
}

// BenchmarkPartition translates 1,000 ascending offsets of one partition per operation.
func BenchmarkPartition(b *testing.B) {
	src, dst, syncs := nearSyncs()
	b.ReportAllocs()
	for b.Loop() {
		m := NewLocator(src, dst, syncs, Options{})
		for i := range int64(1000) {
			u := i * 49 / 10
			a, err := m.Translate(u)
			if err != nil || a.Offset != u || a.Verdict != Exact {
				b.Fatal(u, a, err)
			}
		}
	}
}

// BenchmarkFar translates one offset in a topic of a million records of which only the first offset sync remains.
func BenchmarkFar(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		src, dst := millionRecords(plain, nil, nil, false)
		a, err := NewLocator(timedSyntheticLog{src}, timedSyntheticLog{dst}, []syncstore.Sync{{Upstream: 100_000}}, Options{}).Translate(600_000)
		if err != nil || a.Offset != 500_000 || a.Verdict != Exact {
			b.Fatal(a, err)
		}
	}
}
