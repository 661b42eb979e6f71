package fetch

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// avoidRemoteTiers keeps streams away from the records that are only in remote storage (KIP-405), which is slow and
// may be billed. A read budget with a size of its own is the request to read them too.
func (l *locator) avoidRemoteTiers(ctx context.Context, pairs []*partitionPair) {
	if !l.avoidsRemoteTiers() {
		return
	}
	var lookups task.Group
	for _, p := range pairs {
		if topics := p.syncs.Topics; p.isTiered() {
			lookups.Go(func() {
				onSource := l.localOffsets(ctx, p.from, p.src, topics.IsSourceTiered)
				onTarget := l.localOffsets(ctx, p.to, p.dst, topics.IsTargetTiered)
				p.localFrom = max(0, p.dst.End-min(onSource, onTarget))
			})
		}
	}
	lookups.Wait()
}

func (l *locator) avoidsRemoteTiers() bool { return l.opts.Budget.BytesPerPartition > 0 }

// localOffsets returns how many of a log's newest offsets are on the broker's own disk: noLimit if all are, and 0 if the
// broker does not say.
func (l *locator) localOffsets(ctx context.Context, at planner.ClusterPartition, log logOffsets, isTiered bool) int64 {
	if !isTiered {
		return noLimit
	}
	query := wire.ListOffsetsQuery{Topic: at.Topic, Partition: at.Partition, Timestamp: wire.EarliestLocalTimestamp}
	switch first := l.clusters[at.Cluster].Client.ListOffsetsBatched(ctx, query)[0]; {
	case first.Err != nil || first.Offset < 0:
		return 0
	case first.Offset > log.Start:
		return max(0, log.End-first.Offset)
	}
	return noLimit
}

func (p *partitionPair) isTiered() bool {
	return p.syncs.Topics.IsSourceTiered || p.syncs.Topics.IsTargetTiered
}
