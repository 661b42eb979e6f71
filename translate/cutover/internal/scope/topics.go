package scope

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// outputsOf returns the topics that the groups themselves write, sorted: those in their transactions, their Kafka
// Streams changelog and repartition topics, and those that --topic names together with --group. It includes the topics
// that moved with the groups in an earlier --consumers-only move, even if the groups have not written them since.
func outputsOf(s *situation.Situation, groups []string, view *situation.SourceView) (topics []string) {
	if sel := s.Wave.Selection; len(sel.Groups) > 0 {
		// The selection reports a pattern without a match.
		topics, _ = NamesMatching("--topic", sel.Topics, view.Topics, "")
	}

	isSeen := map[*history.Move]bool{}
	for _, id := range groups {
		topics = append(topics, view.Outputs[id]...)
		topics = append(topics, view.ChangelogsOf(id)...)
		for _, topic := range view.TopicsOf[id] {
			if kafka.IsRepartitionTopic(topic, id) {
				topics = append(topics, topic)
			}
		}

		last, hasMoved := s.History.LastArrival(id)
		cameWithoutProducers := hasMoved && last.IsConsumersOnly && last.Wave == s.Wave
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
func followingTopics(s *situation.Situation) []string {
	sel := s.Wave.Selection
	left := s.History.ProducersLeftOn(s.From.Alias).Topics
	switch {
	case s.Wave.IsConsumersOnly || s.Drill != cutover.NoDrill || len(sel.Groups) > 0:
		return nil
	case len(sel.Topics) == 0 && (s.IsSourceLost() || !s.IsTwoWay):
		return left
	}

	var named []string
	for _, pattern := range sel.Topics {
		matches, _ := NamesMatching("--topic", []string{pattern}, left, "") // it may match other topics instead
		named = append(named, matches...)
	}
	return sorted.Set(named)
}

// TopicsInNoWave returns the replicated topics that are neither among the used ones nor part of another wave, sorted.
func TopicsInNoWave(s *situation.Situation, report *finding.Report, used []string) (topics []string) {
	topics = lists.Map(report.LagByTopic(), func(t finding.TopicLag) string { return t.Topic })
	for _, w := range s.Waves {
		if w != s.Wave && !w.KindAmong(s.Waves, w.Moves[0]).IsDrill() {
			taken, _ := history.TopicNames(w.Moves[0].Topics)
			topics = nameset.Without(topics, taken)
		}
	}
	slices.Sort(topics)
	return nameset.Without(topics, used)
}
