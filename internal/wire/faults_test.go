package wire

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// commitGroups commits offsets for n groups g00, g01, …
func commitGroups(t *testing.T, k *kfake.Cluster, n int) (ids []string) {
	for i := range n {
		id := fmt.Sprintf("g%02d", i)
		commit(t, k, id, "orders", int64(i))
		ids = append(ids, id)
	}
	return ids
}

func withShortRetries(c *Client) *Client {
	c.retryWindow, c.unknownTopicWindow = 500*time.Millisecond, 200*time.Millisecond
	return c
}

func TestListGroupsLosesNoBroker(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.SeedTopics(1, "orders"))
		ids := commitGroups(t, k, 12)
		c := open(t, k.ListenAddrs(), nil)
		for _, tt := range []struct {
			name  string
			count int
			bad   int
		}{{"for a moment", 2, 0}, {"for good", -1, 1}} {
			if tt.bad > 0 { // a busy machine may need the whole window to outlast a short fault
				c = withShortRetries(open(t, k.ListenAddrs(), nil))
			}
			h := k.Fault(kfake.Fault{Keys: []kmsg.Key{16}, Nodes: []int32{1}, TopLevel: true, Err: kerr.CoordinatorLoadInProgress, Count: tt.count})
			l, err := c.ListGroups(ctx(t))
			h.Remove()
			if err != nil || len(l.Errs) != tt.bad {
				t.Fatalf("%s: %+v %v", tt.name, l.Errs, err)
			}
			if tt.bad == 0 {
				var got []string
				for _, g := range l.Groups {
					got = append(got, g.ID)
				}
				if !slices.Equal(got, ids) {
					t.Errorf("%s: %v", tt.name, got)
				}
				continue
			}
			e := l.Errs[1]
			if ErrorCodeOf(e) != kafka.CoordinatorLoadInProgress || !strings.Contains(e.Error(), "broker 1") {
				t.Errorf("%s: %v", tt.name, e)
			}
		}
	})
}

func TestDeadBrokerFailsOnlyItsGroups(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.SeedTopics(1, "orders"))
		ids := commitGroups(t, k, 12)
		c := withShortRetries(open(t, k.ListenAddrs(), nil))
		if _, err := c.ListGroups(ctx(t)); err != nil {
			t.Fatal(err)
		}
		for _, key := range []int16{9, 15, 16} { // broker 2 closes the connection on every request
			k.ControlKey(key, func(kmsg.Request) (kmsg.Response, error, bool) {
				k.KeepControl()
				if k.CurrentNode() == 2 {
					return nil, errors.New("cut"), true
				}
				return nil, nil, false
			})
		}
		of, dg := c.FetchCommittedOffsets(ctx(t), ids), c.DescribeGroups(ctx(t), refs(ids))
		cut := 0
		for i, id := range ids {
			dead := k.CoordinatorFor(id) == 2
			if dead {
				cut++
			}
			if r, ok := of[id]; !ok || (r.Err != nil) != dead || !dead && (len(r.Offsets) != 1 || r.Offsets[0].Offset != int64(i)) {
				t.Errorf("offsets of %s (dead %v): %+v", id, dead, r)
			}
			if r, ok := dg[id]; !ok || (r.Err != nil) != dead || !dead && r.State != kafka.StateEmpty || dead && r.State != kafka.StateUnknown {
				t.Errorf("%s (dead %v): %+v", id, dead, r)
			}
		}
		if cut == 0 || cut == len(ids) {
			t.Fatalf("%d of %d groups on the dead broker prove nothing", cut, len(ids))
		}
		l, err := c.ListGroups(ctx(t))
		if err != nil || len(l.Groups) != len(ids)-cut || len(l.Errs) != 1 || l.Errs[2] == nil {
			t.Errorf("%d groups, %v %v", len(l.Groups), l.Errs, err)
		}
	})
}

func refs(ids []string) (out []GroupIDAndType) {
	for _, id := range ids {
		out = append(out, GroupIDAndType{ID: id})
	}
	return out
}

func TestMovedCoordinatorIsLookedUpAgain(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.SeedTopics(1, "orders"))
		ids := commitGroups(t, k, 8)
		c := withShortRetries(open(t, k.ListenAddrs(), nil))
		if _, err := c.ListGroups(ctx(t)); err != nil {
			t.Fatal(err)
		}
		c.mu.Lock()
		for id, b := range c.coordinatorIDs {
			c.coordinatorIDs[id] = (b + 1) % 3 // every cached coordinator is now wrong
		}
		c.mu.Unlock()
		for id, r := range c.FetchCommittedOffsets(ctx(t), ids) {
			if r.Err != nil || len(r.Offsets) != 1 {
				t.Errorf("%s: %+v", id, r)
			}
		}
		if r := c.DescribeGroups(ctx(t), refs(ids)); len(r) != 8 || !r["g03"].Exists {
			t.Errorf("%+v", r)
		}
	})
}

func TestTransientAndPermanentErrors(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		for _, tt := range []struct {
			name string
			err  *kerr.Error
			n    int
			want kafka.ErrorCode
		}{
			{"loading twice", kerr.CoordinatorLoadInProgress, 2, 0},
			{"denied once is final", kerr.GroupAuthorizationFailed, 1, kafka.GroupAuthorizationFailed},
			{"loading for ever", kerr.CoordinatorLoadInProgress, -1, kafka.CoordinatorLoadInProgress},
		} {
			for _, release := range []string{"v2.8", "v4.1"} { // one group per request, and batched
				k := fake(t, kfake.SeedTopics(1, "orders"), kfake.MaxVersions(kversion.FromString(release)))
				commit(t, k, "g", "orders", 4)
				c := withShortRetries(open(t, k.ListenAddrs(), nil))
				if _, err := c.ListGroups(ctx(t)); err != nil {
					t.Fatal(err)
				}
				k.Fault(kfake.Fault{Keys: []kmsg.Key{9}, Group: "g", Err: tt.err, Count: tt.n})
				r := c.FetchCommittedOffsets(ctx(t), []string{"g"})["g"]
				if ErrorCodeOf(r.Err) != tt.want || (r.Err == nil) != (tt.want == 0) || r.Err == nil && (len(r.Offsets) != 1 || r.Offsets[0].Offset != 4) {
					t.Errorf("%s on %s: %+v", tt.name, release, r)
				}
			}
		}
	})
}

func TestFewerEntriesThanAskedIsAnError(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(2, "orders"))
		commit(t, k, "g", "orders", 4)
		c := withShortRetries(open(t, k.ListenAddrs(), nil))
		if _, err := c.ListGroups(ctx(t)); err != nil {
			t.Fatal(err)
		}
		for _, key := range []int16{2, 9, 15, 32} {
			k.ControlKey(key, func(r kmsg.Request) (kmsg.Response, error, bool) {
				k.KeepControl()
				return r.ResponseKind(), nil, true
			})
		}
		if r := c.FetchCommittedOffsets(ctx(t), []string{"g"})["g"]; r.Err == nil || !strings.Contains(r.Err.Error(), "no entry for group g") {
			t.Errorf("%+v", r)
		}
		if r := c.DescribeGroups(ctx(t), []GroupIDAndType{{ID: "g"}})["g"]; r.Err == nil || r.Exists || r.State != kafka.StateUnknown {
			t.Errorf("%+v", r)
		}
		if r := c.ListOffsets(ctx(t), []ListOffsetsQuery{{"orders", 1, LatestTimestamp, false}})[0]; r.Err == nil || r.Offset != -1 {
			t.Errorf("%+v", r)
		}
		if r := c.DescribeTopicConfigs(ctx(t), []string{"orders"})["orders"]; r.Err == nil {
			t.Errorf("%+v", r)
		}
	})
}

// Kafka 3.9.1 answers ConsumerGroupDescribe with one entry per group and shard, in any order. With default settings every entry is
// UNSUPPORTED_VERSION.
func TestConsumerGroupDescribeOf39(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		for _, tt := range []struct {
			name  string
			codes []int16
			want  GroupDescription
		}{
			{"ok in the middle", []int16{69, 0, 69, 69}, GroupDescription{Exists: true, State: kafka.StateStable, Type: kafka.TypeConsumer, ProtocolType: "consumer"}},
			{"ok first", []int16{0, 69, 69, 69}, GroupDescription{Exists: true, State: kafka.StateStable, Type: kafka.TypeConsumer, ProtocolType: "consumer"}},
			{"none", []int16{69, 69}, deadGroup},
			{"off", []int16{35}, deadGroup},
		} {
			k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
			commit(t, k, "other", "orders", 1)
			k.ControlKey(69, func(r kmsg.Request) (kmsg.Response, error, bool) {
				k.KeepControl()
				resp := r.ResponseKind().(*kmsg.ConsumerGroupDescribeResponse)
				for _, code := range tt.codes {
					g := kmsg.NewConsumerGroupDescribeResponseGroup()
					if g.Group, g.ErrorCode = "modern", code; code == 0 {
						g.State = "Stable"
					}
					resp.Groups = append(resp.Groups, g)
				}
				return resp, nil, true
			})
			c := withShortRetries(open(t, k.ListenAddrs(), nil))
			if got := c.DescribeGroups(ctx(t), []GroupIDAndType{{ID: "modern", Type: kafka.TypeConsumer}})["modern"]; fmt.Sprint(got) != fmt.Sprint(tt.want) {
				t.Errorf("%s: %+v", tt.name, got)
			}
		}
	})
}

// TestGroupQueriesCreateNoTopic: without __consumer_offsets no group can exist, so FindCoordinator, which would create the topic, is not
// sent.
func TestGroupQueriesCreateNoTopic(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t)
		rec := &recorder{}
		c := withShortRetries(open(t, k.ListenAddrs(), func(cfg *Config) { cfg.OnRequest = rec.add }))
		if r := c.DescribeGroups(ctx(t), []GroupIDAndType{{ID: "g"}})["g"]; r.Exists || r.State != kafka.StateDead || r.Err != nil {
			t.Errorf("%+v", r)
		}
		if r, ok := c.FetchCommittedOffsets(ctx(t), []string{"g"})["g"]; !ok || r.Err != nil || r.Offsets != nil {
			t.Errorf("%+v", r)
		}
		if rec.count(10) != 0 {
			t.Errorf("FindCoordinator was sent: %v", rec)
		}
		// If an ACL hides the topic, the brokers are queried directly, and a missing response does not mean that the group is absent.
		k.ControlKey(3, func(r kmsg.Request) (kmsg.Response, error, bool) {
			k.KeepControl()
			req := r.(*kmsg.MetadataRequest)
			if len(req.Topics) == 0 || *req.Topics[0].Topic != offsetsTopic {
				return nil, nil, false
			}
			resp := r.ResponseKind().(*kmsg.MetadataResponse)
			for i, a := range k.ListenAddrs() {
				b := kmsg.NewMetadataResponseBroker()
				b.NodeID = int32(i)
				b.Host = a[:strings.LastIndex(a, ":")]
				fmt.Sscan(a[strings.LastIndex(a, ":")+1:], &b.Port)
				resp.Brokers = append(resp.Brokers, b)
			}
			topic := kmsg.NewMetadataResponseTopic()
			topic.Topic, topic.ErrorCode = ptrTo(offsetsTopic), 29
			resp.Topics = append(resp.Topics, topic)
			return resp, nil, true
		})
		k.ControlKey(15, func(r kmsg.Request) (kmsg.Response, error, bool) {
			k.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeGroupsResponse)
			for _, id := range r.(*kmsg.DescribeGroupsRequest).Groups {
				g := kmsg.NewDescribeGroupsResponseGroup()
				g.Group, g.ErrorCode = id, 16
				if id == "here" && k.CurrentNode() == 1 {
					g.ErrorCode, g.State = 0, "Empty"
				}
				resp.Groups = append(resp.Groups, g)
			}
			return resp, nil, true
		})
		got := c.DescribeGroups(ctx(t), []GroupIDAndType{{ID: "g", Type: kafka.TypeClassic}, {ID: "here", Type: kafka.TypeClassic}})
		if r := got["g"]; r.Err == nil || !strings.Contains(r.Err.Error(), "grant Describe on topic __consumer_offsets") {
			t.Errorf("%+v", r)
		}
		if r := got["here"]; r.Err != nil || r.State != kafka.StateEmpty {
			t.Errorf("%+v", r)
		}
		if rec.count(10) != 0 {
			t.Errorf("FindCoordinator was sent: %v", rec)
		}
	})
}

func ptrTo[T any](v T) *T { return &v }

func TestListOffsetsFollowsTheLeader(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.SeedTopics(3, "orders"))
		produce(t, k, "orders", 7)
		rec := &recorder{}
		c := withShortRetries(open(t, k.ListenAddrs(), func(cfg *Config) { cfg.OnRequest = rec.add }))
		if _, err := c.Metadata(ctx(t), nil); err != nil {
			t.Fatal(err)
		}
		k.MoveTopicPartition("orders", 0, (k.LeaderFor("orders", 0)+1)%3)
		qs := []ListOffsetsQuery{{"orders", 0, LatestTimestamp, false}, {"orders", 0, EarliestTimestamp, false}, {"orders", 0, LatestTimestamp, true}, {"orders", 0, MaxTimestamp, false}, {"orders", 1, LatestTimestamp, false}, {"orders", 2, LatestTimestamp, false}, {"orders", 9, LatestTimestamp, false}, {"orders", 0, 1 << 60, false}}
		as := c.ListOffsets(ctx(t), qs)
		for i, want := range []int64{7, 0, 7, 6, 0, 0, -1, -1} {
			a := as[i]
			if i == 3 && a.Offset >= 0 && a.Timestamp > 1e12 { // the first of the records with the maximum timestamp
				continue
			}
			if a.Offset != want || a.Partition != qs[i].Partition || (a.Err != nil) != (i == 6) {
				t.Errorf("%+v: %+v, want %d", qs[i], a, want)
			}
		}
		if ErrorCodeOf(as[6].Err) != kafka.UnknownTopicOrPartition || !strings.Contains(as[6].Err.Error(), "orders-9") {
			t.Errorf("%v", as[6].Err)
		}
		rec.sent = nil
		c.ListOffsets(ctx(t), qs[4:6])
		if n := rec.count(2); n > 2 {
			t.Errorf("%d requests for two partitions", n)
		}
	})
}

func TestMaxTimestampIsUnsupportedOnOldBroker(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.SeedTopics(1, "orders"), kfake.MaxVersions(kversion.V2_8_0()))
		as := withShortRetries(open(t, k.ListenAddrs(), nil)).ListOffsets(ctx(t), []ListOffsetsQuery{{"orders", 0, MaxTimestamp, false}, {"orders", 0, LatestTimestamp, false}})
		if ErrorCodeOf(as[0].Err) != kafka.UnsupportedVersion || as[1].Err != nil || as[1].Offset != 0 {
			t.Errorf("%+v", as)
		}
	})
}

func TestSilentBrokerEndsAfterTheTimeout(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
		c := open(t, k.ListenAddrs(), func(cfg *Config) { cfg.Timeout = 300 * time.Millisecond })
		if err := c.Connect(ctx(t)); err != nil {
			t.Fatal(err)
		}
		stopped := make(chan struct{})
		fakekafka.BeforeRequest(t, k, func(*kmsg.ListOffsetsRequest) { <-stopped })
		begin := time.Now()
		a := c.ListOffsets(ctx(t), []ListOffsetsQuery{{"orders", 0, LatestTimestamp, false}})[0]
		close(stopped)
		if a.Err == nil || !errors.Is(a.Err, errNoProgress) || time.Since(begin) > 3*time.Second {
			t.Errorf("%v after %v", a.Err, time.Since(begin))
		}
		if !strings.Contains(a.Err.Error(), "--timeout") {
			t.Errorf("no advice: %v", a.Err)
		}
	})
}

func TestManyGroupsInFewRequests(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.SeedTopics(1, "orders"))
		ids := commitGroups(t, k, 30)
		rec := &recorder{}
		c := open(t, k.ListenAddrs(), func(cfg *Config) { cfg.OnRequest = rec.add })
		if _, err := c.ListGroups(ctx(t)); err != nil {
			t.Fatal(err)
		}
		c.FetchCommittedOffsets(ctx(t), ids)
		c.DescribeGroups(ctx(t), refs(ids))
		if rec.count(9) != 3 || rec.count(15) != 3+3 || rec.count(10) != 0 { // each broker also gets the coordinator probe
			t.Errorf("%v", rec)
		}
	})
}

// TestListGroupsReportsLeaderlessPartition: no broker lists the groups of a leaderless __consumer_offsets partition, and none returns an
// error.
func TestListGroupsReportsLeaderlessPartition(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
		commit(t, k, "billing", "orders", 4)
		c := withShortRetries(open(t, k.ListenAddrs(), nil))
		host, port, _ := strings.Cut(k.ListenAddrs()[0], ":")
		k.ControlKey(3, func(r kmsg.Request) (kmsg.Response, error, bool) {
			k.KeepControl()
			resp := r.ResponseKind().(*kmsg.MetadataResponse)
			b := kmsg.NewMetadataResponseBroker()
			b.Host = host
			fmt.Sscan(port, &b.Port)
			topic, sound, lost := kmsg.NewMetadataResponseTopic(), kmsg.NewMetadataResponseTopicPartition(), kmsg.NewMetadataResponseTopicPartition()
			lost.Partition, lost.Leader, lost.ErrorCode = 1, -1, int16(kafka.LeaderNotAvailable)
			topic.Topic, topic.IsInternal, topic.Partitions = ptrTo(offsetsTopic), true, append(topic.Partitions, sound, lost)
			resp.Brokers, resp.Topics = append(resp.Brokers, b), append(resp.Topics, topic)
			return resp, nil, true
		})
		l, err := c.ListGroups(ctx(t))
		if err != nil || len(l.Groups) != 1 || ErrorCodeOf(l.Errs[NoCoordinatorID]) != kafka.LeaderNotAvailable || !strings.Contains(l.Err().Error(), "__consumer_offsets-1") {
			t.Errorf("%+v %v", l, err)
		}
	})
}
