package collect

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestAuthorizedOperationsOfMM2Credentials(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		const syncs = "mm2-offset-syncs.b.internal"
		a := secured(t, "a", allow(aclTopic, "*", opDescribe), allow(aclTopic, syncs, opRead),
			allow(aclGroup, "*", opDescribe))
		b := start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		for _, isMM2 := range []bool{false, true} {
			source := a.open("a", "doctor", nil)
			source.Principal, source.UsesMM2Credentials = "User:doctor", isMM2
			c := clusterOf(t, run(t, []snapshot.Flow{f}, source, b.open("b", "", nil)), "a")
			orders, offsetSyncs := topicOf(c, "orders"), topicOf(c, syncs)
			if orders.IsReadDenied != isMM2 || offsetSyncs.IsReadDenied || offsetSyncs.IsWriteDenied != isMM2 {
				t.Errorf("with MirrorMaker 2's credentials %v: %+v, %+v", isMM2, orders, offsetSyncs)
			}
		}
	})
}

func TestQuotasAreReadOnlyDuringLag(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a := start(t, "a").login()
		_, err := a.admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{{
			Entity: kadm.ClientQuotaEntity{{Type: "user", Name: new("mm2")}, {Type: "client-id"}},
			Ops:    []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: 1024}},
		}})
		if err != nil {
			t.Fatal(err)
		}
		quota := snapshot.ClientQuota{Principal: "User:mm2", IsDefaultClientID: true, ConsumerByteRate: 1024}
		for lagMs, want := range map[int64][]snapshot.ClientQuota{1000: nil, 60_000: {quota}} {
			cl := newCluster(a.open("a", "", nil))
			if err := cl.Client.Connect(t.Context()); err != nil {
				t.Fatal(err)
			}
			flows := []snapshot.Flow{{Source: "a", Target: "b", FirstUnreplicated: []snapshot.RecordTime{{Time: 0}}}}
			(&collector{clusters: []*cluster{cl}}).readQuotas(t.Context(), flows, [][]backlog{nil}, lagMs)
			if got := cl.out.Quotas; !slices.Equal(got.OrZero(), want) || got.IsZero() != (want == nil) {
				t.Errorf("lag of %d ms: %+v, %v", lagMs, got.OrZero(), got.Reason())
			}
		}
	})
}

func TestRecentEndsShowWhetherProducersGoOn(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a := start(t, "a").login()
		now := time.Now()
		dated := func(secondsAgo ...int) (records []*kgo.Record) {
			for _, s := range secondsAgo {
				records = append(records, &kgo.Record{Value: []byte("v"), Timestamp: now.Add(-time.Duration(s) * time.Second)})
			}
			return records
		}
		a.topic("busy", 1, dated(90, 60, 20, 1)...)
		a.topic("burst", 1, dated(90, 89, 88)...)
		a.topic("young", 1, dated(5, 1)...)
		cl := newCluster(a.open("a", "", nil))
		if err := cl.Client.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		log := &snapshot.Topic{Partitions: []snapshot.Partition{{End: snapshot.KnownFact[int64](3)}}}
		cl.topics = map[string]*snapshot.Topic{"burst": log, "busy": log, "young": log}
		nowMs := now.UnixMilli()
		oldest := []snapshot.RecordTime{{Topic: "burst", Time: nowMs - 90_000}, {Topic: "busy", Time: nowMs - 90_000}, {Topic: "young", Time: nowMs - 5000}}
		got := (&collector{byAlias: map[string]*cluster{"a": cl}}).readRecentEnds(t.Context(), &snapshot.Flow{Source: "a"}, oldest, nowMs)
		want := []snapshot.RecordTime{{Topic: "burst", Offset: 3, Time: nowMs - 30_000}, {Topic: "busy", Offset: 2, Time: nowMs - 30_000}}
		if !slices.Equal(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
	})
}
