package wire

import (
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// errRemoteStorageSlow means that a fetch from a topic with tiered storage (KIP-405) returned no batch. A broker whose remote store takes
// longer than remote.fetch.max.wait.ms responds without records and without an error, and consumers fetch again (KIP-1018, Kafka 3.8).
var errRemoteStorageSlow = errors.New("the broker returned no records from tiered storage")

// tieredTopics returns which of the topics have tiered storage. A topic whose configuration cannot be read counts as having none.
func (c *Client) tieredTopics(ctx context.Context, topics []string) map[string]bool {
	isTiered := map[string]bool{}
	for topic, config := range c.DescribeTopicConfigs(ctx, topics, kafka.KeyRemoteStorage) {
		isTiered[topic] = slices.ContainsFunc(config.Entries, func(e ConfigEntry) bool { return stringOrEmpty(e.Value) == "true" })
	}
	return isTiered
}
