package cutover

import (
	"context"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// sighting is what one cluster shows of some groups.
type sighting struct {
	groups map[string]apply.LiveGroup // nil if the cluster could not be read
	topics []string
	// betweenLooks has, by group, the authors of the commits that changed between two observations.
	betweenLooks map[string][]committer.Author
	// isSyncedTo is set if MirrorMaker 2 may commit group offsets on this cluster.
	isSyncedTo bool
}

func (s *sighting) isRead() bool { return s.groups != nil }

func (s *sighting) of(group string) residence.Sighting {
	return residence.Sighting{IsRead: s.isRead(), HasMembers: s.groups[group].IsRunning(), BetweenLooks: s.betweenLooks[group]}
}

func (s *sighting) authorOf(g apply.LiveGroup, commit apply.LiveOffset) committer.Author {
	return g.AuthorOf(commit.CommittedOffset, committer.GroupOffsetSync{IsOff: !s.isSyncedTo})
}

// look reads the groups. If it has read them before, it notes which have committed since.
func (s *sighting) look(ctx context.Context, c *cluster, ids []string) error {
	groups, err := c.groups(ctx, ids)
	if err != nil {
		return err
	}
	if s.topics == nil {
		if s.topics, err = c.topics(ctx); err != nil {
			return err
		}
	}
	if s.betweenLooks == nil {
		s.betweenLooks = map[string][]committer.Author{}
	}
	for id, before := range s.groups {
		for tp, now := range groups[id].Offsets {
			if now.Offset != before.Offsets[tp].Offset {
				s.betweenLooks[id] = append(s.betweenLooks[id], s.authorOf(groups[id], now))
			}
		}
	}
	s.groups = groups
	return nil
}

// sightings holds a sighting of each of the two clusters, by alias.
type sightings map[string]*sighting

func (s sightings) other(alias string) *sighting {
	for name, x := range s {
		if name != alias {
			return x
		}
	}
	return &sighting{}
}

// place compares where a group runs, and its offsets, with its history.
func (s sightings) place(h *history.History, group string) residence.Placement {
	location := h.Location(group)
	here, there := s[location], s.other(location)
	expected, other := here.of(group), there.of(group)
	if last, hasMoved := h.LastArrival(group); hasMoved && h.PlanOf(last).Group(group) != nil {
		expected.SinceMove, expected.LacksOffsets = here.compareWithArrival(h, last, group)
		other.SinceMove = there.authorsSinceDeparture(h, last, group)
	}
	return residence.Place(expected, other)
}

// idleGroupsOn returns the groups that a move has brought to a cluster, and that are seen not to have consumed since.
func (r *route) idleGroupsOn(alias string, here *sighting) (idle []string) {
	if !here.isRead() {
		return nil
	}
	for _, id := range r.history.GroupsOn(alias) {
		last, _ := r.history.LastArrival(id)
		if r.history.PlanOf(last).Group(id) == nil {
			continue
		}
		group := here.of(id)
		group.SinceMove, _ = here.compareWithArrival(r.history, last, id)
		if !group.MayHaveResumed() {
			idle = append(idle, id)
		}
	}
	return idle
}

// compareWithArrival compares a group's offsets with those that its move has written. It lacks offsets if one is lower or
// gone, or if it has none in a producers' topic that was created after the move.
func (s *sighting) compareWithArrival(h *history.History, e history.Entry, group string) (advancedBy []committer.Author, lacksOffsets bool) {
	if !s.isRead() {
		return nil, false
	}
	stored, live := h.PlanOf(e), s.groups[group]
	for _, row := range stored.Group(group).Rows {
		if !row.HasAcceptedOffset() || !sortedContains(s.topics, row.TargetTopic) {
			continue
		}
		now, isCommitted := live.Offsets[kafka.TopicPartition{Topic: row.TargetTopic, Partition: row.Partition}]
		if isCommitted && now.Offset > *row.TargetOffset {
			advancedBy = append(advancedBy, s.authorOf(live, now))
		}
		lacksOffsets = lacksOffsets || !isCommitted || now.Offset < *row.TargetOffset
	}
	for _, topic := range e.Group(group).MissingTopics {
		lacksOffsets = lacksOffsets || sortedContains(s.topics, topic) && !sortedContains(live.CommittedTopics(), topic)
	}
	return advancedBy, lacksOffsets
}

// authorsSinceDeparture says who has committed for a group on the cluster that it left. After a failover, nobody knows
// the offsets at which the group left.
func (s *sighting) authorsSinceDeparture(h *history.History, e history.Entry, group string) (authors []committer.Author) {
	live := s.groups[group]
	if noticed := e.Group(group).NoticedOffsetSum; noticed > 0 {
		if offsetSum(live) <= noticed {
			return nil
		}
		for _, now := range live.Offsets { // the sum does not show which of them have changed
			authors = append(authors, s.authorOf(live, now))
		}
		return authors
	}
	for _, row := range h.PlanOf(e).Group(group).Rows {
		now, isCommitted := live.Offsets[kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}]
		hasChanged := isCommitted && row.SourceOrigin == plan.FromCommit && now.Offset != row.SourceCommit.Offset
		if hasChanged && live.Type != kafka.TypeShare {
			authors = append(authors, s.authorOf(live, now))
		}
	}
	return authors
}

func offsetSum(g apply.LiveGroup) (sum int64) {
	for _, o := range g.Offsets {
		sum += max(0, o.Offset)
	}
	return sum
}

// lookAtClusters reads the groups on both clusters, and returns the errors by alias. A nil cluster is lost. If one look
// leaves open where a consumer without members runs, it looks again after the pause.
func (r *route) lookAtClusters(
	ctx context.Context, clusters map[string]*cluster, seen sightings, groups []string, pause time.Duration,
) map[string]error {
	errs := map[string]error{}
	var mu sync.Mutex
	look := func() {
		var wg sync.WaitGroup
		for alias, c := range clusters {
			if c == nil {
				continue
			}
			wg.Go(func() {
				if err := seen[alias].look(ctx, c, groups); err != nil {
					mu.Lock()
					defer mu.Unlock()
					errs[alias], seen[alias].groups = err, nil
				}
			})
		}
		wg.Wait()
	}
	look()
	if len(errs) == 0 && r.needsSecondLook(groups, seen) && r.Sleep(ctx, pause) == nil {
		look()
	}
	return errs
}

func (r *route) needsSecondLook(groups []string, seen sightings) bool {
	for _, id := range groups {
		last, hasMoved := r.history.LastArrival(id)
		mayHaveReconnected := hasMoved && last.IsFailover() && len(seen[last.From.Alias].groups[id].Offsets) > 0
		wasRolledBack := r.history.WasRolledBack(id) // no departure says which offsets it should have on the target
		if mayHaveReconnected || wasRolledBack || seen.place(r.history, id) == residence.CommittedOnBoth {
			return true
		}
	}
	return false
}
