package spill

import (
	"cmp"
	"encoding/binary"
	"slices"
	"testing"
)

func TestSortersShareTheMemoryLimit(t *testing.T) {
	format := RowFormat[uint64]{Size: 8, Parse: binary.LittleEndian.Uint64, Compare: func(a, b *uint64) int { return cmp.Compare(*a, *b) },
		Append: func(b []byte, n *uint64) []byte { return binary.LittleEndian.AppendUint64(b, *n) }}
	space := &Limits{MaxDiskBytes: 1 << 20, MaxRowsInMemory: 8000, MaxTotalRows: 3000}
	var sorters []*Sorter[uint64]
	for range 4 {
		sorters = append(sorters, New(t.Context(), func(err error) { t.Error(err) }, space, format))
	}
	var want []uint64
	var most int64
	for n := range uint64(7000) {
		want = append(want, n)
		for _, s := range sorters {
			s.Add(n * 13 % 7000)
			most = max(most, space.buffered.Load())
		}
	}
	if most > 3100 {
		t.Errorf("%d rows were in memory", most)
	}
	for i, s := range sorters {
		if got := slices.Collect(s.Drain()); !slices.Equal(got, want) {
			t.Errorf("sorter %d returned %d rows, or not in order", i, len(got))
		}
	}
	if rows, bytes := space.buffered.Load(), space.used.Load(); rows != 0 || bytes != 0 {
		t.Errorf("%d rows and %d bytes were not released", rows, bytes)
	}
}
