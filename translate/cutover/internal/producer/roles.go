package producer

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Consumers and producers move separately. This file decides whose producers a move stops, and what it then waits for.

// RoleOf says what the move does with the producers of a source topic.
func RoleOf(s *situation.Situation, topic string) history.ProducerRole {
	switch {
	case s.IsSourceLost() && !thirdcluster.IsChained(s, topic):
		return history.ProducersMove
	case IsFilledFromTarget(s, topic):
		return history.ProducersOnTarget
	case isFilledFromElsewhere(s, topic):
		return history.ProducersElsewhere
	case s.Wave.IsConsumersOnly && !sorted.Contains(s.Outputs, topic):
		return history.ProducersStay
	}
	return history.ProducersMove
}

// IsFilledFromTarget reports whether MirrorMaker 2 writes a source topic with records of the target.
func IsFilledFromTarget(s *situation.Situation, topic string) bool {
	own, back := s.ForwardFlow(), s.BackFlow()
	if back == nil { // the input may have only one direction
		return own != nil && s.IsTwoWay && own.IsReplicatedFromTarget(topic)
	}
	if origin, isReplica := back.SourceTopicOf(topic); isReplica && origin != topic {
		return true
	}

	// If the topic has one name on both clusters, the opposite flow may still include it after its producers have left
	// the target. So also check where the producers run.
	comesIn := back.TargetTopicName(topic) == topic && back.IsReplicatedTopic(topic)
	goesOut := own != nil && own.IsReplicatedTopic(topic)
	producers := s.History.ProducersOf(topic).Cluster
	isProducedOnTarget := producers == s.To.Alias || producers == "" && s.IsTwoWay
	return comesIn && !goesOut && isProducedOnTarget
}

// isFilledFromElsewhere reports whether a source topic is internal, or belongs to a third cluster.
func isFilledFromElsewhere(s *situation.Situation, topic string) bool {
	own := s.ForwardFlow()
	return own != nil && own.IsKafkaOrMM2InternalTopic(topic) || thirdcluster.Owns(s, topic) || thirdcluster.HasProducersOf(s, topic)
}

// WithRoles sets the Producers field of each topic in place, and returns topics.
func WithRoles(s *situation.Situation, topics []history.TopicMove) []history.TopicMove {
	for i := range topics {
		topics[i].Producers = RoleOf(s, topics[i].Topic)
	}
	return topics
}

// MovingTopics returns those of the source topics whose producers move.
func MovingTopics(s *situation.Situation, topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return RoleOf(s, topic) != history.ProducersMove
	})
}

// OutgoingTopics returns the source topics that must be replicated to the target: all the given ones, except those that
// are replicated from the target.
func OutgoingTopics(s *situation.Situation, topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return IsFilledFromTarget(s, topic) })
}

// ReturningTopics returns those of the source topics that a return flow may replicate.
func ReturningTopics(s *situation.Situation, topics []string) []string {
	return slices.DeleteFunc(OutgoingTopics(s, topics), func(topic string) bool { return thirdcluster.Owns(s, topic) })
}
