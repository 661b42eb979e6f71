package collect

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// scanCommits reads partitions of a cluster's __consumer_offsets. Where the cache has the previous snapshot's scan, it reads
// only the newer records. What that scan did not reach is not tried again until the cache expires.
func (c *Cache) scanCommits(ctx context.Context, alias string, r *commitReader, partitions []wire.ConsumerOffsetsPartition) []*commitScan {
	key := cacheKey{alias, offsetsTopic}
	entry := c.take(key)
	cached, _ := entry.value.([]*commitScan)
	scans, previous := make([]*commitScan, len(partitions)), make([]*commitScan, len(partitions))
	for i, p := range partitions {
		scans[i] = r.newScan(p)
		if j := slices.IndexFunc(cached, scans[i].canContinue); j >= 0 {
			previous[i], scans[i].floor = cached[j], cached[j].End
		}
	}
	r.run(ctx, scans)
	for i, s := range scans {
		if previous[i] != nil && s.readFrom == previous[i].End {
			s.records.addOlder(previous[i].records)
			s.readFrom = previous[i].readFrom
		}
	}
	c.put(key, scans, entry.created)
	return scans
}

// canContinue reports whether an earlier scan has covered the same groups, in a log that has only grown since.
func (s *commitScan) canContinue(earlier *commitScan) bool {
	identity := logIdentity{s.TopicID, s.LeaderEpoch}
	isSameLog := s.ID == earlier.ID && identity.isKnown() && identity == logIdentity{earlier.TopicID, earlier.LeaderEpoch}
	hasOnlyGrown := offsetRange{s.Start, s.End}.continues(offsetRange{earlier.Start, earlier.End})
	isNew := func(group string) bool { return earlier.records[group] == nil }
	return earlier.err == nil && isSameLog && hasOnlyGrown && !slices.ContainsFunc(s.Groups, isNew)
}
