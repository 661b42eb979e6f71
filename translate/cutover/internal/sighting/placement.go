package sighting

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Place reports whether a group is where the recorded moves say that it should be. It considers on which cluster the
// group runs and, if the group has moved, who has committed for it on each cluster since. s holds what was read from
// the two clusters.
func (s Pair) Place(h *history.History, group string) standing.Placement {
	location := h.Location(group)
	here, there := s[location], s.other(location)
	expected, other := here.of(group), there.of(group)
	if last, hasMoved := h.LastArrival(group); hasMoved && h.PlanOf(last).Group(group) != nil {
		expected.SinceMove, expected.LacksOffsets = here.compareWithArrival(h, last, group)
		if _, wasDrilled := h.LastDrill(group); !wasDrilled { // a drill has changed its offsets there
			other.SinceMove = there.authorsSinceDeparture(h, last, group)
		}
	}
	if there.isOfOtherParts != nil && there.isOfOtherParts(group, there.Groups[group].SubscribedTopics) {
		other = standing.Sighting{IsRead: there.IsRead()}
	}
	return expected.Against(other)
}

// NeedsSecondLook reports whether a group may be committing without members, which only a change of its offsets shows.
func NeedsSecondLook(s *situation.Situation, groups []string, seen Pair) bool {
	for _, id := range groups {
		last, hasMoved := s.History.LastArrival(id)
		mayHaveReconnected := hasMoved && last.IsFailover() && len(seen[last.From.Alias].Groups[id].Offsets) > 0
		wasRolledBack := s.History.WasRolledBack(id) // its expected offsets on the target are not recorded
		if mayHaveReconnected || wasRolledBack || seen.Place(s.History, id) == standing.CommittedOnBoth {
			return true
		}
	}
	return false
}

// IdleGroupsOn returns the groups that a move has brought to a cluster, and that are seen not to have consumed since.
func IdleGroupsOn(s *situation.Situation, alias string, here *Cluster) (idle []string) {
	if !here.IsRead() {
		return nil
	}
	for _, id := range s.History.GroupsOn(alias) {
		last, _ := s.History.LastArrival(id)
		if s.History.PlanOf(last).Group(id) == nil {
			continue
		}
		group := here.of(id)
		group.SinceMove, _ = here.compareWithArrival(s.History, last, id)
		if !group.MayHaveResumed() {
			idle = append(idle, id)
		}
	}
	return idle
}

// compareWithArrival compares a group's committed offsets on this cluster with those that the move e has written there.
// advancedBy has the author of each offset that is higher now. lacksOffsets is set if an offset is lower or gone, or if
// the group has none in a topic that was missing at the move and has been created since.
func (s *Cluster) compareWithArrival(
	h *history.History, e history.Entry, group string,
) (advancedBy []committer.Author, lacksOffsets bool) {
	if !s.IsRead() {
		return nil, false
	}

	stored, live := h.PlanOf(e), s.Groups[group]
	for _, row := range stored.Group(group).Rows {
		if !row.HasAcceptedOffset() || !sorted.Contains(s.Topics, row.TargetTopic) {
			continue
		}
		now, isCommitted := live.Offsets[row.TargetPartition()]
		if isCommitted && now.Offset > *row.TargetOffset {
			advancedBy = append(advancedBy, s.AuthorOf(live, now))
		}
		lacksOffsets = lacksOffsets || !isCommitted || now.Offset < *row.TargetOffset
	}

	for _, topic := range e.Group(group).MissingTopics {
		if h.ProducersOf(topic).Cluster == e.From.Alias { // the move of its producers checks the group
			continue
		}
		lacksOffsets = lacksOffsets || sorted.Contains(s.Topics, topic) && !sorted.Contains(live.CommittedTopics(), topic)
	}
	return advancedBy, lacksOffsets
}

// authorsSinceDeparture returns the authors of the offsets that have changed on this cluster since the group left it in
// the move e. A failover could not read the offsets at which the group left, so no change from those is found.
func (s *Cluster) authorsSinceDeparture(h *history.History, e history.Entry, group string) (authors []committer.Author) {
	live := s.Groups[group]

	// If late commits have been recorded already, only a further rise of the offsets counts.
	if noticed := e.Group(group).NoticedOffsetSum; noticed > 0 {
		if OffsetSum(live) <= noticed {
			return nil
		}
		for _, now := range live.Offsets { // the sum does not show which of them have changed
			authors = append(authors, s.AuthorOf(live, now))
		}
		return authors
	}

	for _, row := range h.PlanOf(e).Group(group).Rows {
		now, isCommitted := live.Offsets[kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}]
		hasChanged := isCommitted && row.SourceOrigin == plan.FromCommit && now.Offset != row.SourceCommit.Offset
		if hasChanged && live.Type != kafka.TypeShare {
			authors = append(authors, s.AuthorOf(live, now))
		}
	}
	return authors
}

// OffsetSum returns the sum of a group's committed offsets, which grows when the group advances in any partition.
func OffsetSum(g apply.LiveGroup) (sum int64) {
	for _, o := range g.Offsets {
		sum += max(0, o.Offset)
	}
	return sum
}
