package thirdcluster

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// One group ID may run in several regions. Each region's part moves by itself (see planner.Part), and MirrorMaker 2 syncs the
// offsets of all parts into one group on their common target. This file tells the moving part from the others.

// GroupsWithOtherParts returns those of the groups whose offsets on the source may include those of another part.
func GroupsWithOtherParts(s *situation.Situation, groups []string, view *situation.SourceView) []string {
	return nameset.Filter(groups, func(id string) bool {
		return slices.ContainsFunc(view.TopicsOf[id], func(topic string) bool { return MayBeOfOtherPart(s, id, topic) })
	})
}

// MayBeOfOtherPart reports whether a group's offsets in a source topic may be those of another part than the moving one.
func MayBeOfOtherPart(s *situation.Situation, group, topic string) bool {
	return Owns(s, topic) || sorted.Contains(s.Third.Parts.TopicsOn(s.From.Alias, group), topic)
}

// LeavesOut reports whether scope.NarrowToMovingParts has taken a source topic from a group. It needs only s.SourceTopics, which a
// continued move has from its record.
func LeavesOut(s *situation.Situation, group, topic string) bool {
	topics := s.SourceTopics[group]
	return len(topics) > 0 && !sorted.Contains(topics, topic) && MayBeOfOtherPart(s, group, topic)
}

// RunsOnlyOtherParts reports whether a group's consumers on one of the move's clusters are those that third clusters have
// sent. subscribed are their topics.
func RunsOnlyOtherParts(s *situation.Situation, alias, group string, subscribed []string) bool {
	third, other := s.Third, s.History.OtherCluster(alias)
	hasOtherPart := len(third.Parts.On(alias, group)) > 0
	for _, topic := range subscribed {
		feeder := third.Lineage.FeederOf(alias, topic)
		if feeder == other {
			return false
		}
		hasOtherPart = hasOtherPart || feeder != ""
	}
	// A group that has left its first cluster has taken all its parts along.
	return hasOtherPart && s.History.Origin(group) != alias && s.History.Location(group) != alias
}

// HostOf returns where a group runs that has moved from the source to a third cluster, and perhaps on from there, or "". Its
// offsets on the source are then stale, although the history of this pair may not show it.
func HostOf(s *situation.Situation, group string) string { return s.Third.Hosts[group] }

// UnmovedGroups returns, sorted, those of the groups that no move between any clusters has brought to the source.
func UnmovedGroups(s *situation.Situation, groups []string) []string {
	return sorted.Set(nameset.Filter(groups, func(id string) bool {
		return !s.History.HasMoved(id) && len(s.Third.Parts.On(s.From.Alias, id)) == 0
	}))
}

// StayingSubscriptions returns what the groups of a way back must still consume on its source, for their other parts. That
// is no topic whose records all go back.
func StayingSubscriptions(s *situation.Situation, groups []string) []cutover.Subscription {
	return cutover.SubscriptionsOf(groups, func(id string) []string {
		if s.History.Origin(id) != s.To.Alias {
			return nil
		}
		return nameset.Filter(s.Third.Parts.TopicsOn(s.From.Alias, id), func(topic string) bool {
			goesBack := sorted.Contains(s.SourceTopics[id], topic) && hasBroughtProducersOf(s, topic)
			return !goesBack || isMixed(s, topic)
		})
	})
}

// hasBroughtProducersOf reports whether a move between the two clusters has ever taken a topic's producers to the source.
func hasBroughtProducersOf(s *situation.Situation, topic string) bool {
	return slices.ContainsFunc(s.History.Written, func(e history.Entry) bool {
		brought, _ := history.TopicNames(history.PausedTopics(e.Topics))
		return e.To.Alias == s.From.Alias && slices.Contains(brought, topic)
	})
}
