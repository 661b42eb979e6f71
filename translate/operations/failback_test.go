package operations_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// site is a fake cluster with the topic orders, which has one partition.
type site struct {
	t          *testing.T
	address    string
	cluster    *kfake.Cluster
	client     *kgo.Client
	syncsTopic string
	log        []*kgo.Record
	syncCount  int64
}

func newSite(t *testing.T, alias, other string) *site {
	s := &site{t: t, syncsTopic: "mm2-offset-syncs." + other + ".internal"}
	cluster := fakekafka.Start(t, kfake.ClusterID(alias), kfake.SeedTopics(1, "orders", s.syncsTopic))
	s.cluster, s.address = cluster, cluster.ListenAddrs()[0]
	s.client = fakekafka.Client(t, cluster.ListenAddrs())
	return s
}

func (s *site) send(records ...*kgo.Record) {
	fakekafka.Produce(s.t, s.client, records...)
}

func (s *site) produce(n int) {
	for range n {
		s.log = append(s.log, &kgo.Record{Topic: "orders", Value: fmt.Append(nil, s.address, len(s.log)),
			Timestamp: time.UnixMilli(1_700_000_000_000 + int64(len(s.log)))})
	}
	s.send(s.log[len(s.log)-n:]...)
}

// replicate replicates the offsets [from, to) under the identity policy, with an offset sync for every hundredth.
func (s *site) replicate(target *site, from, to int) {
	var syncs []*kgo.Record
	for i, r := range s.log[from:to] {
		if i%100 == 0 {
			key, value, _ := formatters.EncodeOffsetSync(formatters.OffsetSyncRecord{Topic: "orders", Upstream: int64(from + i),
				Downstream: int64(len(target.log))})
			syncs = append(syncs, &kgo.Record{Topic: s.syncsTopic, Key: key, Value: value})
		}
		target.log = append(target.log, &kgo.Record{Topic: "orders", Value: r.Value, Timestamp: r.Timestamp})
	}
	target.send(target.log[len(target.log)-(to-from):]...)
	s.send(syncs...)
	s.syncCount += int64(len(syncs))
}

// keepLastSync deletes the other offset syncs, as compaction does.
func (s *site) keepLastSync() {
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: s.syncsTopic,
		Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: s.syncCount - 1}}}}
	must(request.RequestWith(s.t.Context(), s.client))
}

func (s *site) commit(group string, offset int64) {
	fakekafka.Commit(s.t, kadm.NewClient(s.client), group, fakekafka.Offset("orders", 0, offset))
}

func TestFailbackUnderIdentityPolicy(t *testing.T) {
	const refused = -1
	// In each case b begins with a's offsets 50 to 1049, and the group that lags is at 420.
	cases := map[string]struct {
		history      func(a, b *site)
		offsets      map[int64]int64
		unreplicated int64
	}{
		"nothing new": {func(a, b *site) {}, map[int64]int64{420: 470, 1000: 1050}, 0},
		"not replicated back": {func(a, b *site) { b.produce(500) },
			map[int64]int64{420: 470, 1200: refused}, 500},
		"partly replicated back": {func(a, b *site) { b.produce(500); b.replicate(a, 1000, 1230) },
			map[int64]int64{420: 470, 1200: 1250, 1300: refused}, 270},
		"replicated back": {func(a, b *site) { b.produce(500); b.replicate(a, 1000, 1500) },
			map[int64]int64{420: 470, 999: 1049, 1000: 1050, 1277: 1327, 1500: 1550}, 0},
		"offset syncs compacted": {func(a, b *site) { b.produce(5000); b.replicate(a, 1000, 6000); b.keepLastSync() },
			map[int64]int64{420: 470, 1000: 1050, 3277: 3327, 6000: 6050}, 0},
		"whole history replicated back, offset syncs compacted": {
			func(a, b *site) { b.produce(500); b.replicate(a, 0, 1500); b.keepLastSync() },
			map[int64]int64{420: 1470, 1277: 2327}, 0},
		"whole history replicated back": {func(a, b *site) { b.produce(500); b.replicate(a, 0, 1500) },
			map[int64]int64{420: 1470, 1277: 2327}, 0},
		"there, back and there again": {func(a, b *site) {
			b.produce(500)
			b.replicate(a, 1000, 1500)
			a.produce(300)
			a.replicate(b, 1550, 1850)
		}, map[int64]int64{420: 470, 1277: 1327, 1650: 1700, 1800: 1850}, 0},
	}
	for name, c := range pace.SampleMap(cases, 4) {
		t.Run(name, func(t *testing.T) {
			a, b := newSite(t, "a", "b"), newSite(t, "b", "a")
			a.produce(1050)
			a.replicate(b, 50, 1050)
			c.history(a, b)
			for offset := range c.offsets {
				b.commit(fmt.Sprint("at-", offset), offset)
			}
			file := fmt.Sprintf("clusters = a, b\na.bootstrap.servers = %s\nb.bootstrap.servers = %s\nb->a.enabled = true\n%s",
				a.address, b.address, identity)
			connector := fmt.Sprintf(`{"name": "back", "config": {"connector.class": "MirrorSourceConnector", "source.cluster.alias": "b",
				"target.cluster.alias": "a", "source.cluster.bootstrap.servers": %q, "target.cluster.bootstrap.servers": %q,
				"replication.policy.class": %q}}`, b.address, a.address, mm2.IdentityPolicyClass)
			for input, text := range map[string]string{"excluded": file + "a->b.enabled = true\na->b.topics.exclude = orders\n",
				"disabled": file, "undescribed": connector} {
				for _, flows := range [][]string{nil, {"a:b"}} {
					pl := must(operations.NewPlanner(t.Context(), open(t, text, flows...), operations.Options{Flow: "a:b", Reverse: true}))
					p, _, err := pl.Plan(t.Context(), planner.Selection{})
					if err != nil || p.From.Alias != "b" || p.To.Alias != "a" || len(p.Groups) != len(c.offsets) {
						t.Fatalf("%s %v: %+v, %v", input, flows, p, err)
					}
					for _, g := range p.Groups {
						r := g.Rows[0]
						want := c.offsets[r.SourceCommit.Offset]
						isExact := r.TargetOffset != nil && *r.TargetOffset == want && r.Verdict == exactness.Exact
						if !isExact && (want != refused || r.Action != plan.ActionRefused) || c.unreplicated == 0 && r.MaxMissing+int64(len(g.Remarks)) > 0 {
							t.Errorf("%s %v: want %d: %+v %v", input, flows, want, r, g.Remarks)
						}
					}
					if got := unreplicated(p); got != c.unreplicated {
						t.Errorf("%s %v: %d unreplicated records, want %d", input, flows, got, c.unreplicated)
					}
				}
			}
		})
	}
}

func unreplicated(p *plan.Plan) (n int64) {
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			if c.Kind == plan.CaveatUnreplicatedRecords {
				n += *s.Records
			}
		}
	}
	return n
}

func TestFailbackAlongFlowThatNeverRan(t *testing.T) {
	a, b := newSite(t, "a", "b"), newSite(t, "b", "a")
	a.produce(200)
	a.replicate(b, 0, 200)
	a.commit("billing", 100)
	file := fmt.Sprintf("clusters = a, b\na.bootstrap.servers = %s\nb.bootstrap.servers = %s\na->b.enabled = true\n%s",
		a.address, b.address, identity)
	pl := must(operations.NewPlanner(t.Context(), open(t, file), operations.Options{Flow: "b:a", Reverse: true}))
	p, _, err := pl.Plan(t.Context(), planner.Selection{})
	if err != nil || p.Groups[0].RefusalCode != codes.WrongDirection || !strings.Contains(p.Groups[0].Fix, "--flow a:b --reverse") {
		t.Errorf("%+v, %v", p, err)
	}
	if _, err := operations.NewPlanner(t.Context(), open(t, file), operations.Options{Flow: "b:a"}); err == nil {
		t.Error("the only flow was taken for another one")
	}
}
