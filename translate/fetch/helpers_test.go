package fetch

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

const syncsTopic = "mm2-offset-syncs.b.internal"

// fake is one embedded cluster.
type fake struct {
	*kfake.Cluster
	client *kgo.Client
	read   *wire.Client
}

func start(t testing.TB, alias string, brokers int, opts ...kfake.Opt) *fake {
	t.Helper()
	k := fakekafka.Start(t, append([]kfake.Opt{kfake.NumBrokers(brokers), kfake.ClusterID(alias)}, opts...)...)
	f := &fake{Cluster: k, client: producer(t, k)}
	f.connect(t, alias, liveTimeout)
	return f
}

// A failing cluster is retried until its timeout, so it gets a shorter one.
const liveTimeout, failingTimeout = 20 * time.Second, time.Second

func (f *fake) connect(t testing.TB, alias string, timeout time.Duration) {
	t.Helper()
	var err error
	f.read, err = wire.NewClient(wire.Config{Bootstrap: f.ListenAddrs(), Timeout: timeout, Alias: alias, Dial: fakekafka.NetworkOf(t).DialContext})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.read.Close)
}

func producer(t testing.TB, k *kfake.Cluster, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	defaults := []kgo.Opt{
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerLinger(0),
		kgo.MaxBufferedRecords(1 << 20),
		kgo.ProducerBatchMaxBytes(16 << 10),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
	}
	return fakekafka.Client(t, k.ListenAddrs(), append(defaults, opts...)...)
}

func (f *fake) topic(t testing.TB, name string, partitions int32) {
	t.Helper()
	if err := f.CreateTopic(name, partitions, nil); err != nil {
		t.Fatal(err)
	}
}

func (f *fake) produce(t testing.TB, rs ...*kgo.Record) {
	t.Helper()
	var first error
	for _, r := range rs {
		f.client.Produce(context.Background(), r, func(_ *kgo.Record, err error) {
			if err != nil && first == nil {
				first = err
			}
		})
	}
	if err := f.client.Flush(context.Background()); err != nil || first != nil {
		t.Fatal(err, first)
	}
}

// testFlow is a flow a->b as MirrorMaker 2 leaves it, with the true offset mapping.
type testFlow struct {
	a, b       *fake
	partitions int32
	// truth is the exact target offset by partition and source offset, with one extra entry for the log end offset.
	truth [][]int64
}

// flowSpec describes the records of a testFlow.
type flowSpec struct {
	partitions      int32
	records         int     // per partition
	every           int     // records between offset syncs
	thin            float64 // fraction of source records missing on the target, as after filtering or source compaction
	payload         func(r *rand.Rand, i int) []byte
	twin            bool // interleave offset syncs of another setup
	noSyncs         bool
	hasOnlyReplicas bool // the target does not begin with other records
}

func unique(_ *rand.Rand, i int) []byte { return fmt.Appendf(nil, "payload-%d", i) }
func same(*rand.Rand, int) []byte       { return []byte("payload") }

func mirror(t testing.TB, seed uint64, s flowSpec, opts ...kfake.Opt) *testFlow {
	t.Helper()
	w := &testFlow{a: start(t, "a", 2, opts...), b: start(t, "b", 2, opts...), partitions: s.partitions}
	rnd := rand.New(rand.NewPCG(seed, 1))
	w.a.topic(t, "orders", s.partitions)
	w.b.topic(t, "a.orders", s.partitions)
	w.a.topic(t, syncsTopic, 1)
	if s.payload == nil {
		s.payload = unique
	}
	base := time.UnixMilli(1_700_000_000_000)
	var as, bs, syncs []*kgo.Record
	for p := range s.partitions {
		truth := make([]int64, 0, s.records+1)
		var down int64
		// Start with target-only records, so that source and target offsets differ. The requests ignore them.
		for n := int32(0); n < p+3 && !s.hasOnlyReplicas; n++ {
			bs = append(bs, &kgo.Record{Topic: "a.orders", Partition: p, Value: []byte("earlier"), Timestamp: base.Add(-time.Hour)})
			down++
		}
		for i := range s.records {
			truth = append(truth, down)
			at := base.Add(time.Duration(i) * time.Millisecond)
			k, v, h := fmt.Appendf(nil, "k%d", i%17), s.payload(rnd, i), []kgo.RecordHeader{{Key: "h", Value: []byte("x")}}
			as = append(as, &kgo.Record{Topic: "orders", Partition: p, Key: k, Value: v, Headers: h, Timestamp: at})
			if rnd.Float64() < s.thin {
				continue
			}
			bs = append(bs, &kgo.Record{Topic: "a.orders", Partition: p, Key: k, Value: v, Headers: h, Timestamp: at})
			if !s.noSyncs && i%s.every == 0 {
				syncs = append(syncs, syncRecord(t, p, int64(i), down))
				if s.twin {
					syncs = append(syncs, syncRecord(t, p, int64(i), down/2))
				}
			}
			down++
		}
		w.truth = append(w.truth, append(truth, down))
	}
	w.a.produce(t, as...)
	w.b.produce(t, bs...)
	w.a.produce(t, syncs...)
	return w
}

func encodeSync(t testing.TB, topic string, p int32, up, down int64) (key, value []byte) {
	t.Helper()
	k, v, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: topic, Partition: p, Upstream: up, Downstream: down})
	if err != nil {
		t.Fatal(err)
	}
	return k, v
}

func syncRecord(t testing.TB, p int32, up, down int64) *kgo.Record {
	t.Helper()
	k, v := encodeSync(t, "orders", p, up, down)
	return &kgo.Record{Topic: syncsTopic, Key: k, Value: v}
}

func (w *testFlow) clusters() []Cluster {
	return []Cluster{{Alias: "a", Client: w.a.read}, {Alias: "b", Client: w.b.read}}
}

func (w *testFlow) position(group string, p int32, offset int64) planner.TranslationRequest {
	tp := kafka.TopicPartition{Topic: "orders", Partition: p}
	return planner.TranslationRequest{
		PartitionPair: &planner.PartitionPair{
			From: planner.ClusterPartition{Cluster: "a", TopicPartition: tp},
			To:   planner.ClusterPartition{Cluster: "b", TopicPartition: kafka.TopicPartition{Topic: "a.orders", Partition: p}},
			Syncs: planner.OffsetSyncsRef{Topics: search.TopicFacts{IgnoresTargetOnly: true},
				Flow: "a->b", Cluster: "a", Topic: syncsTopic, SyncedPartition: tp},
		},
		Group:  group,
		Offset: offset,
	}
}

// positions returns n lookups of random offsets.
func (w *testFlow) positions(seed uint64, n int) []planner.TranslationRequest {
	rnd := rand.New(rand.NewPCG(seed, 2))
	var out []planner.TranslationRequest
	for i := range n {
		p := rnd.Int32N(w.partitions)
		out = append(out, w.position(fmt.Sprintf("g%d", i), p, rnd.Int64N(int64(len(w.truth[p])))))
	}
	return out
}

func (w *testFlow) want(p planner.TranslationRequest) int64 {
	return w.truth[p.From.Partition][p.Offset]
}
