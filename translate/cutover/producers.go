package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Consumers and producers move separately. This file decides whose producers a move stops, and what it then waits for.

// roleOf says what the move does with the producers of a source topic.
func (r *route) roleOf(topic string) history.ProducerRole {
	switch {
	case r.isSourceLost() && !r.isChained(topic):
		return history.ProducersMove
	case r.isFilledFromTarget(topic):
		return history.ProducersOnTarget
	case r.isFilledFromElsewhere(topic):
		return history.ProducersElsewhere
	case r.wave.IsConsumersOnly && !sorted.Contains(r.outputs, topic):
		return history.ProducersStay
	}
	return history.ProducersMove
}

// isFilledFromTarget reports whether MirrorMaker 2 writes a source topic with records of the target.
func (r *route) isFilledFromTarget(topic string) bool {
	own, back := r.forwardFlow(), r.backFlow()
	if back == nil { // the input may have only one direction
		return own != nil && r.pair.isTwoWay && own.IsReplicatedFromTarget(topic)
	}
	if origin, isReplica := back.SourceTopicOf(topic); isReplica && origin != topic {
		return true
	}

	// If the topic has one name on both clusters, the opposite flow may still include it after its producers have left
	// the target. So also check where the producers run.
	comesIn := back.TargetTopicName(topic) == topic && back.IsReplicatedTopic(topic)
	goesOut := own != nil && own.IsReplicatedTopic(topic)
	producers := r.history.ProducersOf(topic).Cluster
	isProducedOnTarget := producers == r.toInfo.Alias || producers == "" && r.pair.isTwoWay
	return comesIn && !goesOut && isProducedOnTarget
}

// isFilledFromElsewhere reports whether a source topic is internal, or belongs to a third cluster.
func (r *route) isFilledFromElsewhere(topic string) bool {
	own := r.forwardFlow()
	return own != nil && own.IsKafkaOrMM2InternalTopic(topic) || r.isOfThirdCluster(topic) || r.hasProducersOnThirdCluster(topic)
}

// movingTopics returns those of the source topics whose producers move.
func (r *route) movingTopics(topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return r.roleOf(topic) != history.ProducersMove
	})
}

// outgoingTopics returns the source topics that must be replicated to the target: all the given ones, except those that
// are replicated from the target.
func (r *route) outgoingTopics(topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), r.isFilledFromTarget)
}

// withRoles sets the Producers field of each topic in place, and returns topics.
func (r *route) withRoles(topics []history.TopicMove) []history.TopicMove {
	for i := range topics {
		topics[i].Producers = r.roleOf(topics[i].Topic)
	}
	return topics
}

// outputsOf returns the topics that the groups themselves write, sorted: those in their transactions, their Kafka
// Streams changelog and repartition topics, and those that --topic names together with --group. It includes the topics
// that moved with the groups in an earlier --consumers-only move, even if the groups have not written them since.
func (r *route) outputsOf(groups []string, view *sourceView) (topics []string) {
	if sel := r.wave.Selection; len(sel.Groups) > 0 {
		// The selection reports a pattern without a match.
		topics, _ = namesMatching("--topic", sel.Topics, view.topics, "")
	}

	isSeen := map[*history.Move]bool{}
	for _, id := range groups {
		topics = append(topics, view.outputs[id]...)
		topics = append(topics, view.changelogsOf(id)...)
		for _, topic := range view.topicsOf[id] {
			if kafka.IsRepartitionTopic(topic, id) {
				topics = append(topics, topic)
			}
		}

		last, hasMoved := r.history.LastArrival(id)
		cameWithoutProducers := hasMoved && last.IsConsumersOnly && last.Wave == r.wave
		if cameWithoutProducers && !isSeen[last.Move] {
			brought, _ := history.TopicNames(history.PausedTopics(last.Topics))
			topics = append(topics, brought...)
			isSeen[last.Move] = true
		}
	}
	return sorted.Set(topics)
}

// followingTopics returns the topics whose consumers have moved earlier, and whose producers follow with this move. If
// each cluster is the other's standby, producers can stay where they are, so only --topic or a failover moves them.
func (r *route) followingTopics() []string {
	sel := r.wave.Selection
	left := r.history.ProducersLeftOn(r.fromInfo.Alias).Topics
	switch {
	case r.wave.IsConsumersOnly || r.Drill != NoDrill || len(sel.Groups) > 0:
		return nil
	case len(sel.Topics) == 0 && (r.isSourceLost() || !r.pair.isTwoWay):
		return left
	}

	var named []string
	for _, pattern := range sel.Topics {
		matches, _ := namesMatching("--topic", []string{pattern}, left, "") // it may match other topics instead
		named = append(named, matches...)
	}
	return sorted.Set(named)
}
