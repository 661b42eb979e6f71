package walk

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func settings(key, value string) []snapshot.ConfigEntry {
	return []snapshot.ConfigEntry{{Key: key, Value: value}}
}

func topicWith(name string, leader int32, config ...snapshot.ConfigEntry) snapshot.Topic {
	return snapshot.Topic{Name: name, Partitions: []snapshot.Partition{{Leader: leader, Replicas: 1, ISR: 1}}, Config: snapshot.KnownFact(config)}
}

// ordersRow returns orders in a flow a->b with replication.factor=2. The target has one topic, and no authorizer.
func ordersRow(brokers int, onTarget snapshot.Topic, changes ...func(*snapshot.Snapshot)) flow.GroupPartition {
	cluster := func(alias string, topic snapshot.Topic) snapshot.Cluster {
		return snapshot.Cluster{
			Alias: alias, Brokers: snapshot.KnownFact(make([]snapshot.Broker, brokers)), Acls: snapshot.AbsentFact[[]snapshot.Acl](),
			Topics: snapshot.KnownFact([]snapshot.Topic{topic}), TopicsComplete: snapshot.KnownFact(true),
		}
	}
	f := snapshot.Flow{Source: "a", Target: "b", Policy: snapshot.Policy{Class: "org.apache.kafka.connect.mirror.DefaultReplicationPolicy", Separator: "."}}
	f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings("replication.factor", "2")})
	s := &snapshot.Snapshot{Flows: []snapshot.Flow{f}, Clusters: []snapshot.Cluster{cluster("a", topicWith("orders", 0)), cluster("b", onTarget)}}
	for _, change := range changes {
		change(s)
	}
	return flow.NewModel(s).Flows[0].ResolveGroupPartition("", "orders", 0)
}

func TestNeedsOfATargetTopic(t *testing.T) {
	other, replica := topicWith("other", 0), topicWith("a.orders", 0)
	for name, c := range map[string]struct {
		brokers  int
		onTarget snapshot.Topic
		kind     steps.Kind
		want     State
	}{
		"enough brokers":        {2, other, steps.Replicas, Met},
		"too few brokers":       {1, other, steps.Replicas, Unmet},
		"brokers unknown":       {0, other, steps.Replicas, Untested},
		"exists already":        {1, replica, steps.Replicas, notNeeded},
		"free name":             {2, other, steps.FreeName, Met},
		". collides with _":     {2, topicWith("a_orders", 0), steps.FreeName, Unmet},
		"only a broker can say": {2, other, steps.PolicyConsent, Untested},
		"no authorizer":         {2, replica, steps.ACL, Met},
		"leader":                {2, replica, steps.Leaders, Met},
		"no leader":             {2, topicWith("a.orders", -1), steps.Leaders, Unmet},
		"no batch fits":         {2, topicWith("a.orders", 0, settings("max.message.bytes", "10")...), steps.AcceptedRecords, Unmet},
	} {
		got := notNeeded
		for _, r := range Needs(ordersRow(c.brokers, c.onTarget), steps.CreateTargetTopics, steps.Produce) {
			if r.Kind == c.kind && r.Name == "a.orders" {
				got = r.State
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCauseIsTheFirstCertainNeedAndWhatTheSameFixMeets(t *testing.T) {
	unmet := func(id steps.ID, kind steps.Kind, name string) Visit {
		return Visit{Step: id.Step(), Results: Results{{Need: steps.Need{Kind: kind}, Step: id.Step(), Name: name, State: Unmet}}}
	}
	read, write := unmet(steps.Fetch, steps.ACL, "read"), unmet(steps.Produce, steps.ACL, "write")
	leader, doubtful := unmet(steps.Produce, steps.Leaders, "leader"), unmet(steps.Fetch, steps.ACL, "doubtful")
	doubtful.Results[0].MayBeAllowed = true
	for want, w := range map[string]Walk{"read write": {read, leader, write}, "leader": {doubtful, leader}, "doubtful": {doubtful}} {
		var got []string
		for _, r := range w.Cause() {
			got = append(got, r.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}

func TestCauseIsRuledOutOnlyIfMetForEveryResource(t *testing.T) {
	acl, quota := steps.Need{Kind: steps.ACL}, steps.Need{Kind: steps.Quota}
	results := Results{{Need: acl, State: Met}, {Need: acl, State: Untested}, {Need: quota, State: Met}}
	if got := results.Summary(); got != ". Ruled out: quotas. Not tested: ACLs" {
		t.Error(got)
	}
}
