package cutover

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// commitPause is a little more than the default of auto.commit.interval.ms. Two looks that far apart show whether a
// consumer without members is running.
const commitPause = 6 * time.Second

// compareWithClusters adds the groups that are in no wave, corrects the state of each group by what the clusters show,
// and lists what is left to do.
func (s *Status) compareWithClusters(ctx context.Context, r *route) error {
	h, clusters, errs := r.history, map[string]*cluster{}, map[string]error{}
	for _, info := range []*plan.Cluster{&r.fromInfo, &r.toInfo} {
		c, err := r.connect(ctx, info)
		switch {
		case c == nil:
			return err
		case err != nil:
			errs[info.Alias], c = err, nil
		}
		clusters[info.Alias] = c
	}
	r.from, r.to = clusters[h.Home.Source], clusters[h.Home.Target]
	if err := r.checkClusterIDs(); err != nil {
		return err
	}
	r.readPair(ctx)
	var listed []string
	for alias, c := range clusters {
		if c == nil || alias != h.Home.Source && !r.pair.isTwoWay {
			continue
		}
		if v, err := c.inventory(ctx); err != nil {
			errs[alias], clusters[alias] = err, nil
		} else {
			listed = slices.AppendSeq(listed, maps.Keys(v.Consumed))
		}
	}
	r.from, r.to = clusters[h.Home.Source], clusters[h.Home.Target]
	s.addGroupsInNoWave(r, sortedSet(listed))

	var ids []string
	for _, g := range s.Groups {
		if g.Flow == h.Home.String() {
			ids = append(ids, g.Group)
		}
	}
	flows := r.pair.flows
	seen := r.newSightings(flows)
	maps.Copy(errs, r.lookAtClusters(ctx, clusters, seen, sortedSet(ids), commitPause))
	for i := range s.Groups {
		if g := &s.Groups[i]; g.Flow == h.Home.String() {
			r.correctStatus(g, seen)
		}
	}
	for _, alias := range slices.Sorted(maps.Keys(errs)) {
		s.ReadErrors = append(s.ReadErrors, finding.MaskURLPasswords(errs[alias].Error()))
	}
	for _, err := range h.PlanErrors() {
		s.ReadErrors = append(s.ReadErrors, err.Error())
	}
	s.addLoops(ctx, r)
	s.Notes = append(s.Notes, progressNotes(h)...)
	s.Notes = append(s.Notes, r.resumingFlowNotesOfHistory(seen)...)
	remaining := h.RemainingTasks(r.readPairState(ctx, s, seen))
	s.Tasks = append(s.Tasks, r.withInstructions(remaining, flows)...)
	return nil
}

// readPairState gathers all that decides what is left to do.
func (r *route) readPairState(ctx context.Context, s *Status, seen sightings) history.PairState {
	state := history.PairState{
		Clusters: map[string]history.ClusterState{},
		Flows:    r.pair.flows,
		Groups:   s.Groups,
		IsTwoWay: r.pair.isTwoWay,
		HasLoop:  s.HasLoop(),
	}
	for alias, here := range seen {
		state.Clusters[alias] = history.ClusterState{
			IsConnected: r.isConnectedTo(alias),
			IsRead:      here.isRead(),
			Topics:      here.topics,
			IdleGroups:  r.idleGroupsOn(alias, here),
		}
	}
	for alias, topics := range r.history.TopicsToMeasure(state) {
		measured := state.Clusters[alias]
		measured.LogEnds, _, _ = r.clusterNamed(alias).logEnds(ctx, topics) // without them, all topics count as in use
		state.Clusters[alias] = measured
	}
	return state
}

func (s *Status) addGroupsInNoWave(r *route, ids []string) {
	h := r.history
	for _, id := range ids {
		if _, w := h.StatusOf(id); w != nil {
			continue
		}
		g := history.GroupStatus{Group: id, Flow: h.Home.String(), Cluster: h.Home.Source, State: history.OnSource}
		switch home := r.pair.homeOf(id); {
		case home == h.Home.Target:
			g.State, g.Cluster = history.AtHomeOnTarget, home
		case home == "" && r.pair.isTwoWay:
			g.State, g.Cluster = history.HomeUnknown, ""
		}
		s.Groups = append(s.Groups, g)
	}
}

// correctStatus counts the group's members, and changes its state if the clusters contradict its history.
func (r *route) correctStatus(g *history.GroupStatus, seen sightings) {
	h := r.history
	members := func(alias string) *int {
		if !seen[alias].isRead() {
			return nil
		}
		return new(len(seen[alias].groups[g.Group].Members))
	}
	g.SourceMembers, g.TargetMembers = members(h.Home.Source), members(h.Home.Target)
	if r.pair.runsOnBothByDesign(g.Group) {
		g.State, g.Cluster = history.AtHomeOnBoth, ""
		return
	}
	placement := seen.place(h, g.Group)
	g.IsAwayFromHome = r.pair.isAway(g.Group)
	if g.Wave != "" { // the move may be under way, and the history says where to expect it then
		g.IsAwayFromHome = placement == residence.RunsOnBoth || placement == residence.RunsElsewhere
	}
	switch placement {
	case residence.RunsOnBoth:
		g.State = history.ActiveOnBoth
	case residence.RunsElsewhere:
		if g.Wave != "" {
			g.State = history.WrongCluster
		} else if g.State != history.AtHomeOnTarget {
			g.State, g.Cluster = history.OnTarget, h.Home.Target
		}
	case residence.CommittedOnBoth:
		g.Problem = history.CommittedOnBoth
	case residence.OffsetsAreAmiss:
		g.Problem = history.OffsetsChanged
	}
}

// progressNotes names the groups that an unfinished move has seen join, but not resume.
func progressNotes(h *history.History) (notes []string) {
	for _, w := range h.Waves {
		var standing []string
		m := w.LastMove()
		for _, g := range m.Groups {
			if last, _ := h.LastArrival(g.ID); last.Move == m && g.HasRun() && g.IsAwaited() {
				standing = append(standing, g.ID)
			}
		}
		if len(standing) > 0 && !m.IsFinished() {
			notes = append(notes, fmt.Sprintf("Wave %s saw these groups join on %q, but make no progress: %s.",
				w.Name, m.To.Alias, flow.JoinTruncated(standing, 8)))
		}
	}
	return notes
}
