package collect

import (
	"errors"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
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
