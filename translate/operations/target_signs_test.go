package operations_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

const (
	checkpointsOfLost = "a.checkpoints.internal"
	syncsOfLost       = "mm2-offset-syncs.a.internal"
)

// survivor is the target of a flow with the identity policy, whose source was lost ten minutes ago.
type survivor struct {
	t                 *testing.T
	cluster           *kfake.Cluster
	replicator, mover *kgo.Client
	lostAt            time.Time
	partitions        int32
	written           int
	settings          string
	listed            []kmsg.DescribeProducersResponseTopicPartitionActiveProducer
	deniesProducers   bool
	producerRequests  atomic.Int64
}

func newSurvivor(t *testing.T, partitions int32) *survivor {
	s := &survivor{t: t, lostAt: time.Now().Add(-10 * time.Minute), partitions: partitions}
	s.cluster = fakekafka.Start(t, kfake.NumBrokers(1), kfake.SeedTopics(partitions, "orders"), kfake.SeedTopics(1, checkpointsOfLost, syncsOfLost))
	manual := kgo.RecordPartitioner(kgo.ManualPartitioner())
	s.replicator = fakekafka.Client(t, s.cluster.ListenAddrs(), manual, kgo.ManualFlushing(), kgo.DisableIdempotentWrite())
	s.mover = fakekafka.Client(t, s.cluster.ListenAddrs(), manual, kgo.ManualFlushing())
	s.cluster.ControlKey(kmsg.DescribeProducers.Int16(), s.describeProducers) // the fake lists only transactional producers
	return s
}

func (s *survivor) describeProducers(request kmsg.Request) (kmsg.Response, error, bool) {
	s.cluster.KeepControl()
	s.producerRequests.Add(1)
	response := request.ResponseKind().(*kmsg.DescribeProducersResponse)
	for _, topic := range request.(*kmsg.DescribeProducersRequest).Topics {
		answer := kmsg.DescribeProducersResponseTopic{Topic: topic.Topic}
		for _, id := range topic.Partitions {
			partition := kmsg.DescribeProducersResponseTopicPartition{Partition: id, ActiveProducers: s.listed}
			if s.deniesProducers {
				partition.ErrorCode, partition.ActiveProducers = kerr.TopicAuthorizationFailed.Code, nil
			}
			answer.Partitions = append(answer.Partitions, partition)
		}
		response.Topics = append(response.Topics, answer)
	}
	return response, nil, true
}

// produce writes one batch to each partition. On a slow machine, a linger would end early and add batches, and so pages.
func (s *survivor) produce(by *kgo.Client, records ...*kgo.Record) {
	results := kgo.AbortingFirstErrPromise(by)
	for _, record := range records {
		by.Produce(s.t.Context(), record, results.Promise())
	}
	if err := errors.Join(by.Flush(s.t.Context()), results.Err()); err != nil {
		s.t.Fatal(err)
	}
}

// write appends n records to each partition. Their timestamps are the given time after the loss.
func (s *survivor) write(by *kgo.Client, n int, after time.Duration) {
	var records []*kgo.Record
	for range n {
		s.written++
		for partition := range s.partitions {
			records = append(records, &kgo.Record{Topic: "orders", Partition: partition, Value: fmt.Append(nil, s.written), Timestamp: s.lostAt.Add(after)})
		}
	}
	s.produce(by, records...)
	if by == s.mover {
		s.listed = append(s.listed, kmsg.DescribeProducersResponseTopicPartitionActiveProducer{ProducerID: records[0].ProducerID,
			LastSequence: int32(n - 1), LastTimestamp: s.lostAt.Add(after).UnixMilli(), CoordinatorEpoch: -1, CurrentTxnStartOffset: -1})
	}
}

func (s *survivor) checkpoint(upstream, downstream int64) {
	var records []*kgo.Record
	for partition := range s.partitions {
		key, value, _ := formatters.EncodeCheckpoint(formatters.CheckpointRecord{Group: "billing", Topic: "orders", Partition: partition,
			Upstream: upstream, Downstream: downstream})
		records = append(records, &kgo.Record{Topic: checkpointsOfLost, Key: key, Value: value, Timestamp: s.lostAt})
	}
	s.produce(s.replicator, records...)
}

func (s *survivor) syncEveryHundredth(end int64) {
	s.settings = "offset-syncs.topic.location = target\n"
	for offset := int64(0); offset < end; offset += 100 {
		key, value, _ := formatters.EncodeOffsetSync(formatters.OffsetSyncRecord{Topic: "orders", Upstream: offset, Downstream: offset})
		s.produce(s.replicator, &kgo.Record{Topic: syncsOfLost, Key: key, Value: value, Timestamp: s.lostAt.Add(-time.Minute)})
	}
}

// plan returns the plan for the lost source, and the number of pages that were fetched from orders.
func (s *survivor) plan(noRecords bool, options plan.Options) (*plan.Plan, int64) {
	path := filepath.Join(s.t.TempDir(), "mm2.properties")
	text := fmt.Sprintf("clusters = a, b\na.bootstrap.servers = 127.0.0.1:1\nb.bootstrap.servers = %s\na->b.enabled = true\n%s%s",
		s.cluster.ListenAddrs()[0], s.settings, identity)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
	opened := must(session.Open(s.t.Context(), session.Config{Options: input.Options{Files: []string{path}, MM2Version: "3.9.1"}, Timeout: time.Minute}))
	s.t.Cleanup(opened.Close)
	failover := must(operations.NewPlanner(s.t.Context(), opened, operations.Options{SourceLost: true, NoRecords: noRecords}))
	p, stats, err := failover.Plan(s.t.Context(), planner.Selection{Options: options})
	if err != nil {
		s.t.Fatal(err)
	}
	return p, stats.UsageByCluster["b"].Fetches
}

func intact(s *survivor) {
	s.write(s.replicator, 1000, -time.Hour)
	s.checkpoint(600, 600)
}

func recreated(s *survivor) {
	s.write(s.replicator, 1000, time.Minute)
	s.checkpoint(600, 600)
}

func movedEarly(s *survivor) {
	s.write(s.replicator, 300, -time.Hour)
	s.write(s.mover, 100, -30*time.Minute)
	s.write(s.replicator, 600, -20*time.Minute)
	s.checkpoint(500, 600)
}

func withSyncs(history func(*survivor)) func(*survivor) {
	return func(s *survivor) { history(s); s.syncEveryHundredth(1000) }
}

func TestTargetSignsOfLostSource(t *testing.T) {
	const refused = -1
	type outcome struct {
		offset  int64
		level   proof.Level
		sign    account.Sign
		finding finding.Slug
	}
	for name, c := range map[string]struct {
		history   func(*survivor)
		noRecords bool
		options   plan.Options
		want      outcome
	}{
		"healthy":               {history: intact, want: outcome{offset: 600, level: proof.Assumed}},
		"healthy, offset syncs": {history: withSyncs(intact), options: plan.Options{RequireProof: true}, want: outcome{offset: 600, level: proof.Bounded}},
		"a producer has moved since the loss": {history: func(s *survivor) { intact(s); s.write(s.mover, 100, time.Minute) },
			want: outcome{offset: 600, level: proof.Assumed}},
		"DescribeProducers is denied": {history: func(s *survivor) { movedEarly(s); s.deniesProducers = true },
			want: outcome{offset: 600, level: proof.Assumed}},

		"recreated":               {history: recreated, want: outcome{0, proof.Bounded, account.NewerRecords, slugs.StartsEarlier}},
		"recreated, offset syncs": {history: withSyncs(recreated), want: outcome{0, proof.Bounded, account.NewerRecords, slugs.StartsEarlier}},
		"recreated, --no-records": {history: withSyncs(recreated), noRecords: true, want: outcome{600, proof.Assumed, "", slugs.SuspectRecords}},
		"recreated, --ignore-target-only": {history: recreated, options: plan.Options{IgnoreTargetOnly: []string{"orders"}},
			want: outcome{0, proof.Bounded, account.NewerRecords, slugs.StartsEarlier}},
		"recreated, --allow-skip": {history: recreated, options: plan.Options{MaxDuplicates: 599, AllowSkip: true},
			want: outcome{600, proof.Unverified, account.NewerRecords, slugs.SkipsRecords}},

		"moved early": {history: movedEarly, want: outcome{300, proof.Assumed, account.OtherProducer, slugs.StartsEarlier}},
		"moved early, too costly": {history: movedEarly, options: plan.Options{MaxDuplicates: 299},
			want: outcome{refused, proof.Assumed, account.OtherProducer, slugs.SafeOffsetCostly}},
		"moved early, --ignore-target-only": {history: movedEarly, options: plan.Options{IgnoreTargetOnly: []string{"orders"}},
			want: outcome{offset: 600, level: proof.Assumed}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSurvivor(t, 1)
			c.history(s)
			p, _ := s.plan(c.noRecords, c.options)
			row := p.Groups[0].Rows[0]
			got := outcome{offset: refused, level: row.Level}
			if row.HasAcceptedOffset() {
				got.offset = *row.TargetOffset
			}
			if row.Obstacle != nil {
				got.sign = row.Obstacle.Sign
			}
			for _, f := range p.Findings {
				got.finding = f.Slug
			}
			if got != c.want || len(p.Findings) > 1 {
				t.Errorf("got %+v, want %+v: %+v", got, c.want, p.Findings)
			}
			if trusts, want := p.TrustsUnconfirmedSyncs(), name == "healthy, offset syncs"; trusts != want {
				t.Errorf("trusts the offset syncs: %v, want %v", trusts, want)
			}
		})
	}
}

func TestTargetSignsInManyPartitions(t *testing.T) {
	const partitions = 300
	for name, c := range map[string]struct {
		history       func(*survivor)
		offset, pages int64
	}{
		"healthy":               {func(s *survivor) { s.write(s.replicator, 9, -time.Hour) }, 9, 0},
		"idempotent replicator": {func(s *survivor) { s.write(s.mover, 9, -time.Hour) }, 9, 128},
		"moved early": {func(s *survivor) {
			s.write(s.replicator, 3, -time.Hour)
			s.write(s.mover, 3, -time.Hour)
			s.write(s.replicator, 3, -time.Hour)
		}, 3, 2 * partitions},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSurvivor(t, partitions)
			c.history(s)
			s.checkpoint(9, 9)
			p, pages := s.plan(false, plan.Options{})
			if requests := s.producerRequests.Load(); pages != c.pages || requests != 1 || len(p.Groups[0].Rows) != partitions {
				t.Errorf("%d pages and %d DescribeProducers requests, want %d and 1", pages, requests, c.pages)
			}
			for _, row := range p.Rows() {
				if !row.HasAcceptedOffset() || *row.TargetOffset != c.offset {
					t.Fatalf("want offset %d: %+v", c.offset, row)
				}
			}
		})
	}
}
