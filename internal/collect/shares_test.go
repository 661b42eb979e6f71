package collect

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// shareRequests are needed only for share groups: API keys 77, 84, 87 and 90, and FindCoordinator for a share partition.
var shareRequests = []string{"ShareGroupDescribe", "ReadShareGroupState", "ReadShareGroupStateSummary", "DescribeShareGroupOffsets"}

// listShare makes the fake cluster list and describe an empty share group.
func listShare(a *fake, id string) {
	a.ControlKey(int16(kmsg.ListGroups), func(req kmsg.Request) (kmsg.Response, error, bool) {
		a.KeepControl()
		r := req.ResponseKind().(*kmsg.ListGroupsResponse)
		g := kmsg.NewListGroupsResponseGroup()
		g.Group, g.ProtocolType, g.GroupType, g.GroupState = id, "share", "share", "Empty"
		r.Groups = append(r.Groups, g)
		return r, nil, true
	})
	a.ControlKey(int16(kmsg.ShareGroupDescribe), func(req kmsg.Request) (kmsg.Response, error, bool) {
		a.KeepControl()
		r := req.ResponseKind().(*kmsg.ShareGroupDescribeResponse)
		for _, asked := range req.(*kmsg.ShareGroupDescribeRequest).GroupIDs {
			g := kmsg.NewShareGroupDescribeResponseGroup()
			g.GroupID, g.GroupState = asked, "Empty"
			r.Groups = append(r.Groups, g)
		}
		return r, nil, true
	})
}

// recordRequestNames returns a concurrency-safe callback that appends request names to sent.
func recordRequestNames(sent *[]string) func(wire.SentRequest) {
	var mu sync.Mutex
	return func(x wire.SentRequest) {
		mu.Lock()
		defer mu.Unlock()
		*sent = append(*sent, kmsg.NameForKey(x.Key))
	}
}

// describeShare answers DescribeShareGroupOffsets for one topic. Each part is a partition, start offset and lag.
func describeShare(a *fake, topic string, parts ...[3]int64) {
	a.ControlKey(int16(kmsg.DescribeShareGroupOffsets), func(req kmsg.Request) (kmsg.Response, error, bool) {
		a.KeepControl()
		r := req.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
		for _, asked := range req.(*kmsg.DescribeShareGroupOffsetsRequest).Groups {
			g := kmsg.NewDescribeShareGroupOffsetsResponseGroup()
			g.GroupID = asked.GroupID
			t := kmsg.NewDescribeShareGroupOffsetsResponseGroupTopic()
			t.Topic, t.TopicID = topic, a.TopicInfo(topic).TopicID
			for _, p := range parts {
				x := kmsg.NewDescribeShareGroupOffsetsResponseGroupTopicPartition()
				x.Partition, x.StartOffset, x.Lag, x.LeaderEpoch = int32(p[0]), p[1], p[2], 0
				t.Partitions = append(t.Partitions, x)
			}
			g.Topics = append(g.Topics, t)
			r.Groups = append(r.Groups, g)
		}
		return r, nil, true
	})
}

// TestShareGroupOffsets collects start offset, lag and log end offset, and the log end offsets of all partitions of the group's topics,
// since it may not have started on some.
func TestShareGroupOffsets(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a := start(t, "id-of-a", kfake.SeedTopics(1, "__share_group_state")).login()
		b := start(t, "id-of-b").login()
		a.topic("jobs", 3, payloads(50)...)
		listShare(a, "queue")
		describeShare(a, "jobs", [3]int64{0, 10, 15}, [3]int64{1, -1, -1})
		var sent []string
		s := run(t, []snapshot.Flow{mirror(a, b, flowAB(), "a.orders")}, a.open("a", "", recordRequestNames(&sent)), b.open("b", "", nil))
		g := groupOf(clusterOf(t, s, "a"), "queue")
		if g == nil || g.Type.ValueOr("") != kafka.TypeShare || g.State.ValueOr("") != kafka.StateEmpty {
			t.Fatalf("%+v", g)
		}
		var got []string
		for _, x := range g.SharePositions.ValueOr(nil) {
			got = append(got, fmt.Sprintf("%s-%d %d %d %d %v", x.Topic, x.Partition, x.Start, x.Lag, x.End, x.FirstUnacknowledged != nil))
		}
		if want := []string{"jobs-0 10 15 50 false", "jobs-1 -1 -1 0 false"}; !slices.Equal(got, want) {
			t.Errorf("%q, want %q (%v)", got, want, g.SharePositions.Reason())
		}
		for _, p := range topicOf(clusterOf(t, s, "a"), "jobs").Partitions {
			want := map[int32]int64{0: 50}[p.ID]
			if !p.Start.Known() || p.End.ValueOr(-1) != want {
				t.Errorf("jobs-%d begins at %v and ends at %v", p.ID, p.Start, p.End)
			}
		}
		if !slices.Contains(sent, "DescribeShareGroupOffsets") {
			t.Errorf("%v", sent)
		}
	})
}

func TestNoShareRequestsWithoutShareGroups(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a, b := start(t, "id-of-a", kfake.SeedTopics(1, "__share_group_state")).login(), start(t, "id-of-b").login()
		var sent []string
		note := recordRequestNames(&sent)
		s := run(t, []snapshot.Flow{mirror(a, b, flowAB(), "a.orders")}, a.open("a", "", note), b.open("b", "", note))
		if g := groupOf(clusterOf(t, s, "a"), "billing"); g == nil || g.SharePositions.Known() || !strings.Contains(fmt.Sprint(g.Offsets.ValueOr(nil)), "orders") {
			t.Errorf("%+v", g)
		}
		for _, n := range sent {
			if slices.Contains(shareRequests, n) {
				t.Errorf("%s was sent", n)
			}
		}
	})
}

func TestRejectedShareReadIsUnknownNotEmpty(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		a := start(t, "id-of-a", kfake.SeedTopics(1, "__share_group_state")).login()
		b := start(t, "id-of-b").login()
		listShare(a, "queue")
		a.ControlKey(int16(kmsg.DescribeShareGroupOffsets), func(req kmsg.Request) (kmsg.Response, error, bool) {
			a.KeepControl()
			r := req.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
			for _, asked := range req.(*kmsg.DescribeShareGroupOffsetsRequest).Groups {
				g := kmsg.NewDescribeShareGroupOffsetsResponseGroup()
				g.GroupID, g.ErrorCode = asked.GroupID, int16(kafka.GroupAuthorizationFailed)
				r.Groups = append(r.Groups, g)
			}
			return r, nil, true
		})
		s := run(t, []snapshot.Flow{mirror(a, b, flowAB(), "a.orders")}, a.open("a", "", nil), b.open("b", "", nil))
		g := groupOf(clusterOf(t, s, "a"), "queue")
		if g == nil || !g.SharePositions.Unknown() || g.SharePositions.Reason().Code != "denied" {
			t.Fatalf("%+v", g)
		}
	})
}
