package topiccache

import (
	"fmt"
	"math/rand"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/meter"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

const (
	topicName = "a.checkpoints.internal"
	// recordBytes is so large that the bytes sent tell how many records were fetched.
	recordBytes = 8 << 10
)

type testLog struct {
	*testing.T
	broker   *kfake.Cluster
	meter    meter.Meter
	producer *kgo.Client
	client   *wire.Client
	cache    *Cache
	now      time.Time
	written  int
	// editMetadata makes the broker look like another.
	editMetadata func(*Topic)
	lastRead     Logs
}

func (l *testLog) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func newTestLog(t *testing.T) *testLog {
	t.Parallel()
	l := &testLog{T: t, editMetadata: func(*Topic) {}}
	l.broker = fakekafka.Start(l, kfake.ListenFn(l.meter.Listen))
	var err error
	l.client, err = wire.NewClient(wire.Config{Bootstrap: l.broker.ListenAddrs()})
	l.must(err)
	t.Cleanup(l.client.Close)
	l.cache = New(func() time.Time { return l.now })
	l.create()
	return l
}

func (l *testLog) create() {
	l.must(l.broker.CreateTopic(topicName, 1, map[string]string{"cleanup.policy": "compact"}))
	options := []kgo.Opt{
		kgo.DefaultProduceTopic(topicName),
		kgo.ProducerLinger(0),
		kgo.DisableIdempotentWrite(),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
	}
	l.producer = fakekafka.Client(l, l.broker.ListenAddrs(), options...)
}

func (l *testLog) recreate(records int) {
	l.must(l.broker.DeleteTopic(topicName))
	l.create()
	l.write(records)
}

func (l *testLog) produce(r *kgo.Record) {
	r.Headers = []kgo.RecordHeader{{Value: make([]byte, recordBytes)}}
	fakekafka.Produce(l, l.producer, r)
}

// write produces records with five keys, each in its own batch.
func (l *testLog) write(records int) {
	for range records {
		l.written++
		l.produce(kgo.KeyStringRecord(fmt.Sprint(l.written%5), fmt.Sprintf("%16d", l.written)))
	}
}

func (l *testLog) topic() Topic {
	t, err := FirstPartitionOf(l.Context(), l.client, topicName)
	l.must(err)
	l.editMetadata(&t)
	return t
}

// read compares the cache's records with the broker's.
func (l *testLog) read(step string, from int64) (fetched int64, hasOnlyGrown bool) {
	l.Helper()
	var got, want []string
	_, err := fetch(l.Context(), l.topic(), Offsets{0: from}, func(r *kafka.Record) { want = append(want, describe(r)) })
	l.must(err)
	l.meter.Take()
	logs, err := l.cache.Read(l.Context(), l.topic(), Offsets{0: from}, func(r *kafka.Record) { got = append(got, describe(r)) })
	l.must(err)
	if !slices.Equal(got, want) {
		l.Fatalf("%s: got %d records %.12q, want %d records %.12q", step, len(got), got, len(want), want)
	}
	hasOnlyGrown, l.lastRead = logs.Continue(l.lastRead), logs
	return l.meter.Take() / recordBytes, hasOnlyGrown
}

const grown, changed = true, false

func (l *testLog) expect(step string, maxFetched int64, wantGrown bool) {
	l.Helper()
	if fetched, hasOnlyGrown := l.read(step, 0); fetched > maxFetched || hasOnlyGrown != wantGrown {
		l.Errorf("%s: %d records fetched, only grown: %v; want %d, %v", step, fetched, hasOnlyGrown, maxFetched, wantGrown)
	}
}

func TestRecordsAreFetchedOnce(t *testing.T) {
	l := newTestLog(t)
	l.produce(kgo.KeyStringRecord("an idle key", "survives compaction"))
	l.write(29)
	l.expect("first", 30, changed)
	l.expect("idle", 0, grown)
	l.write(3)
	l.expect("new records", 3, grown)
	l.broker.ShufflePartitionLeaders()
	l.write(1) // kfake knows where an epoch ends only once the next one has a record
	l.expect("a new leader", 1, grown)
	l.now = l.now.Add(48 * time.Hour)
	l.expect("not compacted", 1, grown)
	l.expect("idle", 0, grown)
	l.broker.Compact()
	l.now = l.now.Add(compactionCheckInterval)
	l.expect("compacted", 8, changed)
	l.must(l.broker.DeleteRecords(topicName, 0, 30))
	l.expect("retention", 0, changed)
	l.recreate(40)
	l.expect("recreated", 40, changed)
}

func TestRemovedTombstoneIsNoticed(t *testing.T) {
	l := newTestLog(t)
	l.write(1)
	l.produce(&kgo.Record{Key: []byte("gone"), Timestamp: time.Now().Add(-48 * time.Hour)})
	l.write(2)
	l.expect("first", 4, changed)
	l.broker.Compact()
	l.now = l.now.Add(compactionCheckInterval)
	l.expect("compacted", 4, changed)
}

func TestTruncatedLogThatHasGrownAgain(t *testing.T) {
	l := newTestLog(t)
	l.editMetadata = func(t *Topic) { t.ID = "unchanged" }
	l.write(10)
	l.expect("first", 10, changed)
	l.recreate(12)
	l.broker.ShufflePartitionLeaders()
	l.broker.ControlKey(int16(kmsg.OffsetForLeaderEpoch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		response := r.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
		ends := []kmsg.OffsetForLeaderEpochResponseTopicPartition{{EndOffset: 9}}
		response.Topics = []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: topicName, Partitions: ends}}
		return response, nil, true
	})
	l.expect("truncated", 12, changed)
}

func TestReplicaThatHasDeletedLess(t *testing.T) {
	l := newTestLog(t)
	l.editMetadata = func(t *Topic) { t.ID = "unchanged" }
	l.write(10)
	l.expect("first", 10, changed)
	l.must(l.broker.DeleteRecords(topicName, 0, 5))
	l.expect("retention", 0, changed)
	l.recreate(10)
	l.expect("a lower log start", 10, changed)
	l.expect("idle", 0, grown)
}

func TestBrokerWithoutTopicIDs(t *testing.T) {
	l := newTestLog(t)
	l.editMetadata = func(t *Topic) { t.ID = "" }
	l.write(10)
	l.expect("first", 10, changed)
	l.expect("idle", 1, grown)
	l.recreate(12)
	l.expect("recreated, and longer", 13, changed)
	l.recreate(11)
	l.expect("recreated, and shorter", 11, changed)
}

func TestConcurrentReadersShareTheFetches(t *testing.T) {
	l := newTestLog(t)
	l.write(30)
	topic := l.topic()
	l.meter.Take()
	var readers sync.WaitGroup
	for range 4 {
		readers.Go(func() {
			records := 0
			if _, err := l.cache.Read(t.Context(), topic, nil, func(*kafka.Record) { records++ }); err != nil || records != 30 {
				t.Errorf("%d records, %v", records, err)
			}
		})
	}
	readers.Wait()
	if fetched := l.meter.Take() / recordBytes; fetched != 30 {
		t.Errorf("%d records fetched", fetched)
	}
}

func TestAnyReadEqualsAFreshOne(t *testing.T) {
	for _, maxBytes := range []int{400, 4000, maxTopicBytes} {
		t.Run(fmt.Sprint(maxBytes), func(t *testing.T) {
			l, random := newTestLog(t), rand.New(rand.NewSource(int64(maxBytes)))
			l.cache.maxTopicBytes = maxBytes
			for step := range 100 {
				l.write(random.Intn(6))
				log := l.broker.PartitionInfo(topicName, 0)
				switch random.Intn(30) {
				case 0:
					l.recreate(random.Intn(40))
				case 1:
					l.must(l.broker.DeleteRecords(topicName, 0, (log.LogStartOffset+log.HighWatermark)/2))
				case 2:
					l.broker.ShufflePartitionLeaders()
				}
				l.read(fmt.Sprint(step), random.Int63n(log.HighWatermark+3))
				size := 0
				for _, c := range l.cache.topic(l.topic()).partitions[0].records.closed {
					size += len(c.data)
				}
				if size > maxBytes {
					t.Fatalf("the cache holds %d bytes", size)
				}
			}
		})
	}
}

func TestFindNewestCountsRecordsAndNotOffsets(t *testing.T) {
	l := newTestLog(t)
	l.write(200)
	if from, err := l.cache.FindNewest(t.Context(), l.topic(), 20); err != nil || from[0] != 180 {
		t.Errorf("before compaction: %v, %v", from, err)
	}
	l.broker.Compact()
	l.now = l.now.Add(compactionCheckInterval)
	if from, err := l.cache.FindNewest(t.Context(), l.topic(), 20); err != nil || len(from) > 0 {
		t.Errorf("after compaction: %v, %v", from, err)
	}
}
