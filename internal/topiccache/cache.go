// Package topiccache reads the internal topics of MirrorMaker 2 and of its worker for all parts of a command. It keeps their
// records in memory, in a few bytes each, so that a record is fetched once although each reader makes its own summary. It
// also decides whether what was read earlier is still what the broker has.
package topiccache

import (
	"cmp"
	"context"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// maxTopicBytes limits the memory for one topic. Beyond it, the oldest records are fetched again for each reader that needs them.
const maxTopicBytes = 32 << 20

// Cache is safe for concurrent use. A nil Cache keeps nothing, and reads everything from the brokers.
type Cache struct {
	now           func() time.Time
	maxTopicBytes int

	mu     sync.Mutex
	topics map[topicKey]*cachedTopic
}

type topicKey struct {
	client *wire.Client
	name   string
}

func New(now func() time.Time) *Cache {
	return &Cache{now: now, maxTopicBytes: maxTopicBytes, topics: map[topicKey]*cachedTopic{}}
}

// Offsets has an offset for each partition. One that is missing stands for the log start.
type Offsets = map[int32]int64

// Read calls fn for each committed record from the given offsets to the last stable offset, never concurrently, and in
// order within a partition. A record has only its partition, offset, timestamp, key and value, and is valid until fn
// returns. Each call asks the brokers for new records, so it fails whenever a read without the cache would.
func (c *Cache) Read(ctx context.Context, t Topic, from Offsets, fn func(*kafka.Record)) (Logs, error) {
	if c == nil {
		return fetch(ctx, t, from, fn)
	}
	cached := c.topic(t)
	if err := cached.lock.Acquire(ctx, 1); err != nil {
		return nil, context.Cause(ctx)
	}
	logs, undelivered, err := cached.update(ctx, t, from, fn)
	cached.lock.Release(1)
	if err != nil {
		return nil, err
	}
	for _, records := range undelivered { // this can take seconds, for which other readers need not wait
		for r := range records {
			fn(r)
		}
	}
	return logs, nil
}

func (c *Cache) topic(t Topic) *cachedTopic {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := topicKey{t.Client, t.Name}
	if c.topics[key] == nil {
		c.topics[key] = &cachedTopic{cache: c, lock: semaphore.NewWeighted(1), partitions: map[int32]*cachedPartition{}}
	}
	return c.topics[key]
}

// fetch reads from the brokers. The result lacks the partitions that failed.
func fetch(ctx context.Context, t Topic, from Offsets, fn func(*kafka.Record)) (logs Logs, err error) {
	deliver := func(r *kafka.Record) error {
		fn(r)
		return nil
	}
	logs = Logs{}
	for _, read := range t.Client.ReadPartitionsFrom(ctx, t.Name, t.partitions(), from, wire.ReadOptions{ReadCommitted: true}, deliver) {
		if err = cmp.Or(err, read.Err); read.Err == nil {
			logs[read.Partition] = Log{Start: read.Start, End: read.End}
		}
	}
	return logs, err
}
