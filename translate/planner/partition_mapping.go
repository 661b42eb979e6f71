package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// partitionMapping pairs a source partition with its target partition. All groups that consume the partition share it.
type partitionMapping struct {
	PartitionPair                         // with the offset syncs that apply at the source's log end
	alternative            *PartitionPair // with those of the opposite flow, if both have replicated the partition; or nil
	topicID, targetTopicID string
	target                 snapshot.Fact[snapshot.Partition]
	sourceEnd              int64  // -1 where not known
	leaderEpoch            *int32 // of the target partition
	isRemapped             bool   // --topic-map names a different topic than MirrorMaker 2 replicates to
	isParallel             bool   // see route

	lastUnknown map[string]string // the last Row.Unknown map; reused if equal, to save memory
	stored      *storedOffsets
	floors      []checkpointFloor
}

// mappingKey identifies a partitionMapping in the cache drafter.mappings.
type mappingKey struct {
	from   kafka.TopicPartition
	target string
	syncs  *OffsetSyncsRef
}

// mappingFor returns the mapping of a source partition to the target partition with the same number, and creates it on
// first use. topicRoute names the target topic, and the offset syncs that link the two topics.
func (p *drafter) mappingFor(topicRoute route, topic string, part int32) *partitionMapping {
	key := mappingKey{kafka.TopicPartition{Topic: topic, Partition: part}, topicRoute.target, topicRoute.syncs}
	if mapping := p.mappings[key]; mapping != nil {
		return mapping
	}

	mapping := &partitionMapping{
		topicID:       p.from.TopicID(topic),
		targetTopicID: p.to.TopicID(topicRoute.target),
		sourceEnd:     logEndOffset(p.from, topic, part),
		isRemapped:    topicRoute.isRemapped,
		isParallel:    topicRoute.isParallel,
	}
	mapping.From = ClusterPartition{p.from.Alias, key.from}
	mapping.To = ClusterPartition{p.to.Alias, kafka.TopicPartition{Topic: topicRoute.target, Partition: part}}

	if topicRoute.syncs != nil {
		mapping.Syncs = *topicRoute.syncs
	}
	mapping.Syncs.SyncedPartition.Partition = part
	// If the flow is expected to replicate every record, its stored offset shows how far replication has got.
	if topicRoute.flow != nil && mapping.Syncs.HoleExcuse.ExpectsEveryRecord() {
		if stored, isKnown := topicRoute.flow.LastReplicatedOffset(topic, part).Value(); isKnown {
			mapping.Syncs.ReplicatedEnd = stored.Offset + 1
		}
	}

	if left := p.recordedMoves().NeverReplicated(p.from.Alias, key.from); len(left) > 0 && !mapping.Syncs.IsFailback {
		mapping.Syncs.LeftBehind = &left
	}

	if topicRoute.problem == nil {
		mapping.lookUpTarget(p.to)
	}
	if topicRoute.returnSyncs != nil {
		p.chooseSyncs(mapping, *topicRoute.returnSyncs)
	}
	if len(p.sel.Failovers) > 0 && mapping.Syncs.HasSameTopicName && topicRoute.syncs.IsFailback {
		p.addFailover(mapping, *topicRoute.syncs)
	}

	p.mappings[key] = mapping
	return mapping
}

// lookUpTarget stores the target partition and its leader epoch, as the snapshot of the target cluster has them.
func (m *partitionMapping) lookUpTarget(cluster *flow.Cluster) {
	m.target = cluster.Partition(m.To.Topic, m.To.Partition)
	if epoch := m.target.OrZero().LeaderEpoch.ValueOr(kafka.NoLeaderEpoch); epoch >= 0 {
		m.leaderEpoch = &epoch
	}
}
