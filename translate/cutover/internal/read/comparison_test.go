package read

import (
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestRecordsBeforeAFailbackHaveNotExpired(t *testing.T) {
	withTenRecords := func() *Cluster {
		k, c := startCluster(t)
		producer := fakekafka.Client(t, k.ListenAddrs(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		defer producer.Close()
		var records []*kgo.Record
		for i := range int64(10) {
			records = append(records, &kgo.Record{Topic: "orders", Value: []byte{byte(i)}, Timestamp: time.Unix(4e9+i, 0)})
		}
		fakekafka.Produce(t, producer, records...)
		return c
	}
	from, to := withTenRecords(), withTenRecords()
	back := []history.TopicMove{{Topic: "orders", TargetTopic: "orders", SourceEnds: []int64{10}, TargetEnds: []int64{10}}}
	for name, c := range map[string]struct {
		endsWhenLeft   []int64
		isInconclusive bool
	}{
		"after a failover":      {nil, false},
		"after a cutover":       {[]int64{6}, false},
		"with two late records": {[]int64{4}, true},
	} {
		previous := []history.TopicMove{{Topic: "orders", TargetTopic: "orders", SourceEnds: c.endsWhenLeft, TargetEnds: []int64{6}}}
		got := ComparePausedLogs(t.Context(), from, to, back, previous)
		maps.DeleteFunc(got.Counts, func(_ compare.RecordStatus, n int64) bool { return n == 0 })
		if !maps.Equal(got.Counts, compare.RecordCounts{compare.Same: 4}) || (got.Verdict == compare.VerdictUnknown) != c.isInconclusive {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
