package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// ReadInternalTopic calls fn for every committed record in partition 0 of topic, the partition that MirrorMaker 2 writes to.
func ReadInternalTopic(ctx context.Context, c Cluster, topic string, fn func(*kafka.Record)) error {
	return readFirstPartition(ctx, &cluster{Cluster: c}, topic, fn)
}
