package planner

import (
	"math"
)

// chooseSyncs sets mapping.Syncs, in a failback, to the offset syncs that apply at the end of the partition's log. On
// entry, mapping has the syncs of the forward flow, along which the groups failed over, and back has those of the
// reverse flow. If both flows have syncs for the partition, the others are kept in mapping.alternative.
func (p *drafter) chooseSyncs(mapping *partitionMapping, back OffsetSyncsRef) {
	back.SyncedPartition = mapping.From.TopicPartition
	forwardSyncs, _ := syncsIn(p.snap, mapping.Syncs)
	backSyncs, _ := syncsIn(p.snap, back)
	switch {
	case forwardSyncs != nil && backSyncs != nil:
		mapping.alternative = &PartitionPair{From: mapping.From, To: mapping.To, Syncs: back}
		if p.pairAt(mapping, math.MaxInt64) == mapping.alternative {
			mapping.Syncs, mapping.alternative.Syncs = back, mapping.Syncs
		}
	case backSyncs != nil, forwardSyncs == nil && p.isReplicatedBack(mapping.From.Topic):
		mapping.Syncs = back
	}
}

// isReplicatedBack reports whether there is a reverse flow whose topic filter includes the topic.
func (p *drafter) isReplicatedBack(topic string) bool {
	return p.reverseFlow != nil && p.reverseFlow.SourceTopicFilterDecision(topic).Passes
}

// pairAt returns the partitions with the offset syncs that apply to a source offset. Of each flow's last sync at or
// below that offset, the one further on in the target log applies. That is the flow that replicated this offset range
// or, if both did, the one that did so last.
func (p *drafter) pairAt(mapping *partitionMapping, offset int64) *PartitionPair {
	if mapping.alternative == nil {
		return &mapping.PartitionPair
	}

	forward, back := &mapping.PartitionPair, mapping.alternative
	if back.Syncs.IsFailback {
		forward, back = back, forward
	}
	if p.syncedTargetOffset(back.Syncs, offset) > p.syncedTargetOffset(forward.Syncs, offset) {
		return back
	}

	// Compaction may have removed the reverse flow's first syncs, so extrapolate backwards from the oldest one left. If
	// that is 500->800, offset 450 maps to 750, and belongs to the reverse flow if the forward flow's syncs end below
	// 750.
	summary := p.reverseFlow.Syncs.OrZero()
	isCompacted := summary.Records < summary.End
	syncs, _ := syncsIn(p.snap, back.Syncs)
	if isCompacted && offset < syncs.Oldest.Upstream {
		countedBack := syncs.Oldest.Downstream - (syncs.Oldest.Upstream - offset)
		if countedBack > p.syncedTargetOffset(forward.Syncs, math.MaxInt64) {
			return back
		}
	}
	return forward
}

// syncedTargetOffset returns the highest target offset that offset syncs link to a source offset up to the given one, or -1.
func (p *drafter) syncedTargetOffset(ref OffsetSyncsRef, offset int64) int64 {
	syncs, _ := syncsIn(p.snap, ref)
	highest := int64(-1)
	// offer considers a segment of syncs that starts at source->target and extends over span more offsets. A failback
	// runs against the flow that wrote the syncs, so their two offsets change roles.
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
