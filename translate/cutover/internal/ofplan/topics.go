package ofplan

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// GroupPartition identifies one row of a plan.
type GroupPartition struct {
	Group string
	kafka.TopicPartition
}

// TopicMoves returns the plan's topics that have a target topic.
func TopicMoves(p *plan.Plan) []history.TopicMove {
	out := []history.TopicMove{}
	for _, e := range p.LogEnds { // sorted by topic
		if len(out) == 0 || out[len(out)-1].Topic != e.From.Topic {
			out = append(out, history.TopicMove{Topic: e.From.Topic, TargetTopic: e.To.Topic})
		}
	}
	return out
}

// IsMadeWithoutSource is true for the plan of a failover, and for that of a drill.
func IsMadeWithoutSource(p *plan.Plan) bool { return p.From.Lost }

// MissingTopics returns, by group, the topics that producers would write on the target, and that do not exist there.
func MissingTopics(p *plan.Plan) map[string][]string {
	return TopicsOfCaveat(p, plan.CaveatMissingProducerTopics)
}

// TopicsToRead returns, by group, the topics that it must consume on the target. The lists are sorted, and include
// topics that do not exist there yet.
func TopicsToRead(p *plan.Plan) map[string][]string {
	topics := MissingTopics(p)
	for id, kept := range TopicsOfCaveat(p, plan.CaveatKeptTopics) {
		topics[id] = append(topics[id], kept...)
	}
	for g, row := range p.Rows() {
		if list := topics[g.Group]; len(list) == 0 || list[len(list)-1] != row.TargetTopic {
			topics[g.Group] = append(list, row.TargetTopic)
		}
	}
	for id, list := range topics {
		topics[id] = sorted.Set(list)
	}
	return topics
}

// Replicas returns, for each of the sorted source topics, its name on the target and its number of partitions.
func Replicas(p *plan.Plan, topics []string) (remote map[string]string, partitions map[string]int32) {
	remote, partitions = map[string]string{}, map[string]int32{}
	for _, e := range p.LogEnds {
		if topic := e.From.Topic; sorted.Contains(topics, topic) {
			remote[topic], partitions[topic] = e.To.Topic, max(partitions[topic], e.From.Partition+1)
		}
	}
	for _, row := range p.Rows() {
		if sorted.Contains(topics, row.Topic) {
			remote[row.Topic] = row.TargetTopic
			partitions[row.Topic] = max(partitions[row.Topic], row.Partition+1)
		}
	}
	return remote, partitions
}

// RefusedGroups returns the groups for which a plan sets no offsets. p may be nil.
func RefusedGroups(p *plan.Plan) (groups []string) {
	for _, g := range cmp.Or(p, &plan.Plan{}).Groups {
		if g.Action == plan.ActionRefused {
			groups = append(groups, g.Group)
		}
	}
	return groups
}
