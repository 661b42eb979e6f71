package plan

import "github.com/mm2doctor/mm2doctor/internal/kafka"

// GrouplessOffset is a source offset that is stored outside any consumer group, for example by a Flink or Spark job.
type GrouplessOffset struct {
	kafka.TopicPartition
	Offset int64 // of the next record to read
}

// OffsetOverride is one row of a --from-file offsets file. Group and Topic are names on the target.
type OffsetOverride struct {
	Group     string
	Topic     string
	Partition int32
	Offset    int64
	Line      int // 1-based
}
