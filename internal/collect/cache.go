package collect

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// Cache keeps the summaries of internal topics from one snapshot to the next, so that only new records are read. The zero value is ready
// for use, by one snapshot at a time. A nil Cache keeps nothing.
type Cache struct {
	mu                sync.Mutex
	previous, current map[cacheKey]cacheEntry // entries stored by the previous and the current snapshot; older ones are dropped
	now               time.Time
	hasExpiredOne     bool
}

// cacheKey identifies the cached summary of an internal topic. owner is a flow name or a cluster alias, and kind says
// which of its internal topics is meant.
type cacheKey struct{ owner, kind string }

type cacheEntry struct {
	value   any
	created time.Time
}

// maxCacheAge is how long a cached summary is updated with new records before the topic is read from its start again.
// Only such a full read shows which records compaction has removed.
const maxCacheAge = time.Hour

func (c *Cache) beginSnapshot(now time.Time) {
	if c != nil {
		c.previous, c.current, c.now, c.hasExpiredOne = c.current, map[cacheKey]cacheEntry{}, now, false
	}
}

// take removes and returns the entry that the previous snapshot stored. At most one entry per snapshot expires for
// exceeding maxCacheAge, so that the topics are not all read from their start at the same time.
func (c *Cache) take(key cacheKey) cacheEntry {
	if c == nil {
		return cacheEntry{}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	e, exists := c.previous[key]
	delete(c.previous, key)
	if exists && !c.hasExpiredOne && c.now.Sub(e.created).Abs() >= maxCacheAge {
		c.hasExpiredOne = true
		return cacheEntry{}
	}
	return e
}

// put stores a value for the next snapshot. created is when the topic was last read from its start, or zero if the
// current snapshot did that.
func (c *Cache) put(key cacheKey, value any, created time.Time) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.current[key] = cacheEntry{value, cmp.Or(created, c.now)}
}

// logIdentity is a partition's topic id and leader epoch. One of them changes whenever records that were already read
// may have been replaced: a recreated topic has a new id (KIP-516, 2.8), and a log is truncated only under a new leader
// epoch (KIP-101).
type logIdentity struct {
	topicID     string
	leaderEpoch int32
}

func (l logIdentity) isKnown() bool { return l.topicID != "" && l.leaderEpoch >= 0 }

// continues reports whether a log has only been appended to since it had the earlier offset range: its start offset is
// the same, and its end offset is not lower.
func (r offsetRange) continues(earlier offsetRange) bool {
	return r.start == earlier.start && r.end >= earlier.end
}

// topicReader reads the committed records of a topic into a summary of type S. If the Cache holds a summary from the
// previous snapshot, it adds only the new records, provided that this is known to give the same result as reading the
// whole topic.
type topicReader[S any] struct {
	key        cacheKey
	cluster    *cluster
	topic      string
	partitions []int32

	create func() S
	add    func(S, *kafka.Record) error
	// resume prepares a cached summary for more records. finish follows a complete read, and gets the first partition's offsets. Both are
	// optional, and return false to have the topic read from its start instead.
	resume func(S) bool
	finish func(S, offsetRange) bool
}

type cachedTopic[S any] struct {
	summary    S
	identities map[int32]logIdentity
	read       map[int32]offsetRange
	isTooLarge bool // the topic exceeded maxWorkerRecords; until it is compacted, another read would fail too
}

// read returns the summary, which is incomplete if there is an error.
func (t topicReader[S]) read(ctx context.Context, c *collector) (S, error) {
	identities := t.identities(c)
	entry := c.Cache.take(t.key)
	if cached, ok := entry.value.(*cachedTopic[S]); ok && identities != nil && maps.Equal(identities, cached.identities) {
		if cached.isTooLarge {
			c.Cache.put(t.key, cached, entry.created)
			return cached.summary, errTooManyRecords
		}
		if t.resume == nil || t.resume(cached.summary) {
			if isValid, err := t.readNewRecords(ctx, c.Cache, cached, entry.created); isValid {
				return cached.summary, err
			}
		}
	}
	fresh := &cachedTopic[S]{summary: t.create(), identities: identities, read: map[int32]offsetRange{}}
	_, err := t.readNewRecords(ctx, c.Cache, fresh, time.Time{})
	return fresh.summary, err
}

// readNewRecords reads the records written since s was last updated, adds them to its summary, and stores s in the
// cache. isValid is false if the summary cannot be continued, as when the log start offset has moved; the topic must
// then be read from its start.
func (t topicReader[S]) readNewRecords(ctx context.Context, cache *Cache, s *cachedTopic[S], created time.Time) (isValid bool, err error) {
	from := map[int32]int64{}
	for p, read := range s.read {
		from[p] = read.end
	}
	add := func(r *kafka.Record) error { return t.add(s.summary, r) }
	for _, l := range t.cluster.Client.ReadPartitionsFrom(ctx, t.topic, t.partitions, from, wire.ReadOptions{ReadCommitted: true}, add) {
		log := offsetRange{l.Start, l.End}
		if earlier, wasRead := s.read[l.Partition]; wasRead && l.Err == nil && !log.continues(earlier) {
			return false, nil
		}
		s.read[l.Partition], err = log, cmp.Or(err, l.Err)
	}
	if err == nil && t.finish != nil && !t.finish(s.summary, s.read[t.partitions[0]]) {
		return false, nil
	}
	if s.isTooLarge = errors.Is(err, errTooManyRecords); s.identities != nil && (err == nil || s.isTooLarge) {
		cache.put(t.key, s, created)
	}
	return true, err
}

// identities returns the identity of each partition's log, or nil if the broker does not report one.
func (t topicReader[S]) identities(c *collector) map[int32]logIdentity {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := map[int32]logIdentity{}
	for _, id := range t.partitions {
		p := t.cluster.partition(t.topic, id)
		if p == nil {
			return nil
		}
		if out[id] = (logIdentity{t.cluster.topics[t.topic].ID, p.LeaderEpoch.ValueOr(-1)}); !out[id].isKnown() {
			return nil
		}
	}
	return out
}
