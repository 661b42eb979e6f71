package fetch

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func locate(t testing.TB, w *testFlow, ps []planner.TranslationRequest, o Options) ([]planner.TranslationResult, Stats) {
	t.Helper()
	as, st, err := TranslateOffsets(t.Context(), w.clusters(), ps, o)
	if err != nil {
		t.Fatal(err)
	}
	if len(as) != len(ps) {
		t.Fatalf("%d answers to %d positions", len(as), len(ps))
	}
	return as, st
}

// check compares results with the true offsets: record matches are exact if required, nothing is skipped, and offset sync bounds contain
// the true offset.
func check(t *testing.T, w *testFlow, ps []planner.TranslationRequest, as []planner.TranslationResult, exact bool) {
	t.Helper()
	for i, a := range as {
		want := w.want(ps[i])
		at := fmt.Sprintf("partition %d offset %d", ps[i].From.Partition, ps[i].Offset)
		if a.SyncBounds != nil && (a.SyncBounds.Low > want || a.SyncBounds.High < want) {
			t.Errorf("%s: range [%d, %d] does not hold %d (%+v)", at, a.SyncBounds.Low, a.SyncBounds.High, want, *a.SyncBounds)
		}
		switch {
		case a.RecordMatch == nil && exact:
			t.Errorf("%s: no records: %s", at, a.Reason)
		case a.RecordMatch == nil && a.Reason == "":
			t.Errorf("%s: nothing, and no reason", at)
		case a.RecordMatch == nil:
		case a.RecordMatch.Offset > want:
			t.Errorf("%s: %d skips %d (%v, %s)", at, a.RecordMatch.Offset, a.RecordMatch.Offset-want, a.RecordMatch.Verdict, a.RecordMatch.Reason)
		case exact && (a.RecordMatch.Offset != want || a.RecordMatch.Verdict != search.Exact):
			t.Errorf("%s: %d is not %d: %v, %s", at, a.RecordMatch.Offset, want, a.RecordMatch.Verdict, a.RecordMatch.Reason)
		}
	}
}

func TestExact(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		s    flowSpec
	}{
		{"near syncs", flowSpec{partitions: 3, records: 1500, every: 100}},
		{"one payload", flowSpec{partitions: 2, records: 800, every: 100, payload: same}},
		{"copies missing", flowSpec{partitions: 2, records: 1000, every: 50, thin: 0.2}},
		{"few syncs", flowSpec{partitions: 2, records: 1500, every: 1000}},
		{"no syncs", flowSpec{partitions: 2, records: 600, noSyncs: true}},
		{"syncs of two setups", flowSpec{partitions: 2, records: 800, every: 50, twin: true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				w := mirror(t, 7, c.s)
				ps := w.positions(8, 120)
				as, st := locate(t, w, ps, Options{CompareRecords: true})
				exact := !strings.Contains(c.name, "setups") && c.name != "no syncs"
				check(t, w, ps, as, exact)
				for i, a := range as {
					if c.s.noSyncs || c.s.twin {
						if a.SyncBounds != nil {
							t.Errorf("a range without syncs that can be trusted: %+v", *a.SyncBounds)
						}
					} else if a.SyncBounds == nil && ps[i].Offset > 0 {
						t.Errorf("no range for %d: %s", ps[i].Offset, a.Reason)
					}
				}
				if c.s.twin && len(st.Syncs[0].DualWriterPartitions) != 2 {
					t.Errorf("shared: %v", st.Syncs[0].DualWriterPartitions)
				}
			})
		})
	}
}

func TestOffsetsAtLogBoundaries(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 1, records: 300, every: 100})
		ps := []planner.TranslationRequest{w.position("g", 0, 300), w.position("g", 0, 0), w.position("g", 0, 5000)}
		ps[0].CompareOffsets = []int64{290, 303, 0}
		as, _ := locate(t, w, ps, Options{CompareRecords: true})
		if s := *as[0].Source; s != (search.Bounds{Start: 0, LastStable: 300, End: 300}) {
			t.Errorf("source %+v", s)
		}
		if d := *as[0].Target; d != (search.Bounds{Start: 0, LastStable: 303, End: 303}) {
			t.Errorf("target %+v", d)
		}
		if as[0].RecordMatch.Offset != 303 || as[2].RecordMatch.Offset != 0 || as[2].RecordMatch.Obstacle.Kind != proof.BeyondLogEnd ||
			as[1].RecordMatch.Offset != 3 {
			t.Errorf("%d %d %d", as[0].RecordMatch.Offset, as[2].RecordMatch.Offset, as[1].RecordMatch.Offset)
		}
		want := []plan.OffsetImpact{{Offset: 290, Duplicates: 13, IsExact: true}, {Offset: 303, IsExact: true}, {Offset: 0, Duplicates: 303, IsExact: true}}
		for i, c := range as[0].Impacts {
			if c != want[i] {
				t.Errorf("also %+v, want %+v", c, want[i])
			}
		}
	})
}

func TestWithoutRecords(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 1, records: 300, every: 100})
		p := w.position("g", 0, 150)
		p.CompareOffsets = []int64{140}
		as, st := locate(t, w, []planner.TranslationRequest{p}, Options{})
		a := as[0]
		if a.RecordMatch != nil || a.SyncBounds == nil || a.SyncBounds.Low != 104 || a.SyncBounds.High != 203 || a.SyncBounds.IsOpenEnded || a.SyncBounds.SyncCount != 3 || a.Reason == "" {
			t.Errorf("%+v %+v", a, a.SyncBounds)
		}
		if a.Impacts[0] != (plan.OffsetImpact{Offset: 140, Duplicates: 63, Skipped: 36}) {
			t.Errorf("%+v", a.Impacts)
		}
		if len(st.UsageByCluster) != 0 {
			t.Errorf("read %+v", st.UsageByCluster)
		}
	})
}

func TestSourceLost(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 1, records: 300, every: 100})
		// The offset syncs are on the target, as with offset-syncs.topic.location=target.
		w.b.topic(t, syncsTopic, 1)
		w.b.produce(t, syncRecord(t, 0, 0, 3), syncRecord(t, 0, 100, 103), syncRecord(t, 0, 200, 203))
		p := w.position("g", 0, 150)
		p.Syncs.Cluster = "b"
		withoutSource := []Cluster{{Alias: "a", Client: wire.NewLostClient("a")}, {Alias: "b", Client: w.b.read}}
		as, _, err := TranslateOffsets(t.Context(), withoutSource, []planner.TranslationRequest{p}, Options{CompareRecords: true})
		if err != nil {
			t.Fatal(err)
		}
		a := as[0]
		if a.Source != nil || a.RecordMatch != nil || a.SyncBounds == nil || a.Target == nil || !strings.Contains(a.Reason, `cluster "a" is assumed lost`) {
			t.Errorf("%+v", a)
		}
		if r := a.SyncBounds; r.Low != 153 || r.High != 153 || !r.IsNarrowedByCount {
			t.Errorf("the target's records between the syncs tell the place: %+v", r)
		}
		// The same with a saved snapshot, when the offset syncs were lost with the source. The bound is limited by the current log end offset.
		older := Options{CompareRecords: true, SnapshotSyncs: func(planner.TranslationRequest) (ranges.OffsetLocator, int, int64) {
			return ranges.NewLocator([]syncstore.Sync{{Upstream: 0, Downstream: 3}, {Upstream: 100, Downstream: 103, Offset: 1}, {Upstream: 200, Downstream: 203, Offset: 2}}, ranges.EvictedRuns{}), 3, 77
		}}
		p.Syncs.Cluster = "a"
		q := p
		q.Offset = 250
		if as, _, err = TranslateOffsets(t.Context(), []Cluster{{Alias: "a", Client: wire.NewLostClient("a")}, {Alias: "b", Client: w.b.read}},
			[]planner.TranslationRequest{p, q}, older); err != nil {
			t.Fatal(err)
		}
		if r := as[0].SyncBounds; r == nil || r.Low != 153 || r.High != 153 || !r.IsNarrowedByCount || r.SnapshotTime != 77 || r.SyncCount != 3 {
			t.Errorf("by a captured snapshot: %+v", r)
		}
		if r := as[1].SyncBounds; r == nil || !r.IsOpenEnded || r.Low != 204 || r.High > 303 || r.SnapshotTime != 77 {
			t.Errorf("after its newest sync: %+v", r)
		}
		both := []Cluster{{Alias: "a", Client: w.a.read}, {Alias: "b", Client: w.b.read}}
		withoutSyncs := []planner.TranslationRequest{{Group: "g", PartitionPair: &planner.PartitionPair{From: p.From, To: p.To}, Offset: 150}}
		if as, _, err = TranslateOffsets(t.Context(), both, withoutSyncs, older); err != nil || as[0].SyncBounds != nil {
			t.Errorf("a source that answers is not given up: %+v %v", as[0].SyncBounds, err)
		}
		p.Syncs.Cluster = "b"
		if _, _, err = TranslateOffsets(t.Context(), []Cluster{{Alias: "a", Client: w.a.read}, {Alias: "b", Client: wire.NewLostClient("b")}},
			[]planner.TranslationRequest{p}, Options{}); err == nil {
			t.Error("a target that is not there must fail")
		}
	})
}

func TestTargetUnreachable(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 1, records: 20, every: 10})
		w.b.connect(t, "b", failingTimeout)
		w.b.Close()
		_, _, err := TranslateOffsets(t.Context(), w.clusters(), []planner.TranslationRequest{w.position("g", 0, 5)}, Options{CompareRecords: true})
		if err == nil || !strings.Contains(err.Error(), "cluster b") {
			t.Errorf("%v", err)
		}
	})
}

func TestTopicMissing(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 1, records: 20, every: 10})
		p, q := w.position("g", 0, 5), w.position("g", 0, 5)
		p.To.Topic, p.CompareOffsets = "a.absent", []int64{7}
		q.From.Topic = "absent"
		as, _ := locate(t, w, []planner.TranslationRequest{p, q, w.position("g", 0, 5)}, Options{CompareRecords: true})
		if as[0].Target != nil || as[0].SyncBounds != nil || as[0].RecordMatch != nil || !strings.Contains(as[0].Reason, "a.absent-0 does not exist on cluster b") {
			t.Errorf("%+v", as[0])
		}
		if len(as[0].Impacts) != 1 || as[0].Impacts[0] != (plan.OffsetImpact{Offset: 7, Duplicates: -1, Skipped: -1}) {
			t.Errorf("%+v", as[0].Impacts)
		}
		if as[1].Source != nil || as[1].SyncBounds == nil || as[1].RecordMatch != nil || !strings.Contains(as[1].Reason, "absent-0 does not exist on cluster a") {
			t.Errorf("%+v", as[1])
		}
		if as[2].RecordMatch == nil || as[2].RecordMatch.Offset != 8 {
			t.Errorf("the others are answered: %+v", as[2])
		}
	})
}

func TestFetchDeniedOnOneTopic(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 1, records: 200, every: 50})
		w.a.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
			w.a.KeepControl()
			if !fetchesOrders(req) {
				return nil, nil, false
			}
			return refuse(req, 29), nil, true
		})
		ps := w.positions(1, 5)
		as, _ := locate(t, w, ps, Options{CompareRecords: true})
		for _, a := range as {
			if a.RecordMatch != nil || a.SyncBounds == nil || !strings.Contains(a.Reason, "TOPIC_AUTHORIZATION_FAILED") {
				t.Errorf("%+v", a)
			}
		}
		check(t, w, ps, as, false)
	})
}

func TestBudget(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 4, records: 3000, every: 100})
		ps := w.positions(1, 200)
		as, st := locate(t, w, ps, Options{CompareRecords: true, Budget: ReadBudget{Bytes: 300 << 10}, PageBytes: 16 << 10})
		check(t, w, ps, as, false)
		whys := 0
		for _, a := range as {
			if a.SyncBounds == nil {
				t.Errorf("no range: %s", a.Reason)
			}
			if a.RecordMatch == nil {
				if !strings.Contains(a.Reason, "read budget of 300KB is exhausted") {
					t.Errorf("why: %s", a.Reason)
				}
				whys++
			}
		}
		if whys == 0 || whys == len(as) || st.ExhaustedLimit == "" || st.ComparedOffsets != len(as)-whys {
			t.Errorf("%d of %d not compared; %+v", whys, len(as), st)
		}
		for _, f := range []*fake{w.a, w.b} {
			fakekafka.BeforeRequest(t, f.Cluster, func(*kmsg.FetchRequest) { time.Sleep(10 * time.Millisecond) })
		}
		as, st = locate(t, w, ps, Options{CompareRecords: true, Budget: ReadBudget{Time: time.Nanosecond}})
		for _, a := range as {
			if a.RecordMatch != nil || a.SyncBounds == nil || !strings.Contains(a.Reason, "read budget of 1ns is exhausted") {
				t.Errorf("%+v", a)
			}
		}
		if st.ExhaustedLimit == "" {
			t.Errorf("%+v", st)
		}
	})
}

// TestBrokerDies stops a source broker while records are being read. Its partitions report the failure, the others are translated, and the
// wait is not repeated for each lookup.
func TestBrokerDies(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 6, records: 2000, every: 100})
		for p := range int32(6) { // kfake assigns leaders at random
			if err := w.a.MoveTopicPartition("orders", p, p%2); err != nil {
				t.Fatal(err)
			}
		}
		w.a.connect(t, "a", 3*failingTimeout) // its other brokers must answer
		n := 0
		w.a.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
			w.a.KeepControl()
			if fetchesOrders(req) && w.a.CurrentNode() == 1 {
				if n++; n > 2 {
					return nil, errors.New("gone"), true
				}
			}
			return nil, nil, false
		})
		ps := w.positions(1, 300)
		as, st := locate(t, w, ps, Options{CompareRecords: true, Parallelism: 2, PageBytes: 16 << 10})
		check(t, w, ps, as, false)
		if st.ComparedOffsets == 0 || st.ComparedOffsets == len(ps) {
			t.Errorf("%d of %d compared", st.ComparedOffsets, len(ps))
		}
		by := map[int32]map[string]bool{}
		for i, a := range as {
			if a.SyncBounds == nil {
				t.Errorf("no range: %+v", a)
			}
			if a.RecordMatch == nil {
				if a.Failure == nil || a.Failure.Denied {
					t.Errorf("the failure is not told: %+v", a)
				}
				p := ps[i].From.Partition
				if by[p] == nil {
					by[p] = map[string]bool{}
				}
				by[p][a.Reason] = true
				if !strings.Contains(a.Reason, "cluster a: Fetch of orders-") || !strings.Contains(a.Reason, "broker") {
					t.Errorf("%s", a.Reason)
				}
			}
		}
		for p, whys := range by {
			if len(whys) != 1 || w.a.LeaderFor("orders", p) != 1 {
				t.Errorf("partition %d: %v", p, whys)
			}
		}
	})
}

func TestReverse(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 2, records: 900, every: 100})
		var ps []planner.TranslationRequest
		for _, p := range w.positions(4, 50) {
			p.From, p.To, p.Offset, p.Syncs.IsFailback = p.To, p.From, w.want(p), true
			ps = append(ps, p)
		}
		as, _ := locate(t, w, ps, Options{CompareRecords: true})
		for i, a := range as {
			want := ps[i].Offset - 3 - int64(ps[i].From.Partition)
			if a.RecordMatch == nil || a.RecordMatch.Offset != want {
				t.Errorf("%d: %+v, want %d", ps[i].Offset, a, want)
			}
			if a.SyncBounds != nil && (a.SyncBounds.Low > want || a.SyncBounds.High < want) {
				t.Errorf("range %+v", a.SyncBounds)
			}
		}
	})
}

// fetchesOrders reports whether a Fetch reads the source's user records.
func fetchesOrders(req kmsg.Request) bool {
	for _, t := range req.(*kmsg.FetchRequest).Topics {
		if t.Topic != "orders" {
			return false
		}
	}
	return true
}

func refuse(req kmsg.Request, code int16) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.FetchResponse)
	for _, t := range req.(*kmsg.FetchRequest).Topics {
		rt := kmsg.NewFetchResponseTopic()
		rt.Topic, rt.TopicID = t.Topic, t.TopicID
		for _, p := range t.Partitions {
			rp := kmsg.NewFetchResponseTopicPartition()
			rp.Partition, rp.ErrorCode = p.Partition, code
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}

// TestRetentionDeletesRecordsDuringLookup: the log start offset advances between listing the offsets and fetching.
func TestRetentionDeletesRecordsDuringLookup(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		for _, times := range []int{1, 100} {
			w := mirror(t, 3, flowSpec{partitions: 1, records: 200, every: 50})
			n := 0
			w.a.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
				w.a.KeepControl()
				if !fetchesOrders(req) || n >= times {
					return nil, nil, false
				}
				n++
				return refuse(req, 1), nil, true
			})
			ps := w.positions(1, 5)
			as, _ := locate(t, w, ps, Options{CompareRecords: true})
			check(t, w, ps, as, times == 1)
			for _, a := range as {
				if times > 1 && (a.RecordMatch != nil || !strings.Contains(a.Reason, "oldest records were repeatedly deleted")) {
					t.Errorf("%+v", a)
				}
			}
		}
	})
}

func TestTimeBudgetEndsHangingFetch(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 1, records: 200, every: 50})
		w.a.ControlKey(int16(kmsg.Fetch), func(req kmsg.Request) (kmsg.Response, error, bool) {
			w.a.KeepControl()
			return nil, nil, fetchesOrders(req)
		})
		ps := w.positions(1, 5)
		as, st := locate(t, w, ps, Options{CompareRecords: true, Budget: ReadBudget{Time: 200 * time.Millisecond}})
		for _, a := range as {
			if a.RecordMatch != nil || a.SyncBounds == nil || !strings.Contains(a.Reason, "read budget of 200ms") {
				t.Errorf("%+v", a)
			}
		}
		if st.ExhaustedLimit == "" {
			t.Errorf("%+v", st)
		}
	})
}

func TestGroupsShareFetchedPages(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 3, flowSpec{partitions: 2, records: 1000, every: 100})
		ps := w.positions(1, 10)
		// One partition at a time: whether a small page holds an oversized batch depends on which partitions share its request (KIP-74).
		inTurn := Options{CompareRecords: true, Parallelism: 1}
		_, one := locate(t, w, ps, inTurn)
		var many []planner.TranslationRequest
		for range 50 {
			many = append(many, ps...)
		}
		as, st := locate(t, w, many, inTurn)
		check(t, w, many, as, true)
		for _, c := range []string{"a", "b"} {
			if st.UsageByCluster[c] != one.UsageByCluster[c] {
				t.Errorf("%s: %+v for 500, %+v for 10", c, st.UsageByCluster[c], one.UsageByCluster[c])
			}
		}
	})
}
