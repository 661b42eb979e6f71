package kafka

import "strings"

// HashesGroupsLikeKafka reports whether a cluster assigns groups to __consumer_offsets partitions as
// ConsumerOffsetsPartitionFor does. Redpanda, whose cluster IDs begin with "redpanda.", uses xxHash instead.
func HashesGroupsLikeKafka(clusterID string) bool { return !strings.HasPrefix(clusterID, "redpanda.") }
