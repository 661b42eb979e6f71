package wire

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// liveTimeout is for a cluster on real sockets that must answer, even on a busy machine.
const liveTimeout = 20 * time.Second

func fake(t *testing.T, opts ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	return fakekafka.Start(t, append([]kfake.Opt{kfake.NumBrokers(3), kfake.ClusterID("fake")}, opts...)...)
}

func open(t *testing.T, addrs []string, mod func(*Config)) *Client {
	t.Helper()
	cfg := Config{Bootstrap: addrs, Timeout: 5 * time.Second, Alias: "a", Dial: fakekafka.NetworkOf(t).DialContext}
	if mod != nil {
		mod(&cfg)
	}
	c, err := NewClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func ctx(t *testing.T) context.Context {
	c, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	t.Cleanup(cancel)
	return c
}

// produce writes n records to partition 0, with one-byte values 0, 1, …
func produce(t *testing.T, k *kfake.Cluster, topic string, n int, opts ...kgo.Opt) {
	t.Helper()
	defaults := []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner())}
	cl := fakekafka.Client(t, k.ListenAddrs(), append(defaults, opts...)...)
	defer cl.Close()
	for i := range n {
		r := &kgo.Record{Topic: topic, Partition: 0, Key: []byte("k"), Value: []byte{byte(i)}, Headers: []kgo.RecordHeader{{Key: "h", Value: []byte("x")}}}
		fakekafka.Produce(t, cl, r)
	}
}

// commit commits an offset on partition 0 for a group without members.
func commit(t *testing.T, k *kfake.Cluster, group, topic string, at int64) {
	t.Helper()
	cl := fakekafka.Client(t, k.ListenAddrs())
	defer cl.Close()
	fakekafka.Commit(t, kadm.NewClient(cl), group, fakekafka.Offset(topic, 0, at))
}

// produceTo writes n records to one partition, values v0, v1, …
func produceTo(t testing.TB, addrs []string, topic string, partition int32, n int, opts ...kgo.Opt) {
	t.Helper()
	defaults := []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner())}
	cl := fakekafka.Client(t, addrs, append(defaults, opts...)...)
	defer cl.Close()
	var rs []*kgo.Record
	for i := range n {
		rs = append(rs, &kgo.Record{Topic: topic, Partition: partition, Key: []byte("k"), Value: fmt.Appendf(nil, "v%d", i)})
	}
	fakekafka.Produce(t, cl, rs...)
}
