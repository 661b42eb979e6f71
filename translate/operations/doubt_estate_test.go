package operations_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

const (
	syncsTopic       = "mm2-offset-syncs.b.internal"
	checkpointsTopic = "a.checkpoints.internal"
)

// estate is a flow for records from a to b, in which the test does MirrorMaker 2's work. Each topic has one partition.
type estate struct {
	t              *testing.T
	source         *kfake.Cluster
	onSource       *kgo.Client
	onTarget       *kgo.Client
	configuration  string
	session        *session.Session
	ends           map[string]*formatters.OffsetSyncRecord // of both logs, by source topic
	recordBytes    int
	recordAge      time.Duration
	elapsed        time.Duration
	fetchesOfUsers atomic.Int64
	lowestFetched  atomic.Int64 // offset, of those fetches
	deniesRead     atomic.Bool
}

func newEstate(t *testing.T, settings string) *estate {
	source := fakekafka.Start(t, kfake.ClusterID("a"), kfake.NumBrokers(1), kfake.SeedTopics(1, syncsTopic))
	target := fakekafka.Start(t, kfake.ClusterID("b"), kfake.NumBrokers(1), kfake.SeedTopics(1, checkpointsTopic))
	e := &estate{t: t, source: source, ends: map[string]*formatters.OffsetSyncRecord{}, recordBytes: 26}
	e.onSource = fakekafka.Client(t, source.ListenAddrs(), kgo.ProducerBatchMaxBytes(16<<10))
	e.onTarget = fakekafka.Client(t, target.ListenAddrs())
	e.configuration = fmt.Sprintf("clusters = a, b\na.bootstrap.servers = %s\nb.bootstrap.servers = %s\na->b.enabled = true\n"+
		"emit.checkpoints.enabled = false\nsync.group.offsets.enabled = false\n%s", source.ListenAddrs()[0], target.ListenAddrs()[0], settings)
	source.ControlKey(int16(kmsg.Fetch), e.watchFetch)
	return e
}

func (e *estate) watchFetch(r kmsg.Request) (kmsg.Response, error, bool) {
	e.source.KeepControl()
	request := r.(*kmsg.FetchRequest)
	if request.Topics[0].Topic == syncsTopic {
		return nil, nil, false
	}
	response := request.ResponseKind().(*kmsg.FetchResponse)
	for _, topic := range request.Topics {
		if offset := topic.Partitions[0].FetchOffset; e.fetchesOfUsers.Add(1) == 1 || offset < e.lowestFetched.Load() {
			e.lowestFetched.Store(offset)
		}
		denied := kmsg.FetchResponseTopicPartition{ErrorCode: int16(kafka.TopicAuthorizationFailed)}
		response.Topics = append(response.Topics, kmsg.FetchResponseTopic{Topic: topic.Topic, Partitions: []kmsg.FetchResponseTopicPartition{denied}})
	}
	if e.deniesRead.Load() {
		return response, nil, true
	}
	return nil, nil, false
}

// create gives both topics the settings, each of the form KEY=VALUE.
func (e *estate) create(topic string, settings ...string) {
	config := map[string]*string{}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		config[key] = &value
	}
	must(kadm.NewClient(e.onSource).CreateTopic(e.t.Context(), 1, 1, config, topic))
	must(kadm.NewClient(e.onTarget).CreateTopic(e.t.Context(), 1, 1, config, "a."+topic))
	e.ends[topic] = &formatters.OffsetSyncRecord{Topic: topic}
}

func (e *estate) records(topic string, n int) (records []*kgo.Record) {
	for range n {
		value := make([]byte, e.recordBytes)
		rand.Read(value) // so that compression leaves their size
		records = append(records, &kgo.Record{Topic: topic, Key: value[:8], Value: value, Timestamp: time.Now().Add(-e.recordAge)})
	}
	return records
}

// drop produces records that never reach the target.
func (e *estate) drop(topic string, n int) { e.produce(topic, e.records(topic, n)) }

func (e *estate) produce(topic string, records []*kgo.Record) {
	fakekafka.Produce(e.t, e.onSource, records...)
	e.ends[topic].Upstream += int64(len(records))
}

// replicate produces records to both clusters, with an offset sync for the first and the last.
func (e *estate) replicate(topic string, n int) {
	records := e.records(topic, n)
	e.arrive(topic, records)
	e.produce(topic, records)
}

// replicateWithoutSyncs is replicate, after compaction has removed the offset syncs.
func (e *estate) replicateWithoutSyncs(topic string, n int) {
	records := e.records(topic, n)
	e.arriveWithoutSyncs(topic, records)
	e.produce(topic, records)
}

func (e *estate) arrive(topic string, records []*kgo.Record) {
	n := len(records)
	first := *e.ends[topic]
	last := formatters.OffsetSyncRecord{Topic: topic, Upstream: first.Upstream + int64(n-1), Downstream: first.Downstream + int64(n-1)}
	e.arriveWithoutSyncs(topic, records)
	for _, sync := range []formatters.OffsetSyncRecord{first, last} {
		key, value, _ := formatters.EncodeOffsetSync(sync)
		fakekafka.Produce(e.t, e.onSource, &kgo.Record{Topic: syncsTopic, Key: key, Value: value})
	}
}

func (e *estate) arriveWithoutSyncs(topic string, records []*kgo.Record) {
	replicaOf := func(r *kgo.Record) *kgo.Record {
		return &kgo.Record{Topic: "a." + topic, Key: r.Key, Value: r.Value, Timestamp: r.Timestamp}
	}
	fakekafka.Produce(e.t, e.onTarget, lists.Map(records, replicaOf)...)
	e.ends[topic].Downstream += int64(len(records))
}

// syncGroup commits an offset on the source, and its checkpoint on the target.
func (e *estate) syncGroup(group, topic string, onSource, onTarget int64) {
	fakekafka.Commit(e.t, kadm.NewClient(e.onSource), group, fakekafka.Offset(topic, 0, onSource))
	key, value, _ := formatters.EncodeCheckpoint(formatters.CheckpointRecord{Group: group, Topic: "a." + topic, Upstream: onSource, Downstream: onTarget})
	fakekafka.Produce(e.t, e.onTarget, &kgo.Record{Topic: checkpointsTopic, Key: key, Value: value})
	fakekafka.Commit(e.t, kadm.NewClient(e.onTarget), group, fakekafka.Offset("a."+topic, 0, onTarget))
}

// startLocalLogAt makes the source say that the records below an offset are only in tiered storage.
func (e *estate) startLocalLogAt(offset int64) {
	e.source.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		e.source.KeepControl()
		request := r.(*kmsg.ListOffsetsRequest)
		if request.Topics[0].Partitions[0].Timestamp != wire.EarliestLocalTimestamp {
			return nil, nil, false
		}
		response := request.ResponseKind().(*kmsg.ListOffsetsResponse)
		first := []kmsg.ListOffsetsResponseTopicPartition{{Offset: offset}}
		response.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: request.Topics[0].Topic, Partitions: first}}
		return response, nil, true
	})
}

// transact produces one transaction, whose records arrive if isReplicated is set.
func (e *estate) transact(topic string, n int, end kgo.TransactionEndTry, isReplicated bool) {
	records := e.records(topic, n)
	if isReplicated {
		e.arrive(topic, records)
	}
	producer := fakekafka.Client(e.t, e.source.ListenAddrs(), kgo.TransactionalID(rand.Text()))
	must(0, producer.BeginTransaction())
	fakekafka.Produce(e.t, producer, records...)
	must(0, producer.EndTransaction(e.t.Context(), end))
	e.ends[topic].Upstream += int64(n + 1)
}

func (e *estate) deleteBefore(on *kgo.Client, topic string, offset int64) {
	offsets := kadm.Offsets{}
	offsets.AddOffset(topic, 0, offset, -1)
	must(kadm.NewClient(on).DeleteRecords(e.t.Context(), offsets))
}

func (e *estate) snapshot(reader *operations.DoubtReader) *snapshot.Snapshot {
	if e.session == nil {
		path := filepath.Join(e.t.TempDir(), "mm2.properties")
		must(0, os.WriteFile(path, []byte(e.configuration), 0o600))
		e.session = must(session.Open(e.t.Context(), session.Config{Options: input.Options{Files: []string{path}, MM2Version: "4.1.1"}, Timeout: time.Minute}))
		e.session.Request.AllReplicatedTopics = true
		e.t.Cleanup(e.session.Close)
	}
	snap := must(e.session.TakeSnapshot(e.t.Context()))
	snap.TakenAt += e.elapsed.Milliseconds()
	reader.CountGaps(e.t.Context(), e.session, snap)
	report, _ := engine.Run(snap, engine.Options{})
	must(0, reader.CompareOffsets(e.t.Context(), e.session, snap, report.Doubts))
	return snap
}

// findingsOnRecords returns the severity and slug of each finding about missing or aborted records.
func findingsOnRecords(snap *snapshot.Snapshot) string {
	report, _ := engine.Run(snap, engine.Options{})
	var found []string
	for _, f := range report.Findings {
		isOnRecords := f.Code == codes.RecordsDropped || f.Code == codes.AbortedRecordsReplicated || f.Code == codes.TargetKeepsLess
		if isOnRecords && f.Severity > finding.Info {
			found = append(found, fmt.Sprint(f.Severity, " ", f.Slug))
		}
	}
	return strings.Join(found, ", ")
}

// oneRun, service and forbidden return the readers of diagnose, of watch and of --records=false.
func oneRun() *operations.DoubtReader {
	return &operations.DoubtReader{Comparer: &operations.RecordComparer{}}
}

func service() *operations.DoubtReader {
	return &operations.DoubtReader{Comparer: &operations.RecordComparer{IsRepeated: true}}
}

func forbidden() *operations.DoubtReader {
	return &operations.DoubtReader{Comparer: &operations.RecordComparer{}, IsForbidden: true}
}
