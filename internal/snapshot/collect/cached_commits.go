package collect

import (
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// cachedCommits holds a group's newest records in __consumer_offsets, and the offset range of that topic's partition
// that was read to find them.
type cachedCommits struct {
	identity logIdentity
	read     offsetRange
	commits  map[kafka.TopicPartition]wire.OffsetCommitRecord
	state    *wire.GroupStateRecord
	tooLarge error // set if the read ended at maxCommitBytes; it is not tried again until the cache expires
}

// readConsumerOffsets passes the __consumer_offsets records of the groups in ids to the handlers, like
// wire.Client.ReadConsumerOffsetsTopic. If c is not nil, it resumes from the previous snapshot where possible, and the
// handlers get only the newest record of each key.
func (c *Cache) readConsumerOffsets(ctx context.Context, cl *cluster, ids []string, to wire.ConsumerOffsetsHandlers) map[string]error {
	if c == nil {
		return cl.Client.ReadConsumerOffsetsTopic(ctx, ids, maxCommitBytes, to)
	}
	key := cacheKey{cl.Alias, offsetsTopic}
	entry := c.take(key)
	cached, _ := entry.value.(map[string]*cachedCommits)
	groups := make(map[string]*cachedCommits, len(ids))
	from := func(p wire.ConsumerOffsetsPartition) int64 { return resumeCommits(p, cached, groups) }
	failed := cl.Client.ReadConsumerOffsetsTopicFrom(ctx, ids, maxCommitBytes, from, wire.ConsumerOffsetsHandlers{
		OnCommit: func(r wire.OffsetCommitRecord) {
			if g := groups[r.Group]; g != nil {
				g.commits[kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}] = r
			}
		},
		OnGroupState: func(r wire.GroupStateRecord) {
			if g := groups[r.Group]; g != nil {
				g.state = &r
			}
		},
	})
	for id, g := range groups {
		if _, isTooLarge := errors.AsType[*wire.ByteLimitExceededError](failed[id]); isTooLarge {
			g.tooLarge = failed[id]
		}
		switch {
		case g.tooLarge != nil:
			failed[id], g.commits = g.tooLarge, nil
		case failed[id] != nil:
			delete(groups, id)
		default:
			for _, r := range g.commits {
				to.OnCommit(r)
			}
			if g.state != nil {
				to.OnGroupState(*g.state)
			}
		}
	}
	c.put(key, groups, entry.created)
	return failed
}

// resumeCommits adds an entry to groups for each group in the __consumer_offsets partition p, and returns the offset
// from which to read p. That is where the previous read ended if cached has a valid entry for each of these groups, and
// otherwise the log start offset.
func resumeCommits(p wire.ConsumerOffsetsPartition, cached, groups map[string]*cachedCommits) (from int64) {
	identity, log := logIdentity{p.TopicID, p.LeaderEpoch}, offsetRange{p.Start, p.End}
	startsOver := !identity.isKnown() || slices.ContainsFunc(p.Groups, func(id string) bool {
		g := cached[id]
		return g == nil || g.identity != identity || !log.continues(g.read)
	})
	for _, id := range p.Groups {
		g := cached[id]
		switch {
		case startsOver:
			g, from = &cachedCommits{identity: identity, commits: map[kafka.TopicPartition]wire.OffsetCommitRecord{}}, p.Start
		case g.tooLarge != nil:
			from = p.End
		default:
			from = g.read.end // the same for all groups of the partition
		}
		g.read, groups[id] = log, g
	}
	return from
}
