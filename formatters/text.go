package formatters

import (
	"slices"
	"strconv"
	"strings"
)

// OffsetSyncText returns the line that Kafka's OffsetSyncFormatter prints (2.7.0 and later, KIP-597).
func OffsetSyncText(s OffsetSyncRecord) string {
	b := append(make([]byte, 0, 96), "OffsetSync{topicPartition="...)
	b = appendPartition(b, s.Topic, s.Partition)
	b = appendOffsets(b, s.Upstream, s.Downstream)
	return string(append(b, '}'))
}

// CheckpointText returns the line that the CheckpointFormatter of Kafka version v prints. A zero v means the newest release.
func CheckpointText(c CheckpointRecord, v Release) string {
	b := append(make([]byte, 0, 128), "Checkpoint{consumerGroupId="...)
	b = append(b, c.Group...)
	b = append(b, ", topicPartition="...)
	b = appendPartition(b, c.Topic, c.Partition)
	b = appendOffsets(b, c.Upstream, c.Downstream)
	b = append(b, ", "...)
	b = append(b, metadataWord(v)...)
	b = append(b, '=')
	b = append(b, c.Metadata...)
	return string(append(b, '}'))
}

// HeartbeatText returns the line that Kafka's HeartbeatFormatter prints.
func HeartbeatText(h HeartbeatRecord) string {
	return "Heartbeat{sourceClusterAlias=" + h.Source + ", targetClusterAlias=" + h.Target +
		", timestamp=" + strconv.FormatInt(h.Timestamp, 10) + "}"
}

// metadataWord returns the label of the metadata field, which Kafka misspelled until 3.5.1 and 3.6.0.
func metadataWord(v Release) string {
	if v != (Release{}) && slices.Compare([]int{v.Major, v.Minor, v.Patch}, []int{3, 5, 1}) < 0 {
		return misspeltMetadata
	}
	return "metadata"
}

const misspeltMetadata = "metatadata"

func appendPartition(b []byte, topic string, partition int32) []byte {
	b = append(append(b, topic...), '-')
	return strconv.AppendInt(b, int64(partition), 10)
}

func appendOffsets(b []byte, up, down int64) []byte {
	b = strconv.AppendInt(append(b, ", upstreamOffset="...), up, 10)
	return strconv.AppendInt(append(b, ", downstreamOffset="...), down, 10)
}

// IsText reports whether line starts like the output of one of the three console formatters, ignoring leading whitespace.
func IsText(line string) bool {
	line = strings.TrimSpace(line)
	return strings.HasPrefix(line, "OffsetSync{") || strings.HasPrefix(line, "Checkpoint{") || strings.HasPrefix(line, "Heartbeat{")
}
