package wire

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

const defaultOffsetsPartitions = 50

// coordinatorProbe detects an incomplete ListGroups result. A new leader of a __consumer_offsets partition is briefly not yet its
// coordinator, and ListGroups silently omits that partition's groups (seen on 4.1.1 after a restart). DescribeGroups does return an error
// then, so the probe asks every broker to describe one made-up group per partition.
type coordinatorProbe struct {
	names []string

	mu      sync.Mutex
	asked   int
	unready map[string]int // by group id: the number of brokers that returned a coordinator error
}

func (c *Client) newCoordinatorProbe() *coordinatorProbe {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.probeDenied {
		return &coordinatorProbe{}
	}
	return &coordinatorProbe{names: groupIDPerPartition(c.offsetsPartitions), unready: map[string]int{}}
}

// groupIDPerPartition returns one made-up group ID for each partition of __consumer_offsets. The ID at index p hashes
// to partition p.
func groupIDPerPartition(partitions int) []string {
	names := make([]string, partitions)
	for i, open := 0, partitions; open > 0; i++ {
		// Without the suffix, these names would hash to only 10 partitions of a __consumer_offsets topic that has 31.
		name := fmt.Sprint("mm2doctor-probe-", i, "-unused")
		if p := kafka.ConsumerOffsetsPartitionFor(name, int32(partitions)); names[p] == "" {
			names[p] = name
			open--
		}
	}
	return names
}

func (c *Client) probeCoordinator(ctx context.Context, n node, call *coordinatorProbe) {
	if len(call.names) == 0 {
		return
	}
	r, err := c.request(ctx, n, &kmsg.DescribeGroupsRequest{Groups: call.names})
	call.mu.Lock()
	defer call.mu.Unlock()
	call.asked++
	if err != nil {
		return // a failed probe proves nothing; if the broker is unreachable, ListGroups reports that
	}
	isUnready := map[string]bool{} // Kafka 3.9 may return a group several times
	for _, g := range r.(*kmsg.DescribeGroupsResponse).Groups {
		switch kafka.ErrorCode(g.ErrorCode) {
		case kafka.NotCoordinator, kafka.CoordinatorLoadInProgress, kafka.CoordinatorNotAvailable:
			isUnready[g.Group] = true
		case kafka.GroupAuthorizationFailed: // stop probing: each denial adds a line to the broker's log
			c.mu.Lock()
			c.probeDenied = true
			c.mu.Unlock()
		}
	}
	for name := range isUnready {
		call.unready[name]++
	}
}

// missingCoordinatorError returns an error if the probe found a __consumer_offsets partition that no broker coordinates yet.
func (c *Client) missingCoordinatorError(call *coordinatorProbe) error {
	hasNoCoordinator := func(name string) bool { return call.asked > 0 && call.unready[name] == call.asked }
	if !c.topicKnownToExist(offsetsTopic) || !slices.ContainsFunc(call.names, hasNoCoordinator) {
		return nil
	}
	return &RequestError{Alias: c.alias, API: "ListGroups", Broker: -1, Code: kafka.CoordinatorNotAvailable,
		Err:  errors.New("some groups have no available coordinator yet, so they are not listed"),
		Hint: "run again when the brokers have started and loaded " + offsetsTopic}
}
