package fetch

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// CheckLogs finds out how much is left of logs that were seen earlier, given the present version of each. Everything
// that is stored about a log is valid by this rule. Only a new leader truncates a log (KIP-101), so it sends a request
// only after an election. c is nil if the cluster cannot be asked.
func CheckLogs(ctx context.Context, c *wire.Client, logs map[planner.SeenLog]statefile.LogVersion) planner.IntactLogs {
	intact, elected := planner.IntactLogs{}, map[wire.EpochQuery][]planner.SeenLog{}
	var queries []wire.EpochQuery
	for seen, now := range logs {
		switch {
		case !seen.IsKnown() || !now.IsKnown():
		case seen.TopicID != now.TopicID:
			intact[seen] = 0
		case seen.Epoch == now.Epoch:
			intact[seen] = noLimit
		case seen.Epoch < now.Epoch: // otherwise the metadata is stale
			q := wire.EpochQuery{Topic: seen.Topic, Partition: seen.Partition, Epoch: seen.Epoch}
			if elected[q] = append(elected[q], seen); len(elected[q]) == 1 {
				queries = append(queries, q)
			}
		}
	}
	if len(queries) == 0 {
		return intact
	}
	for _, answer := range c.OffsetForLeaderEpoch(ctx, queries) {
		for _, seen := range elected[answer.EpochQuery] {
			if answer.Err == nil {
				intact[seen] = intactBelow(seen.LogMark, answer)
			}
		}
	}
	return intact
}

func intactBelow(seen statefile.LogMark, answer wire.LeaderEpochEndOffset) int64 {
	return kafka.IntactBelow(seen.End, answer.EndOffset, answer.FoundEpoch != seen.Epoch)
}

// readLogVersions returns the versions of the pairs' logs. It omits partitions without a leader.
func (l *locator) readLogVersions(ctx context.Context) map[planner.ClusterPartition]statefile.LogVersion {
	topics := map[string][]string{}
	for _, p := range l.pairs {
		topics[p.from.Cluster] = append(topics[p.from.Cluster], p.from.Topic)
		topics[p.to.Cluster] = append(topics[p.to.Cluster], p.to.Topic)
	}
	versions := map[planner.ClusterPartition]statefile.LogVersion{}
	for alias, names := range topics {
		md, err := l.clusters[alias].Client.Metadata(ctx, names)
		if err != nil {
			continue // reading the log offsets reports it
		}
		for _, t := range md.Topics {
			for _, p := range t.Partitions {
				if tp := (kafka.TopicPartition{Topic: t.Name, Partition: p.ID}); p.Leader >= 0 {
					versions[planner.ClusterPartition{Cluster: alias, TopicPartition: tp}] = statefile.LogVersion{TopicID: t.ID, Epoch: p.Epoch}
				}
			}
		}
	}
	return versions
}
