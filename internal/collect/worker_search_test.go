package collect

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// connectCluster is a Connect cluster with one worker, whose topics a test fills before it deploys them.
type connectCluster struct {
	name                       string // of its group; its topics are NAME-configs, NAME-status and NAME-offsets
	at                         time.Time
	configOffset               int64 // that the worker reports to its group
	configs, statuses, offsets []*kgo.Record
}

type settings = map[string]string

func (c *connectCluster) workerID() string { return c.name + ".example:8083" }

func (c *connectCluster) record(key string, value any) *kgo.Record {
	r := &kgo.Record{Key: []byte(key), Timestamp: c.at}
	if value != nil {
		r.Value, _ = json.Marshal(value)
	}
	return r
}

// add stores a running connector of the flow a->b, with one task. The settings may replace the aliases.
func (c *connectCluster) add(name, class string, own settings) *connectCluster {
	all := settings{"connector.class": class, "source.cluster.alias": "a", "target.cluster.alias": "b",
		"source.cluster.bootstrap.servers": "a.internal:9092", "target.cluster.bootstrap.servers": "b.internal:9092"}
	maps.Copy(all, own)
	task := settings{"task.assigned.groups": "billing", keyAssignedPartitions: "orders-0"}
	maps.Copy(task, all)
	c.configs = append(c.configs, c.record("connector-"+name, storedConfig{Properties: all}),
		c.record("task-"+name+"-0", storedConfig{Properties: task}), c.record("commit-"+name, storedConfig{Tasks: 1}))
	return c.setState(name, snapshot.Running)
}

func (c *connectCluster) setState(name string, state snapshot.ConnectorState) *connectCluster {
	status := storedStatus{State: state, WorkerID: c.workerID()}
	c.statuses = append(c.statuses, c.record("status-connector-"+name, status), c.record("status-task-"+name+"-0", status))
	return c
}

// withFlow returns a cluster that has the connectors NAME-src and NAME-cp.
func withFlow(name string, shared settings) *connectCluster {
	c := &connectCluster{name: name, at: time.Now()}
	c.configs = append(c.configs, c.record("session-key", settings{"key": "c2Vzc2lvbi1zZWNyZXQ="}))
	c.offsets = append(c.offsets, c.record(`["`+name+`-src",{"cluster":"a","partition":0,"topic":"orders"}]`, map[string]int{"offset": 9}))
	return c.add(name+"-src", "org.apache.kafka.connect.mirror.MirrorSourceConnector", shared).add(name+"-cp", "MirrorCheckpointConnector", shared)
}

func (c *connectCluster) readUpTo(configOffset int64) *connectCluster {
	c.configOffset = configOffset
	return c
}

func (c *connectCluster) dated(ago time.Duration) *connectCluster {
	for _, records := range [][]*kgo.Record{c.configs, c.statuses, c.offsets} {
		for _, r := range records {
			r.Timestamp = time.Now().Add(-ago)
		}
	}
	return c
}

func (f *fake) compactedTopic(name string, records ...*kgo.Record) {
	f.Helper()
	if err := f.CreateTopic(name, 1, settings{"cleanup.policy": "compact"}); err != nil {
		f.Fatal(err)
	}
	for _, r := range records {
		r.Topic = name
	}
	if err := f.client.ProduceSync(f.Context(), records...).FirstErr(); err != nil {
		f.Fatal(err)
	}
}

// store writes the topics of a Connect cluster whose worker is gone.
func (f *fake) store(c *connectCluster) {
	f.compactedTopic(c.name+"-configs", c.configs...)
	f.compactedTopic(c.name+"-status", c.statuses...)
	f.compactedTopic(c.name+"-offsets", c.offsets...)
}

// deploy also lets the worker join its group.
func (f *fake) deploy(c *connectCluster) {
	f.Helper()
	f.store(c)
	metadata := (&kmsg.ConnectMemberMetadata{Version: 2, URL: "http://" + c.workerID() + "/", ConfigOffset: c.configOffset}).AppendTo(nil)
	join := kmsg.NewPtrJoinGroupRequest()
	join.Group, join.ProtocolType, join.SessionTimeoutMillis, join.RebalanceTimeoutMillis = c.name, "connect", 120_000, 1000
	join.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "sessioned", Metadata: metadata}}
	var joined *kmsg.JoinGroupResponse
	for range 2 { // the first answer has the member's ID
		var err error
		if joined, err = join.RequestWith(f.Context(), f.client); err != nil {
			f.Fatal(err)
		}
		join.MemberID = joined.MemberID
	}
	sync := kmsg.NewPtrSyncGroupRequest()
	sync.Group, sync.MemberID, sync.Generation, sync.ProtocolType, sync.Protocol = c.name, joined.MemberID, joined.Generation, &join.ProtocolType, joined.Protocol
	sync.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{{MemberID: joined.MemberID}}
	if synced, err := sync.RequestWith(f.Context(), f.client); err != nil || synced.ErrorCode != 0 {
		f.Fatal(err, synced)
	}
}

// snapshotByAddresses discovers the only flow between two clusters, and reads it.
func snapshotByAddresses(t *testing.T, a, b Cluster) *snapshot.Snapshot {
	t.Helper()
	topics := NewInternalTopics(time.Now)
	found, err := DiscoverFlows(t.Context(), ClusterPair{InternalTopics: topics, Source: a.Client, Target: b.Client,
		SourceServers: a.Bootstrap, TargetServers: b.Bootstrap, FindsConnectWorker: true, Now: time.Now()})
	if err != nil || len(found.Flows) != 1 {
		t.Fatalf("%+v, %v", found, err)
	}
	return TakeSnapshot(t.Context(), Request{Clusters: []Cluster{a, b}, Flows: found.Flows, InternalTopics: topics, Now: time.Now})
}

// describeWorker says where a flow's connectors were found, and gives the name and state of each.
func describeWorker(f snapshot.Flow) string {
	w := f.FoundWorker
	if !w.Exists() {
		return "none"
	}
	text := w.ConfigTopic + " on " + w.Cluster + ":"
	names := settings{"MirrorSourceConnector": f.SourceConnector, "MirrorCheckpointConnector": f.CheckpointConnector}
	for _, t := range f.Tasks.OrZero() {
		if t.Task < 0 {
			text += fmt.Sprintf(" %s %s", names[t.Connector], t.State)
		}
	}
	if w.HasLeft {
		text += ", left"
	}
	return text
}

func TestWhichConnectClusterRunsTheFlow(t *testing.T) {
	t.Parallel()
	const running = "c-configs on b: c-cp RUNNING c-src RUNNING"
	from := func(f *fake) settings { return settings{"source.cluster.bootstrap.servers": f.ListenAddrs()[0]} }
	for _, tt := range []struct {
		name, want string
		arrange    func(a, b *fake)
	}{
		{"the only one", running, func(a, b *fake) { b.deploy(withFlow("c", nil)) }},
		{"on the source", "c-configs on a: c-cp RUNNING c-src RUNNING", func(a, b *fake) { a.deploy(withFlow("c", nil)) }},
		{"not the replica of its topics", "c-configs on a: c-cp RUNNING c-src RUNNING", func(a, b *fake) {
			a.deploy(withFlow("c", nil).dated(time.Hour))
			replica := withFlow("c", nil)
			replica.name = "a.c"
			b.store(replica)
		}},
		{"beside a former one", running, func(a, b *fake) {
			b.store(withFlow("before", nil).dated(time.Hour))
			b.deploy(withFlow("c", nil))
		}},
		{"beside its own former topics", running, func(a, b *fake) {
			former := withFlow("c", nil).dated(time.Hour)
			former.name = "former"
			b.store(former)
			b.deploy(withFlow("c", nil))
		}},
		{"beside one that keeps stopped connectors", running, func(a, b *fake) {
			b.deploy(withFlow("before", nil).setState("before-src", snapshot.Stopped).setState("before-cp", snapshot.Stopped).dated(time.Hour))
			b.deploy(withFlow("c", nil))
		}},
		{"beside the topics of dedicated mode", running, func(a, b *fake) {
			b.topic("mm2-configs.a.internal", 1, stored("connector-MirrorSourceConnector", settings{"target.cluster.alias": "b"}))
			b.deploy(withFlow("c", nil))
		}},
		{"beside one of another source with the same alias", running, func(a, b *fake) {
			b.deploy(withFlow("other", nil))
			b.deploy(withFlow("c", from(a)))
		}},
		{"among the connectors of other flows", running, func(a, b *fake) {
			b.deploy(withFlow("c", nil).add("x", "MirrorSourceConnector", settings{"source.cluster.alias": "x"}).
				add("c-src-0", "io.debezium.connector.postgresql.PostgresConnector", settings{"database.hostname": "Mirror"}))
		}},
		{"with provided addresses", running, func(a, b *fake) {
			b.deploy(withFlow("c", settings{"source.cluster.bootstrap.servers": "${file:/a:servers}", "offset-syncs.topic.location": "${env:AT}"}))
		}},
		{"with a deleted connector", "c-configs on b: c-src RUNNING", func(a, b *fake) {
			c := withFlow("c", nil)
			c.configs = append(c.configs, c.record("connector-c-cp", nil), c.record("target-state-c-cp", nil))
			b.deploy(c)
		}},
		{"with a late release of a task", running, func(a, b *fake) {
			c := withFlow("c", nil)
			c.statuses = append(c.statuses, c.record("status-task-c-src-0", storedStatus{State: snapshot.Unassigned, WorkerID: "gone:8083"}))
			b.deploy(c)
		}},
		{"killed", "c-configs on b: c-cp UNASSIGNED c-src UNASSIGNED, left", func(a, b *fake) {
			c := withFlow("c", nil).dated(time.Hour)
			c.offsets[0].Timestamp = time.Now().Add(-time.Minute)
			b.store(c)
			b.deploy(&connectCluster{name: "unrelated"})
		}},
		{"shut down with a stopped connector", "c-configs on b: c-cp STOPPED c-src UNASSIGNED, left", func(a, b *fake) {
			c := withFlow("c", nil).setState("c-src", snapshot.Unassigned).setState("c-cp", snapshot.Unassigned)
			c.configs = append(c.configs, c.record("target-state-c-cp", storedConfig{State: snapshot.Paused, NewState: snapshot.Stopped}))
			b.store(c)
		}},
		{"not one that ended before the flow's last write", "none", func(a, b *fake) { b.store(withFlow("c", nil).dated(time.Hour)) }},
		{"not topics that a live worker has given up", "none", func(a, b *fake) { b.deploy(withFlow("c", nil).dated(24 * time.Hour)) }},
		{"whose worker has read all its records", running, func(a, b *fake) { b.deploy(withFlow("c", nil).readUpTo(7)) }},
		{"not topics that are shorter than the worker's", "none", func(a, b *fake) { b.deploy(withFlow("c", nil).readUpTo(12)) }},
		{"not topics whose tasks the worker has not read", "none", func(a, b *fake) { b.deploy(withFlow("c", nil).readUpTo(1)) }},
		{"not one that paused before the flow's last write", "none", func(a, b *fake) {
			b.deploy(withFlow("c", nil).setState("c-src", snapshot.Paused).setState("c-cp", snapshot.Paused).dated(time.Hour))
		}},
		{"not one that reads the target", "none", func(a, b *fake) { b.deploy(withFlow("c", from(b))) }},
		{"not one on the source for another target", "none", func(a, b *fake) { a.deploy(withFlow("c", settings{"target.cluster.alias": "x"})) }},
		{"not one of two that fit", "none", func(a, b *fake) {
			b.deploy(withFlow("c", nil))
			b.deploy(withFlow("other", nil))
		}},
		{"not one whose connectors differ in an alias", "none", func(a, b *fake) {
			b.deploy(withFlow("c", nil).add("c-cp", "MirrorCheckpointConnector", settings{"source.cluster.alias": "${env:ALIAS}"}))
		}},
		{"not a topic with a key of an application", "none", func(a, b *fake) {
			c := withFlow("c", nil)
			c.configs = append(c.configs, c.record("customer-17", "payload"))
			b.deploy(c)
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				a, b := start(t, "a").login(), start(t, "b").login()
				mirror(a, b, flowAB(), "a.orders")
				tt.arrange(a, b)
				f := snapshotByAddresses(t, a.open("a", "", nil), b.open("b", "", nil)).Flows[0]
				if got := describeWorker(f); got != tt.want {
					t.Errorf("got %q, want %q", got, tt.want)
				}
				if !f.Syncs.Known() || f.Name() != "a->b" || f.FoundWorker.Exists() != (f.Mode == mm2.ModeConnect) {
					t.Errorf("%s in mode %s has offset syncs: %s", f.Name(), f.Mode, stateOf(f.Syncs))
				}
				for _, task := range f.Tasks.OrZero() {
					if tt.want == running && (task.State != snapshot.Running || !task.IsConfirmed || task.Time == 0) {
						t.Errorf("%+v", task)
					}
				}
			})
		})
	}
}

func TestFoundWorkerGivesAllButSecrets(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		naming := flowAB()
		naming.OffsetSyncsLocation = "target"
		mirror(a, b, naming, "a.orders")
		c := withFlow("c", settings{"offset-syncs.topic.location": "target", "source.cluster.ssl.key.password": "hunter2-own",
			"source.cluster.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required username="mm2" password="hunter2-jaas";`})
		c.add("hunter2-db", "JdbcSourceConnector", settings{"connection.url": "jdbc://u:hunter2-url@db", "topics": "hunter2-Mirror"})
		c.add("of-x", "MirrorSourceConnector", settings{"source.cluster.alias": "x", "topics": "hunter2-x"})
		c.statuses = append(c.statuses, c.record("status-task-hunter2-db-0", storedStatus{State: snapshot.Failed, Trace: "no login with hunter2-url"}))
		c.configs = append(c.configs, &kgo.Record{Key: []byte("connector-broken"), Value: []byte(`{"properties":{"Mirror":hunter2`)})
		c.offsets = append(c.offsets, c.record(`["hunter2-db",{"partition":"hunter2"}]`, settings{"offset": "hunter2"}))
		b.deploy(c)

		s := snapshotByAddresses(t, a.open("a", "", nil), b.open("b", "", nil))
		f := s.Flows[0]
		got := fmt.Sprint(f.SyncsCluster, f.AssignedGroups.OrZero().Groups, f.AssignedPartitions.OrZero(), f.ConnectorOffsets.OrZero()[0].Offset,
			len(f.CheckpointTaskStarts.OrZero()), " ", f.FoundWorker.URL, " ", f.WorkerCluster, f.ConnectURL)
		if want := "b[billing] [{orders [0]}] 9 1 http://c.example:8083 b"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		text, err := json.Marshal(s)
		if err != nil || strings.Contains(string(text), "hunter2") || strings.Contains(string(text), "c2Vzc2lvbi") || len(s.FailedReads) > 0 {
			t.Errorf("%v: %s", err, text)
		}
	})
}

func TestCandidatesAreReadSparingly(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		mirror(a, b, flowAB(), "a.orders")
		b.topic("shop-configs", 1, payloads(3)...)
		b.compactedTopic("shop-status", payloads(0)...)
		b.compactedTopic("lone-config", &kgo.Record{Key: []byte("k")})
		b.compactedTopic("app-config", &kgo.Record{Key: []byte("k")})
		b.compactedTopic("app-status", &kgo.Record{Key: []byte("k")})
		fetched := map[string]int{}
		b.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			b.KeepControl()
			for _, topic := range r.(*kmsg.FetchRequest).Topics {
				if topic.Topic == "" {
					topic.Topic = b.TopicIDInfo(topic.TopicID).Topic
				}
				fetched[topic.Topic]++
			}
			return nil, nil, false
		})
		pair := ClusterPair{Source: a.open("a", "", nil).Client, Target: b.open("b", "", nil).Client, FindsConnectWorker: true}
		if _, err := DiscoverFlows(t.Context(), pair); err != nil || !maps.Equal(fetched, map[string]int{"app-config": 1}) {
			t.Errorf("fetched %v, %v", fetched, err)
		}
	})
}

func TestHugeConfigTopicIsGivenUp(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		mirror(a, b, flowAB(), "a.orders")
		c, filler := withFlow("c", nil), make([]byte, 1<<19)
		for range maxStorageBytes / len(filler) {
			c.configs = append(c.configs, &kgo.Record{Key: []byte("task-other-0"), Value: filler})
		}
		b.deploy(c)
		f := snapshotByAddresses(t, a.open("a", "", nil), b.open("b", "", nil)).Flows[0]
		if reason := f.Tasks.Reason(); f.Mode != mm2.ModeDiscovered || stateOf(f.RunningConfig) != "too-large" || reason.API != "Fetch c-configs" {
			t.Errorf("%s: %v", f.Mode, reason)
		}
	})
}

// TestDeniedWorkerTopicsAreNoFailure: the reads are optional.
func TestDeniedWorkerTopicsAreNoFailure(t *testing.T) {
	t.Parallel()
	const unconfirmed = "c-configs on b: c-cp RUNNING c-src RUNNING"
	for _, tt := range []struct {
		name, want string
		readable   []string
		seesGroups bool
	}{
		{"config topic", "none", []string{"c-status", "c-offsets"}, true},
		{"status topic", "none", []string{"c-configs", "c-offsets"}, true},
		{"offsets topic", unconfirmed, []string{"c-configs", "c-status"}, true},
		{"groups", unconfirmed, []string{"c-configs", "c-status", "c-offsets"}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				acls := []kfake.ACL{allow(aclTopic, "*", opDescribe), allow(aclTopic, "*", kmsg.ACLOperationDescribeConfigs)}
				for _, topic := range append(tt.readable, "a.checkpoints.internal") {
					acls = append(acls, allow(aclTopic, topic, opRead))
				}
				if tt.seesGroups {
					acls = append(acls, allow(aclGroup, "*", opDescribe), allow(aclCluster, "kafka-cluster", opDescribe))
				}
				a, b := start(t, "a").login(), secured(t, "b", acls...)
				mirror(a, b, flowAB(), "a.orders")
				b.deploy(withFlow("c", nil))
				f := snapshotByAddresses(t, a.open("a", "", nil), b.open("b", "doctor", nil)).Flows[0]
				if got := describeWorker(f); got != tt.want {
					t.Errorf("got %q, want %q", got, tt.want)
				}
				if reason := snapshot.FirstRequestFailure(f.RunningConfig.Reason(), f.Tasks.Reason(), f.ConnectorOffsets.Reason()); reason != nil {
					t.Error(reason)
				}
			})
		})
	}
}

func TestFlowWithoutCheckpointsIsFoundByItsConnector(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		a.topic("orders", 1)
		b.topic("a.orders", 1)
		b.deploy((&connectCluster{name: "c"}).add("src", "MirrorSourceConnector", nil))
		source, target := a.open("a", "", nil).Client, b.open("b", "", nil).Client
		for _, tt := range []struct {
			name  string
			pair  ClusterPair
			flows int
		}{
			{"a diagnosis", ClusterPair{Source: source, Target: target, FindsConnectWorker: true}, 1},
			{"swapped addresses", ClusterPair{Source: target, Target: source, FindsConnectWorker: true}, 0},
			{"another command", ClusterPair{Source: source, Target: target}, 0},
			{"another command with both aliases", ClusterPair{Source: source, Target: target, SourceAlias: "a", TargetAlias: "b"}, 1},
		} {
			if found, err := DiscoverFlows(t.Context(), tt.pair); err != nil || len(found.Flows) != tt.flows {
				t.Errorf("%s: %+v, %v", tt.name, found, err)
			}
		}
	})
}

func TestStatusTopicDatesTheStatesOfTheRESTAPI(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		b := start(t, "b").login()
		now, former := withFlow("c", nil).dated(time.Minute), withFlow("c", nil).dated(time.Hour)
		former.name = "former"
		b.store(now)
		b.store(former)
		cl := newCluster(b.open("b", "", nil))
		c := &collector{Request: Request{DatesConnectTasks: true}, byAlias: map[string]*cluster{"b": cl}}
		cl.readMetadata(t.Context(), c)
		f := &snapshot.Flow{Source: "a", Target: "b", SourceConnector: "c-src", CheckpointConnector: "c-cp", Tasks: snapshot.KnownFact([]snapshot.TaskStatus{
			{Connector: "MirrorCheckpointConnector", State: snapshot.Running, Worker: now.workerID()},
			{Connector: "MirrorSourceConnector", State: snapshot.Paused, Worker: now.workerID()},
		})}
		c.dateTasks(t.Context(), f)
		started, tasks := now.statuses[2].Timestamp.UnixMilli(), f.Tasks.OrZero()
		if tasks[0].Time != started || !tasks[0].IsCurrent() || tasks[1].Time != 0 || fmt.Sprint(f.CheckpointTaskStarts.OrZero()) != fmt.Sprint([]int64{started}) {
			t.Errorf("%+v, started at %v, want %d", tasks, f.CheckpointTaskStarts.OrZero(), started)
		}
	})
}

// The checkpoints from before a connector was deleted must not pass for those of another Connect cluster.
func TestDeletedConnectorDatesTheRunningConfiguration(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "a").login(), start(t, "b").login()
		mirror(a, b, flowAB(), "a.orders")
		c := withFlow("c", nil).dated(time.Hour)
		c.configs = append(c.configs, c.record("connector-c-cp", nil))
		b.deploy(c)
		f := snapshotByAddresses(t, a.open("a", "", nil), b.open("b", "", nil)).Flows[0]
		if got := f.RunningConfig.OrZero().Time; got != c.at.UnixMilli() {
			t.Errorf("changed at %d, want %d", got, c.at.UnixMilli())
		}
	})
}
