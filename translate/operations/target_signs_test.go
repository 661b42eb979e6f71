package operations_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/render"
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
	ignoresProducers  bool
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
	if s.ignoresProducers {
		return nil, nil, true
	}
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

// enableRemoteStorage creates the topic anew, since the fake does not let that setting be altered.
func (s *survivor) enableRemoteStorage() {
	admin := kadm.NewClient(s.mover)
	must(admin.DeleteTopic(s.t.Context(), "orders"))
	must(admin.CreateTopic(s.t.Context(), s.partitions, 1, map[string]*string{"remote.storage.enable": new("true")}, "orders"))
}

func (s *survivor) checkpoint(upstream, downstream int64) { s.checkpointAt(0, upstream, downstream) }

func (s *survivor) checkpointAt(after time.Duration, upstream, downstream int64) {
	var records []*kgo.Record
	for partition := range s.partitions {
		key, value, _ := formatters.EncodeCheckpoint(formatters.CheckpointRecord{Group: "billing", Topic: "orders", Partition: partition,
			Upstream: upstream, Downstream: downstream})
		records = append(records, &kgo.Record{Topic: checkpointsOfLost, Key: key, Value: value, Timestamp: s.lostAt.Add(after)})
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
	opened := must(session.Open(s.t.Context(), session.Config{Options: input.Options{Files: []string{path}, MM2Version: "3.9.1"}, Timeout: time.Minute,
		Dial: fakekafka.NetworkOf(s.t).DialContext}))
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

func movedEarlyWithoutID(s *survivor) {
	s.write(s.replicator, 1000, -time.Hour)
	s.checkpoint(500, 600)
}

func movedEarlyBetweenSyncs(s *survivor) {
	s.write(s.replicator, 1000, -time.Hour)
	s.syncEveryHundredth(400)
	key, value, _ := formatters.EncodeOffsetSync(formatters.OffsetSyncRecord{Topic: "orders", Upstream: 400, Downstream: 650})
	s.produce(s.replicator, &kgo.Record{Topic: syncsOfLost, Key: key, Value: value, Timestamp: s.lostAt})
	s.checkpoint(450, 651)
}

func earlierLife(s *survivor) {
	s.write(s.replicator, 600, -24*time.Hour)
	s.write(s.replicator, 300, -time.Hour)
	s.checkpointAt(-50*time.Minute, 300, 900)
}

func movedEarlyAfterEarlierLife(s *survivor) {
	earlierLife(s)
	s.write(s.replicator, 700, -30*time.Minute)
	s.checkpoint(700, 1600)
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
			want: outcome{300, proof.Assumed, account.OtherProducer, slugs.StartsEarlier}},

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
		"moved early without an id": {history: movedEarlyWithoutID, want: outcome{0, proof.Bounded, account.SurplusRecords, slugs.StartsEarlier}},
		"moved early without an id, too costly": {history: movedEarlyWithoutID, options: plan.Options{MaxDuplicates: 299},
			want: outcome{refused, proof.Bounded, account.SurplusRecords, slugs.SafeOffsetCostly}},
		"moved early without an id, --ignore-target-only": {history: movedEarlyWithoutID, options: plan.Options{IgnoreTargetOnly: []string{"orders"}},
			want: outcome{offset: 600, level: proof.Assumed}},
		"moved early without an id, between two checkpoints": {history: movedEarlyAfterEarlierLife,
			want: outcome{900, proof.Assumed, account.SurplusRecords, slugs.StartsEarlier}},
		"moved early without an id, between two offset syncs": {history: movedEarlyBetweenSyncs,
			want: outcome{301, proof.Bounded, "", slugs.StartsEarlier}},
		"an earlier life": {history: earlierLife, want: outcome{offset: 900, level: proof.Assumed}},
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
			if trusts, want := p.TrustsUnconfirmedSyncs(), name == "healthy, offset syncs" || strings.HasSuffix(name, "two offset syncs"); trusts != want {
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

func caveatOf(p *plan.Plan, kind plan.CaveatKind) plan.Caveat {
	found, _ := lists.Find(p.Caveats, func(c plan.Caveat) bool { return c.Kind == kind })
	return found
}

func TestUnsettledSurplusIsCountedInPlaceOfTheGeneralCondition(t *testing.T) {
	for name, c := range map[string]struct {
		history   func(*survivor)
		noRecords bool
		want      int64
	}{
		"healthy":                            {history: intact},
		"an earlier life":                    {history: earlierLife, want: 600},
		"--no-records":                       {history: movedEarlyWithoutID, noRecords: true, want: 100},
		"remote storage":                     {history: func(s *survivor) { s.enableRemoteStorage(); movedEarlyAfterEarlierLife(s) }, want: 900},
		"between offset syncs, --no-records": {history: movedEarlyBetweenSyncs, noRecords: true, want: 250},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSurvivor(t, 1)
			c.history(s)
			p, _ := s.plan(c.noRecords, plan.Options{})
			counted := lists.Sum(caveatOf(p, plan.CaveatUnsettledSurplus).Subjects, func(s plan.CaveatSubject) int64 { return *s.Records })
			if counted != c.want || len(p.Findings) > 0 || !p.Groups[0].Rows[0].HasAcceptedOffset() {
				t.Errorf("counted %d records, want %d: %+v", counted, c.want, p.Findings)
			}
			var screen strings.Builder
			if err := render.WritePlanText(&screen, p, render.Options{}); err != nil {
				t.Fatal(err)
			}
			text := strings.Join(strings.Fields(screen.String()), " ")
			isCounted := strings.Contains(text, fmt.Sprintf("b has at least %d in orders", c.want))
			if isGeneral := strings.Contains(text, "a target topic has extra records"); isCounted != (c.want > 0) || isGeneral == isCounted {
				t.Error(screen.String())
			}
		})
	}
}

func TestFailoverGoesOnAndNamesAFailedRead(t *testing.T) {
	hang := func(key kmsg.Key, isMeant func(kmsg.Request) bool) func(*survivor) {
		return func(s *survivor) {
			s.cluster.ControlKey(key.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
				s.cluster.KeepControl()
				return nil, nil, isMeant(r) // a request that is handled without a response gets none
			})
		}
	}
	isForOrders := func(r kmsg.Request) bool { return r.(*kmsg.FetchRequest).Topics[0].Topic == "orders" }
	for name, c := range map[string]struct {
		fault  func(*survivor)
		offset int64
		want   string
	}{
		"nothing fails":               {func(*survivor) {}, 300, ""},
		"DescribeProducers is denied": {func(s *survivor) { s.deniesProducers = true }, 300, `the list of producers failed: .*TOPIC_AUTHORIZATION_FAILED`},
		"DescribeProducers hangs":     {func(s *survivor) { s.ignoresProducers = true }, 300, `the list of producers failed: .*after 10s`},
		"DescribeCluster hangs":       {hang(kmsg.DescribeCluster, func(kmsg.Request) bool { return true }), 300, ""},
		"Fetch hangs":                 {hang(kmsg.Fetch, isForOrders), 600, `Reading records failed: .*after 10s`},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				s := newSurvivor(t, 1)
				movedEarly(s)
				c.fault(s)
				begun := time.Now()
				p, _ := s.plan(false, plan.Options{})
				row, named := p.Groups[0].Rows[0], caveatOf(p, plan.CaveatFailedReads).Message
				if !row.HasAcceptedOffset() || *row.TargetOffset != c.offset || p.HasConnectionErrors() || time.Since(begun) > 30*time.Second {
					t.Errorf("after %s: %+v, %+v", time.Since(begun), row, p.Findings)
				}
				if (named == "") != (c.want == "") || !regexp.MustCompile(c.want).MatchString(named) {
					t.Errorf("got %q, want %q", named, c.want)
				}
			})
		})
	}
}

func TestFailoverWaitsOnlyOnceForAStalledRead(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		s := newSurvivor(t, 1)
		withSyncs(intact)(s)
		syncsID := s.cluster.TopicInfo(syncsOfLost).TopicID
		s.cluster.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			s.cluster.KeepControl()
			topic := r.(*kmsg.FetchRequest).Topics[0]
			return nil, nil, topic.Topic == syncsOfLost || topic.TopicID == syncsID
		})
		begun := time.Now()
		p, _ := s.plan(false, plan.Options{})
		row, named := p.Groups[0].Rows[0], caveatOf(p, plan.CaveatFailedReads).Message
		if took := time.Since(begun); took < time.Minute || took > 75*time.Second {
			t.Errorf("with a timeout of a minute, the plan took %s", took)
		}
		if !row.HasAcceptedOffset() || *row.TargetOffset != 600 || !strings.Contains(named, "the offset syncs") {
			t.Errorf("%+v; failed reads: %s", row, named)
		}
	})
}
