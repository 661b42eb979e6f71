package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// RepartitionBacklog is what a Kafka Streams application has yet to consume in some of its repartition topics. It commits its
// input once it has written there, so these records come again only if the input that they came from is consumed again.
type RepartitionBacklog struct {
	Topics []string // those that have a backlog, or may have; sorted
	// Offsets is the sum of the consumer lag. It leaves out the partitions whose log end offset is unknown, which set IsPartial.
	Offsets   int64
	IsPartial bool
	// BeyondMarkers is the part of Offsets that the transaction markers behind the last record cannot explain.
	BeyondMarkers int64
	// OldestTime is the earliest timestamp (ms) among the first records of the partitions with a backlog, or 0 if one is unknown.
	OldestTime int64
}

// RepartitionBacklogOf returns the backlog of a group in those of its repartition topics that isOmitted selects.
func (c *Cluster) RepartitionBacklogOf(group string, isOmitted func(topic string) bool) (backlog RepartitionBacklog) {
	commits := LookupGroup(c, group).OrZero().Offsets.OrZero()
	var times []int64
	for _, commit := range commits {
		if commit.Offset < 0 || !kafka.IsRepartitionTopic(commit.Topic, group) || !isOmitted(commit.Topic) {
			continue
		}
		partition := c.Partition(commit.Topic, commit.Partition)
		log := partition.OrZero()
		lag := max(0, log.End.OrZero()-max(commit.Offset, log.Start.OrZero()))
		if partition.Absent() || log.End.Known() && lag == 0 {
			continue
		}
		backlog.Topics = append(backlog.Topics, commit.Topic)
		backlog.Offsets += lag
		backlog.IsPartial = backlog.IsPartial || !log.End.Known()
		backlog.BeyondMarkers += max(0, lag-mostWritersOf(commit.Topic, commits))
		times = append(times, log.FirstRecordTime.OrZero())
	}
	if len(times) > 0 {
		backlog.Topics, backlog.OldestTime = slices.Compact(backlog.Topics), slices.Min(times)
	}
	return backlog
}

// mostWritersOf returns how many producers may each have left a marker at the end of a partition. A Kafka Streams application
// has at most one for each partition that it consumes in another topic.
func mostWritersOf(topic string, commits []snapshot.CommittedOffset) (writers int64) {
	for i := range commits {
		if commits[i].Topic != topic {
			writers++
		}
	}
	return writers
}
