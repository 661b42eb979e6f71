package fetch

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// avoidRemoteTiers keeps streams away from the records that are only in remote storage (KIP-405), which is slow and
// may be billed. A read budget with a size of its own is the request to read them too. A reading that nobody has asked for
// does not even search there.
func (l *locator) avoidRemoteTiers(ctx context.Context, pairs []*partitionPair) {
	if !l.avoidsRemoteTiers() {
		return
	}
	starts := make([]proof.OffsetPair, len(pairs))
	var lookups task.Group
	for i, p := range pairs {
		if topics := p.syncs.Topics; p.isTiered() || l.opts.Unasked != nil {
			lookups.Go(func() {
				starts[i].Source = l.localStart(ctx, p.from, p.src.Bounds, l.tiering(topics.IsSourceTiered))
				starts[i].Target = l.localStart(ctx, p.to, p.dst.Bounds, l.tiering(topics.IsTargetTiered))
				p.localFrom = max(0, p.dst.End-min(localOffsets(p.src.Bounds, starts[i].Source), localOffsets(p.dst.Bounds, starts[i].Target)))
			})
		}
	}
	lookups.Wait()
	if l.opts.Unasked != nil {
		l.localStarts = map[planner.ClusterPartition]int64{}
		for i, p := range pairs {
			l.localStarts[p.from], l.localStarts[p.to] = starts[i].Source, starts[i].Target
		}
	}
}

func (l *locator) avoidsRemoteTiers() bool {
	return l.opts.Budget.BytesPerPartition > 0 || l.opts.Unasked != nil
}

// tiering takes what a topic's facts say, which is false also if its settings could not be read.
func (l *locator) tiering(isKnownToBeTiered bool) tristate.Value {
	if !isKnownToBeTiered && l.opts.Unasked != nil {
		return tristate.Unknown
	}
	return tristate.Of(isKnownToBeTiered)
}

// localStart returns a log's first offset on the broker's own disk, or the log end offset if the broker does not say.
func (l *locator) localStart(ctx context.Context, at planner.ClusterPartition, log search.Bounds, isTiered tristate.Value) int64 {
	if isTiered == tristate.No {
		return log.Start
	}
	query := wire.ListOffsetsQuery{Topic: at.Topic, Partition: at.Partition, Timestamp: wire.EarliestLocalTimestamp}
	first := l.clusters[at.Cluster].Client.ListOffsetsBatched(ctx, query)[0]
	isOlderThanTiering := wire.ErrorCodeOf(first.Err) == kafka.UnsupportedVersion && isTiered == tristate.Unknown
	switch {
	case isOlderThanTiering:
		return log.Start
	case first.Err != nil || first.Offset < 0:
		return log.End
	}
	return min(max(log.Start, first.Offset), log.End)
}

// localOffsets returns how many of a log's newest offsets are on the broker's own disk, or noLimit if all are.
func localOffsets(log search.Bounds, localStart int64) int64 {
	if localStart == log.Start {
		return noLimit
	}
	return log.End - localStart
}

func (p *partitionPair) isTiered() bool {
	return p.syncs.Topics.IsSourceTiered || p.syncs.Topics.IsTargetTiered
}
