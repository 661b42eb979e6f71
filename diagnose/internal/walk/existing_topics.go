package walk

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
)

func (t *test) existingTopic() State {
	topic, isKnown := t.topic().Value()
	if t.topic().Absent() {
		return notNeeded
	}
	if !isKnown {
		return Untested
	}
	switch t.Kind {
	case steps.Compaction:
		policy := resources.Setting(topic.Config.OrZero(), "cleanup.policy").Value
		if policy != "" && policy != "compact" {
			return t.unmet("%s on %s has cleanup.policy=%s, but a worker requires compact", t.Name, t.Cluster.Alias, policy)
		}
		return metIf(policy != "")
	case steps.OnePartition:
		if n := len(topic.Partitions); n > 1 { // KAFKA-9216, 2.6
			return t.unmet("%s on %s has %s partitions, but a worker requires one", t.Name, t.Cluster.Alias, finding.FormatCount(n))
		}
		return metIf(topic.Partial == nil)
	}
	if topic.Partial != nil {
		return Untested
	}
	switch t.Kind {
	case steps.Leaders:
		if i := slices.IndexFunc(topic.Partitions, isLeaderless); i >= 0 {
			return t.unmet("%s-%d on %s has no leader", t.Name, topic.Partitions[i].ID, t.Cluster.Alias)
		}
		return Met
	case steps.InSyncReplicas:
		return t.inSyncReplicas(topic)
	}
	return t.acceptedRecords(topic)
}

// StorageTopicFault returns the first need for which a worker refuses an existing storage topic on the target. It is
// tested even while the worker runs, since it fails the next start.
func StorageTopicFault(f *flow.Flow, kind mm2.WorkerName) (fault Result, isFound bool) {
	step := steps.VerifyStorage.Step()
	for _, need := range step.Needs {
		if need.IsOptional || resources.StorageTopics[need.On] != kind {
			continue
		}
		t := &test{Result: Result{Need: need, Step: step, Cluster: f.Dst, Name: f.WorkerName(kind)}, flow: f}
		if t.State = t.run(); t.State == Unmet {
			return t.Result, true
		}
	}
	return Result{}, false
}

func isLeaderless(p snapshot.Partition) bool { return p.Leader < 0 }

func (t *test) inSyncReplicas(topic *snapshot.Topic) State {
	if !activity.WaitsForAllReplicas(t.flow) {
		return Untested
	}
	areAllKnown := true
	for _, p := range topic.Partitions {
		needed, isKnown := t.Cluster.MinInSyncReplicas(topic, p)
		if t.Cluster.IsBelowMinISR(topic, p) {
			if p.Replicas < needed {
				t.Limit = int64(p.Replicas)
			}
			return t.unmet("%s-%d on %s has %d of %s in sync, and min.insync.replicas is %d",
				t.Name, p.ID, t.Cluster.Alias, p.ISR, finding.CountWithNoun(p.Replicas, "replica"), needed)
		}
		areAllKnown = areAllKnown && isKnown
	}
	return metIf(areAllKnown)
}

// acceptedRecords is never met, because the records that wait were not read.
func (t *test) acceptedRecords(topic *snapshot.Topic) State {
	limit, isKnown := numberOf(resources.Setting(topic.Config.OrZero(), "max.message.bytes"))
	switch {
	case isKnown && limit <= steps.SmallestBatch(t.On):
		t.Limit = mm2.DefaultMaxMessageBytes
		return t.unmet("max.message.bytes of %s on %s is %d, which is too small for any of its records", t.Name, t.Cluster.Alias, limit)
	case isKnown && limit < mm2.FormerDefaultMaxMessageBytes:
		return t.suspect("max.message.bytes of %s is %d", t.Name, limit)
	}
	return Untested
}

// partitions tests every topic of the source tasks, since any of them may share a task with this one.
func (t *test) partitions() State {
	f := t.flow
	if !t.topic().Absent() {
		return metIf(hasAllPartitionsCache.PerFlow(f, hasAllPartitions))
	}
	isAssigned := clues.IsInSourceTask(f.ResolveGroupPartition("", t.SourceTopic, 0)).OrZero()
	// Other topics may be hidden, deleted or rerouted, which the check of missing topics tells apart.
	isNewHeartbeats := f.IsKafkaOrMM2InternalTopic(t.SourceTopic) && f.PartitionSyncSummary(t.SourceTopic, 0) == nil
	hasWrittenNothing := f.Syncs.Known() && f.Syncs.OrZero().Records == 0
	switch {
	case !isAssigned:
		return Untested
	case isNewHeartbeats && hasWrittenNothing && !f.ConnectorJustStarted(flow.SourceConnectorClass) && !f.HasTransforms() && !hasFailedTask(f):
		return t.unmet("%s does not exist on %s, and the task that replicates %s waits for it with all its partitions", t.Name, f.Target, t.SourceTopic)
	}
	return t.suspect("%s does not exist on %s, which can block the task that replicates %s", t.Name, f.Target, t.SourceTopic)
}

var hasAllPartitionsCache flow.Cache[bool]

func hasAllPartitions(f *flow.Flow) bool {
	assigned, isKnown := f.AssignedPartitions.Value()
	return isKnown && !slices.ContainsFunc(assigned, func(t snapshot.TopicPartitions) bool {
		target := f.Dst.LookupTopic(f.TargetTopicName(t.Topic))
		return slices.ContainsFunc(t.Partitions, func(id int32) bool { return !flow.LookupPartition(target, id).Known() })
	})
}
