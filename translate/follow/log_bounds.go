package follow

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

const (
	readEndsEvery = 30 * time.Second
	// electionRecheckPeriod is the period over which follow spreads the retranslation of groups affected by a leader change.
	electionRecheckPeriod = time.Minute
)

// checkLogBounds schedules idle groups for a new translation if their target offset has left the log's range (retention or truncation), or
// a leader change may have truncated either log.
func (f *Follower) checkLogBounds(ctx context.Context, now time.Time) {
	if now.Sub(f.endsRead) < readEndsEvery {
		return
	}
	f.endsRead = now
	logs := f.target.logsInUse(ctx)
	for _, g := range f.groups {
		for i := range g.translations {
			t := &g.translations[i]
			if log, isRead := logs[t.to()]; isRead && t.isCurrent && log.Clamp(t.Target) != t.Target {
				g.scheduleRecheck(now)
			} else if f.target.elected[t.to()] || f.source.elected[t.from()] {
				g.scheduleRecheck(now.Add(g.jitter(electionRecheckPeriod)))
			}
		}
	}
	clear(f.target.elected)
	clear(f.source.elected)
	if f.config.SaveState == nil {
		return
	}
	sourceLogs := f.source.logsInUse(ctx)
	for tp, target := range logs {
		from := kafka.TopicPartition{Topic: f.sourceTopics[tp.Topic], Partition: tp.Partition}
		if source, isRead := sourceLogs[from]; isRead {
			f.recordLogEnds(from, tp, source.End, target.End, now)
		}
	}
}

// recordLogEnds records a partition's log end offsets on both clusters. If the source is lost, they give the last known replication lag.
func (f *Follower) recordLogEnds(from, to kafka.TopicPartition, source, target int64, now time.Time) {
	ends := statefile.LogEnds{Topic: from.Topic, Partition: from.Partition, Source: source, Target: target, Time: now.UnixMilli()}
	if leader, isKnown := f.target.leaders[to]; isKnown && leader.epoch >= 0 {
		ends.TargetEpoch = &leader.epoch
	}
	f.ends[from] = ends
}

// logsInUse returns the log start and end offsets of the topics that the followed groups use on this cluster. It omits
// partitions without a leader or with an error.
func (c *cluster) logsInUse(ctx context.Context) map[kafka.TopicPartition]search.Bounds {
	partitions := map[kafka.TopicPartition]bool{}
	for topic := range c.inUse {
		for _, p := range c.topics[topic].Partitions {
			partitions[kafka.TopicPartition{Topic: topic, Partition: p.ID}] = true
		}
	}
	return c.logsOf(ctx, partitions)
}

func (c *cluster) logsOf(ctx context.Context, partitions map[kafka.TopicPartition]bool) map[kafka.TopicPartition]search.Bounds {
	var queries []wire.ListOffsetsQuery
	for _, tp := range slices.SortedFunc(maps.Keys(partitions), kafka.TopicPartition.Compare) {
		if !c.leaders[tp].isMissing { // ListOffsets for a leaderless partition would stall the polling round
			queries = append(queries,
				wire.ListOffsetsQuery{Topic: tp.Topic, Partition: tp.Partition, Timestamp: wire.EarliestTimestamp},
				wire.ListOffsetsQuery{Topic: tp.Topic, Partition: tp.Partition, Timestamp: wire.LatestTimestamp})
		}
	}
	logs := map[kafka.TopicPartition]search.Bounds{}
	for both := range slices.Chunk(c.client.ListOffsets(ctx, queries), 2) {
		if start, end := both[0], both[1]; start.Err == nil && end.Err == nil {
			logs[kafka.TopicPartition{Topic: start.Topic, Partition: start.Partition}] = search.Bounds{Start: start.Offset, End: end.Offset}
		}
	}
	return logs
}

type leader struct {
	epoch     int32
	isMissing bool
}

// logVersion is unknown for a partition without a leader, since asking about its epochs would stall the round.
func (c *cluster) logVersion(tp kafka.TopicPartition) statefile.LogVersion {
	if l, isListed := c.leaders[tp]; isListed && !l.isMissing {
		return statefile.LogVersion{TopicID: c.topicID(tp.Topic), Epoch: l.epoch}
	}
	return statefile.LogVersion{}
}

// trackLeaders records the current partition leaders and which of them changed, even for topics not yet in use.
func (c *cluster) trackLeaders(topics []wire.Topic) {
	now := make(map[kafka.TopicPartition]leader, len(c.leaders))
	for _, t := range topics {
		for _, p := range t.Partitions {
			tp := kafka.TopicPartition{Topic: t.Name, Partition: p.ID}
			now[tp] = leader{p.Epoch, p.Leader < 0}
			if was, isKnown := c.leaders[tp]; isKnown && was != now[tp] {
				c.elected[tp] = true
			}
		}
	}
	c.leaders = now
}

// forgetFetchedRecords is for an outage. A broker before Kafka 4.0 that is the only replica can lose records in a crash
// without beginning a new leader epoch.
func (f *Follower) forgetFetchedRecords() {
	for _, c := range []*cluster{f.source, f.target} {
		f.config.FetchOptions.Records.Forget(c.base.Alias, func(topic string) bool { return c.inUse[topic] })
	}
}
