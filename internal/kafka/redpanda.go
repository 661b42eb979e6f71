package kafka

import "strings"

// HashesGroupsLikeKafka reports whether ConsumerOffsetsPartitionFor holds for a cluster. Redpanda, which begins every cluster ID with its
// name, assigns groups to partitions by xxHash instead.
func HashesGroupsLikeKafka(clusterID string) bool { return !strings.HasPrefix(clusterID, "redpanda.") }
