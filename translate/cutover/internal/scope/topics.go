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

// addedTopics returns the topics that --topic names without --group, if no group on the source or in the history consumes any of them.
// They can then select no group, and so join the groups that would move without the flag. A failover is never widened like
// this, since it cannot see the offsets on its source.
func addedTopics(s *situation.Situation, view *situation.SourceView) []string {
	sel := s.Wave.Selection
	isPlannedMove := !s.IsSourceLost() && s.Drill == cutover.NoDrill
	selectsByTopics := len(sel.Groups) == 0 && len(sel.Topics) > 0
	if !isPlannedMove || !selectsByTopics || s.History.HasMovedReaderOf(nameset.MatchAnyOf(sel.Topics)) {
		return nil
	}
	named, _ := NamesMatching("--topic", sel.Topics, view.Topics, "") // the selection reports a pattern without a match
	for _, consumed := range view.TopicsOf {
		if nameset.Overlaps(consumed, named) {
			return nil
		}
	}
	return named
}

// topicsToMoveAlone returns those of the added topics whose producers can move although no group does.
func topicsToMoveAlone(s *situation.Situation, added []string) []string {
	if isWayBack := !takesUnmovedGroups(s); isWayBack || s.Wave.IsConsumersOnly { // producers return together with groups
		return nil
	}
	return nameset.Filter(added, func(topic string) bool {
		producers := s.History.ProducersOf(topic).Cluster
		return producers == s.From.Alias || producers == ""
	})
}

// followingTopics returns the topics whose consumers have moved earlier, and whose producers follow with this move. If
// each cluster is the other's standby, producers can stay where they are, so only --topic or a failover moves them.
func followingTopics(s *situation.Situation, sel history.Selection) []string {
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
