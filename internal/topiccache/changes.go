package topiccache

import (
	"context"
	"hash/maphash"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// compactionCheckInterval is how long the cache may hold records that compaction has removed. No request reports a
// compaction, so a check fetches a batch or two of each partition.
const compactionCheckInterval = 5 * time.Minute

// discardIfChanged discards the cached records if the log was recreated, truncated or compacted.
func (p *cachedPartition) discardIfChanged(ctx context.Context, t Topic, now time.Time) error {
	epoch := t.LeaderEpochs[p.id]
	if p.records != nil {
		isValid, err := p.isSameLog(ctx, t)
		if isValid && now.Sub(p.compactionChecked).Abs() >= compactionCheckInterval {
			if isValid, err = p.isUncompacted(ctx, t); err == nil {
				p.compactionChecked = now
			}
		}
		switch {
		case err != nil:
			return err
		case isValid:
			epoch = max(epoch, p.leaderEpoch) // another reader may have had newer metadata
		default:
			p.discard()
		}
	}
	p.topicID, p.leaderEpoch = t.ID, epoch
	return nil
}

// isSameLog reports whether the log still begins with the cached records. A recreated topic has a new id (KIP-516, 2.8),
// and a log is truncated only under a new leader epoch (KIP-101).
func (p *cachedPartition) isSameLog(ctx context.Context, t Topic) (bool, error) {
	if t.ID != p.topicID {
		return false, nil
	}
	epoch := t.LeaderEpochs[p.id]
	isConfirmed := epoch == p.leaderEpoch && epoch != kafka.NoLeaderEpoch
	if wasElected := epoch > p.leaderEpoch && p.leaderEpoch != kafka.NoLeaderEpoch; wasElected {
		seen := wire.EpochQuery{Topic: t.Name, Partition: p.id, Epoch: p.leaderEpoch}
		isIntact, err := SurvivedElection(ctx, t.Client, seen, p.records.end)
		if err == nil && !isIntact {
			return false, nil
		}
		isConfirmed = err == nil
	}
	if isConfirmed && t.ID != "" {
		return true, nil
	}
	if p.newest == nil {
		return p.records.end == 0, nil
	}
	return p.brokerHas(ctx, t, *p.newest)
}

// SurvivedElection reports whether a log that was read up to end, in an earlier leader epoch, is unchanged below that offset.
func SurvivedElection(ctx context.Context, c *wire.Client, seen wire.EpochQuery, end int64) (bool, error) {
	answer := c.OffsetForLeaderEpoch(ctx, []wire.EpochQuery{seen})[0]
	if answer.Err != nil {
		return false, answer.Err
	}
	return kafka.IntactBelow(end, answer.EndOffset, answer.FoundEpoch != seen.Epoch) >= end, nil
}

// isUncompacted looks for the two records that compaction would remove first. The cleaner works from the log start up to
// some offset. If it removes any overwritten record, it therefore removes the one that was overwritten first. Tombstones
// go later, after delete.retention.ms, and the oldest goes first.
func (p *cachedPartition) isUncompacted(ctx context.Context, t Topic) (bool, error) {
	for _, mark := range []*recordMark{p.firstOverwritten(), p.firstTombstone()} {
		if mark == nil {
			continue
		}
		if isThere, err := p.brokerHas(ctx, t, *mark); !isThere {
			return false, err
		}
	}
	return true, nil
}

func (p *cachedPartition) firstOverwritten() *recordMark {
	byKeyHash := map[uint64]recordMark{}
	for r := range p.records.since(p.log.Start) {
		mark := markOf(r)
		if earlier, isRepeat := byKeyHash[mark.keyHash]; isRepeat {
			return new(earlier)
		}
		byKeyHash[mark.keyHash] = mark
	}
	return nil
}

func (p *cachedPartition) firstTombstone() *recordMark {
	if !p.records.mayHaveTombstone {
		return nil
	}
	for r := range p.records.since(p.log.Start) {
		if r.Value == nil {
			return new(markOf(r))
		}
	}
	return nil
}

// recordMark is enough of a record to recognise it.
type recordMark struct {
	offset, timestamp  int64
	keyHash, valueHash uint64
}

var hashSeed = maphash.MakeSeed()

func markOf(r *kafka.Record) recordMark {
	return recordMark{r.Offset, r.Timestamp, maphash.Bytes(hashSeed, r.Key), maphash.Bytes(hashSeed, r.Value)}
}

// brokerHas fetches the one batch that should hold a record.
func (p *cachedPartition) brokerHas(ctx context.Context, t Topic, mark recordMark) (isThere bool, _ error) {
	logs, err := Topic{Client: t.Client, Name: t.Name, LeaderEpochs: map[int32]int32{p.id: p.leaderEpoch}}.ListOffsets(ctx)
	if err != nil || mark.offset >= logs[p.id].End { // a fetch at the log end would wait for records
		return false, err
	}
	_, err = t.Client.ReadPartition(ctx, t.Name, p.id, mark.offset, mark.offset+1, wire.ReadOptions{MaxBytes: 1}, func(r *kafka.Record) error {
		isThere = markOf(r) == mark
		return nil
	})
	return isThere && err == nil, err
}
