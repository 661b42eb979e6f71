package thirdcluster

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// This file decides which topics on a move's source belong to a third cluster. The move stops none of their producers, and
// no return flow may take them.

// IsChained reports whether the name of a source topic shows that it is replicated from a third cluster.
func IsChained(s *situation.Situation, topic string) bool {
	return s.Third.Lineage.IsFromThirdCluster(s.From.Alias, topic, s.To.Alias)
}

// Owns reports whether a source topic has only records of third clusters, or of producers that have come from
// there. Without a prefix, that is known only on the way back, by what did not come with the groups.
func Owns(s *situation.Situation, topic string) bool {
	if IsChained(s, topic) {
		return true
	}
	if !s.IsWayBack() || sorted.Contains(s.Outputs, topic) {
		return false
	}

	hasOwnProducers := s.History.ProducersOf(topic).Cluster == s.From.Alias
	return !hasOwnProducers && !hasArrivedIn(s, topic) && isMixed(s, topic)
}

// HasProducersOf reports whether groups have come to the source ahead of a topic's producers, whose records follow
// under the same name.
func HasProducersOf(s *situation.Situation, topic string) bool {
	sources := sameNameSourcesOf(s, topic)
	isAhead := func(part planner.Part) bool {
		return slices.Contains(sources, part.Home) && sorted.Contains(part.Topics, topic)
	}
	if len(sources) == 0 || s.IsWayBack() {
		return false
	}
	for id := range s.Third.Parts {
		if slices.ContainsFunc(s.Third.Parts.On(s.From.Alias, id), isAhead) {
			return true
		}
	}
	return false
}

// sameNameSourcesOf returns the third clusters from which a flow would replicate a source topic under its own name. They need
// not have such a topic.
func sameNameSourcesOf(s *situation.Situation, topic string) (aliases []string) {
	for _, f := range s.Third.SameNameFlows {
		if f.IsReplicatedTopic(topic) && !s.Third.Parts.HaveTakenProducersOf(topology.Place{Cluster: f.Source, Topic: topic}) {
			aliases = append(aliases, f.Source)
		}
	}
	return aliases
}

// writersOf returns the third clusters whose records a source topic gets under its own name, by a flow or because
// their producers have moved to the source. A flow does not count for a topic that has come with the groups, unless their
// move has met records of others in it.
func writersOf(s *situation.Situation, topic string) (aliases []string) {
	if sources := sameNameSourcesOf(s, topic); len(sources) > 0 && (!hasArrivedIn(s, topic) || hasMetOtherRecordsIn(s, topic)) {
		aliases = sources
	}
	for _, parts := range s.Third.Parts {
		for _, part := range parts {
			if part.Host == s.From.Alias && sorted.Contains(part.ProducerTopics, topic) {
				aliases = append(aliases, part.Home)
			}
		}
	}
	return sorted.Set(aliases)
}

// hasArrivedIn reports whether a source topic was a target topic of the move that brought the groups.
func hasArrivedIn(s *situation.Situation, topic string) bool {
	return s.Previous != nil && slices.ContainsFunc(s.Previous.Topics, func(t history.TopicMove) bool { return t.TargetTopic == topic })
}

// hasMetOtherRecordsIn reports whether a move to the source had to stop below target-only records in a topic, or to pass them.
func hasMetOtherRecordsIn(s *situation.Situation, topic string) bool {
	for _, e := range s.History.Written {
		p := s.History.PlanOf(e).Plan
		if e.To.Alias != s.From.Alias || p == nil {
			continue
		}
		for _, row := range p.Rows() {
			if row.TargetTopic == topic && (row.Obstacle != nil || len(p.Options.IgnoreTargetOnly) > 0 || p.Options.AllowSkip) {
				return true
			}
		}
	}
	return false
}

func isMixed(s *situation.Situation, topic string) bool { return len(writersOf(s, topic)) > 0 }

// MixedAmong returns those of the source topics that get records of third clusters under their own name.
func MixedAmong(s *situation.Situation, topics []string) []string {
	return nameset.Filter(topics, func(topic string) bool { return isMixed(s, topic) })
}

// ListWritersOf returns, for a sentence, the third clusters whose records the topics get.
func ListWritersOf(s *situation.Situation, topics []string) string {
	aliases := lists.FlatMap(topics, func(topic string) []string { return writersOf(s, topic) })
	return flow.JoinTruncated(sorted.Set(aliases), 5)
}
