package scope

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// NarrowToMovingParts leaves each of the divided groups with the topics that its moving part reads, in the view and in the
// source topics by group that it returns. It also returns the topics of the set, without the third clusters' topics that no
// moving part reads. live has the divided groups as the source has them now.
func NarrowToMovingParts(
	s *situation.Situation, set history.Set, view *situation.SourceView, divided []string, live map[string]apply.LiveGroup,
) (topics []string, byGroup map[string][]string) {
	before, byGroup := view.SetOf(set.Groups, nil).Topics, map[string][]string{}
	maps.Copy(byGroup, s.SourceTopics)
	for _, id := range divided {
		own := nameset.Filter(view.TopicsOf[id], func(topic string) bool { return isReadByMovingPart(s, id, topic, live[id]) })
		if own = withOneNameEach(s, own); len(own) > 0 {
			view.TopicsOf[id], byGroup[id] = own, nameset.Without(own, sorted.Set(view.ChangelogsOf(id)))
		}
	}

	used := view.SetOf(set.Groups, s.Outputs).Topics
	topics = nameset.Filter(set.Topics, func(topic string) bool {
		isOfOthers := sorted.Contains(before, topic) || s.Previous != nil && thirdcluster.Owns(s, topic)
		return sorted.Contains(used, topic) || !isOfOthers
	})
	return topics, byGroup
}

// isReadByMovingPart takes a source topic in which a group has an offset, and the group as the source has it now.
func isReadByMovingPart(s *situation.Situation, group, topic string, live apply.LiveGroup) bool {
	from := s.From.Alias
	var own []string
	if last, hasMoved := s.History.LastArrival(group); hasMoved && last.To.Alias == from {
		own = last.OwnTopicsOf(group)
	}
	ofOthers := s.Third.Parts.TopicsOn(from, group)
	isWayBack := s.History.IsGuestOn(from, group)
	subscribed := live.SubscribedTopics
	if s.IsSourceLost() && s.State != nil {
		subscribed = s.State.Subscriptions[group]
	}

	switch {
	case !thirdcluster.MayBeOfOtherPart(s, group, topic):
		return true
	case isWayBack && sorted.Contains(ofOthers, topic):
		return sorted.Contains(own, topic) && (thirdcluster.IsChained(s, topic) || !thirdcluster.Owns(s, topic))
	case len(subscribed) > 0:
		return slices.Contains(subscribed, topic)
	case len(own)+len(ofOthers) > 0:
		return sorted.Contains(own, topic) || sorted.Contains(ofOthers, topic) || hasConsumerCommitIn(live, topic)
	}
	return true // without evidence, duplicates are the lesser harm
}

func hasConsumerCommitIn(g apply.LiveGroup, topic string) bool {
	for tp, commit := range g.Offsets {
		if tp.Topic == topic && sighting.IsOfConsumer(g, commit) {
			return true
		}
	}
	return false
}

// withOneNameEach keeps one of the source topics that have the same records, and that would become one topic on the target.
// It prefers a replica of the target, whose offset syncs lead back, and then the shortest route.
func withOneNameEach(s *situation.Situation, topics []string) []string {
	lineage, from := s.Third.Lineage, s.From.Alias
	chosen := map[topology.Place]string{}
	for _, topic := range slices.SortedStableFunc(slices.Values(topics), func(a, b string) int { return cmp.Compare(len(a), len(b)) }) {
		if stream := lineage.StreamOf(from, topic); chosen[stream] == "" || !thirdcluster.IsChained(s, topic) {
			chosen[stream] = topic
		}
	}
	return nameset.Filter(topics, func(topic string) bool {
		return !thirdcluster.IsChained(s, topic) || chosen[lineage.StreamOf(from, topic)] == topic
	})
}
