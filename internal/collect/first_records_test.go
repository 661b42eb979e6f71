package collect

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestOnlyAFirstRecordNewerThanItsOffsetSyncIsStored(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := NewFlow(flowAB())
		syncedAt := time.Now().Add(-time.Hour)
		before, after := syncedAt.Add(-time.Minute), syncedAt.Add(time.Minute)
		var syncs []*kgo.Record
		for topic, producedAt := range map[string]time.Time{"kept": before, "recreated": after} {
			a.topic(topic, 1, &kgo.Record{Value: []byte("x"), Timestamp: producedAt})
			b.topic("a."+topic, 1, &kgo.Record{Value: []byte("x"), Timestamp: before})
			a.commit("billing", map[string]int64{topic: 0})
			sync := syncRecord(t, topic, 0, 0)
			sync.Timestamp = syncedAt
			syncs = append(syncs, sync)
		}
		a.topic(f.SyncsTopic, 1, syncs...)
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		want := []snapshot.FirstRecordTimes{{Topic: "recreated", OnSource: after.UnixMilli(), OnTarget: before.UnixMilli(), FirstAsNew: 1}}
		if got := s.Flows[0].LateFirstRecords; !slices.Equal(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
	})
}

// Retention has deleted offset 0. The producer of "ahead" dates its records ahead, so their replicas have the same timestamps.
func TestFirstRecordAboveOffsetZeroIsLookedUpOnTheTarget(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := NewFlow(flowAB())
		syncedAt := time.Now().Add(-time.Hour)
		before, after := syncedAt.Add(-time.Minute), syncedAt.Add(time.Minute)
		recordsAt := func(times ...time.Time) (records []*kgo.Record) {
			for _, at := range times {
				records = append(records, &kgo.Record{Value: []byte("x"), Timestamp: at})
			}
			return records
		}
		var syncs []*kgo.Record
		for topic, replicas := range map[string][]*kgo.Record{"ahead": recordsAt(before, after, after), "recreated": recordsAt(before, before, before)} {
			a.topic(topic, 1, recordsAt(before, after, after)...)
			b.topic("a."+topic, 1, replicas...)
			a.commit("billing", map[string]int64{topic: 1})
			if err := a.DeleteRecords(topic, 0, 1); err != nil {
				t.Fatal(err)
			}
			sync := syncRecord(t, topic, 2, 2)
			sync.Timestamp = syncedAt
			syncs = append(syncs, sync)
		}
		a.topic(f.SyncsTopic, 1, syncs...)
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		want := []snapshot.FirstRecordTimes{
			{Topic: "ahead", OnSource: after.UnixMilli(), OnTarget: before.UnixMilli(), Offset: 1, FirstAsNew: 1},
			{Topic: "recreated", OnSource: after.UnixMilli(), OnTarget: before.UnixMilli(), Offset: 1, FirstAsNew: 3},
		}
		if got := s.Flows[0].LateFirstRecords; !slices.Equal(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
	})
}
