package ofplan

import "github.com/mm2doctor/mm2doctor/internal/kafka"

// ByPartition takes offsets that are indexed by topic, and then by partition.
func ByPartition(byTopic map[string][]int64) map[kafka.TopicPartition]int64 {
	offsets := map[kafka.TopicPartition]int64{}
	for topic, partitions := range byTopic {
		for id, offset := range partitions {
			offsets[kafka.TopicPartition{Topic: topic, Partition: int32(id)}] = offset
		}
	}
	return offsets
}
