package collect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func value(es snapshot.Fact[[]snapshot.ConfigEntry], key string) string {
	for _, e := range es.ValueOr(nil) {
		if e.Key == key {
			return e.Value
		}
	}
	return "none"
}

// TestCollectsDetails covers settings, leader epochs, additional topics and commit times, on two clusters without an authorizer.
func TestCollectsDetails(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		b.topic("mm2-offset-syncs.a.internal", 1, syncRecord(t, "orders", 0, 0))
		a.topic("mm2-offset-syncs_old_internal", 1)
		a.topic("b.checkpoints.internal", 1, checkpointRecord(t, "billing", "orders", 1, 1)) // belongs to the reverse flow, so it is not misplaced
		os := kafkaCommit("billing", "a.orders", 7, 1700000000000)
		gone := kafkaCommit("left", "a.orders", 3, 0)
		gone.Value = nil
		gk, gv := kmsg.GroupMetadataKey{Version: 2, Group: "billing"}, kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", CurrentStateTimestamp: 1699999999999}
		b.topic("__consumer_offsets", 1, &kgo.Record{Key: gk.AppendTo(nil), Value: gv.AppendTo(nil)}, kafkaCommit("billing", "a.orders", 5, 1600000000000), os, kafkaCommit("other", "x", 9, 1), gone)
		b.topic("more.checkpoints", 1)
		f.CheckpointsTopic = "a.checkpoints.internal"
		fakekafka.Produce(t, b.client, withTopic(checkpointRecord(t, "left", "a.orders", 3, 3), f.CheckpointsTopic))
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		ca, cb := clusterOf(t, s, "a"), clusterOf(t, s, "b")

		for _, c := range []*snapshot.Cluster{ca, cb} {
			if got := value(c.Settings, "offsets.retention.minutes"); got != "10080" {
				t.Errorf("%s: offsets.retention.minutes %s, %v", c.Alias, got, c.Settings.Reason())
			}
		}
		for c, names := range map[*snapshot.Cluster][]string{ca: {"orders", "mm2-offset-syncs.b.internal", "mm2-offset-syncs_old_internal"}, cb: {"a.orders", "a.checkpoints.internal", "mm2-offset-syncs.a.internal"}} {
			for _, n := range names {
				if tc := topicOf(c, n).Config; value(tc, "cleanup.policy") != "delete" || value(tc, "retention.ms") != "604800000" || value(tc, "compression.type") != "none" {
					t.Errorf("%s on %s: %+v, %v", n, c.Alias, tc.ValueOr(nil), tc.Reason())
				}
			}
		}
		if x := topicOf(cb, "more.checkpoints").Config; !x.Unknown() || x.Reason() != nil {
			t.Errorf("a topic of no flow was asked about: %+v", x)
		}
		fl := &s.Flows[0]
		others := slices.Clone(fl.OtherSyncsTopics.ValueOr(nil))
		for i := range others {
			if (others[i].LastRecordTime > 0) != (others[i].Records > 0) {
				t.Errorf("the newest record of %+v", others[i])
			}
			others[i].LastRecordTime = 0
		}
		if got, want := others, []snapshot.TopicLocation{{Cluster: "a", Topic: "mm2-offset-syncs_old_internal"}, {Cluster: "b", Topic: "mm2-offset-syncs.a.internal", Records: 1}}; !slices.Equal(got, want) {
			t.Errorf("others %+v, %v", got, fl.OtherSyncsTopics.Reason())
		}
		if fl.MisplacedSyncsTopic.ValueOr(snapshot.TopicLocation{}).Topic != "mm2-offset-syncs.a.internal" || !fl.MisplacedCheckpointsTopic.Absent() {
			t.Errorf("elsewhere: %+v, checkpoints %v %+v", fl.MisplacedSyncsTopic.ValueOr(snapshot.TopicLocation{}), fl.MisplacedCheckpointsTopic.State(), fl.MisplacedCheckpointsTopic.Reason())
		}
		g := groupOf(cb, "billing")
		if got := g.Offsets.ValueOr(nil); len(got) != 1 || got[0].Time != 1700000000000 || g.StateSince != 1699999999999 {
			t.Errorf("billing %+v since %d", got, g.StateSince)
		}
		if !g.RemovedOffsets.Known() || len(g.RemovedOffsets.ValueOr(nil)) != 0 {
			t.Errorf("removed of billing: %+v, %v", g.RemovedOffsets.ValueOr(nil), g.RemovedOffsets.Reason())
		}
		left := groupOf(cb, "left")
		if left == nil || !left.State.Absent() || len(left.RemovedOffsets.ValueOr(nil)) != 1 || left.RemovedOffsets.ValueOr(nil)[0].Topic != "a.orders" || left.RemovedOffsets.ValueOr(nil)[0].Time == 0 {
			t.Errorf("left %+v", left)
		}
		if groupOf(cb, "other") != nil {
			t.Error("a group that no flow follows was added")
		}
		if p := topicOf(cb, "a.orders").Partitions[0]; !p.LeaderEpoch.Known() || !p.EpochEnds.Unknown() {
			t.Errorf("without a committed epoch there is nothing to ask: %+v", p)
		}
	})
}

func withTopic(r *kgo.Record, topic string) *kgo.Record {
	r.Topic = topic
	return r
}

// kafkaCommit is a record of __consumer_offsets as Kafka 4 writes it.
func kafkaCommit(group, topic string, offset, at int64) *kgo.Record {
	k := kmsg.OffsetCommitKey{Version: 1, Group: group, Topic: topic}
	v := kmsg.OffsetCommitValue{Version: 3, Offset: offset, LeaderEpoch: -1, CommitTimestamp: at}
	return &kgo.Record{Key: k.AppendTo(nil), Value: v.AppendTo(nil)}
}

// TestCommittedLeaderEpochsAreQueriedOnce: once per epoch and partition of a target topic.
func TestCommittedLeaderEpochsAreQueriedOnce(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		b.topic("own", 1, payloads(1)...)
		for group, epoch := range map[string]int32{"billing": 0, "second": 0, "third": 7} {
			b.commitEpoch(group, "a.orders", 7, epoch)
			b.commitEpoch(group, "own", 1, epoch)
		}
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		p := topicOf(clusterOf(t, s, "b"), "a.orders").Partitions[0]
		got, st := p.EpochEnds.Get()
		if st != snapshot.Known || len(got) != 2 || got[0] != (snapshot.LeaderEpochEndOffset{RequestedEpoch: 0, LeaderEpoch: 0, End: 10}) || got[1].RequestedEpoch != 7 {
			t.Errorf("epochs %+v, %v", got, p.EpochEnds.Reason())
		}
		if p := topicOf(clusterOf(t, s, "b"), "own").Partitions[0]; !p.EpochEnds.Unknown() || p.EpochEnds.Reason() != nil {
			t.Errorf("a topic that is no copy: %+v", p.EpochEnds)
		}
	})
}

func (f *fake) commitEpoch(group, topic string, at int64, epoch int32) {
	f.Helper()
	fakekafka.Commit(f, f.admin, group, kadm.Offset{Topic: topic, At: at, LeaderEpoch: epoch})
}

// TestOnlyRelevantACLsAreKept: ACLs that may not be listed are unknown; without an authorizer they are absent.
func TestOnlyRelevantACLsAreKept(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		everything := allow(aclCluster, "kafka-cluster", opDescribe)
		acls := []struct {
			name, pattern, resource string
			kept                    bool
		}{
			{"orders", "LITERAL", "TOPIC", true}, {"ord", "PREFIXED", "TOPIC", true}, {"ord", "LITERAL", "TOPIC", false}, {"*", "LITERAL", "TOPIC", true},
			{"orders2", "PREFIXED", "TOPIC", false}, {"salaries", "LITERAL", "TOPIC", false}, {"mm2-", "PREFIXED", "TOPIC", true},
			{"billing", "LITERAL", "GROUP", true}, {"bill", "PREFIXED", "GROUP", true}, {"nobody", "LITERAL", "GROUP", false}, {"a-mm2", "LITERAL", "GROUP", true},
			{"kafka-cluster", "LITERAL", "CLUSTER", true}, {"tx", "PREFIXED", "TRANSACTIONAL_ID", true},
		}
		a := secured(t, "a", everything, allow(aclTopic, "*", opRead), allow(aclTopic, "*", opDescribe), allow(aclGroup, "*", opDescribe))
		b := secured(t, "b", allow(aclTopic, "*", opRead), allow(aclGroup, "*", opDescribe))
		f := mirror(a, b, flowAB(), "a.orders")
		b.topic("__consumer_offsets", 1)
		req := kmsg.NewPtrCreateACLsRequest()
		for _, x := range acls {
			c := kmsg.NewCreateACLsRequestCreation()
			c.ResourceType, _ = kmsg.ParseACLResourceType(x.resource)
			c.ResourcePatternType, _ = kmsg.ParseACLResourcePatternType(x.pattern)
			c.ResourceName, c.Principal, c.Host = x.name, "User:mm2", "*"
			c.Operation, c.PermissionType = kmsg.ACLOperationAll, kmsg.ACLPermissionTypeAllow
			req.Creations = append(req.Creations, c)
		}
		if r, err := req.RequestWith(t.Context(), a.client); err != nil || r.Results[0].ErrorCode != 0 {
			t.Fatal(r, err)
		}
		s := run(t, []snapshot.Flow{f}, a.open("a", "doctor", nil), b.open("b", "doctor", nil))
		got, st := clusterOf(t, s, "a").Acls.Get()
		if st != snapshot.Known || !slices.IsSortedFunc(got, func(x, y snapshot.Acl) int {
			return cmp.Or(cmp.Compare(x.Resource, y.Resource), cmp.Compare(x.Name, y.Name))
		}) {
			t.Fatalf("%v %+v, %v", st, got, clusterOf(t, s, "a").Acls.Reason())
		}
		for _, x := range acls {
			want := snapshot.Acl{Principal: "User:mm2", Host: "*", Resource: x.resource, Name: x.name, Pattern: x.pattern, Operation: "ALL", Permission: "ALLOW"}
			if slices.Contains(got, want) != x.kept {
				t.Errorf("%+v: kept is %v", want, !x.kept)
			}
		}
		cb := clusterOf(t, s, "b")
		if stateOf(cb.Acls) != "denied" || stateOf(cb.Settings) != "denied" || stateOf(topicOf(cb, "a.orders").Config) != "denied" {
			t.Errorf("rules %s, settings %s, topic settings %s", stateOf(cb.Acls), stateOf(cb.Settings), stateOf(topicOf(cb, "a.orders").Config))
		}
		if w := cb.Settings.Reason(); w == nil || !strings.Contains(w.Why, "grant DescribeConfigs on the cluster") {
			t.Errorf("settings: %v", w)
		}
		if stateOf(s.Flows[0].OtherSyncsTopics) != "incomplete" {
			t.Errorf("that there are no further topics cannot be told: %s", stateOf(s.Flows[0].OtherSyncsTopics))
		}
	})
}

// TestNoAuthorizer: a cluster without an authorizer returns SECURITY_DISABLED.
func TestNoAuthorizer(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		b.ControlKey(int16(kmsg.DescribeACLs), func(r kmsg.Request) (kmsg.Response, error, bool) {
			b.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeACLsResponse)
			resp.ErrorCode = int16(kafka.SecurityDisabled)
			return resp, nil, true
		})
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		if x := clusterOf(t, s, "b").Acls; !x.Absent() {
			t.Errorf("%v %v", x.State(), x.Reason())
		}
	})
}

// TestCheckpointsOnSourceCluster: checkpoints of a->b on a come from a worker that is attached to the source.
func TestCheckpointsOnSourceCluster(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		a.topic("a.checkpoints.internal", 1, checkpointRecord(t, "billing", "a.orders", 1, 1), checkpointRecord(t, "billing", "a.orders", 2, 2))
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		if got := s.Flows[0].MisplacedCheckpointsTopic.ValueOr(snapshot.TopicLocation{}); got != (snapshot.TopicLocation{Cluster: "a", Topic: "a.checkpoints.internal", Records: 2}) {
			t.Errorf("%+v", got)
		}
		if topicOf(clusterOf(t, s, "a"), "a.checkpoints.internal").Config.Unknown() {
			t.Error("its settings are not there")
		}
	})
}

func raw(key, value string) *kgo.Record {
	r := &kgo.Record{Key: []byte(key), Value: []byte(value), Timestamp: time.UnixMilli(1700000000123)}
	if value == "" {
		r.Value = nil
	}
	return r
}

// TestWorkerTopics reads source offsets, checkpoint task starts and the principal from what MirrorMaker 2 stored.
func TestWorkerTopics(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		f.Mode = "dedicated"
		b.topic("mm2-configs.a.internal", 1, stored("connector-MirrorSourceConnector", map[string]string{"source.cluster.security.protocol": "SASL_SSL", "source.cluster.sasl.mechanism": "PLAIN",
			"source.cluster.sasl.jaas.config": `x.PlainLoginModule required username="mirror" password="hunter2";`, "replication.factor": "1", "transaction.boundary": "poll"}))
		key := func(connector, topic string, part int) string {
			return fmt.Sprintf(`[%q,{"cluster":"a","partition":%d,"topic":%q}]`, connector, part, topic)
		}
		b.topic("mm2-offsets.a.internal", 3, raw(key("MirrorSourceConnector", "orders", 0), `{"offset":3}`), raw(key("MirrorSourceConnector", "orders", 0), `{"offset":9}`),
			raw(key("MirrorSourceConnector", "bills", 1), `{"offset":1}`), raw(key("MirrorSourceConnector", "reset", 0), `{"offset":1}`), raw(key("MirrorSourceConnector", "reset", 0), ""),
			raw(`["MirrorSourceConnector",{"cluster":"z","partition":0,"topic":"orders"}]`, `{"offset":99}`),
			raw(`["MirrorCheckpointConnector",{"group":"billing","partition":0,"topic":"orders"}]`, `{"offset":0}`), raw(`["MirrorHeartbeatConnector",{"sourceClusterAlias":"a","targetClusterAlias":"b"}]`, `{"offset":0}`))
		var status []*kgo.Record
		for i := range 60 {
			r := raw("status-task-MirrorCheckpointConnector-0", `{"state":"RUNNING","worker_id":"w","generation":1}`)
			r.Timestamp = time.UnixMilli(int64(1000 + i))
			status = append(status, r, raw("status-task-MirrorCheckpointConnector-0", `{"state":"UNASSIGNED","worker_id":"w","generation":1}`))
		}
		status = append(status, raw("status-task-MirrorSourceConnector-0", `{"state":"RUNNING","worker_id":"w"}`), raw("status-connector-MirrorCheckpointConnector", `{"state":"RUNNING","worker_id":"w"}`))
		b.topic("mm2-status.a.internal", 1, status...)
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		fl := &s.Flows[0]
		want := []snapshot.ConnectorOffset{{Topic: "bills", Partition: 1, Offset: 1, Time: 1700000000123}, {Topic: "orders", Partition: 0, Offset: 9, Time: 1700000000123}}
		if got := fl.ConnectorOffsets.ValueOr(nil); !slices.Equal(got, want) {
			t.Errorf("positions %+v, %v", got, fl.ConnectorOffsets.Reason())
		}
		if got := fl.CheckpointTaskStarts.ValueOr(nil); len(got) != 50 || got[0] != 1010 || got[49] != 1059 {
			t.Errorf("starts %v, %v", got, fl.CheckpointTaskStarts.Reason())
		}
		if b, _ := json.Marshal(s); strings.Contains(string(b), "hunter2") {
			t.Error("a password is in the snapshot")
		}
		if fl.Principal != (snapshot.Principals{Source: "User:mirror"}) {
			t.Errorf("principal %+v", fl.Principal)
		}
		source := snapshot.KnownFact(fl.RunningConfig.ValueOr(snapshot.ConnectorConfigs{}).Source)
		if value(source, "replication.factor") != "1" || value(source, "transaction.boundary") != "poll" || value(source, "value.converter") != "none" {
			t.Errorf("running %+v", source.ValueOr(nil))
		}
		if len(s.FailedReads) > 0 {
			t.Errorf("gaps %+v", s.FailedReads)
		}
	})
}

// TestStrimziWorkerTopics: one Strimzi worker runs several flows and may be attached to the source; each flow must get only its own
// records.
func TestStrimziWorkerTopics(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		f.Mode, f.Resource = "strimzi", &snapshot.StrimziResource{Name: "mm", WorkerCluster: "a"}
		f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{Worker: []snapshot.ConfigEntry{{Key: "offset.storage.topic", Value: "mirrormaker2-cluster-offsets"}}})
		a.topic("mirrormaker2-cluster-offsets", 2, raw(`["a->b.MirrorSourceConnector",{"cluster":"a","partition":0,"topic":"orders"}]`, `{"offset":4}`),
			raw(`["a->c.MirrorSourceConnector",{"cluster":"a","partition":0,"topic":"orders"}]`, `{"offset":5}`), raw(`["MirrorSourceConnector",{"cluster":"a","partition":0,"topic":"orders"}]`, `{"offset":6}`))
		s := run(t, []snapshot.Flow{f}, a.open("a", "", nil), b.open("b", "", nil))
		if got := s.Flows[0].ConnectorOffsets.ValueOr(nil); len(got) != 1 || got[0].Offset != 4 {
			t.Errorf("%+v, %v", got, s.Flows[0].ConnectorOffsets.Reason())
		}
		if topicOf(clusterOf(t, s, "a"), "mirrormaker2-cluster-offsets").Config.Unknown() {
			t.Error("the settings of the worker's topic were not asked for")
		}
		if st := stateOf(s.Flows[0].CheckpointTaskStarts); st != "absent" {
			t.Errorf("starts: %s", st)
		}
	})
}

func TestTopicOfUnselectedFlowIsNotStray(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		f := mirror(a, b, flowAB(), "a.orders")
		back := NewFlow(TopicNamingSettings{Source: "b", Target: "a", InternalSeparatorEnabled: true})
		b.topic(back.SyncsTopic, 1)
		for _, tt := range []struct {
			others []snapshot.Flow
			want   int
		}{{nil, 1}, {[]snapshot.Flow{back}, 0}} {
			s := TakeSnapshot(t.Context(), Request{Clusters: []Cluster{a.open("a", "", nil), b.open("b", "", nil)}, Flows: []snapshot.Flow{f}, UnselectedFlows: tt.others, Now: time.Now})
			if got, st := s.Flows[0].OtherSyncsTopics.Get(); st != snapshot.Known || len(got) != tt.want {
				t.Errorf("%d others: %v %+v", len(tt.others), st, got)
			}
		}
	})
}

// TestSourceOffsetsFromREST: the endpoint exists from Connect 3.5.
func TestSourceOffsetsFromREST(t *testing.T) {
	for _, tt := range []struct {
		status int
		body   string
		want   string
		at     []snapshot.ConnectorOffset
	}{
		{200, `{"offsets":[{"partition":{"cluster":"a","partition":2,"topic":"orders"},"offset":{"offset":41}},{"partition":{"cluster":"a","partition":1,"topic":"orders"},"offset":null}]}`, "known", []snapshot.ConnectorOffset{{Topic: "orders", Partition: 2, Offset: 41}}},
		{200, `{"offsets":[]}`, "known", []snapshot.ConnectorOffset{}},
		{404, `{"error_code":404,"message":"HTTP 404 Not Found"}`, "unsupported", nil},
		{409, `{"error_code":409,"message":"Cannot complete request momentarily due to stale configuration"}`, "failed", nil},
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/connectors/my source/offsets" {
				t.Errorf("asked for %s", r.URL.Path)
			}
			w.WriteHeader(tt.status)
			w.Write([]byte(tt.body))
		}))
		c := &collector{Request: Request{Connect: &ConnectClient{URLs: parseURLs(srv.URL)}}}
		f := snapshot.Flow{Source: "a", Target: "b", SourceConnector: "my source"}
		c.fetchSourceOffsets(t.Context(), &f)
		srv.Close()
		if stateOf(f.ConnectorOffsets) != tt.want || !reflect.DeepEqual(f.ConnectorOffsets.ValueOr(nil), tt.at) {
			t.Errorf("%d %s: %s %+v, %v", tt.status, tt.body, stateOf(f.ConnectorOffsets), f.ConnectorOffsets.ValueOr(nil), f.ConnectorOffsets.Reason())
		}
	}
}

func TestPrincipalsFromFileOmitPassword(t *testing.T) {
	s, err := conf.ParseMM2Properties("mm2.properties", []byte(`clusters = a, b
a->b.enabled = true
a.bootstrap.servers = a:9092
a.security.protocol = SASL_SSL
a.sasl.mechanism = SCRAM-SHA-512
a.sasl.jaas.config = org.apache.kafka.common.security.scram.ScramLoginModule required username="mm2 a" password="hunter2";
b.bootstrap.servers = b:9092
b.security.protocol = SSL
b.consumer.auto.offset.reset = latest
a.consumer.auto.offset.reset = earliest
`), mm2.V(3, 9, 1))
	if err != nil {
		t.Fatal(err)
	}
	f, _ := s.Flow("a->b")
	if got := Principals(s, f); got != (snapshot.Principals{Source: "User:mm2 a"}) {
		t.Errorf("%+v", got)
	}
	c := ConnectorConfigsFromFile(f)
	for key, want := range map[string]string{"source.consumer.auto.offset.reset": "earliest", "consumer.auto.offset.reset": "none", "offset-syncs.topic.replication.factor": "3", "key.converter": "none", "sasl.jaas.config": "none"} {
		if got := value(snapshot.KnownFact(c.Source), key); got != want {
			t.Errorf("source connector: %s is %s, want %s", key, got, want)
		}
	}
	for key, want := range map[string]string{"consumer.auto.offset.reset": "latest", "offset.flush.timeout.ms": "5000"} {
		if got := value(snapshot.KnownFact(c.Worker), key); got != want {
			t.Errorf("worker: %s is %s, want %s", key, got, want)
		}
	}
}

// TestLastRewind checks that the newest rewind is recorded with the offset syncs before and after it.
func TestLastRewind(t *testing.T) {
	f := NewFlow(flowAB())
	fold := NewOffsetSyncSummarizer("a", &f)
	for i, at := range [][2]int64{{0, 0}, {10, 9}, {5, 20}, {30, 40}, {31, 2}, {32, 50}} {
		r := syncRecord(t, "orders", at[0], at[1])
		fold.Add(&kafka.Record{Offset: int64(i), Timestamp: int64(100 + i), Key: r.Key, Value: r.Value})
	}
	p := fold.Result(0, 6).Partitions[0]
	if p.Rewinds != 2 || p.LastRewind == nil || *p.LastRewind != (snapshot.OffsetSyncRewind{Before: snapshot.Sync{Upstream: 30, Downstream: 40, Offset: 3, Time: 103}, After: snapshot.Sync{Upstream: 31, Downstream: 2, Offset: 4, Time: 104}}) {
		t.Errorf("%d, %+v", p.Rewinds, p.LastRewind)
	}
}
