package wire

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// startingBroker lists no groups and rejects requests for any group for the given number of rounds, as Kafka 4.1.1 does after a restart.
func startingBroker(t *testing.T, rounds int32, refusal kafka.ErrorCode) (c *Client, described *atomic.Int32) {
	k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", offsetsTopic))
	commit(t, k, "billing", "orders", 4)
	listed, described := new(atomic.Int32), new(atomic.Int32)
	k.ControlKey(16, func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		return r.ResponseKind(), nil, listed.Add(1) <= rounds
	})
	k.ControlKey(15, func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		resp := r.ResponseKind().(*kmsg.DescribeGroupsResponse)
		for _, name := range r.(*kmsg.DescribeGroupsRequest).Groups {
			resp.Groups = append(resp.Groups, kmsg.DescribeGroupsResponseGroup{Group: name, ErrorCode: int16(refusal)})
		}
		return resp, nil, described.Add(1) <= rounds
	})
	return open(t, k.ListenAddrs(), nil), described
}

func TestListGroupsWaitsForAStartingCoordinator(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		c, _ := startingBroker(t, 2, kafka.NotCoordinator)
		l, err := c.ListGroups(ctx(t))
		if err != nil || l.Err() != nil || len(l.Groups) != 1 || l.Groups[0].ID != "billing" {
			t.Errorf("%+v %v", l, err)
		}
	})
}

func TestGroupListIsIncompleteWithoutCoordinator(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		c, _ := startingBroker(t, 1000, kafka.NotCoordinator)
		l, err := withShortRetries(c).ListGroups(ctx(t))
		if err != nil || ErrorCodeOf(l.Err()) != kafka.CoordinatorNotAvailable {
			t.Errorf("%+v %v", l, err)
		}
	})
}

func TestDeniedCoordinatorProbeIsNotRepeated(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		c, described := startingBroker(t, 1000, kafka.GroupAuthorizationFailed)
		for range 3 {
			if l, err := c.ListGroups(ctx(t)); err != nil || l.Err() != nil {
				t.Fatalf("%+v %v", l, err)
			}
		}
		if n := described.Load(); n != 1 {
			t.Errorf("asked %d times", n)
		}
	})
}

func TestShortProbeGroupIDExistsForEachPartition(t *testing.T) {
	for _, partitions := range []int{1, 31, 50, 62, 64, 100, 310} {
		for p, name := range groupIDPerPartition(partitions) {
			if int(kafka.ConsumerOffsetsPartitionFor(name, int32(partitions))) != p || len(name) > len("mm2doctor-probe-99999-unused") {
				t.Errorf("partition %d of %d: %s", p, partitions, name)
			}
		}
	}
}
