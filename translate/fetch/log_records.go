package fetch

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// ReadCommitted calls give for each record in [from, to) that a consumer with isolation.level=read_committed receives (KIP-98). The record
// is valid only until give returns.
func (l *LogReader) ReadCommitted(ctx context.Context, p kafka.TopicPartition, from, to int64, give func(*kafka.Record) error) error {
	for from < to {
		kibibytes := min(max(to-from, 64), 1024) // a short range needs no large fetch
		query := wire.PageQuery{Topic: p.Topic, Partition: p.Partition, From: from, MaxBytes: int32(kibibytes << 10), ReadCommitted: true}
		got := l.Client.FetchPage(ctx, query, func(r *wire.PageRecord) error {
			if r.Offset < from || r.Offset >= to || r.Control || r.Aborted {
				return nil
			}
			return give(&r.Record)
		})
		if got.Err != nil {
			return got.Err
		}
		if got.NextOffset <= from {
			return fmt.Errorf("%s now ends at offset %d, but previously reached %d: it was truncated or recreated", p, from, to)
		}
		from = got.NextOffset
	}
	return nil
}
