package walk

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
)

// test fills in the Result of one need. Each of its methods that returns a State tests one kind of need.
type test struct {
	Result
	flow   *flow.Flow
	worker snapshot.Worker
}

func testStep(f *flow.Flow, step *steps.Step, subjects ...subject) (results Results) {
	type resourceNeed struct {
		need    steps.Need
		cluster *flow.Cluster
		name    string
	}
	isTested := map[resourceNeed]bool{}
	for _, s := range subjects {
		for _, need := range step.Needs {
			t := newTest(f, step, need, s)
			key := resourceNeed{need, t.Cluster, t.Name}
			if t.Cluster == nil || t.Name == "" || need.IsOptional || isTested[key] || !t.isDue() {
				continue
			}
			isTested[key] = true
			if t.State = t.run(); t.State != notNeeded {
				results = append(results, t.Result)
			}
		}
	}
	return results
}

// newTest finds the cluster and the name of the need's resource. Either is missing if the flow has no such resource.
func newTest(f *flow.Flow, step *steps.Step, need steps.Need, s subject) *test {
	t := &test{Result: Result{Need: need, Step: step, Cluster: f.Dst}, flow: f, worker: ownWorker(f)}
	t.MayBeHarmless = s.mayBeIdle || step.Role == steps.Bookkeeping
	if s.opposite != nil {
		t.worker, t.IsOpposite = *s.opposite, true
	}
	switch need.On {
	case steps.SourceCluster:
		t.Cluster, t.Name = f.Src, access.ClusterResourceName
	case steps.TargetCluster:
		t.Name = access.ClusterResourceName
	case steps.SyncsCluster:
		t.Cluster, t.Name = f.OffsetSyncsCluster(), access.ClusterResourceName
	case steps.SourceTopic:
		t.Cluster, t.Name, t.SourceTopic = f.Src, s.topic, s.topic
	case steps.TargetTopic:
		t.Name, t.SourceTopic = f.TargetTopicName(s.topic), s.topic
	case steps.SourceGroup:
		t.Cluster, t.Name = f.Src, s.group
	case steps.TargetGroup:
		t.Name = s.group
	case steps.SyncsTopic:
		t.Cluster, t.Name = f.OffsetSyncsCluster(), f.SyncsTopic
	case steps.CheckpointsTopic:
		t.Name = f.CheckpointsTopic
	case steps.HeartbeatsTopic:
		t.Name = f.HeartbeatsTopic
	default:
		connector := flow.SourceConnectorClass
		if step.ID == steps.WriteCheckpoints {
			connector = flow.CheckpointConnectorClass
		}
		t.Cluster, t.Name = clusterOf(f, t.worker), resources.OfWorker(t.worker, need.On, f.ConnectorName(connector))
	}
	return t
}

// isDue reports whether the step has work to do on the resource: only a missing topic is created, and only an existing
// one gets more partitions.
func (t *test) isDue() bool {
	switch t.Step.ID {
	case steps.CreateTargetTopics:
		return t.flow.Dst.LookupTopic(t.flow.TargetTopicName(t.SourceTopic)).Absent()
	case steps.CreateStorage, steps.CreateSyncsTopic, steps.CreateCheckpointsTopic, steps.CreateHeartbeatsTopic:
		return t.Kind == steps.ReachableBrokers || t.topic().Absent()
	case steps.AddPartitions:
		return t.topic().Known() && t.flow.Src.LookupTopic(t.SourceTopic).Known()
	}
	return true
}

func (t *test) run() State {
	switch t.Kind {
	case steps.ACL:
		if t.On == steps.SyncsCluster {
			return t.idempotentWrite()
		}
		return t.acl()
	case steps.Replicas, steps.FreeName, steps.ValidSettings, steps.PolicyConsent:
		return t.creation()
	case steps.Compaction, steps.OnePartition, steps.Leaders, steps.InSyncReplicas, steps.AcceptedRecords:
		return t.existingTopic()
	case steps.BrokersTopic:
		return t.brokersTopic()
	case steps.Timeout:
		return t.timeout()
	case steps.Partitions:
		return t.partitions()
	case steps.Quota:
		return t.quota()
	case steps.Transforms:
		return t.transforms()
	case steps.NoCycle:
		return t.noCycle()
	}
	return t.connection()
}

func (t *test) topic() snapshot.Fact[*snapshot.Topic] { return t.Cluster.LookupTopic(t.Name) }

func (t *test) unmet(format string, args ...any) State {
	t.Detail = fmt.Sprintf(format, args...)
	return Unmet
}

func (t *test) suspect(format string, args ...any) State {
	t.Detail = fmt.Sprintf(format, args...)
	return Untested
}

func metIf(isProved bool) State {
	if isProved {
		return Met
	}
	return Untested
}

func (t *test) brokerSetting(key string) snapshot.ConfigEntry {
	return resources.Setting(t.Cluster.Settings.OrZero(), key)
}

func numberOf(e snapshot.ConfigEntry) (n int64, isKnown bool) {
	n, err := strconv.ParseInt(e.Value, 10, 64)
	return n, err == nil
}

const keyOffsetsTopicFactor = "offsets.topic.replication.factor"

// brokersTopic tests the topic of a coordinator. The brokers create it on first use, and only with all its replicas
// (KIP-115).
func (t *test) brokersTopic() State {
	name, key := flow.ConsumerOffsetsTopic, keyOffsetsTopicFactor
	if t.On.ACLType() != "GROUP" {
		name, key = "__transaction_state", "transaction.state.log.replication.factor"
	}
	if topic, isListed := t.Cluster.LookupTopic(name).Value(); isListed {
		return metIf(!slices.ContainsFunc(topic.Partitions, isLeaderless))
	}
	setting, brokers := t.brokerSetting(key), t.brokerCount()
	factor, isKnown := numberOf(setting)
	switch {
	case brokers == 0, !t.isApacheKafka(): // another product may need no such topic
		return Untested
	case isKnown && factor > brokers:
		t.Settings, t.Limit = []snapshot.ConfigEntry{setting}, brokers
		return t.unmet("the brokers' %s is %d, but %s, so %s cannot be created", key, factor, t.brokersText(), name)
	case !isKnown && brokers < mm2.RecommendedReplicationFactor:
		return t.suspect("the brokers' %s, 3 by default: %s, and lists no %s", key, t.brokersText(), name)
	}
	return metIf(isKnown)
}

func (t *test) timeout() State {
	key, lowest, highest := steps.KeySessionTimeout, t.brokerSetting("group.min.session.timeout.ms"), t.brokerSetting("group.max.session.timeout.ms")
	if t.On != steps.WorkerGroup {
		key, lowest, highest = steps.KeyTransactionTimeout, snapshot.ConfigEntry{Value: "0"}, t.brokerSetting("transaction.max.timeout.ms")
	}
	setting := resources.Setting(t.worker.Settings, key)
	ms, isKnown := numberOf(setting)
	low, hasLow := numberOf(lowest)
	high, hasHigh := numberOf(highest)
	switch {
	case t.On == steps.TaskTransactionalID || !isKnown:
		return Untested // a connector can override the timeout of its tasks
	case !hasLow || !hasHigh:
		if setting.Default {
			return Untested
		}
		return t.suspect("%s is %d, and the limits of %s were not read", key, ms, t.Cluster.Alias)
	case low <= ms && ms <= high:
		return Met
	}
	limit := highest
	if ms < low {
		limit = lowest
	}
	t.Settings, t.Limit = []snapshot.ConfigEntry{setting}, min(max(ms, low), high)
	return t.unmet("%s is %d (%s), but %s on %s is %s", key, ms, flow.ConfigOrigin(setting), limit.Key, t.Cluster.Alias, limit.Value)
}

func (t *test) quota() State {
	for _, q := range activity.ReplicationQuotas(t.flow) {
		if q.Cluster == t.Cluster {
			return t.suspect("%s", q)
		}
	}
	quotas, areKnown := t.Cluster.Quotas.Value()
	return metIf(areKnown && len(quotas) == 0)
}

func (t *test) transforms() State {
	if t.flow.HasTransforms() {
		return t.suspect("the source connector's transforms, which may drop or reroute records")
	}
	return metIf(t.flow.Settings().Running != nil)
}

func (t *test) noCycle() State {
	f := t.flow
	const rule = "from 4.4 on, MirrorMaker 2 skips %s, because its name has the source's own alias (KAFKA-9914)"
	release, isAssigned := f.PossibleReleases().Version, clues.IsInSourceTask(f.ResolveGroupPartition("", t.Name, 0)).OrZero()
	switch {
	case isAssigned, !f.EffectiveReplicationPolicy().SkipsForSourceAlias(t.Name, cmp.Or(release, mm2.SourceAliasIsCycle.Since)):
		return notNeeded
	case release.IsZero():
		return t.suspect(rule, t.Name)
	}
	return t.unmet(rule, t.Name)
}
