package inventory

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

func TestPipelinesFromEvidence(t *testing.T) {
	for _, c := range []struct {
		name      string
		producers []int64
		committed []groupProducer
		want      string
	}{
		{"no transactions", nil, nil, "[]"},
		{"a producer that only commits", []int64{9}, []groupProducer{{"a", 9}}, "[]"},
		{"a commit names the group", []int64{1}, []groupProducer{{"b", 1}, {"a", -1}}, "[{b [x] true}]"},
		{"no commit was read", []int64{1}, nil, "[{a [x] false} {b [x] false}]"},
		{"two instances", []int64{3, 1}, []groupProducer{{"a", 1}, {"a", 3}}, "[{a [x y] true}]"},
		{"two pipelines", []int64{1, 3}, []groupProducer{{"b", 1}, {"a", 3}}, "[{a [x y] true} {b [x] true}]"},
		{"an earlier instance", []int64{1, 2}, []groupProducer{{"a", 2}}, "[{a [x] true}]"},
		{"an unexplained producer", []int64{1, 3}, []groupProducer{{"a", 1}},
			"[{a [x] true} {a [y] false} {b [x y] false}]"},
	} {
		e := transactionEvidence{
			groupsOn:    map[int32][]string{0: {"a", "b"}, 1: {"elsewhere"}},
			producersOn: map[int32][]int64{0: c.producers},
			outputsOf:   map[int64][]string{1: {"x"}, 2: {"x"}, 3: {"y", "x"}, 4: {"z"}},
			committed:   map[groupProducer]bool{},
		}
		for _, commit := range c.committed {
			e.committed[commit] = true
		}
		if got := fmt.Sprint(e.pipelines()); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func newPipelineCluster(t *testing.T, options ...kfake.Opt) (*kfake.Cluster, *Reader) {
	options = append(options, kfake.SeedTopics(1, consumerOffsetsTopic), kfake.SeedTopics(200, "enriched", "orders"))
	k := fakekafka.Start(t, options...)
	client, err := wire.NewClient(wire.Config{Bootstrap: k.ListenAddrs(), Timeout: pace.Patience, Alias: "a"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return k, NewReader(client)
}

// writeInTransaction writes the group's commit record itself, because kfake keeps offsets outside of any topic. It
// leaves the second transaction open, because kfake lists only producers with an open one.
func writeInTransaction(t *testing.T, k *kfake.Cluster, group, output string) {
	producer := fakekafka.Client(t, k.ListenAddrs(), kgo.TransactionalID(group))
	key := kmsg.OffsetCommitKey{Version: 1, Group: group, Topic: "orders"}
	value := kmsg.OffsetCommitValue{Version: 3, Offset: 1}
	write := func() {
		if err := producer.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		commit := &kgo.Record{Topic: consumerOffsetsTopic, Key: key.AppendTo(nil), Value: value.AppendTo(nil)}
		fakekafka.Produce(t, producer, commit, &kgo.Record{Topic: output})
	}
	write()
	if err := producer.EndTransaction(t.Context(), kgo.TryCommit); err != nil {
		t.Fatal(err)
	}
	write()
}

func TestPipelinesTakeTwoDescribeProducersPerBroker(t *testing.T) {
	k, c := newPipelineCluster(t)
	writeInTransaction(t, k, "enricher", "enriched")
	var requests atomic.Int32
	k.ControlKey(int16(kmsg.DescribeProducers), func(kmsg.Request) (kmsg.Response, error, bool) {
		requests.Add(1)
		return nil, nil, false
	})
	found, err := c.pipelines(t.Context(), []string{"enricher", "shipping"}, []string{"enriched", "orders"})
	if fmt.Sprint(found) != "[{enricher [enriched] true}]" || err != nil || requests.Load() != 2 {
		t.Errorf("%v, %v, %d requests", found, err, requests.Load())
	}
}

func TestPipelinesReportDeniedTopics(t *testing.T) {
	for _, denied := range []string{consumerOffsetsTopic, "enriched"} {
		k, c := newPipelineCluster(t)
		writeInTransaction(t, k, "enricher", "enriched")
		k.ControlKey(int16(kmsg.DescribeProducers), func(r kmsg.Request) (kmsg.Response, error, bool) {
			req := r.(*kmsg.DescribeProducersRequest)
			isDenied := func(topic kmsg.DescribeProducersRequestTopic) bool { return topic.Topic == denied }
			if !slices.ContainsFunc(req.Topics, isDenied) {
				return nil, nil, false
			}
			topic := kmsg.DescribeProducersResponseTopic{Topic: denied}
			topic.Partitions = append(topic.Partitions,
				kmsg.DescribeProducersResponseTopicPartition{ErrorCode: int16(kafka.TopicAuthorizationFailed)})
			for _, id := range req.Topics[0].Partitions[1:] {
				topic.Partitions = append(topic.Partitions, kmsg.DescribeProducersResponseTopicPartition{Partition: id})
			}
			resp := req.ResponseKind().(*kmsg.DescribeProducersResponse)
			resp.Topics = append(resp.Topics, topic)
			return resp, nil, true
		})
		found, err := c.pipelines(t.Context(), []string{"enricher"}, []string{"enriched"})
		if found != nil || wire.ErrorCodeOf(err) != kafka.TopicAuthorizationFailed {
			t.Errorf("%s: %v, %v", denied, found, err)
		}
	}
}

func TestPipelinesNeedKafka28(t *testing.T) {
	_, c := newPipelineCluster(t, kfake.MaxVersions(kversion.V2_7_0()))
	found, err := c.pipelines(t.Context(), []string{"enricher"}, []string{"enriched"})
	if found != nil || wire.ErrorCodeOf(err) != kafka.UnsupportedVersion {
		t.Errorf("%v, %v", found, err)
	}
}

func TestOutputsAreLookedUpOnceAndOutlastTheirProducer(t *testing.T) {
	k, r := newPipelineCluster(t)
	writeInTransaction(t, k, "enricher", "enriched")
	read := func(r *Reader, earlier *saved.Inventory) *saved.Inventory {
		v := &saved.Inventory{Topics: []string{"enriched", "orders"}, Consumed: map[string][]string{"enricher": {"orders"}}}
		if r.AddPipelines(t.Context(), v, earlier); fmt.Sprint(v.Pipelines) != "[{enricher [enriched] true}]" {
			t.Errorf("%+v", v)
		}
		return v
	}
	first := read(r, nil)
	k.ControlKey(int16(kmsg.Fetch), func(kmsg.Request) (kmsg.Response, error, bool) {
		t.Error("the commits were read again")
		return nil, nil, false
	})
	read(r, nil)
	_, withoutProducers := newPipelineCluster(t)
	read(withoutProducers, first)
}
