package walk

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// trace says whether a step was done for all its subjects, and lists those for which it is not known to be.
type trace struct {
	state   tristate.Value
	lacking []subject
}

func (t *trace) add(s subject, state tristate.Value) {
	t.state = both(t.state, state)
	isRepeated := len(t.lacking) > 0 && t.lacking[len(t.lacking)-1] == s
	if state != tristate.Yes && !isRepeated {
		t.lacking = append(t.lacking, s)
	}
}

func both(a, b tristate.Value) tristate.Value {
	if a == tristate.Yes || b == tristate.No {
		return b
	}
	return a
}

func exists[T any](fact snapshot.Fact[T]) tristate.Value { return holds(fact, fact.Known()) }

func holds[T any](fact snapshot.Fact[T], isTrue bool) tristate.Value {
	if fact.Unknown() {
		return tristate.Unknown
	}
	return tristate.Of(isTrue)
}

// tracer finds the traces of a flow's steps.
type tracer struct {
	*flow.Flow
	workerRuns tristate.Value
	topics     []string                  // on the source, sorted
	arrivals   map[string]tristate.Value // whether the records of each of them arrive
}

func newTracer(f *flow.Flow) *tracer {
	t := &tracer{Flow: f, workerRuns: workerRuns(f), arrivals: map[string]tristate.Value{}}
	isStuck := hasFailedTask(f)
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		if s.Flow != f || s.Row.SourceTopic().Absent() {
			continue
		}
		if _, isListed := t.arrivals[s.Topic]; !isListed {
			if !f.IsReplicatedTopic(s.Topic) {
				continue
			}
			t.arrivals[s.Topic] = tristate.Yes
		}
		t.arrivals[s.Topic] = both(t.arrivals[s.Topic], doRecordsArrive(s.Row))
		isStuck = isStuck || t.arrivals[s.Topic] == tristate.No
	}
	// One partition can block or fail its whole task, whether or not anybody consumes it.
	for _, assigned := range f.AssignedPartitions.OrZero() {
		name := assigned.Topic
		_, isListed := t.arrivals[name]
		isNewHeartbeats := f.IsKafkaOrMM2InternalTopic(name) && f.PartitionSyncSummary(name, 0) == nil
		if !isListed && f.Src.Topic(name) != nil && (isStuck || isNewHeartbeats) {
			t.arrivals[name] = tristate.Unknown
		}
	}
	t.topics = slices.Sorted(maps.Keys(t.arrivals))
	return t
}

func hasFailedTask(f *flow.Flow) bool { return activity.FailureOf(f, flow.SourceConnectorClass) != "" }

func doRecordsArrive(row flow.GroupPartition) tristate.Value {
	switch p := activity.Progress(row); {
	case row.TargetPartition().Absent(), p.State == lag.Stalled, p.WasNeverReplicated && p.Records > 0:
		return tristate.No
	case row.TargetPartition().Unknown() && !row.SyncSummary().Known():
		return tristate.Unknown
	}
	return tristate.Yes
}

func (t *tracer) of(step *steps.Step) trace {
	if step.Role == steps.WorkerStart {
		return t.ofWorkerStart(step.ID)
	}
	found := trace{state: tristate.Yes}
	switch step.ID {
	case steps.ListTopics, steps.CreateTargetTopics, steps.AddPartitions, steps.Fetch, steps.Produce:
		if len(t.topics) == 0 {
			found.state = tristate.Unknown
		}
		for _, topic := range t.topics {
			found.add(subject{topic: topic, mayBeIdle: isEmpty(t.Src.Topic(topic))}, t.ofTopic(step.ID, topic))
		}
	case steps.ListGroups, steps.Commit:
		t.addGroups(&found, step.ID)
	default:
		found.add(subject{}, t.ofFlow(step.ID))
	}
	t.addHiddenNames(&found, step.ID)
	return found
}

func isEmpty(t *snapshot.Topic) bool {
	return t != nil && !slices.ContainsFunc(t.Partitions, func(p snapshot.Partition) bool { return p.End.ValueOr(-1) != p.Start.OrZero() })
}

func (t *tracer) ofFlow(id steps.ID) tristate.Value {
	syncs, checkpoints, tasks := t.Syncs, t.CheckpointSummary, t.Tasks
	switch id {
	case steps.CreateSyncsTopic:
		return exists(t.OffsetSyncsCluster().LookupTopic(t.SyncsTopic))
	case steps.CreateCheckpointsTopic:
		return exists(t.Dst.LookupTopic(t.CheckpointsTopic))
	case steps.StartTasks:
		isRunning := func(s snapshot.TaskStatus) bool {
			return s.Connector == flow.SourceConnectorClass && s.Task >= 0 && s.State == snapshot.Running
		}
		if tasks.Unknown() && syncs.OrZero().Records > 0 {
			return tristate.Yes
		}
		return holds(tasks, slices.ContainsFunc(tasks.OrZero(), isRunning) && !hasFailedTask(t.Flow))
	case steps.WriteSyncs:
		if syncs.Unknown() && checkpoints.OrZero().Records > 0 || t.Excerpts.SyncCount > 0 {
			return tristate.Yes
		}
		return holds(syncs, syncs.OrZero().Records > 0)
	case steps.StoreOffsets:
		return holds(t.ConnectorOffsets, len(t.ConnectorOffsets.OrZero()) > 0)
	case steps.ReportStatus:
		return holds(tasks, len(tasks.OrZero()) > 0)
	}
	if len(t.Excerpts.Checkpoints) > 0 {
		return tristate.Yes
	}
	return holds(checkpoints, checkpoints.OrZero().Records > 0)
}

func (t *tracer) ofTopic(id steps.ID, topic string) tristate.Value {
	source, target := t.Src.LookupTopic(topic), t.Dst.LookupTopic(t.TargetTopicName(topic))
	switch id {
	case steps.ListTopics:
		if t.PartitionSyncSummary(topic, 0) != nil {
			return tristate.Yes
		}
		isAssigned := clues.IsInSourceTask(t.ResolveGroupPartition("", topic, 0))
		return holds(isAssigned, isAssigned.OrZero())
	case steps.CreateTargetTopics:
		return exists(target)
	case steps.AddPartitions:
		if !source.Known() || !target.Known() {
			return tristate.Unknown
		}
		return tristate.Of(len(target.OrZero().Partitions) >= len(source.OrZero().Partitions))
	}
	return t.arrivals[topic]
}

func (t *tracer) addGroups(found *trace, id steps.ID) {
	if !slices.ContainsFunc(t.GroupPartitions, flow.GroupPartition.KnownToPassCheckpointFilters) {
		found.state = tristate.Unknown
	}
	previous := ""
	for _, row := range t.GroupPartitions {
		switch {
		case !row.GroupFilterDecision().IsIncluded(), !MayNeedCheckpoint(row):
		case id == steps.ListGroups && row.Group != previous:
			previous = row.Group
			hasCheckpoint := func(r flow.GroupPartition) bool { return r.Part >= 0 && r.Checkpoint().Known() }
			found.add(subject{group: row.Group}, holds(t.CheckpointSummary, slices.ContainsFunc(t.PartitionsOfGroup(row.Group), hasCheckpoint)))
		case id != steps.Commit || row.Part < 0 || !row.KnownToPassCheckpointFilters():
		case !row.Checkpoint().Known():
			found.state = both(found.state, exists(row.TargetOffset()))
		default:
			_, _, _, isBehind := row.CompareTargetWithCheckpoint()
			isCommitted := holds(row.TargetOffset(), !isBehind)
			found.state = both(found.state, isCommitted)
			isHidden := isCommitted == tristate.Unknown && brokersAnswer(t.Flow, t.Dst, access.GroupOperation("DESCRIBE", row.Group)) == tristate.No
			isAwaited := isBehind && !row.TargetGroup().Unknown()
			if (isAwaited || isHidden) && t.IsGroupOffsetSyncOn() == tristate.Yes && !row.ActiveOnTarget() {
				found.add(subject{topic: row.Topic, group: row.Group}, isCommitted)
			}
		}
	}
}

// MayNeedCheckpoint is false for an offset that the filters are known to leave out.
func MayNeedCheckpoint(row flow.GroupPartition) bool {
	return row.Part < 0 || row.PassesCheckpointFilters().ValueOr(true)
}

// addHiddenNames adds the topics or groups that the filters list by name, and that the source refuses to describe.
func (t *tracer) addHiddenNames(found *trace, id steps.ID) {
	if t.SelectedByFlag.Groups || t.SelectedByFlag.Topics {
		return
	}
	switch id {
	case steps.ListTopics:
		for _, name := range resources.ListedNames(t.EffectiveConfigs().Source, mm2.KeyTopics) {
			isHidden := brokersAnswer(t.Flow, t.Src, access.TopicOperation("DESCRIBE", name)) == tristate.No
			if isHidden && t.IsReplicatedTopic(name) && t.ofTopic(id, name) != tristate.Yes {
				found.add(subject{topic: name, mayBeIdle: true}, tristate.No)
			}
		}
	case steps.ListGroups:
		for _, name := range resources.ListedNames(t.EffectiveConfigs().Checkpoint, mm2.KeyGroups) {
			isHidden := brokersAnswer(t.Flow, t.Src, access.GroupOperation("DESCRIBE", name)) == tristate.No
			if isHidden && t.GroupFilterDecision(name).IsIncluded() && !t.CheckpointTaskHasGroup(name) {
				found.add(subject{group: name, mayBeIdle: true}, tristate.No)
			}
		}
	}
}
