package wire

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

const (
	// maxRemoteReads limits the partitions that one broker reads from tiered storage (KIP-405) for this process at once. By
	// default it has 10 readers and a queue of 100 for all its clients. Each remote partition of a Fetch takes a place
	// (KAFKA-14915, 4.2), and so does each lookup by time in a tiered topic, even of a local record (KIP-1075, 4.0).
	maxRemoteReads = 16
	// maxRemoteRequests limits the requests for them. Before 4.0, a lookup blocks one of a broker's 8 request handlers.
	maxRemoteRequests = 4
)

var (
	// errRemoteStorageSlow means that a fetch from a topic with tiered storage returned no batch. A broker whose remote
	// store takes longer than remote.fetch.max.wait.ms responds without records and without an error, and consumers fetch
	// again (KIP-1018, Kafka 3.8).
	errRemoteStorageSlow = errors.New("the broker returned no records from tiered storage")
	// errRemoteQueueFull explains UNKNOWN_SERVER_ERROR, which is all that a broker says when it rejects a remote read.
	errRemoteQueueFull = errors.New("the broker's queue of reads from tiered storage may be full")
)

// logAccess is what a request reads of one partition.
type logAccess struct {
	kafka.TopicPartition
	kind   accessKind
	offset int64 // of a fetch
}

type accessKind int

const (
	boundLookup accessKind = iota // of a log's start or end, which the broker has in memory
	timeLookup
	recordFetch
)

// admission divides queries into those that may be sent now, and those for a later request. release must be called
// when the response has arrived.
type admission struct {
	now, later []int
	release    func()
}

// admitRemoteReads waits until broker n may be sent at least one of the queries. Those that need no tiered storage are
// admitted at once and together. Its only error is the cause of ctx.
func (c *Client) admitRemoteReads(ctx context.Context, n node, queries []int, access func(i int) logAccess) (admission, error) {
	places := c.pacer.broker(n.id).remoteReads
	placesFor := func(reads []int) int64 { return int64(max(len(reads), maxRemoteReads/maxRemoteRequests)) }

	_, doubtful := c.tiers.split(queries, access)
	if len(doubtful) == 0 {
		return admission{now: queries, release: func() {}}, nil
	}
	if places.TryAcquire(placesFor(doubtful)) { // saves the round trips that would show where the records are
		return admission{now: queries, release: func() { places.Release(placesFor(doubtful)) }}, nil
	}
	c.describeTiers(ctx, n, doubtful, access)
	c.inferTiers(ctx, doubtful, access)
	c.listLocalStarts(ctx, doubtful, access)
	local, remote := c.tiers.split(queries, access)
	if len(local) > 0 {
		return admission{now: local, later: remote, release: func() {}}, nil
	}
	first := remote[:min(len(remote), maxRemoteReads)]
	defer c.heldBack.begin()()
	if places.Acquire(ctx, placesFor(first)) != nil {
		return admission{}, context.Cause(ctx)
	}
	return admission{now: first, later: remote[len(first):], release: func() { places.Release(placesFor(first)) }}, nil
}

// describeTiers finds out which of the queries' topics have tiered storage, unless that is known.
func (c *Client) describeTiers(ctx context.Context, n node, queries []int, access func(i int) logAccess) {
	unknown := map[string]bool{}
	for _, i := range queries {
		if topic := access(i).Topic; c.tiers.storageOf(topic) == storageNotAsked {
			unknown[topic] = true
		}
	}
	requests := slices.Collect(slices.Chunk(slices.Sorted(maps.Keys(unknown)), configsPerRequest))
	forEachParallel(requests, func(topics []string) error {
		_, err := c.describeConfigs(ctx, n, kmsg.ConfigResourceTypeTopic, topics, []string{kafka.KeyRemoteStorage})
		if isLasting := err != nil && ctx.Err() == nil && !isTransient(err); isLasting {
			for _, topic := range topics {
				c.tiers.noteConfig(topic, ConfigResult{Err: err})
			}
		}
		return nil
	})
}

// inferTiers looks for remote records in the topics whose settings are unreadable. That needs only the ACL Describe.
func (c *Client) inferTiers(ctx context.Context, queries []int, access func(i int) logAccess) {
	var lookups []ListOffsetsQuery
	for _, i := range queries {
		if a := access(i); c.tiers.storageOf(a.Topic) == storageUnreadable {
			lookups = append(lookups,
				ListOffsetsQuery{Topic: a.Topic, Partition: a.Partition, Timestamp: EarliestTimestamp},
				ListOffsetsQuery{Topic: a.Topic, Partition: a.Partition, Timestamp: EarliestLocalTimestamp})
		}
	}
	for pair := range slices.Chunk(c.ListOffsets(ctx, lookups), 2) {
		if start, localStart := pair[0], pair[1]; start.Err == nil && ctx.Err() == nil {
			c.tiers.noteLog(start.Topic, localStart.Offset > start.Offset)
		}
	}
}

// listLocalStarts finds out where the local log begins for the fetches from tiered topics. Most groups are near the log
// end, and their records need not queue with the remote ones.
func (c *Client) listLocalStarts(ctx context.Context, queries []int, access func(i int) logAccess) {
	var lookups []ListOffsetsQuery
	for _, i := range queries {
		if a := access(i); a.kind == recordFetch && c.tiers.lacksLocalStart(a.TopicPartition) {
			lookups = append(lookups, ListOffsetsQuery{Topic: a.Topic, Partition: a.Partition, Timestamp: EarliestLocalTimestamp})
		}
	}
	for _, start := range c.ListOffsets(ctx, lookups) {
		if ctx.Err() == nil {
			c.tiers.noteLocalStart(kafka.TopicPartition{Topic: start.Topic, Partition: start.Partition}, start.Offset)
		}
	}
}

// markFullQueue makes those errors of broker n retriable that may stand for a rejected remote read.
func (c *Client) markFullQueue(ctx context.Context, n node, failed map[int]error, access func(i int) logAccess) {
	var suspects []int
	for i, err := range failed {
		if ErrorCodeOf(err) == kafka.UnknownServerError && access(i).kind != boundLookup {
			suspects = append(suspects, i)
		}
	}
	c.describeTiers(ctx, n, suspects, access)
	for _, i := range suspects {
		tp := access(i).TopicPartition
		if e, ok := errors.AsType[*RequestError](failed[i]); ok && c.tiers.storageOf(tp.Topic) != storageLocal {
			c.tiers.noteRejection(tp)
			e.Err = errRemoteQueueFull
		}
	}
}
