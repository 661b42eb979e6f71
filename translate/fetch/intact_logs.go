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
// only after an election.
func CheckLogs(ctx context.Context, c *wire.Client, logs map[planner.SeenLog]statefile.LogVersion) planner.IntactLogs {
	return checkLogs(ctx, c, logs, func(kafka.TopicPartition, error) {})
}

// checkLogsOn is CheckLogs for one of the locator's clusters. A log is left out if it could not be checked.
func (l *locator) checkLogsOn(ctx context.Context, alias string, logs map[planner.SeenLog]statefile.LogVersion) (intact planner.IntactLogs) {
	if len(logs) == 0 {
		return nil
	}
	onFailure := func(tp kafka.TopicPartition, err error) {
		l.failures.note(planner.ClusterPartition{Cluster: alias, TopicPartition: tp}, planner.LogVersions, err)
	}
	l.readOptionally(planner.LogVersions, func() { intact = checkLogs(ctx, l.clusters[alias].Client, logs, onFailure) }, l.targetPartitions()...)
	return intact
}

func checkLogs(
	ctx context.Context, c *wire.Client, logs map[planner.SeenLog]statefile.LogVersion, onFailure func(kafka.TopicPartition, error),
) planner.IntactLogs {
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
			} else {
				onFailure(seen.TopicPartition, answer.Err)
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
			for _, at := range l.targetPartitions() {
				if at.Cluster == alias {
					l.failures.note(at, planner.LogVersions, err)
				}
			}
			continue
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
