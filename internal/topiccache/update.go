package topiccache

import (
	"context"
	"fmt"
	"iter"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

type cachedTopic struct {
	cache      *Cache
	lock       *semaphore.Weighted // held during fetches, so that concurrent readers do not fetch the same records
	partitions map[int32]*cachedPartition
}

type cachedPartition struct {
	id          int32
	topicID     string
	leaderEpoch int32
	log         Log
	records     *recordRange // nil if nothing is cached
	// newest identifies the log where the broker's metadata does not. It is nil if no record was fetched.
	newest            *recordMark
	compactionChecked time.Time
}

func (p *cachedPartition) discard() {
	p.records, p.newest = nil, nil
	p.log = Log{generation: p.log.generation + 1}
}

// update fetches what the cache lacks from the given offsets on. It passes fetched records straight to fn where no cached
// ones come before them, and returns all others.
func (c *cachedTopic) update(ctx context.Context, t Topic, from Offsets, fn func(*kafka.Record)) (Logs, []iter.Seq[*kafka.Record], error) {
	if err := c.discardChanged(ctx, t); err != nil {
		return nil, nil, err
	}
	cachedEnds := Offsets{}
	for id := range t.LeaderEpochs {
		p := c.partitions[id]
		if p.records == nil {
			p.records = &recordRange{partition: id, from: from[id], end: from[id], maxBytes: c.cache.maxTopicBytes / len(t.LeaderEpochs)}
			p.compactionChecked = c.cache.now()
		}
		cachedEnds[id] = p.records.end
	}
	needsOnlyNew := func(id int32) bool { return from[id] >= cachedEnds[id] }
	logs, err := fetch(ctx, t, cachedEnds, func(r *kafka.Record) {
		c.partitions[r.Partition].add(r)
		if needsOnlyNew(r.Partition) && r.Offset >= from[r.Partition] {
			fn(r)
		}
	})
	if err != nil {
		return nil, nil, err
	}
	var undelivered []iter.Seq[*kafka.Record]
	for _, id := range t.partitions() {
		p := c.partitions[id]
		p.setBounds(logs[id].Start, logs[id].End)
		if logs[id] = p.log; needsOnlyNew(id) {
			continue
		}
		first := max(from[id], p.log.Start)
		undelivered = append(undelivered, p.records.since(first))
		if err := p.fetchOlder(ctx, t, first, fn); err != nil {
			return nil, nil, err
		}
	}
	return logs, undelivered, nil
}

const maxParallelChecks = 8

func (c *cachedTopic) discardChanged(ctx context.Context, t Topic) error {
	var checks task.ErrGroup
	checks.SetLimit(maxParallelChecks)
	now := c.cache.now()
	for id := range t.LeaderEpochs {
		if c.partitions[id] == nil {
			c.partitions[id] = &cachedPartition{id: id, log: Log{generation: 1}}
		}
		p := c.partitions[id]
		checks.Go(func() error { return p.discardIfChanged(ctx, t, now) })
	}
	return checks.Wait()
}

func (p *cachedPartition) add(r *kafka.Record) {
	p.records.add(r)
	if p.newest == nil {
		p.newest = &recordMark{}
	}
	*p.newest = markOf(r)
}

// setBounds follows a complete fetch of the new records.
func (p *cachedPartition) setBounds(start, end int64) {
	hasShrunk := end < p.records.end
	startsEarlier := start < p.log.Start // each replica applies retention by itself
	if hasShrunk || startsEarlier {
		empty := p.records.emptyAt(end)
		p.discard()
		p.records = empty
	}
	p.log.Start, p.log.End, p.records.end = start, end, end
	p.records.dropBelow(start)
}

// olderFetchBytes is small because a fetch cannot end at an offset: the last one also brings records that are cached.
const olderFetchBytes = 1 << 20

// fetchOlder reads from an offset up to the cached records.
func (p *cachedPartition) fetchOlder(ctx context.Context, t Topic, from int64, fn func(*kafka.Record)) error {
	if from >= p.records.from {
		return nil
	}
	older := p.records.emptyAt(from)
	var last *recordMark
	options := wire.ReadOptions{ReadCommitted: true, MaxBytes: olderFetchBytes}
	read, err := t.Client.ReadPartition(ctx, t.Name, p.id, from, p.records.from, options, func(r *kafka.Record) error {
		older.add(r)
		if p.newest == nil {
			last = new(markOf(r))
		}
		fn(r)
		return nil
	})
	if err != nil {
		return err
	}
	if read.DeletedOffsets > 0 {
		return fmt.Errorf("%d offsets of %s-%d were deleted during the read, by retention or manually", read.DeletedOffsets, t.Name, p.id)
	}
	p.records.prepend(older)
	if p.newest == nil {
		p.newest = last
	}
	return nil
}
