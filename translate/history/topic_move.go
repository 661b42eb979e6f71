package history

import (
	"cmp"
	"slices"
)

// TopicMove holds a topic's log end offsets on both clusters, by partition, at the time when the group offsets were
// written.
type TopicMove struct {
	Topic       string  `json:"topic"`
	TargetTopic string  `json:"targetTopic"`
	SourceEnds  []int64 `json:"sourceEnds,omitempty"`
	TargetEnds  []int64 `json:"targetEnds,omitempty"`
	// Unless the producers move, the logs were growing, and their ends do not correspond.
	Producers ProducerRole `json:"producers,omitempty"`
}

// producersTopic returns the name under which producers write the topic, on either cluster.
func (t TopicMove) producersTopic() string {
	if t.isToReplica() {
		return t.Topic
	}
	return t.TargetTopic
}

// isToReplica reports whether the target topic is a remote topic such as a.orders, which only MirrorMaker 2 writes.
// isFromReplica says that of the source topic. A replication policy that renames topics lengthens their names.
func (t TopicMove) isToReplica() bool   { return len(t.TargetTopic) > len(t.Topic) }
func (t TopicMove) IsFromReplica() bool { return len(t.TargetTopic) < len(t.Topic) }

// ProducerRole says what a move does with the producers of one of its source topics.
type ProducerRole string

const (
	ProducersMove      ProducerRole = ""          // they are stopped, and start again on the target
	ProducersStay      ProducerRole = "stay"      // they keep running on the source
	ProducersOnTarget  ProducerRole = "on-target" // MirrorMaker 2 writes the topic, with records of the target
	ProducersElsewhere ProducerRole = "elsewhere" // MirrorMaker 2 writes it, with its own records or those of a third cluster
)

func TopicNames(topics []TopicMove) (from, to []string) {
	for _, t := range topics {
		from, to = append(from, t.Topic), append(to, t.TargetTopic)
	}
	return from, to
}

func SortTopics(topics []TopicMove) {
	slices.SortFunc(topics, func(a, b TopicMove) int { return cmp.Compare(a.Topic, b.Topic) })
}

// PausedTopics returns the topics that stand still during their move.
func PausedTopics(topics []TopicMove) []TopicMove {
	return slices.DeleteFunc(slices.Clone(topics), func(t TopicMove) bool { return t.Producers != ProducersMove })
}

// RenamesTopics reports whether consumers need other topic names after the plan than before.
func RenamesTopics(topics []TopicMove) bool {
	return slices.ContainsFunc(topics, func(t TopicMove) bool { return t.Topic != t.TargetTopic })
}
