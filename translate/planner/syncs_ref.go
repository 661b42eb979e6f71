package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// OffsetSyncsRef identifies the offset syncs that link two partitions. In a failback, offsets are translated from
// downstream to upstream.
type OffsetSyncsRef struct {
	Flow             string // "a->b": the flow that wrote the offset syncs
	Cluster          string // alias of the cluster with the offset-syncs topic; empty if that is missing or unreadable
	Topic            string
	SyncedPartition  kafka.TopicPartition // the partition as named in the offset syncs
	IsFailback       bool
	HasSameTopicName bool // same topic name on both clusters (identity policy), so producers may write to either
	Isolation        align.Isolation
	// Replication holds what the replicator preserves, as found by sampling. If it is set, offset syncs are not used.
	Replication search.ReplicationTraits
	Topics      search.TopicFacts
	// HoleExcuse says why the source may advance further than the target between two offset syncs.
	HoleExcuse      loss.Excuse
	ToleratesErrors bool // the source connector has errors.tolerance=all
	// LeftBehind has what failovers have left in the partition, and replication passes over. It may be nil. It is a pointer
	// so that references stay comparable.
	LeftBehind *loss.LeftBehind
	// ReplicatedEnd follows the source connector's stored offset. It is 0 if that is unknown.
	ReplicatedEnd int64
	// Checkpoints is set only if the source is lost, and the flow's checkpoints were read.
	Checkpoints CheckpointsRef
}

// CheckpointsRef is a flow's checkpoints topic on the target, with its log end offset when it was read.
type CheckpointsRef struct {
	Topic string
	End   int64
}

// Partitions describes two logs and their offset syncs to package account. source and syncs are nil if they are
// unknown.
func (r OffsetSyncsRef) Partitions(source *search.Bounds, target search.Bounds, syncs ranges.OffsetLocator) account.Partitions {
	sourceLog := account.UnknownLog
	ends := ranges.LogEnds{Source: -1, Target: target.End}
	if source != nil {
		sourceLog = proof.Range{Start: source.Start, End: source.End}
		ends.Source = source.End
	}

	var current []syncstore.Sync
	if syncs != nil {
		current = syncs.CurrentSyncs(ends)
	}

	p := r.Topics.Partitions(sourceLog, proof.Range{Start: target.Start, End: target.End}, current)
	p.IsFailback = r.IsFailback
	return p
}

// syncsAlong returns a reference to f's offset syncs, for translating offsets from f's source to its target. topic is
// the name that the offset syncs use, which is the name on f's source.
func (p *drafter) syncsAlong(f *flow.Flow, topic string, hasSameName bool) *OffsetSyncsRef {
	ref := p.syncsOf(f, topic, hasSameName)
	if summary, isKnown := f.CheckpointSummary.Value(); isKnown && p.sel.SourceLost {
		ref.Checkpoints = CheckpointsRef{Topic: summary.Topic, End: summary.End}
	}
	// A flow that replicates back into the original topic is made to skip the records that the topic already has, so
	// gaps between its offset syncs are no sign of data loss.
	if isReturnToOwnTopic := p.sel.Reverse && hasSameName; !isReturnToOwnTopic && !p.sel.NoMirrorMaker {
		partition := f.ResolveGroupPartition("", topic, 0)
		ref.HoleExcuse = partition.HoleExcuse()
		ref.ToleratesErrors = partition.SourceConnector().ToleratesErrors()
	}
	return ref
}

// syncsAgainst is syncsAlong for offsets that are translated from the flow's target back to its source.
func (p *drafter) syncsAgainst(f *flow.Flow, topic string, hasSameName bool) *OffsetSyncsRef {
	ref := p.syncsOf(f, topic, hasSameName)
	ref.IsFailback = true
	return ref
}

// syncsOf builds the part of a reference that is the same in both directions: where f's offset syncs are stored, and
// the isolation level with which f reads. Cluster is empty if the offset-syncs topic is missing or on the lost source.
func (p *drafter) syncsOf(f *flow.Flow, topic string, hasSameName bool) *OffsetSyncsRef {
	ref := &OffsetSyncsRef{
		Flow:             f.Name(),
		Cluster:          f.SyncsCluster,
		Topic:            f.SyncsTopic,
		SyncedPartition:  kafka.TopicPartition{Topic: topic},
		HasSameTopicName: hasSameName,
	}
	if found, isKnown := f.Syncs.Value(); isKnown {
		ref.Cluster, ref.Topic = found.Cluster, found.Topic
	}
	if areLost := p.sel.SourceLost && ref.Cluster == p.from.Alias; areLost || f.Syncs.Absent() {
		ref.Cluster = ""
	}

	switch {
	case f.SourceConsumerSetting(mm2.KeyIsolation).Unknown():
	case f.UsesReadCommitted():
		ref.Isolation = align.ReadCommitted
	default:
		ref.Isolation = align.ReadUncommitted
	}
	return ref
}

// returnSyncs returns the offset syncs of the reverse flow if that writes topic back to its origin, under the same
// name. It returns nil if both flows share one offset-syncs topic, where their syncs cannot be told apart.
func (p *drafter) returnSyncs(topic, origin string) *OffsetSyncsRef {
	back := p.reverseFlow
	if back == nil || topic != origin {
		return nil
	}
	sharesSyncsTopic := back.SyncsCluster == p.flow.SyncsCluster && back.SyncsTopic == p.flow.SyncsTopic
	if name, isSure := back.GuessTargetTopic(topic); sharesSyncsTopic || !isSure || name != origin {
		return nil
	}
	return p.syncsAlong(back, topic, true)
}
