package planner_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

type failer interface {
	Helper()
	Fatal(...any)
}

// fold summarizes offset syncs as a capture does.
func fold(t failer, syncs []syncstore.Sync, keep bool) *snapshot.PartitionSyncs {
	t.Helper()
	f := collect.NewOffsetSyncSummarizer("a", &snapshot.Flow{})
	if keep {
		f.KeepFullHistory()
	}
	for _, s := range syncs {
		k, v, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: s.Upstream, Downstream: s.Downstream})
		if err != nil {
			t.Fatal(err)
		}
		f.Add(&kafka.Record{Key: k, Value: v, Offset: s.Offset})
	}
	got := f.Result(0, int64(len(syncs)))
	if len(got.Partitions) != 1 {
		t.Fatal("no partition")
	}
	return &got.Partitions[0]
}

func syncsOf(pairs ...[2]int64) (out []syncstore.Sync) {
	for i, p := range pairs {
		out = append(out, syncstore.Sync{Upstream: p[0], Downstream: p[1], Offset: int64(i)})
	}
	return out
}

func TestBoundsFromSnapshot(t *testing.T) {
	once := syncsOf([2]int64{0, 0}, [2]int64{100, 90}, [2]int64{200, 190}, [2]int64{300, 290})
	twice := append(once, syncsOf([2]int64{150, 300}, [2]int64{301, 451}, [2]int64{400, 550}, [2]int64{500, 650})...)
	thrice := append(twice[:len(twice):len(twice)], syncsOf([2]int64{450, 700}, [2]int64{501, 760}, [2]int64{900, 1200})...)
	anew := append(twice[:len(twice):len(twice)], syncsOf([2]int64{501, 0}, [2]int64{900, 399})...)
	twice, thrice, anew = renumber(twice), renumber(thrice), renumber(anew)
	for _, tc := range []struct {
		name       string
		syncs      []syncstore.Sync
		u          int64
		ends       ranges.LogEnds
		fold, full string // the bound, or part of the reason
	}{
		{"copied once", once, 150, ranges.LogEnds{Source: 1000, Target: 1000}, "1-190", "91-239"},
		{"before everything", once[1:], 50, ranges.LogEnds{Source: 1000, Target: 1000}, "no offset sync", "no offset sync"},
		{"copied twice, gone further", twice, 160, ranges.LogEnds{Source: 1000, Target: 2000}, "301-550", "301-460"},
		{"copied twice, before the second", twice, 120, ranges.LogEnds{Source: 1000, Target: 2000}, "1-290", "91-209"},
		{"copied three times", thrice, 600, ranges.LogEnds{Source: 1000, Target: 2000}, "went backwards 2 times", "761-1200"},
		{"made anew after two copies", anew, 600, ranges.LogEnds{Source: 1000, Target: 700}, "1-399", "1-399"},
		{"made anew where one record had been", syncsOf([2]int64{68, 0}, [2]int64{70, 0}, [2]int64{71, 1}, [2]int64{73, 2}), 70, ranges.LogEnds{Source: 100, Target: 100}, "0-0", "0-0"},
		{"the same record again, the first copy went further", syncsOf([2]int64{6, 0}, [2]int64{6, 50}, [2]int64{7, 51}), 8, ranges.LogEnds{Source: 100, Target: 52}, "1-52", "1-52"},
		{"made anew, a position of the old copy", anew, 300, ranges.LogEnds{Source: 1000, Target: 700}, "", "no offset sync"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for _, keep := range []bool{false, true} {
				want := map[bool]string{false: tc.fold, true: tc.full}[keep]
				s, why := planner.BoundsFuncFromSyncs(fold(t, tc.syncs, keep))(tc.u, tc.ends)
				got := why
				if s != nil {
					got = fmt.Sprintf("%d-%d", s.Low, s.High)
				}
				if want == "" && s != nil || !strings.Contains(got, want) {
					t.Errorf("ranges %v: %s, want %s", keep, got, want)
				}
			}
		})
	}
}

func renumber(ss []syncstore.Sync) (out []syncstore.Sync) {
	for i, s := range ss {
		s.Offset = int64(i)
		out = append(out, s)
	}
	return out
}

// TestSnapshotBoundIsNeverNarrower: the bound is no narrower than that from all offset syncs, and absent when they give none.
func TestSnapshotBoundIsNeverNarrower(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all []syncstore.Sync
		down := int64(0)
		for range rapid.IntRange(1, 4).Draw(t, "copies") {
			up := rapid.Int64Range(0, 300).Draw(t, "from")
			if rapid.IntRange(0, 9).Draw(t, "made anew") == 0 {
				down = 0
			}
			for range rapid.IntRange(1, 80).Draw(t, "syncs") {
				all = append(all, syncstore.Sync{Upstream: up, Downstream: down, Offset: int64(len(all))})
				up += rapid.Int64Range(1, 12).Draw(t, "step")
				down += rapid.Int64Range(1, 12).Draw(t, "step down")
			}
		}
		ends := ranges.LogEnds{Source: rapid.Int64Range(100, 2000).Draw(t, "source end"), Target: rapid.Int64Range(100, 4000).Draw(t, "target end")}
		for _, keep := range []bool{false, true} {
			ps := fold(t, all, keep)
			l, why := offsetbounds.NewOffsetSyncLocator(ps)
			if l == nil {
				t.Fatal(why)
			}
			for u := int64(0); u < 1200; u += 7 {
				got, ok := l.Locate(u, ends)
				if !ok {
					continue
				}
				want, wok := ranges.NewLocator(all, ranges.EvictedRuns{}).Locate(u, ends)
				if !wok || got.Low > want.Low || got.High < want.High {
					t.Fatalf("ranges %v, %d: [%d,%d], all say [%d,%d] %v\n%v", keep, u, got.Low, got.High, want.Low, want.High, wok, all)
				}
			}
		}
	})
}

// FuzzKept checks that no snapshot causes a panic.
func FuzzKept(f *testing.F) {
	f.Add("0,0,100,50 200,190,0,0", int64(2), int64(1), int64(150), int64(7))
	f.Add("", int64(1), int64(0), int64(0), int64(-1))
	f.Fuzz(func(t *testing.T, text string, count, rewinds, u, end int64) {
		ps := &snapshot.PartitionSyncs{Count: count, Rewinds: rewinds, Newest: snapshot.Sync{Upstream: u, Downstream: end, Offset: count}, GreedySlots: []snapshot.SyncStoreSlotSpan{{Sync: snapshot.Sync{Upstream: end, Downstream: u, Offset: rewinds}}}}
		if rewinds%2 == 0 {
			ps.LastRewind = &snapshot.OffsetSyncRewind{Before: ps.Oldest, After: ps.Newest}
		}
		var e snapshot.SyncRun
		if e.UnmarshalText([]byte(text)) == nil && text != "" {
			ps.SyncRuns = []snapshot.SyncRun{e}
		}
		s, why := planner.BoundsFuncFromSyncs(ps)(u, ranges.LogEnds{Source: end, Target: end})
		if (s == nil) == (why == "") || s != nil && s.Low > s.High {
			t.Errorf("%+v %q", s, why)
		}
	})
}
