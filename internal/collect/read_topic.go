package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// ReadInternalTopic calls fn for every committed record in partition 0 of topic, the partition that MirrorMaker 2 writes to.
func ReadInternalTopic(ctx context.Context, c Cluster, topic string, fn func(*kafka.Record)) error {
	return c.Client.ReadWholePartitions(ctx, topic, []int32{0}, wire.ReadOptions{ReadCommitted: true}, func(r *kafka.Record) error {
		fn(r)
		return nil
	})[0].Err
}
