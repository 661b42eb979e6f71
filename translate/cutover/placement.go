package cutover

import (
	"context"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// placement is the result of comparing a group's history with the clusters.
type placement int

const (
	asRecorded      placement = iota
	runsOnBoth                // it has members, or is committing, on both clusters
	runsElsewhere             // it runs, or last ran, only on the cluster where the history does not expect it
	committedOnBoth           // it has consumed on its cluster, but has also committed on the one that it left
	offsetsAreAmiss           // it does not run, and lacks offsets that it needs to resume where its move has put it
)

// sighting is what one cluster shows of some groups.
type sighting struct {
	groups     map[string]apply.LiveGroup // nil if the cluster could not be read
	topics     []string
	committing []string // the groups whose offsets changed between two observations
	// isSyncedTo is set if MirrorMaker 2 may commit group offsets on this cluster.
	isSyncedTo bool
}

func (s *sighting) isRead() bool { return s.groups != nil }

func (s *sighting) shows(group string) bool {
	return isRunning(s.groups[group]) || sortedContains(s.committing, group)
}

// look reads the groups. If it has read them before, it notes which have committed since. Commits that MirrorMaker 2
// may have made do not count: unlike most consumers, it commits no leader epoch (KIP-320).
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
	for id, before := range s.groups {
		for tp, now := range groups[id].Offsets {
			if now.Offset != before.Offsets[tp].Offset && (now.LeaderEpoch >= 0 || !s.isSyncedTo) {
				s.committing = append(s.committing, id)
			}
		}
	}
	s.groups, s.committing = groups, sortedSet(s.committing)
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
func (h *history) place(group string, seen sightings) placement {
	location := h.location(group)
	here, there := seen[location], seen.other(location)
	switch {
	case here.shows(group) && there.shows(group):
		return runsOnBoth
	case there.shows(group):
		return runsElsewhere
	}
	last, hasMoved := h.lastArrival(group)
	if !hasMoved || h.planOf(last).groups[group] == nil {
		return asRecorded
	}
	hasAdvanced, lacksOffsets := h.compareWithArrival(last, group, here)
	switch hasReturned := h.hasCommittedSinceDeparture(last, group, here, there); {
	case hasReturned && (hasAdvanced || here.shows(group) || !here.isRead()):
		return committedOnBoth
	case hasReturned:
		return runsElsewhere
	case lacksOffsets && !here.shows(group):
		return offsetsAreAmiss
	}
	return asRecorded
}

// compareWithArrival compares a group's offsets with those that its move has written. It lacks offsets if one is lower or
// gone, or if it has none in a producers' topic that was created after the move.
func (h *history) compareWithArrival(e entry, group string, here *sighting) (hasAdvanced, lacksOffsets bool) {
	if !here.isRead() {
		return false, false
	}
	stored, live := h.planOf(e), here.groups[group]
	for _, row := range stored.groups[group].Rows {
		if !row.HasAcceptedOffset() || !sortedContains(here.topics, row.TargetTopic) {
			continue
		}
		now, isCommitted := live.Offsets[kafka.TopicPartition{Topic: row.TargetTopic, Partition: row.Partition}]
		hasAdvanced = hasAdvanced || isCommitted && now.Offset > *row.TargetOffset && (now.LeaderEpoch >= 0 || !here.isSyncedTo || live.ProtocolType != "")
		lacksOffsets = lacksOffsets || !isCommitted || now.Offset < *row.TargetOffset
	}
	i, _ := e.findGroup(group)
	for _, topic := range e.Groups[i].MissingTopics {
		lacksOffsets = lacksOffsets || sortedContains(here.topics, topic) && !sortedContains(committedTopics(live), topic)
	}
	return hasAdvanced, lacksOffsets
}

// hasCommittedSinceDeparture reports whether a group has committed on the cluster that it left. A consumer that uses
// assign() shows in no other way. After a failover, nobody knows the offsets at which the group left.
func (h *history) hasCommittedSinceDeparture(e entry, group string, here, there *sighting) bool {
	live := there.groups[group]
	// A commit without a leader epoch is that of a tool, if one keeps the cluster as a standby.
	mayBeOfTool := there.isSyncedTo || isRunning(here.groups[group])
	i, _ := e.findGroup(group)
	if noticed := e.Groups[i].NoticedOffsetSum; noticed > 0 {
		return offsetSum(live) > noticed && (!mayBeOfTool || hasLeaderEpoch(live))
	}
	for _, row := range h.planOf(e).groups[group].Rows {
		now, isCommitted := live.Offsets[kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}]
		hasChanged := isCommitted && row.SourceOrigin == plan.FromCommit && now.Offset != row.SourceCommit.Offset
		if hasChanged && live.Type != kafka.TypeShare && (now.LeaderEpoch >= 0 || !mayBeOfTool) {
			return true
		}
	}
	return false
}

func offsetSum(g apply.LiveGroup) (sum int64) {
	for _, o := range g.Offsets {
		sum += max(0, o.Offset)
	}
	return sum
}

func hasLeaderEpoch(g apply.LiveGroup) bool {
	for _, o := range g.Offsets {
		if o.LeaderEpoch >= 0 {
			return true
		}
	}
	return false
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
		last, hasMoved := r.history.lastArrival(id)
		mayHaveReconnected := hasMoved && last.From.Lost && len(seen[last.From.Alias].groups[id].Offsets) > 0
		_, wasRolledBack := r.history.rolledBack[id] // no departure says which offsets it should have on the target
		if mayHaveReconnected || wasRolledBack || r.history.place(id, seen) == committedOnBoth {
			return true
		}
	}
	return false
}
