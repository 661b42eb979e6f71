package collect

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const statusTopic, configsTopic, storageTopic = "mm2-status.a.internal", "mm2-configs.a.internal", "mm2-offsets.a.internal"

// estate is a flow whose internal topics a test writes to, between snapshots with and without a cache.
type estate struct {
	*testing.T
	a, b      *fake
	request   Request
	cache     InternalTopics
	summaries Summaries
	now       time.Time
	// How often a Fetch asked for offset 0 of the checkpoints topic, the offset-syncs topic or __consumer_offsets.
	checkpointReads, syncReads, commitReads atomic.Int64
	denyFetch                               atomic.Bool
}

func newEstate(t *testing.T) *estate {
	e := &estate{T: t, a: start(t, "a").login(), b: start(t, "b").login(), now: time.Now()}
	f := mirror(e.a, e.b, flowAB(), "a.orders")
	for _, topic := range []string{statusTopic, configsTopic, storageTopic, offsetsTopic} {
		e.b.topic(topic, 2)
	}
	for _, k := range []*fake{e.a, e.b} {
		k.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
			k.KeepControl()
			return e.onFetch(r.(*kmsg.FetchRequest))
		})
	}
	e.request = Request{Clusters: []Cluster{e.a.open("a", "", nil), e.b.open("b", "", nil)}, Flows: []snapshot.Flow{f},
		Now: func() time.Time { return e.now }}
	e.cache = NewInternalTopics(e.request.Now)
	return e
}

func (e *estate) onFetch(r *kmsg.FetchRequest) (kmsg.Response, error, bool) {
	topic, f := r.Topics[0], &e.request.Flows[0]
	isOneBatch := topic.Partitions[0].PartitionMaxBytes == 1
	switch isFromStart := topic.Partitions[0].FetchOffset == 0 && !isOneBatch; {
	case e.denyFetch.Load():
		response := r.ResponseKind().(*kmsg.FetchResponse)
		response.Topics = []kmsg.FetchResponseTopic{{Topic: topic.Topic}}
		for _, p := range topic.Partitions {
			response.Topics[0].Partitions = append(response.Topics[0].Partitions,
				kmsg.FetchResponseTopicPartition{Partition: p.Partition, ErrorCode: kerr.TopicAuthorizationFailed.Code})
		}
		return response, nil, true
	case isFromStart && topic.Topic == f.CheckpointsTopic:
		e.checkpointReads.Add(1)
	case isFromStart && topic.Topic == f.SyncsTopic:
		e.syncReads.Add(1)
	case isFromStart && topic.Topic == offsetsTopic:
		e.commitReads.Add(1)
	}
	return nil, nil, false
}

func (e *estate) write(on *fake, topic string, partition int32, r *kgo.Record) {
	e.now = e.now.Add(time.Second)
	r.Topic, r.Partition, r.Timestamp = topic, partition, e.now
	fakekafka.Produce(e, on.client, r)
}

// writeCommit writes a commit to the target's __consumer_offsets, which kfake does not do. A negative offset writes a tombstone.
func (e *estate) writeCommit(group, topic string, offset int64) {
	r := &kgo.Record{Key: (&kmsg.OffsetCommitKey{Version: 1, Group: group, Topic: topic}).AppendTo(nil)}
	if offset >= 0 {
		r.Value = (&kmsg.OffsetCommitValue{Version: 3, Offset: offset, CommitTimestamp: e.now.UnixMilli()}).AppendTo(nil)
	}
	e.write(e.b, offsetsTopic, kafka.ConsumerOffsetsPartitionFor(group, 2), r)
}

func (e *estate) take(cache InternalTopics, summaries *Summaries) *snapshot.Snapshot {
	r := e.request
	r.InternalTopics, r.Summaries = cache, summaries
	s := TakeSnapshot(e.Context(), r)
	slices.SortFunc(s.FailedReads, func(a, b snapshot.UnknownReason) int { return strings.Compare(a.String(), b.String()) })
	return s
}

// takeBoth returns a snapshot taken with the cache, after comparing it with one taken without.
func (e *estate) takeBoth(step any) *snapshot.Snapshot {
	e.Helper()
	cached := e.take(e.cache, &e.summaries)
	want := asJSON(e.take(InternalTopics{}, nil))
	for _, got := range []string{asJSON(cached), asJSON(e.take(e.cache, nil))} {
		for i := range min(len(got), len(want)) {
			if got[i] != want[i] {
				e.Fatalf("step %v: with the cache\n%.600s\nwithout\n%.600s", step, got[max(0, i-300):], want[max(0, i-300):])
			}
		}
	}
	return cached
}

func asJSON(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}

func TestCachedSnapshotEqualsFullRead(t *testing.T) {
	t.Parallel()
	for seed := range int64(pace.Size(2, 8)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				e, random := newEstate(t), rand.New(rand.NewSource(seed))
				f := &e.request.Flows[0]
				syncs := []int64{6}
				taken := map[*snapshot.Snapshot]string{}
				for round := range 40 {
					for range random.Intn(25) {
						group, newest := fmt.Sprint("group-", random.Intn(2+round/10)), syncs[len(syncs)-1]
						switch n := random.Intn(100); {
						case n < 35:
							syncs = append(syncs, newest+1+int64(random.Intn(101)))
							e.write(e.a, f.SyncsTopic, 0, syncRecord(t, "orders", syncs[len(syncs)-1], syncs[len(syncs)-1]))
						case n < 70:
							at, past := syncs[max(0, len(syncs)-1-random.Intn(4))], int64(random.Intn(5))
							down := at + min(past, 1)
							if seed%2 == 1 && round < 20 {
								down = at + past // extrapolated, until an upgrade
							}
							e.write(e.b, f.CheckpointsTopic, 0, checkpointRecord(t, group, "a.orders", at+past, down))
						case n < 80:
							offset := syncs[random.Intn(len(syncs))]
							e.b.commit(group, map[string]int64{"a.orders": offset})
							e.writeCommit(group, "a.orders", offset)
						case n < 83:
							e.writeCommit(group, "a.gone", int64(random.Intn(2)-1))
						case n < 92:
							key := fmt.Sprintf(`["MirrorSourceConnector",{"cluster":"a","partition":%d,"topic":"orders"}]`, n%2)
							values := [][]byte{fmt.Appendf(nil, `{"offset":%d}`, newest), nil, []byte("{")}
							e.write(e.b, storageTopic, int32(n%2), &kgo.Record{Key: []byte(key), Value: values[random.Intn(3)]})
						case n < 94:
							key := "status-task-" + connectorClasses[n%2] + "-0"
							e.write(e.b, statusTopic, int32(n%2), &kgo.Record{Key: []byte(key), Value: []byte(`{"state":"RUNNING"}`)})
						case n < 95:
							e.write(e.b, configsTopic, 0, stored("connector-MirrorSourceConnector", map[string]string{"offset.lag.max": fmt.Sprint(round)}))
						case n < 98:
							e.write(e.b, f.CheckpointsTopic, 0, &kgo.Record{Key: []byte("?")})
						default:
							on, topic := e.b, f.CheckpointsTopic
							if n == 99 {
								on, topic = e.a, f.SyncsTopic
							}
							if err := on.DeleteRecords(topic, 0, min(int64(round), on.PartitionInfo(topic, 0).HighWatermark)); err != nil {
								t.Fatal(err)
							}
						}
					}
					s := e.takeBoth(round)
					taken[s] = asJSON(s)
				}
				for s, was := range taken {
					if asJSON(s) != was {
						t.Fatal("a later snapshot changed an earlier one")
					}
				}
			})
		})
	}
}

func TestCacheReadsFromTheStartOnlyWhenItMust(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		e := newEstate(t)
		f := &e.request.Flows[0]
		e.take(e.cache, &e.summaries)
		expect := func(step string, checkpoints, syncs int64) {
			t.Helper()
			e.checkpointReads.Store(0)
			e.syncReads.Store(0)
			e.takeBoth(step) // its full read counts once
			if c, s := e.checkpointReads.Load()-1, e.syncReads.Load()-1; c != checkpoints || s != syncs {
				t.Errorf("%s: %d full reads of the checkpoints and %d of the syncs, want %d and %d", step, c, s, checkpoints, syncs)
			}
		}
		expect("idle", 0, 0)
		for i := range int64(60) {
			at := 100 * (i + 1)
			e.write(e.a, f.SyncsTopic, 0, syncRecord(t, "orders", at, at))
			e.write(e.b, f.CheckpointsTopic, 0, checkpointRecord(t, "billing", "a.orders", at+5, at+1))
			if i%10 == 0 {
				expect("traffic", 0, 0)
			}
		}
		e.b.commit("billing", map[string]int64{"a.orders": 5901})
		expect("group offset sync", 0, 0)
		e.b.commit("billing", map[string]int64{"a.orders": 1001})
		expect("a rewind on the target", 0, 0)
		e.write(e.b, f.CheckpointsTopic, 0, checkpointRecord(t, "audit", "a.orders", 301, 301))
		expect("a checkpoint from a sync that was not retained", 0, 0)
		expect("idle", 0, 0)

		e.write(e.b, statusTopic, 0, &kgo.Record{Key: []byte("status-task-MirrorCheckpointConnector-0"), Value: []byte(`{"state":"RUNNING"}`)})
		expect("a restart", 0, 0)
		e.a.ShufflePartitionLeaders()
		// kfake knows where an epoch ends only once the next one has a record
		e.write(e.a, f.SyncsTopic, 0, syncRecord(t, "orders", 6100, 6100))
		expect("a new leader epoch", 0, 0)

		if err := e.b.DeleteTopic(f.CheckpointsTopic); err != nil {
			t.Fatal(err)
		}
		e.b.login().topic(f.CheckpointsTopic, 1)
		for range 70 {
			e.write(e.b, f.CheckpointsTopic, 0, checkpointRecord(t, "other", "a.orders", 6005, 6001))
		}
		expect("a recreated topic that is longer", 1, 0)

		e.denyFetch.Store(true)
		if got := e.take(e.cache, &e.summaries).Flows[0]; !got.CheckpointSummary.Unknown() || !got.Syncs.Unknown() || !got.Tasks.Unknown() {
			t.Errorf("failed reads: %s", asJSON(got))
		}
		e.denyFetch.Store(false)
		expect("after failed reads", 0, 0)

		e.now = e.now.Add(48 * time.Hour)
		expect("two days later", 0, 0)
	})
}

func TestLeadHistoryAgreesWithAllCheckpoints(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	for range 20 {
		offsets, target := []int64{0}, int64(random.Intn(50))
		h := newAheadHistory(0, 1)
		for i := 1; i < 80; i++ {
			next := offsets[i-1] + int64(random.Intn(4))
			if random.Intn(30) == 0 {
				next = random.Int63n(next + 1)
			}
			offsets = append(offsets, next)
			h.add(next, int64(i+1), target)
			for asked := int64(-1); asked < next+2; asked++ {
				var c snapshot.Checkpoint
				for n, down := range offsets[1:] {
					c.Time = int64(n + 1)
					c.AheadOfTargetSince, c.Downstream = aheadOfTargetSince(&c, down, asked), down
				}
				if got, isKnown := h.aheadSince(asked); isKnown && got != c.AheadOfTargetSince || !isKnown && (asked == target || asked == -1) {
					t.Fatalf("target offset %d, checkpoints %v: %d, %v; want %d", asked, offsets, got, isKnown, c.AheadOfTargetSince)
				}
			}
		}
	}
}
