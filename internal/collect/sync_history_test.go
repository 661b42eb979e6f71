package collect

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func folded(h *syncHistory, syncs map[int32][]syncstore.Sync) map[int32]*snapshot.PartitionSyncs {
	out := map[int32]*snapshot.PartitionSyncs{}
	for part, ss := range syncs {
		p := &partitionSummarizer{}
		for _, s := range ss {
			h.add(p, s)
		}
		h.result(p)
		h.result(p) // must be idempotent
		out[part] = &p.out
	}
	return out
}

func TestHistoryKeepsEverySync(t *testing.T) {
	h := &syncHistory{limit: maxRanges, byPartition: map[*partitionSummarizer]*partitionHistory{}}
	got := folded(h, map[int32][]syncstore.Sync{0: {{Upstream: 10, Downstream: 7}, {Upstream: 111, Downstream: 108}, {Upstream: 150, Downstream: 140}, {Upstream: 50, Downstream: 200}}})[0]
	want := []string{"10,7,101,101 150,140,0,0", "50,200,0,0"}
	if len(got.SyncRuns) != len(want) || got.Thinned || got.Evicted != nil {
		t.Fatalf("%+v", got)
	}
	for i, e := range got.SyncRuns {
		if b, _ := e.MarshalText(); string(b) != want[i] {
			t.Errorf("epoch %d is %s, want %s", i, b, want[i])
		}
	}
}

// TestHistoryIsBounded: above the limit, ranges are thinned and short sync runs evicted, and both are reported.
func TestHistoryIsBounded(t *testing.T) {
	h := &syncHistory{limit: 1000, byPartition: map[*partitionSummarizer]*partitionHistory{}}
	in := map[int32][]syncstore.Sync{}
	for i := range int64(3000) {
		in[0] = append(in[0], syncstore.Sync{Upstream: i * 101, Downstream: i * 102})
		in[1] = append(in[1], syncstore.Sync{Upstream: i % 2 * 7, Downstream: i * 9})
		in[2] = append(in[2], syncstore.Sync{Upstream: i * 101, Downstream: i * 101})
	}
	got := folded(h, in)
	if h.total > 1000 {
		t.Errorf("%d ranges are held, at most 1000 may be", h.total)
	}
	if !got[0].Thinned || got[0].Evicted != nil || len(got[0].SyncRuns) != 1 || len(got[0].SyncRuns[0]) < 10 {
		t.Errorf("one long epoch: thinned %v, lost %v, %d epochs", got[0].Thinned, got[0].Evicted, len(got[0].SyncRuns))
	}
	if got[1].Evicted == nil || got[1].Evicted.MaxUpstream != 7 || got[1].Evicted.Count+len(got[1].SyncRuns) != 1500 {
		t.Errorf("short epochs: lost %+v, %d left", got[1].Evicted, len(got[1].SyncRuns))
	}
	if len(got[2].SyncRuns) != 1 || len(got[2].SyncRuns[0]) != 1 || got[2].Thinned {
		t.Errorf("one stretch: %+v", got[2])
	}
}

// TestHistoryOfVeryManyPartitions: each partition keeps its newest offset sync even with more partitions than the range limit.
func TestHistoryOfVeryManyPartitions(t *testing.T) {
	h := &syncHistory{limit: 100, byPartition: map[*partitionSummarizer]*partitionHistory{}}
	in := map[int32][]syncstore.Sync{}
	for p := range int32(500) {
		in[p] = []syncstore.Sync{{Upstream: int64(p), Downstream: 1}}
	}
	for p, got := range folded(h, in) {
		if len(got.SyncRuns) != 1 || got.SyncRuns[0][0] != (snapshot.SyncSegment{Up: int64(p), Down: 1}) {
			t.Fatalf("%d: %+v", p, got.SyncRuns)
		}
	}
}

// TestRangesAreKeptOnlyOnRequest: a diagnosis does not keep them.
func TestRangesAreKeptOnlyOnRequest(t *testing.T) {
	for _, keep := range []bool{false, true} {
		o := NewOffsetSyncSummarizer("a", &snapshot.Flow{})
		if keep {
			o.KeepFullHistory()
		}
		k, v, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: 5, Downstream: 3})
		if err != nil {
			t.Fatal(err)
		}
		o.Add(&kafka.Record{Key: k, Value: v})
		got := o.Result(0, 1)
		if len(got.Partitions) != 1 {
			t.Fatalf("%+v", got)
		}
		if want := map[bool]string{false: "fold", true: "ranges"}[keep]; got.History != want || (len(got.Partitions[0].SyncRuns) > 0) != keep {
			t.Errorf("history %s, %d epochs", got.History, len(got.Partitions[0].SyncRuns))
		}
	}
}
