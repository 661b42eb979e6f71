package fetch

import (
	"cmp"
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// LogReader reads a cluster's records as fingerprints, without cache or budget, for full scans of partitions.
type LogReader struct {
	Client *wire.Client

	// Set by Topics, so that Describe needs no request for each topic.
	clusterID       string
	partitionCounts map[string]int
}

// Topics returns the names of the visible topics, excluding Kafka's internal topics.
func (l *LogReader) Topics(ctx context.Context) ([]string, error) {
	if err := l.Client.Connect(ctx); err != nil {
		return nil, err
	}
	m, err := l.Client.Metadata(ctx, nil)
	if err != nil {
		return nil, err
	}
	l.clusterID, l.partitionCounts = m.ClusterID, map[string]int{}
	var names []string
	for _, t := range m.Topics {
		if t.Err == nil {
			l.partitionCounts[t.Name] = len(t.Partitions)
		}
		if !t.Internal {
			names = append(names, t.Name)
		}
	}
	return names, nil
}

// ClusterID returns the cluster ID, once Topics has succeeded.
func (l *LogReader) ClusterID() string { return l.clusterID }

// Describe returns the cluster ID and a topic's partition count (0 if the topic does not exist). A topic hidden by ACLs is an error.
func (l *LogReader) Describe(ctx context.Context, topic string) (cluster string, partitions int, err error) {
	if n, isListed := l.partitionCounts[topic]; isListed {
		return l.clusterID, n, nil
	}
	m, err := l.Client.Metadata(ctx, []string{topic})
	if err != nil {
		return "", 0, err
	}
	t, _ := m.Topic(topic)
	const invalidTopic = 17 // INVALID_TOPIC_EXCEPTION
	if code := wire.ErrorCodeOf(t.Err); code == kafka.UnknownTopicOrPartition || code == invalidTopic {
		return m.ClusterID, 0, nil
	}
	return m.ClusterID, len(t.Partitions), t.Err
}

func (l *LogReader) Bounds(ctx context.Context, p kafka.TopicPartition) (search.Bounds, error) {
	ask := func(at int64, committed bool) wire.ListOffsetsQuery {
		return wire.ListOffsetsQuery{Topic: p.Topic, Partition: p.Partition, Timestamp: at, ReadCommitted: committed}
	}
	// Read the end offset before the last stable offset. Otherwise a record produced in between would look like an open transaction.
	a := l.Client.ListOffsetsBatched(ctx, ask(wire.EarliestTimestamp, false), ask(wire.LatestTimestamp, false))
	if err := cmp.Or(a[0].Err, a[1].Err); err != nil {
		return search.Bounds{}, err
	}
	stable := l.Client.ListOffsetsBatched(ctx, ask(wire.LatestTimestamp, true))[0]
	return search.Bounds{Start: a[0].Offset, LastStable: stable.Offset, End: max(a[1].Offset, stable.Offset)}, stable.Err
}

func (l *LogReader) OffsetAt(ctx context.Context, p kafka.TopicPartition, ms int64) (int64, error) {
	a := l.Client.ListOffsetsBatched(ctx, wire.ListOffsetsQuery{Topic: p.Topic, Partition: p.Partition, Timestamp: ms})[0]
	return a.Offset, a.Err
}

// Page appends the records in [from, next) to buf, as far as its capacity allows. It flags transaction markers and, if committed is set,
// aborted records. recordBytes is the average compressed size of the fetched records, or 0 if there were none.
func (l *LogReader) Page(ctx context.Context, p kafka.TopicPartition, from int64, bytes int, committed bool, buf []search.Record) (_ []search.Record, next, recordBytes int64, _ error) {
	query := wire.PageQuery{Topic: p.Topic, Partition: p.Partition, From: from, MaxBytes: int32(bytes), ReadCommitted: committed}
	got := l.Client.FetchPage(ctx, query, func(r *wire.PageRecord) error {
		if r.Offset >= from && len(buf) < cap(buf) {
			buf = append(buf, toMatchRecord(r))
		}
		return nil
	})
	if got.Err != nil && got.LogStartOffset > from {
		return nil, from, 0, fmt.Errorf("retention deleted offsets %d to %d of %s during the run; run again, with --since to avoid the oldest records", from, got.LogStartOffset-1, p)
	}
	if got.Records > 0 {
		recordBytes = max(1, got.Bytes/int64(got.Records))
	}
	return buf, got.NextOffset, recordBytes, got.Err
}

// MayHideTopics reports whether the principal is known to lack Describe on the cluster, so that ACLs may silently hide topics.
func (l *LogReader) MayHideTopics(ctx context.Context) bool {
	may, known, err := l.Client.AuthorizedClusterOperations(ctx)
	return err == nil && known && !may.Has(wire.ACLOperationDescribe)
}
