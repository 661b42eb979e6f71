package cutover

import (
	"context"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// sighting holds the members and committed offsets of some groups as last read from one cluster, and who has committed
// between the reads. It is used to find out on which cluster a group runs.
type sighting struct {
	groups map[string]apply.LiveGroup // nil if the cluster could not be read
	topics []string
	// betweenLooks has, by group, the authors of the commits that changed between two observations.
	betweenLooks map[string][]committer.Author
	// isSyncedTo is set if MirrorMaker 2 may commit group offsets on this cluster.
	isSyncedTo bool
	// isOfOtherParts, unless nil, reports whether a group's consumers on this cluster are those of third clusters.
	isOfOtherParts func(group string, subscribed []string) bool
}

func (s *sighting) isRead() bool { return s.groups != nil }

// of returns what was seen of one group, in the form that package residence evaluates.
func (s *sighting) of(group string) residence.Sighting {
	return residence.Sighting{
		IsRead:       s.isRead(),
		HasMembers:   s.groups[group].IsRunning(),
		BetweenLooks: s.betweenLooks[group],
	}
}

// committedOffsets returns the offsets that were read, by group.
func (s *sighting) committedOffsets() map[string]map[kafka.TopicPartition]int64 {
	offsets := map[string]map[kafka.TopicPartition]int64{}
	for id, g := range s.groups {
		offsets[id] = map[kafka.TopicPartition]int64{}
		for partition, commit := range g.Offsets {
			if commit.Err == nil && commit.Offset >= 0 {
				offsets[id][partition] = commit.Offset
			}
		}
	}
	return offsets
}

// authorOf returns who appears to have made a commit, such as a consumer or MirrorMaker 2.
func (s *sighting) authorOf(g apply.LiveGroup, commit apply.LiveOffset) committer.Author {
	return g.AuthorOf(commit.CommittedOffset, committer.GroupOffsetSync{IsOff: !s.isSyncedTo})
}

// look reads the groups from the cluster, and on the first call its topics too. On later calls, it adds the author of
// each changed offset to betweenLooks.
func (s *sighting) look(ctx context.Context, c *cluster, ids []string) error {
	groups, err := c.groups(ctx, ids)
	if err != nil {
		return err
	}
	if s.topics == nil {
		s.topics, err = c.topics(ctx)
		if err != nil {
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

// other returns the sighting of the cluster that is not alias, or an empty one if there is none.
func (s sightings) other(alias string) *sighting {
	for name, x := range s {
		if name != alias {
			return x
		}
	}
	return &sighting{}
}

// newSightings returns an empty sighting of each cluster.
func (r *route) newSightings(flows history.FlowsBySource) sightings {
	from, to := r.fromInfo.Alias, r.toInfo.Alias
	seen := sightings{
		from: {isSyncedTo: history.MaySyncOffsets(flows[to])},
		to:   {isSyncedTo: history.MaySyncOffsets(flows[from])},
	}
	for alias, s := range seen {
		s.isOfOtherParts = func(group string, subscribed []string) bool { return r.runsOnlyOtherParts(alias, group, subscribed) }
	}
	return seen
}

// lookAtClusters reads the groups into seen from each connected cluster, and returns the errors by alias. If a group
// may be committing without members, as consumers that use assign() do, it reads again after pause to see whether the
// offsets change.
func (r *route) lookAtClusters(ctx context.Context, seen sightings, groups []string, pause time.Duration) readErrors {
	errs := r.lookOnce(ctx, seen, groups)
	if len(errs) == 0 && r.needsSecondLook(groups, seen) && r.Sleep(ctx, pause) == nil {
		return r.lookOnce(ctx, seen, groups)
	}
	return errs
}

// lookOnce reads the groups from the connected clusters concurrently. A cluster that fails is marked as not read.
func (r *route) lookOnce(ctx context.Context, seen sightings, groups []string) readErrors {
	errs := readErrors{}
	var mu sync.Mutex
	var wg task.Group
	for alias, s := range seen {
		if !r.isConnectedTo(alias) {
			continue
		}
		wg.Go(func() {
			if err := s.look(ctx, r.clusterNamed(alias), groups); err != nil {
				s.groups = nil
				mu.Lock()
				defer mu.Unlock()
				errs[alias] = err
			}
		})
	}
	wg.Wait()
	return errs
}

// needsSecondLook reports whether a group may be committing without members, which only a change of its offsets shows.
func (r *route) needsSecondLook(groups []string, seen sightings) bool {
	for _, id := range groups {
		last, hasMoved := r.history.LastArrival(id)
		mayHaveReconnected := hasMoved && last.IsFailover() && len(seen[last.From.Alias].groups[id].Offsets) > 0
		wasRolledBack := r.history.WasRolledBack(id) // its expected offsets on the target are not recorded
		if mayHaveReconnected || wasRolledBack || seen.place(r.history, id) == residence.CommittedOnBoth {
			return true
		}
	}
	return false
}
