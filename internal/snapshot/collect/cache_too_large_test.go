package collect

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// The reader has a limit of three records, in place of maxWorkerRecords.
func TestTooLargeTopicIsNotReadAgainUntilItMayHaveShrunk(t *testing.T) {
	e := newEstate(t)
	write := func(n int) {
		for _, r := range payloads(n) {
			e.write(e.b, statusTopic, 0, r)
		}
	}
	var added int
	cl := &cluster{Cluster: e.request.Clusters[1]}
	reader := topicReader[*int]{key: cacheKey{"a->b", "status"}, cluster: cl, topic: statusTopic, partitions: []int32{0},
		create: func() *int { return new(0) },
		add: func(records *int, _ *kafka.Record) error {
			added++
			if *records++; *records > 3 {
				return errTooManyRecords
			}
			return nil
		}}
	expect := func(step string, wantAdded int, wantErr error) {
		t.Helper()
		cl.topics = map[string]*snapshot.Topic{statusTopic: topicOf(clusterOf(t, e.take(nil), "b"), statusTopic)}
		added = 0
		e.cache.beginSnapshot(e.now)
		if _, err := reader.read(t.Context(), &collector{Request: Request{Cache: &e.cache}}); added != wantAdded || !errors.Is(err, wantErr) {
			t.Errorf("%s: %d records read, %v; want %d, %v", step, added, err, wantAdded, wantErr)
		}
	}
	write(3)
	expect("at the limit", 3, nil)
	write(2)
	expect("grown beyond it", 1, errTooManyRecords)
	expect("unchanged", 0, errTooManyRecords)
	e.b.ShufflePartitionLeaders()
	expect("a new leader epoch", 4, errTooManyRecords)
	e.now = e.now.Add(maxCacheAge / 2)
	expect("half an hour later", 0, errTooManyRecords)
	if err := e.b.DeleteRecords(statusTopic, 0, 3); err != nil {
		t.Fatal(err)
	}
	e.now = e.now.Add(maxCacheAge / 2)
	expect("shrunk, an hour after the last read", 2, nil)
}

func TestTooLargeConsumerOffsetsAreNotReadAgainUntilTheyShrink(t *testing.T) {
	e := newEstate(t)
	partition := kafka.ConsumerOffsetsPartitionFor("billing", 2)
	cl := &cluster{Cluster: e.request.Clusters[1]}
	expect := func(step string, wantOffset int64, wantTooLarge bool) {
		t.Helper()
		e.cache.beginSnapshot(e.now)
		offset := kafka.NoOffset
		err := e.cache.readConsumerOffsets(t.Context(), cl, []string{"billing"}, wire.ConsumerOffsetsHandlers{
			OnCommit: func(r wire.OffsetCommitRecord) { offset = r.Offset }})["billing"]
		if _, isTooLarge := errors.AsType[*wire.ByteLimitExceededError](err); offset != wantOffset || isTooLarge != wantTooLarge {
			t.Errorf("%s: offset %d, %v; want %d, too large: %t", step, offset, err, wantOffset, wantTooLarge)
		}
	}
	e.writeCommit("billing", "a.orders", 7)
	expect("small", 7, false)

	const recordBytes = 512 << 10
	const fillers = maxCommitBytes/recordBytes + 1
	filler := make([]byte, recordBytes)
	for range fillers {
		e.write(e.b, offsetsTopic, partition, &kgo.Record{Value: filler})
	}
	expect("grown beyond the limit", kafka.NoOffset, true)

	e.writeCommit("billing", "a.orders", 8)
	e.denyFetch.Store(true) // a read would now give another error
	expect("a further commit", kafka.NoOffset, true)
	e.denyFetch.Store(false)
	expect("unchanged", kafka.NoOffset, true)

	if err := e.b.DeleteRecords(offsetsTopic, partition, 1+fillers); err != nil {
		t.Fatal(err)
	}
	expect("shrunk", 8, false)
}
