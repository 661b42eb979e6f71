package topiccache

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// Topic is a topic to read, as recent metadata describes it.
type Topic struct {
	Client *wire.Client
	Name   string
	ID     string // empty before 2.8 (KIP-516)
	// LeaderEpochs has an entry for each partition to read, which may be kafka.NoLeaderEpoch.
	LeaderEpochs map[int32]int32
}

// FirstPartitionOf asks for the metadata of partition 0, to which MirrorMaker 2 writes offset syncs, checkpoints and heartbeats.
func FirstPartitionOf(ctx context.Context, c *wire.Client, name string) (Topic, error) {
	metadata, err := c.Metadata(ctx, []string{name})
	if err != nil {
		return Topic{}, err
	}
	described, _ := metadata.Topic(name)
	t := Topic{Client: c, Name: name, ID: described.ID, LeaderEpochs: map[int32]int32{0: kafka.NoLeaderEpoch}}
	for _, p := range described.Partitions {
		if p.ID == 0 {
			t.LeaderEpochs[0] = p.Epoch
		}
	}
	return t, described.Err
}

func (t Topic) partitions() []int32 { return slices.Sorted(maps.Keys(t.LeaderEpochs)) }

// ListOffsets returns where the logs start and end, without reading them.
func (t Topic) ListOffsets(ctx context.Context) (Logs, error) {
	logs, err := ListOffsets(ctx, t)
	return logs[t.Name], err
}

// ListOffsets returns the logs of several topics of one cluster by name, with no more requests than one topic takes.
func ListOffsets(ctx context.Context, topics ...Topic) (map[string]Logs, error) {
	logs := map[string]Logs{}
	var queries []wire.ListOffsetsQuery
	for _, t := range topics {
		logs[t.Name] = Logs{}
		for _, id := range t.partitions() {
			queries = append(queries,
				wire.ListOffsetsQuery{Topic: t.Name, Partition: id, Timestamp: wire.EarliestTimestamp},
				wire.ListOffsetsQuery{Topic: t.Name, Partition: id, Timestamp: wire.LatestTimestamp, ReadCommitted: true})
		}
	}
	if len(queries) == 0 {
		return logs, nil
	}
	for answers := range slices.Chunk(topics[0].Client.ListOffsets(ctx, queries), 2) {
		start, end := answers[0], answers[1]
		if err := cmp.Or(start.Err, end.Err); err != nil {
			return nil, err
		}
		logs[start.Topic][start.Partition] = Log{Start: start.Offset, End: end.Offset}
	}
	return logs, nil
}

// Log describes a partition at the time of a read.
type Log struct {
	Start, End int64 // the log start offset and the last stable offset
	// generation changes whenever cached records are found to be removed or replaced. It is 0 without a cache.
	generation int
}

type Logs map[int32]Log

// Continue reports whether the logs are known to have only grown since an earlier read through the same Cache.
func (logs Logs) Continue(earlier Logs) bool {
	return maps.EqualFunc(logs, earlier, func(now, before Log) bool {
		return now.generation != 0 && now.generation == before.generation && now.Start == before.Start
	})
}

// LastOffsets returns where the last n offsets of each log begin. It omits the logs that are no longer than that.
func (logs Logs) LastOffsets(n int64) Offsets {
	from := Offsets{}
	for id, log := range logs {
		if log.End-n > log.Start {
			from[id] = log.End - n
		}
	}
	return from
}

// Ends returns the offsets at which new records will be.
func (logs Logs) Ends() Offsets { return logs.LastOffsets(0) }

// Span returns the number of offsets in all logs.
func (logs Logs) Span() (offsets int64) {
	for _, log := range logs {
		offsets += log.End - log.Start
	}
	return offsets
}
