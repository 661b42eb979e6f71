package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// These problems cast doubt on the direction of replication. Offsets that are translated the wrong way are arbitrary.
type (
	checkpointsOnSource struct{} // the checkpoints topic is on the source instead of the target
	flowNeverRan        struct{} // a failback names a flow that is disabled and has left no data
	onlyReverseFlowRan  struct{}
	unprovedDirection   struct{} // there is no evidence either way
	swappedSyncs        struct{ syncs []syncAndLogEnds }
)

// checkDirection returns a problem unless there is evidence that data is replicated from source to target.
func (p *drafter) checkDirection() problem {
	f := p.flow
	swapped := p.syncsOfSwappedClusters()
	isWayBack := p.sel.Move != nil && len(p.sel.Move.Stays) > 0 // the groups' history shows the direction
	isDisabled := f.FileConfig.Known() && !f.FileConfig.OrZero().Enabled
	switch {
	case len(swapped) > 0:
		return swappedSyncs{swapped}
	case isWayBack, hasRun(f):
		return nil
	case f.MisplacedCheckpointsTopic.Known():
		return checkpointsOnSource{}
	case isDisabled && p.sel.Reverse:
		return flowNeverRan{}
	case hasRun(p.reverseFlow) && p.sel.Reverse:
		return nil // a failback can follow the reverse flow alone
	case hasRun(p.reverseFlow) && p.sel.WaitsForTopics && p.awaitsOwnTopics():
		return nil // the reverse flow shows which cluster has which alias
	case hasRun(p.reverseFlow):
		return onlyReverseFlowRan{}
	case p.savedFilesProveDirection(), p.hasPrefixedRemoteTopic(), p.hasHeartbeats():
		return nil
	}
	return unprovedDirection{}
}

// awaitsOwnTopics reports whether the flow is enabled, and takes no topic that the reverse flow fills. It then has no
// offset syncs only because it has had nothing to replicate, and no topic can be translated the wrong way.
func (p *drafter) awaitsOwnTopics() bool {
	f := p.flow
	mayBeFilledByReverse := func(t snapshot.Topic) bool {
		isInternal := f.IsKafkaOrMM2InternalTopic(t.Name) || f.IsNeverReplicatedTopic(t.Name)
		if isInternal || f.IsReplicatedFromTarget(t.Name) || f.SourceTopicFilterDecision(t.Name).IsExcluded() {
			return false
		}
		origin, isReplica := p.reverseFlow.SourceTopicOf(t.Name)
		return isReplica && !p.reverseFlow.SourceTopicFilterDecision(origin).IsExcluded()
	}
	_, areNamesKnown := p.reverseFlow.GuessTargetTopic("topic")
	isEnabled := f.EffectiveConfigs().Enabled
	return isEnabled && areNamesKnown && f.Src.Topics.Known() && !slices.ContainsFunc(f.Src.Topics.OrZero(), mayBeFilledByReverse)
}

// IsDirectionUnproved reports whether MirrorMaker 2's data neither confirms nor contradicts the direction of replication.
func (d *Draft) IsDirectionUnproved() bool {
	return slices.Contains(d.problems, problem(unprovedDirection{}))
}

// hasRun reports whether a flow, which may be nil, has left offset syncs or checkpoints.
func hasRun(f *flow.Flow) bool {
	return f != nil && (hasOffsetSyncs(f.Syncs) || hasCheckpoints(f.CheckpointSummary))
}

// syncAndLogEnds is the newest offset sync of a partition, with the log end offsets on the flow's two clusters.
type syncAndLogEnds struct {
	partition            kafka.TopicPartition
	upstream, downstream int64
	sourceEnd, targetEnd int64
}

// fits reports whether both offsets of the sync lie below the log end offsets of their clusters.
func (s syncAndLogEnds) fits() bool { return s.upstream < s.sourceEnd && s.downstream < s.targetEnd }

// fitsIfSwapped reports whether the sync would fit if source and target were exchanged. For example, the sync 900->400
// fits only that way if the source log ends at 500 and the target log at 1,000.
func (s syncAndLogEnds) fitsIfSwapped() bool {
	return s.upstream < s.targetEnd && s.downstream < s.sourceEnd
}

// newestSyncs yields the newest offset sync of each partition whose log end offset is known on both clusters.
func (p *drafter) newestSyncs(yield func(syncAndLogEnds) bool) {
	for _, syncs := range p.flow.Syncs.OrZero().Partitions {
		target, _ := p.flow.GuessTargetTopic(syncs.Topic)
		s := syncAndLogEnds{
			partition:  kafka.TopicPartition{Topic: syncs.Topic, Partition: syncs.Partition},
			upstream:   syncs.Newest.Upstream,
			downstream: syncs.Newest.Downstream,
			sourceEnd:  logEndOffset(p.flow.Src, syncs.Topic, syncs.Partition),
			targetEnd:  logEndOffset(p.flow.Dst, target, syncs.Partition),
		}
		if s.sourceEnd >= 0 && s.targetEnd >= 0 && !yield(s) {
			return
		}
	}
}

// syncsOfSwappedClusters returns the offset syncs that fit the log end offsets only with source and target swapped. It
// returns nil if any sync fits only the given direction, or if a recreated topic is the likelier explanation.
func (p *drafter) syncsOfSwappedClusters() (swapped []syncAndLogEnds) {
	topics, swappedTopics := map[string]bool{}, map[string]bool{}
	for s := range p.newestSyncs {
		topics[s.partition.Topic] = true
		switch {
		case s.fits() && !s.fitsIfSwapped():
			return nil
		case !s.fits() && s.fitsIfSwapped():
			swapped, swappedTopics[s.partition.Topic] = append(swapped, s), true
		}
	}
	if len(swapped) == 0 {
		return nil
	}

	// The stale syncs of a recreated topic can look swapped too, and no translation uses them. Assume that case if some
	// topics are unaffected, and either other data confirms the direction or only a single topic contradicts it.
	maps.Copy(topics, p.draft.sourceTopics())
	hasOtherTopics := len(topics) > len(swappedTopics)
	isDirectionShown := hasCheckpoints(p.flow.CheckpointSummary) || p.hasHeartbeats() || p.hasPrefixedRemoteTopic()
	isOnlySign := len(swappedTopics) == 1 && !p.flow.MisplacedCheckpointsTopic.Known()
	if hasOtherTopics && (isDirectionShown || isOnlySign) {
		return nil
	}
	return swapped
}

func hasOffsetSyncs(syncs snapshot.Fact[snapshot.OffsetSyncSummary]) bool {
	return len(syncs.OrZero().Partitions) > 0
}

func hasCheckpoints(checkpoints snapshot.Fact[snapshot.CheckpointSummary]) bool {
	return len(checkpoints.OrZero().Newest) > 0
}

// savedFilesProveDirection reports whether the state file has translations, which were made with both clusters
// reachable, or the saved snapshot has offset syncs of this flow.
func (p *drafter) savedFilesProveDirection() bool {
	state := p.sel.State
	isTranslated := func(x statefile.Entry) bool { return x.Target >= 0 }
	hasAnyTranslation := p.sel.SourceLost && state != nil && slices.ContainsFunc(state.Positions, isTranslated)
	if len(p.draft.storedByPartition) > 0 || hasAnyTranslation {
		return true
	}
	saved := flowIn(p.sel.SavedSnapshot, p.flow.Name())
	return saved != nil && hasOffsetSyncs(saved.Syncs)
}

// hasPrefixedRemoteTopic reports whether the target has a non-empty remote topic named with the source's alias. A flow
// in the opposite direction cannot create such a topic.
func (p *drafter) hasPrefixedRemoteTopic() bool {
	return slices.ContainsFunc(p.flow.Src.Topics.OrZero(), func(t snapshot.Topic) bool {
		name, sure := p.flow.GuessTargetTopic(t.Name)
		isRenamed := sure && name != t.Name
		if !isRenamed || p.flow.IsKafkaOrMM2InternalTopic(t.Name) || p.flow.IsReplicatedFromTarget(t.Name) {
			return false
		}
		return slices.ContainsFunc(t.Partitions, func(x snapshot.Partition) bool {
			return logEndOffset(p.flow.Dst, name, x.ID) > 0
		})
	})
}

// hasHeartbeats reports whether the target has heartbeats of this flow. They cannot have been replicated from
// elsewhere: Kafka's replication policies, even IdentityReplicationPolicy, rename replicated heartbeats.
func (p *drafter) hasHeartbeats() bool {
	_, sure := p.flow.GuessTargetTopic("heartbeats")
	return p.flow.LastHeartbeat.Known() && sure
}
