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
	if t.IsToReplica() {
		return t.Topic
	}
	return t.TargetTopic
}

// IsToReplica reports whether the target topic is a remote topic such as a.orders, which only MirrorMaker 2 writes. A
// replication policy that renames topics lengthens their names.
func (t TopicMove) IsToReplica() bool { return len(t.TargetTopic) > len(t.Topic) }

// IsFromReplica reports whether the source topic is a remote topic, as in a failback from a.orders to orders.
func (t TopicMove) IsFromReplica() bool { return len(t.TargetTopic) < len(t.Topic) }

// hasGrownSince reports whether the source topic is known to have got records between two moves.
func (t TopicMove) hasGrownSince(earlier TopicMove) bool {
	return t.SourceEnds != nil && earlier.SourceEnds != nil && !slices.Equal(t.SourceEnds, earlier.SourceEnds)
}

// ProducerRole says what a move does with the producers of one of its source topics.
type ProducerRole string

const (
	ProducersMove      ProducerRole = ""          // they are stopped, and start again on the target
	ProducersStay      ProducerRole = "stay"      // they keep running on the source
	ProducersOnTarget  ProducerRole = "on-target" // MirrorMaker 2 writes the topic, with records of the target
	ProducersElsewhere ProducerRole = "elsewhere" // MirrorMaker 2 writes it, with its own records or those of a third cluster
)

// TopicNames returns the names of topics on the source and on the target, in the same order.
func TopicNames(topics []TopicMove) (from, to []string) {
	for _, t := range topics {
		from = append(from, t.Topic)
		to = append(to, t.TargetTopic)
	}
	return from, to
}

// SortTopics sorts topics by their names on the source.
func SortTopics(topics []TopicMove) {
	slices.SortFunc(topics, func(a, b TopicMove) int { return cmp.Compare(a.Topic, b.Topic) })
}

// PausedTopics returns the topics whose producers are stopped for the move, so that their logs do not grow.
func PausedTopics(topics []TopicMove) []TopicMove {
	return slices.DeleteFunc(slices.Clone(topics), func(t TopicMove) bool { return t.Producers != ProducersMove })
}

// RenamesTopics reports whether consumers need other topic names after the move than before.
func RenamesTopics(topics []TopicMove) bool {
	return slices.ContainsFunc(topics, func(t TopicMove) bool { return t.Topic != t.TargetTopic })
}
