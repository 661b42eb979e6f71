package compare

import (
	"context"
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"
)

const maxShards = 10_000

// Shard is one of Count disjoint shares of the partitions. Index starts at 0, like the completion index of a Kubernetes Job. The zero value
// has all partitions.
type Shard struct {
	Index int `json:"index"`
	Count int `json:"count"`
}

// ParseShard parses "INDEX/COUNT".
func ParseShard(text string) (Shard, error) {
	index, count, _ := strings.Cut(text, "/")
	i, indexErr := strconv.Atoi(index)
	n, countErr := strconv.Atoi(count)
	if s := (Shard{i, n}); indexErr == nil && countErr == nil && s.isValid() {
		return s, nil
	}
	return Shard{}, fmt.Errorf("must be I/N with I from 0 to N-1 and N at most %d, such as 0/4", maxShards)
}

func (s Shard) String() string { return fmt.Sprintf("%d/%d", s.Index, s.Count) }

func (s Shard) isValid() bool { return 0 <= s.Index && s.Index < s.Count && s.Count <= maxShards }

// owns reports whether this shard compares the partition. A topic's partitions are assigned round-robin, starting at a
// shard that depends only on the topic's name.
func (s Shard) owns(topic string, partition int32) bool {
	return s.Count == 0 || (int64(crc32.ChecksumIEEE([]byte(topic)))+int64(partition))%int64(s.Count) == int64(s.Index)
}

// ShardInfo marks a report as the result of one shard, and holds what Merge needs to check that the results belong together.
type ShardInfo struct {
	Shard
	// The cluster IDs are empty if the shard could not connect.
	SourceClusterID string `json:"sourceClusterId,omitempty"`
	TargetClusterID string `json:"targetClusterId,omitempty"`
	// Options holds the normalized value of each flag that affects the result.
	Options map[string]string `json:"options,omitempty"`
	// PartitionCounts lists every selected topic, including those of which the shard has no partition.
	PartitionCounts map[string]int `json:"partitionCounts,omitempty"`
}

// topicWideStatuses are the statuses that may change once the topic's other partitions are read. For example, a record
// that looks missing in one partition and target-only in another has only moved.
var topicWideStatuses = []RecordStatus{Missing, TargetOnly, TargetOnlyOrDuplicate, Modified, InOtherPartition, Undecided}

// needsOtherPartitions reports whether the result for the shard's partitions is uncertain without the rest of the
// topic. It is false when sampling, because sampled records are never matched across partitions, so reading the others
// would change nothing.
func (t *topic) needsOtherPartitions() bool {
	return len(t.share) < len(t.partitions) && t.out.Sample == nil && t.result().Counts.Sum(topicWideStatuses...) > 0
}

// compareWholeTopic replaces the result for the shard's partitions with that of an unsharded run.
func (t *topic) compareWholeTopic(ctx context.Context) {
	t.share, t.out, t.listed = t.partitions, t.emptyResult(), rangeList{}
	for _, p := range t.partitions {
		p.out = p.emptyResult()
	}
	t.compare(ctx)
}
