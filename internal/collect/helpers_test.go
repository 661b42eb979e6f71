package collect

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// fake is an embedded cluster with an admin client.
type fake struct {
	*testing.T
	*kfake.Cluster
	client *kgo.Client
	admin  *kadm.Client

	hasFailingBroker bool // it is retried until the timeout, so open shortens that
}

func start(t *testing.T, id string, opts ...kfake.Opt) *fake {
	t.Helper()
	k := fakekafka.Start(t, append([]kfake.Opt{kfake.ClusterID(id)}, opts...)...)
	return &fake{T: t, Cluster: k}
}

// login opens the client that populates the cluster.
func (f *fake) login(opts ...kgo.Opt) *fake {
	defaults := []kgo.Opt{
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerLinger(0),
		kgo.DisableIdempotentWrite(),
		kgo.RequiredAcks(kgo.LeaderAck()),
		kgo.MaxBufferedRecords(1 << 20),
	}
	c := fakekafka.Client(f, f.ListenAddrs(), append(defaults, opts...)...)
	f.client, f.admin = c, kadm.NewClient(c)
	return f
}

// topic creates a topic and writes the records to partition 0.
func (f *fake) topic(name string, partitions int32, rs ...*kgo.Record) {
	f.Helper()
	if err := f.CreateTopic(name, partitions, nil); err != nil {
		f.Fatal(err)
	}
	for _, r := range rs {
		r.Topic = name
		f.client.Produce(f.Context(), r, nil)
	}
	if err := f.client.Flush(f.Context()); err != nil {
		f.Fatal(err)
	}
}

func (f *fake) commit(group string, offsets map[string]int64) {
	f.Helper()
	os := kadm.Offsets{}
	for t, o := range offsets {
		os.AddOffset(t, 0, o, -1)
	}
	fakekafka.Commit(f, f.admin, group, os.Sorted()...)
}

// payloads returns n user records.
func payloads(n int) []*kgo.Record {
	var out []*kgo.Record
	for i := range n {
		out = append(out, &kgo.Record{Value: []byte(fmt.Sprint("payload-", i))})
	}
	return out
}

func syncRecord(t *testing.T, topic string, up, down int64) *kgo.Record {
	t.Helper()
	k, v, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: topic, Upstream: up, Downstream: down})
	if err != nil {
		t.Fatal(err)
	}
	return &kgo.Record{Key: k, Value: v}
}

func checkpointRecord(t *testing.T, group, topic string, up, down int64) *kgo.Record {
	t.Helper()
	k, v, err := formatters.EncodeCheckpoint(mm2.Checkpoint{Group: group, Topic: topic, Upstream: up, Downstream: down})
	if err != nil {
		t.Fatal(err)
	}
	return &kgo.Record{Key: k, Value: v}
}

func heartbeatRecord(t *testing.T, source, target string) *kgo.Record {
	t.Helper()
	k, v, err := formatters.EncodeHeartbeat(mm2.Heartbeat{Source: source, Target: target, Timestamp: time.Now().UnixMilli()})
	if err != nil {
		t.Fatal(err)
	}
	return &kgo.Record{Key: k, Value: v}
}

func stored(key string, properties map[string]string) *kgo.Record {
	b, _ := json.Marshal(map[string]any{"properties": properties, "tasks": 1})
	return &kgo.Record{Key: []byte(key), Value: b}
}

// mirror sets up one flow: ten records in orders, replicated to the given target topic, and group billing at offset 7 on both clusters.
func mirror(src, dst *fake, s TopicNamingSettings, copied string) snapshot.Flow {
	f := NewFlow(s)
	t := src.T
	on := src
	if f.SyncsCluster == s.Target {
		on = dst
	}
	src.topic("orders", 1, payloads(10)...)
	if copied != "orders" || dst != src {
		dst.topic(copied, 1, payloads(10)...)
	}
	on.topic(f.SyncsTopic, 1, syncRecord(t, "orders", 0, 0), syncRecord(t, "orders", 6, 6))
	dst.topic(f.CheckpointsTopic, 1, checkpointRecord(t, "billing", copied, 7, 7))
	src.commit("billing", map[string]int64{"orders": 7})
	dst.commit("billing", map[string]int64{copied: 7})
	return f
}

func flowAB() TopicNamingSettings {
	return TopicNamingSettings{Source: "a", Target: "b", InternalSeparatorEnabled: true}
}

// open connects as mm2doctor does. An empty user means no SASL.
func (f *fake) open(alias, user string, rec func(wire.SentRequest)) Cluster {
	f.Helper()
	cfg := wire.Config{Bootstrap: f.ListenAddrs(), Timeout: 20 * time.Second, Alias: alias, OnRequest: rec, Dial: fakekafka.NetworkOf(f).DialContext}
	if f.hasFailingBroker {
		cfg.Timeout = 3 * time.Second
	}
	if user != "" {
		set, err := security.ParseConnectionSettings([]security.Property{{Key: "security.protocol", Value: "SASL_PLAINTEXT"}, {Key: "sasl.mechanism", Value: "PLAIN"},
			{Key: "sasl.jaas.config", Value: `org.apache.kafka.common.security.plain.PlainLoginModule required username="` + user + `" password="pw";`}}, security.CredentialOptions{})
		if err != nil {
			f.Fatal(err)
		}
		cfg.SASL = set.SASL
	}
	c, err := wire.NewClient(cfg)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(c.Close)
	return Cluster{Alias: alias, Bootstrap: f.ListenAddrs(), Client: c}
}

func run(t *testing.T, flows []snapshot.Flow, cs ...Cluster) *snapshot.Snapshot {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	s := TakeSnapshot(ctx, Request{Clusters: cs, Flows: flows, Tool: "test", Now: time.Now})
	if ctx.Err() != nil {
		t.Fatal("collecting took too long")
	}
	return s
}

func clusterOf(t *testing.T, s *snapshot.Snapshot, alias string) *snapshot.Cluster {
	t.Helper()
	for i := range s.Clusters {
		if s.Clusters[i].Alias == alias {
			return &s.Clusters[i]
		}
	}
	t.Fatalf("no cluster %s", alias)
	return nil
}

func groupOf(c *snapshot.Cluster, id string) *snapshot.Group {
	gs, _ := c.Groups.Get()
	for i := range gs {
		if gs[i].ID == id {
			return &gs[i]
		}
	}
	return nil
}

func topicOf(c *snapshot.Cluster, name string) *snapshot.Topic {
	ts, _ := c.Topics.Get()
	for i := range ts {
		if ts[i].Name == name {
			return &ts[i]
		}
	}
	return nil
}

// requestLog records the requests that brokers receive, in order, such as "b OffsetFetch billing".
type requestLog struct {
	mu   sync.Mutex
	seen []string
}

func (l *requestLog) watch(alias string, k *kfake.Cluster) {
	k.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		var names []string
		switch r := r.(type) {
		case *kmsg.FetchRequest:
			for _, t := range r.Topics {
				names = append(names, t.Topic)
			}
		case *kmsg.ListOffsetsRequest:
			for _, t := range r.Topics {
				names = append(names, t.Topic)
			}
		case *kmsg.OffsetFetchRequest:
			names = append(names, r.Group)
			for _, g := range r.Groups {
				names = append(names, g.Group)
			}
		}
		slices.Sort(names)
		l.mu.Lock()
		defer l.mu.Unlock()
		l.seen = append(l.seen, strings.TrimSpace(alias+" "+kmsg.NameForKey(r.Key())+" "+strings.Join(names, " ")))
		return nil, nil, false
	})
}

// first and last return the index of the first or last request with the prefix, or -1.
func (l *requestLog) first(prefix string) int {
	return slices.IndexFunc(l.seen, func(s string) bool { return strings.HasPrefix(s, prefix) })
}

func (l *requestLog) last(prefix string) int {
	for i := len(l.seen) - 1; i >= 0; i-- {
		if strings.HasPrefix(l.seen[i], prefix) {
			return i
		}
	}
	return -1
}
