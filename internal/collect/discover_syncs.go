package collect

import (
	"context"
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// withoutUnusedSyncsTopic returns the source's topics without the offset-syncs topic of the flow a->b, if that has never had a
// record, while the target has offset syncs and checkpoints. A checkpoint connector with the wrong offset-syncs.topic.location
// leaves such a topic behind, and writes no checkpoint until that is corrected.
func withoutUnusedSyncsTopic(ctx context.Context, p ClusterPair, src, dst topicIndex, a, b string) topicIndex {
	onSource, isOnSource := src.syncs[b]
	onTarget, isOnTarget := dst.syncs[a]
	_, hasOppositeFlow := src.checkpoints[b] // the target's topic would be that flow's
	if !isOnSource || !isOnTarget || hasOppositeFlow {
		return src
	}
	isUnused := logEndOf(ctx, p.Source, mm2.OffsetSyncsTopic(b, onSource)) == 0 &&
		logEndOf(ctx, p.Target, mm2.OffsetSyncsTopic(a, onTarget)) > 0 && logEndOf(ctx, p.Target, checkpointsTopicName(dst, a)) > 0
	if isUnused {
		src.syncs = maps.Clone(src.syncs)
		delete(src.syncs, b)
	}
	return src
}

// logEndOf returns -1 if the log end offset cannot be read. The snapshot reports why.
func logEndOf(ctx context.Context, c *wire.Client, name string) int64 {
	topic, err := topiccache.FirstPartitionOf(ctx, c, name)
	if err != nil {
		return -1
	}
	logs, err := topic.ListOffsets(ctx)
	if err != nil {
		return -1
	}
	return logs[0].End
}
