package read

import (
	"context"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// LookAtClusters reads the groups into seen from each connected cluster, and returns the errors by alias. If a group
// may be committing without members, as consumers that use assign() do, it reads again after pause to see whether the
// offsets change.
func (r *Reader) LookAtClusters(
	ctx context.Context, s *situation.Situation, seen sighting.Pair, groups []string, pause time.Duration,
) errorsByCluster {
	errs := r.lookOnce(ctx, s, seen, groups)
	if len(errs) == 0 && sighting.NeedsSecondLook(s, groups, seen) && r.sleep(ctx, pause) == nil {
		return r.lookOnce(ctx, s, seen, groups)
	}
	return errs
}

// lookOnce reads the groups from the connected clusters concurrently. A cluster that fails is marked as not read.
func (r *Reader) lookOnce(ctx context.Context, s *situation.Situation, seen sighting.Pair, groups []string) errorsByCluster {
	errs := errorsByCluster{}
	var mu sync.Mutex
	var wg task.Group
	for alias, here := range seen {
		if !r.IsConnectedTo(s, alias) {
			continue
		}
		wg.Go(func() {
			if err := look(ctx, here, r.clusterNamed(s, alias), groups); err != nil {
				here.Groups = nil
				mu.Lock()
				defer mu.Unlock()
				errs[alias] = err
			}
		})
	}
	wg.Wait()
	return errs
}

// look reads the groups from the cluster, and on the first call its topics too. On later calls, it adds the author of
// each changed offset to s.BetweenLooks.
func look(ctx context.Context, s *sighting.Cluster, c *Cluster, ids []string) error {
	groups, err := c.Groups(ctx, ids)
	if err != nil {
		return err
	}
	if s.Topics == nil {
		s.Topics, err = c.Topics(ctx)
		if err != nil {
			return err
		}
	}

	if s.BetweenLooks == nil {
		s.BetweenLooks = map[string][]committer.Author{}
	}
	for id, before := range s.Groups {
		for tp, now := range groups[id].Offsets {
			if now.Offset != before.Offsets[tp].Offset {
				s.BetweenLooks[id] = append(s.BetweenLooks[id], s.AuthorOf(groups[id], now))
			}
		}
	}
	s.Groups = groups
	return nil
}

// PairState builds the input of History.RemainingTasks from what was seen on the two clusters, and reads the log
// end offsets that it needs in addition.
func (r *Reader) PairState(
	ctx context.Context, s *situation.Situation, groups []history.GroupStatus, hasLoop bool, seen sighting.Pair,
) history.PairState {
	state := history.PairState{
		Clusters:   map[string]history.ClusterState{},
		Flows:      s.Flows,
		Groups:     groups,
		Standbys:   r.standbysOfUnread(ctx, s, seen),
		IsTwoWay:   s.IsTwoWay,
		HasLoop:    hasLoop,
		LeftBehind: s.History.LeftBehind(),
	}
	for alias, here := range seen {
		state.Clusters[alias] = history.ClusterState{
			IsConnected: r.IsConnectedTo(s, alias),
			IsRead:      here.IsRead(),
			Topics:      here.Topics,
			IdleGroups:  sighting.IdleGroupsOn(s, alias, here),
			Offsets:     here.CommittedOffsets(),
		}
	}

	for alias, topics := range s.History.TopicsToMeasure(state) {
		measured := state.Clusters[alias]
		measured.LogEnds, _, _ = r.clusterNamed(s, alias).LogEnds(ctx, topics) // without them, all topics count as in use
		state.Clusters[alias] = measured
	}
	return state
}
