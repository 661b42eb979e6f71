package ranges

import (
	"encoding/binary"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// FuzzBrackets checks that no offsets, including the extremes, cause a panic, and that the offset syncs kept by SyncSelector give the same
// bounds as all of them.
func FuzzBrackets(f *testing.F) {
	f.Add([]byte("0123456789abcdef0123456789abcdef"), int64(5), int64(1000), int64(2000))
	f.Add([]byte{0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 255, 255, 255, 255, 255, 127}, int64(0), int64(-1), int64(-1))
	f.Fuzz(func(t *testing.T, data []byte, u, source, target int64) {
		var all []syncstore.Sync
		ss, si := NewSyncSelector([]int64{u, u / 2}), &SyncIndex{}
		for len(data) >= 16 && len(all) < 400 {
			s := syncstore.Sync{Upstream: int64(binary.LittleEndian.Uint64(data)), Downstream: int64(binary.LittleEndian.Uint64(data[8:])), Offset: int64(len(all))}
			data = data[16:]
			all = append(all, s)
			ss.Add(s)
			si.Add(s)
		}
		si.Locate(u, LogEnds{source, target})
		for si.Downsample() {
		}
		si.EvictOldestRuns()
		si.Locate(u, LogEnds{source, target})
		if d, _ := ss.EvictedRunCountAndReach(); d > 0 {
			return
		}
		want, wok := Locate(all, u, LogEnds{source, target})
		got, ok := ss.Locate(u, LogEnds{source, target})
		if describe(want, wok) != describe(got, ok) {
			t.Errorf("all say %s, the kept say %s", describe(want, wok), describe(got, ok))
		}
	})
}
