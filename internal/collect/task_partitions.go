package collect

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const keyAssignedPartitions = "task.assigned.partitions"

// storedTaskPartitions returns the partitions of the current source tasks in a worker's config topic.
func storedTaskPartitions(recs map[string]configRecord) snapshot.Fact[[]snapshot.TopicPartitions] {
	commit := recs["commit-MirrorSourceConnector"].value
	if commit == nil {
		return snapshot.Fact[[]snapshot.TopicPartitions]{}
	}
	var lists []string
	for n := range commit.Tasks {
		task := recs["task-MirrorSourceConnector-"+strconv.Itoa(n)].value
		if task == nil {
			return snapshot.Fact[[]snapshot.TopicPartitions]{}
		}
		lists = append(lists, task.Properties[keyAssignedPartitions])
	}
	return parseTaskPartitions(lists)
}

// parseTaskPartitions parses the task.assigned.partitions of each task, such as "orders-0,orders-1". Every task has at least one
// partition, so the result is unknown if a value is empty or malformed.
func parseTaskPartitions(lists []string) snapshot.Fact[[]snapshot.TopicPartitions] {
	byTopic := map[string][]int32{}
	for _, list := range lists {
		for name := range strings.SplitSeq(list, ",") {
			dash := strings.LastIndexByte(name, '-')
			partition, err := strconv.ParseInt(name[dash+1:], 10, 32)
			if dash <= 0 || err != nil {
				return snapshot.Fact[[]snapshot.TopicPartitions]{}
			}
			byTopic[name[:dash]] = append(byTopic[name[:dash]], int32(partition))
		}
	}
	return sortedPartitions(byTopic)
}

func sortedPartitions(byTopic map[string][]int32) snapshot.Fact[[]snapshot.TopicPartitions] {
	out := []snapshot.TopicPartitions{}
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) {
		slices.Sort(byTopic[topic])
		out = append(out, snapshot.TopicPartitions{Topic: topic, Partitions: slices.Compact(byTopic[topic])})
	}
	return snapshot.KnownFact(out)
}
