package planner

import (
	"math"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// partitionMapping pairs a source partition with its target partition. All groups that consume the partition share it.
type partitionMapping struct {
	PartitionPair                         // with the offset syncs that apply at the source's log end
	alternative            *PartitionPair // with those of the opposite flow, if both flows have replicated the partition; otherwise nil
	topicID, targetTopicID string
	target                 snapshot.Fact[snapshot.Partition]
	sourceEnd              int64  // -1 where not known
	leaderEpoch            *int32 // of the target partition
	isRemapped             bool   // --topic-map names a different topic than MirrorMaker 2 replicates to

	lastUnknown map[string]string // the last Row.Unknown map; reused if equal, to save memory
	stored      *storedOffsets
	floors      []checkpointFloor
}

type mappingKey struct {
	from   kafka.TopicPartition
	target string
	syncs  *OffsetSyncsRef
}

func (p *drafter) mappingFor(r route, topic string, part int32) *partitionMapping {
	key := mappingKey{kafka.TopicPartition{Topic: topic, Partition: part}, r.target, r.syncs}
	if c := p.mappings[key]; c != nil {
		return c
	}
	c := &partitionMapping{
		topicID:       p.from.TopicID(topic),
		targetTopicID: p.to.TopicID(r.target),
		sourceEnd:     logEndOffset(p.from, topic, part),
		isRemapped:    r.isRemapped,
	}
	c.From = ClusterPartition{p.from.Alias, key.from}
	c.To = ClusterPartition{p.to.Alias, kafka.TopicPartition{Topic: r.target, Partition: part}}
	if r.syncs != nil {
		c.Syncs = *r.syncs
	}
	c.Syncs.SyncedPartition.Partition = part
	if r.flow != nil && c.Syncs.HoleExcuse.ExpectsEveryRecord() {
		if stored, isKnown := r.flow.LastReplicatedOffset(topic, part).Value(); isKnown {
			c.Syncs.ReplicatedEnd = stored.Offset + 1
		}
	}
	if r.problem == nil {
		c.lookUpTarget(p.to)
	}
	if r.returnSyncs != nil {
		p.chooseSyncs(c, *r.returnSyncs)
	}
	if len(p.sel.Failovers) > 0 && c.Syncs.HasSameTopicName && r.syncs.IsFailback {
		p.addFailover(c, *r.syncs)
	}
	p.mappings[key] = c
	return c
}

func (c *partitionMapping) lookUpTarget(cluster *flow.Cluster) {
	c.target = cluster.Partition(c.To.Topic, c.To.Partition)
	if epoch := c.target.OrZero().LeaderEpoch.ValueOr(kafka.NoLeaderEpoch); epoch >= 0 {
		c.leaderEpoch = &epoch
	}
}

// chooseSyncs decides, in a failback, which flow's offset syncs apply at the end of a partition's log. c has the syncs
// of the forward flow, and back those of the reverse flow.
func (p *drafter) chooseSyncs(c *partitionMapping, back OffsetSyncsRef) {
	back.SyncedPartition = c.From.TopicPartition
	forwardSyncs, _ := syncsIn(p.snap, c.Syncs)
	backSyncs, _ := syncsIn(p.snap, back)
	switch {
	case forwardSyncs != nil && backSyncs != nil:
		c.alternative = &PartitionPair{c.From, c.To, back}
		if p.pairAt(c, math.MaxInt64) == c.alternative {
			c.Syncs, c.alternative.Syncs = back, c.Syncs
		}
	case backSyncs != nil, forwardSyncs == nil && p.isReplicatedBack(c.From.Topic):
		c.Syncs = back
	}
}

func (p *drafter) isReplicatedBack(topic string) bool {
	return p.reverseFlow != nil && p.reverseFlow.SourceTopicFilterDecision(topic).Passes
}

// pairAt returns the partitions with the offset syncs that apply to a source offset. Of each flow's last sync at or
// below that offset, the one further on in the target log applies. That is the flow that replicated this offset range
// or, if both did, the one that did so last.
func (p *drafter) pairAt(c *partitionMapping, offset int64) *PartitionPair {
	if c.alternative == nil {
		return &c.PartitionPair
	}
	forward, back := &c.PartitionPair, c.alternative
	if back.Syncs.IsFailback {
		forward, back = back, forward
	}
	if p.syncedTargetOffset(back.Syncs, offset) > p.syncedTargetOffset(forward.Syncs, offset) {
		return back
	}
	// Compaction may have removed the reverse flow's first syncs. Counting back from the oldest one shows whether the
	// offset was among them.
	summary := p.reverseFlow.Syncs.OrZero()
	if syncs, _ := syncsIn(p.snap, back.Syncs); summary.Records < summary.End && offset < syncs.Oldest.Upstream {
		if syncs.Oldest.Downstream-(syncs.Oldest.Upstream-offset) > p.syncedTargetOffset(forward.Syncs, math.MaxInt64) {
			return back
		}
	}
	return forward
}

// syncedTargetOffset returns the highest target offset that offset syncs link to a source offset up to the given one, or -1.
func (p *drafter) syncedTargetOffset(ref OffsetSyncsRef, offset int64) int64 {
	syncs, _ := syncsIn(p.snap, ref)
	highest := int64(-1)
	offer := func(source, target, span int64) {
		if ref.IsFailback {
			source, target = target, source
		}
		if source <= offset {
			highest = max(highest, target+min(span, offset-source))
		}
	}
	offer(syncs.Oldest.Upstream, syncs.Oldest.Downstream, 0) // SyncRuns may be missing or incomplete
	offer(syncs.Newest.Upstream, syncs.Newest.Downstream, 0)
	for _, run := range syncs.SyncRuns {
		for _, segment := range run {
			offer(segment.Up, segment.Down, segment.Span)
		}
	}
	return highest
}
