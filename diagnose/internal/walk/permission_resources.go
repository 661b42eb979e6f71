package walk

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/acl"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// replicatedNames has the source's topics and groups that the flow covers, and the entries of its filters. The entries
// matter because a cluster does not list what a principal may not describe.
type replicatedNames struct{ topics, groups []acl.Resource }

func replicatedTopics(f *flow.Flow) []acl.Resource {
	topics := filterEntries(f, flow.SourceConnectorClass, mm2.KeyTopics, f.SourceTopicFilterDecision)
	for _, topic := range f.Src.Topics.OrZero() {
		if f.IsReplicatedTopic(topic.Name) {
			topics = append(topics, acl.Resource{Name: topic.Name})
		}
	}
	if oppositeWorker(f) != nil || !f.Src.LookupTopic(f.HeartbeatsTopic).Absent() { // replicated whatever the filter says
		topics = append(topics, acl.Resource{Name: f.HeartbeatsTopic})
	}
	return topics
}

func replicatedGroups(f *flow.Flow) []acl.Resource {
	groups := filterEntries(f, flow.CheckpointConnectorClass, mm2.KeyGroups, f.GroupFilterDecision)
	isReplicated := func(o snapshot.CommittedOffset) bool { return f.IsReplicatedTopic(o.Topic) }
	for _, group := range f.Src.Groups().OrZero() {
		if f.GroupFilterDecision(group.ID).IsIncluded() && slices.ContainsFunc(group.Offsets.OrZero(), isReplicated) {
			groups = append(groups, acl.Resource{Name: group.ID})
		}
	}
	return groups
}

// filterEntries returns an entry that matches everything as an empty prefix.
func filterEntries(f *flow.Flow, connector, key string, decide func(string) flow.FilterDecision) (entries []acl.Resource) {
	for _, own := range f.PerConnector(connector) {
		list := own.Setting(connector, key).OrZero()
		if list.Hidden || strings.Contains(list.Value, "${") {
			continue
		}
		for _, r := range acl.ResourcesFor("", list.Value) {
			if r.Name == acl.Wildcard {
				r = acl.Resource{Prefixed: true}
			}
			if r.Prefixed || decide(r.Name).IsIncluded() {
				entries = append(entries, r)
			}
		}
	}
	return entries
}

// permissionsFor returns a need once for each resource that it concerns.
func permissionsFor(f *flow.Flow, step *steps.Step, need steps.Need, names replicatedNames) []permission {
	all := oppositePermissions(f, step, need)
	if !IsMeantToRun(f, step) && !isSideJobOn(f, step.ID) {
		return all
	}
	switch need.On {
	case steps.SourceTopic, steps.TargetTopic:
		for _, r := range names.topics {
			if isCommitted := r.Name != f.HeartbeatsTopic; isCommitted || step.ID != steps.Commit {
				all = append(all, topicPermission(f, step, need, r))
			}
		}
	case steps.SourceGroup, steps.TargetGroup:
		for _, r := range names.groups {
			all = append(all, newPermission(newTest(f, step, need, subject{group: r.Name}), r.Prefixed))
		}
	default:
		all = append(all, flowPermission(newTest(f, step, need, subject{})))
	}
	return all
}

func topicPermission(f *flow.Flow, step *steps.Step, need steps.Need, r acl.Resource) permission {
	t := newTest(f, step, need, subject{topic: r.Name})
	if !r.Prefixed || need.On == steps.SourceTopic {
		return newPermission(t, r.Prefixed)
	}
	prefix, isKnown := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Source, r.Name)
	if t.Name = ""; isKnown {
		t.Name = prefix
	}
	return newPermission(t, isKnown)
}

func newPermission(t *test, isPattern bool) permission {
	if isPattern {
		t.Name, t.isPrefix = cmp.Or(t.Name, acl.Wildcard), t.Name != ""
	}
	return permission{t, isPattern}
}

// flowPermission widens the transactional id of the first task to those of all, unless that one is allowed.
func flowPermission(t *test) permission {
	if t.On == steps.TaskTransactionalID && t.Name != "" && t.Cluster != nil && t.run() != Met {
		t.Name, t.isPrefix, t.Denied = steps.TaskIDPrefix(t.worker.Name(mm2.WorkerGroupID)), true, nil
	}
	return permission{test: t}
}

// oppositePermissions returns the need of the worker that dedicated mode runs on the source, if only for heartbeats.
func oppositePermissions(f *flow.Flow, step *steps.Step, need steps.Need) []permission {
	worker := oppositeWorker(f)
	isOfWorker := need.Client == steps.Worker || need.On == steps.HeartbeatsTopic || need.On == steps.TaskTransactionalID
	if worker == nil || !isOfWorker {
		return nil
	}
	t := newTest(f, step, need, subject{opposite: worker})
	t.Cluster = clusterOf(f, *worker)
	return []permission{flowPermission(t)}
}

func isSideJobOn(f *flow.Flow, id steps.ID) bool {
	isOn := func(connector, key string) bool { return f.SettingEquals(connector, key, "true") == tristate.Yes }
	switch id {
	case steps.ReloadCheckpoints:
		return IsMeantToRun(f, steps.WriteCheckpoints.Step())
	case steps.CreateHeartbeatsTopic:
		return len(f.EffectiveConfigs().Heartbeat) > 0
	case steps.WriteHeartbeats:
		return isOn(flow.HeartbeatConnectorClass, mm2.KeyEmitHeartbeatsEnabled)
	case steps.SyncTopicSettings:
		return isOn(flow.SourceConnectorClass, mm2.KeySyncTopicConfigs)
	case steps.SyncACLs:
		return isOn(flow.SourceConnectorClass, "sync.topic.acls.enabled") && !f.Src.Acls.Absent()
	}
	return false
}
