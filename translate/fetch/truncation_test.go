package fetch

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// afterElection returns a flow whose source leader epoch 0 ends at offset 300 and whose epoch 1 continues to 600. The target is 3 offsets
// ahead.
func afterElection(t *testing.T) *testFlow {
	w := mirror(t, 1, flowSpec{partitions: 1, records: 300, every: 100})
	w.a.ShufflePartitionLeaders()
	w.a.client = producer(t, w.a.Cluster)
	var source, target []*kgo.Record
	for i := 300; i < 600; i++ {
		at := time.UnixMilli(1_700_000_000_000 + int64(i))
		source = append(source, &kgo.Record{Topic: "orders", Value: unique(nil, i), Timestamp: at})
		target = append(target, &kgo.Record{Topic: "a.orders", Value: unique(nil, i), Timestamp: at})
	}
	w.a.produce(t, append(source, syncRecord(t, 0, 300, 303), syncRecord(t, 0, 400, 403), syncRecord(t, 0, 500, 503))...)
	w.b.produce(t, target...)
	return w
}

func (w *testFlow) withEpoch(offset int64, epoch int32) planner.TranslationRequest {
	p := w.position("g", 0, offset)
	p.LeaderEpoch = &epoch
	return p
}

func TestACommitInATruncatedTailIsTranslatedWhereAConsumerResumes(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := afterElection(t)
		cases := []struct {
			planner.TranslationRequest
			resume int64
		}{
			{w.withEpoch(550, 0), 300},
			{w.withEpoch(900, 0), 300},
			{w.withEpoch(300, 0), 300},
			{w.withEpoch(250, 0), 250},
			{w.withEpoch(450, 1), 450},
			{w.withEpoch(450, 7), 0}, // an epoch that the log never had
			{w.position("g", 0, 550), 550},
		}
		var ps []planner.TranslationRequest
		for _, c := range cases {
			ps = append(ps, c.TranslationRequest)
		}
		whole, _, err := TranslateOffsets(t.Context(), w.clusters(), ps, Options{CompareRecords: true})
		if err != nil {
			t.Fatal(err)
		}
		var index SyncIndex
		unknown := func(planner.ClusterPartition) statefile.LogVersion { return statefile.LogVersion{} }
		index.ReadNewSyncs(t.Context(), w.a.read, syncsTopic)
		indexed, err := index.TranslateOffsets(t.Context(), w.clusters(), ps, RoundOptions{LogVersion: unknown})
		if err != nil {
			t.Fatal(err)
		}
		for i, c := range cases {
			for _, a := range []planner.TranslationResult{whole[i], indexed[i]} {
				want, isTruncated := c.resume+3, c.resume != c.Offset
				if a.RecordMatch.Offset != want || a.SyncBounds.Low > want || a.SyncBounds.Low < want-100 || a.EpochUnchecked {
					t.Errorf("case %d: want %d, got %+v, %+v", i, want, a.RecordMatch, a.SyncBounds)
				}
				if (a.ResumeAt != nil) != isTruncated || isTruncated && *a.ResumeAt != c.resume {
					t.Errorf("case %d: resume is %v, want %d", i, a.ResumeAt, c.resume)
				}
			}
			if ps[i].Offset != c.Offset {
				t.Errorf("case %d: the caller's position was changed to %d", i, ps[i].Offset)
			}
		}
	})
}

func TestEachEndedEpochIsQueriedOnce(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := afterElection(t)
		var requests atomic.Int32
		w.a.ControlKey(int16(kmsg.OffsetForLeaderEpoch), func(kmsg.Request) (kmsg.Response, error, bool) {
			requests.Add(1)
			return nil, nil, false
		})
		for want, epoch := range []int32{1, 0} {
			_, _, err := TranslateOffsets(t.Context(), w.clusters(), []planner.TranslationRequest{w.withEpoch(100, epoch), w.withEpoch(200, epoch)}, Options{})
			if got := int(requests.Swap(0)); err != nil || got != want {
				t.Errorf("epoch %d: %d requests, want %d; %v", epoch, got, want, err)
			}
		}
	})
}

func TestAnEpochThatCannotBeCheckedIsReported(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := afterElection(t)
		w.a.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetForLeaderEpoch}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		for name, clusters := range map[string][]Cluster{"denied": w.clusters(), "lost": {{Alias: "a", Client: wire.NewLostClient("a")}, {Alias: "b", Client: w.b.read}}} {
			as, _, err := TranslateOffsets(t.Context(), clusters, []planner.TranslationRequest{w.withEpoch(550, 0), w.position("g", 0, 550)}, Options{})
			if err != nil || !as[0].EpochUnchecked || as[0].ResumeAt != nil || as[1].EpochUnchecked {
				t.Errorf("%s: %+v, %v", name, as, err)
			}
		}
	})
}
