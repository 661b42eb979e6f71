package cutover

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// commitPause is the time between two reads of the groups' offsets. It is a little longer than the default of
// auto.commit.interval.ms, so that a consumer that runs without group membership commits in between.
const commitPause = 6 * time.Second

// compareWithClusters completes a status that was built from the history, the stored record of the moves. It adds the
// groups that are in no wave (a set of groups that move together), corrects each group's state by what the clusters
// show, and lists what is left to do. An unreachable cluster is reported in status.ReadErrors.
func (r *route) compareWithClusters(ctx context.Context, status *Status) error {
	errs, err := r.connectToReachable(ctx)
	if err != nil {
		return err
	}
	r.readPair(ctx)
	r.addGroupsInNoWave(status, r.listGroups(ctx, errs))

	groups := map[string]*history.GroupStatus{} // the directory may also have waves between other clusters
	for i, g := range status.Groups {
		if g.Flow == r.history.Home.String() {
			groups[g.Group] = &status.Groups[i]
		}
	}
	r.lookForLateCommits(ctx)
	seen := r.newSightings(r.pair.flows)
	maps.Copy(errs, r.lookAtClusters(ctx, seen, slices.Sorted(maps.Keys(groups)), commitPause))
	for _, g := range groups {
		r.correctStatus(g, seen)
	}
	r.dropDeparted(status)
	dropEarlierHops(status, r.history.Home)

	for _, alias := range slices.Sorted(maps.Keys(errs)) {
		status.ReadErrors = append(status.ReadErrors, secret.MaskLogins(errs[alias].Error()))
	}
	for _, err := range r.history.PlanErrors() {
		status.ReadErrors = append(status.ReadErrors, err.Error())
	}
	r.addLoops(ctx, status)

	state := r.readPairState(ctx, status.Groups, status.HasLoop(), seen)
	remaining := r.history.RemainingTasks(state)
	status.Tasks = append(status.Tasks, r.withInstructions(remaining, r.pair.flows)...)
	r.addWayBack(ctx, status, state, remaining)
	addRequiredTasks(status, r.thirdClusterTasks(r.waves))
	status.Notes = slices.Concat(status.Notes, progressNotes(r.history), r.resumingFlowNotesOfHistory(seen, status.WayBack))
	r.addDrillTasks(ctx, status)
	return nil
}

// addRequiredTasks keeps the optional tasks last.
func addRequiredTasks(status *Status, tasks []Task) {
	at := slices.IndexFunc(status.Tasks, func(t Task) bool { return t.Kind.IsOptional() })
	if at < 0 {
		at = len(status.Tasks)
	}
	status.Tasks = slices.Insert(status.Tasks, at, tasks...)
}

// readErrors holds the errors of the clusters that could not be read, by alias.
type readErrors map[string]error

// connectToReachable connects to both clusters, and returns the errors of those that are unreachable. It fails only if
// the input is not about these clusters, or a cluster's ID differs from the one in the history.
func (r *route) connectToReachable(ctx context.Context) (readErrors, error) {
	if err := r.Session.IncludeClusters(ctx, r.direction()); err != nil {
		return nil, err
	}
	// A cluster that has been left may be gone from a deployment that goes on with a third.
	hasOther := r.Session.HasClusterBeside(r.direction())
	errs := readErrors{}
	for _, info := range []*plan.Cluster{&r.fromInfo, &r.toInfo} {
		switch c, err := r.connect(ctx, info); {
		case c == nil && !hasOther: // the input lacks this cluster
			return nil, err
		case c == nil:
			errs[info.Alias] = fmt.Errorf("the input no longer has cluster %q; once that is back, add it again", info.Alias)
		case err != nil:
			errs[info.Alias] = err
		default:
			r.setConnection(info.Alias, c)
		}
	}
	return errs, r.checkClusterIDs()
}

// listGroups returns, sorted, the groups on the source, and also those on the target if each cluster is the other's
// standby. A cluster that fails is added to errs, and is not contacted again.
func (r *route) listGroups(ctx context.Context, errs readErrors) (ids []string) {
	homes := []string{r.fromInfo.Alias}
	if r.pair.isTwoWay {
		homes = append(homes, r.toInfo.Alias)
	}
	for _, alias := range filter(homes, r.isConnectedTo) {
		listed, err := r.clusterNamed(alias).inventory(ctx)
		if err != nil {
			errs[alias] = err
			r.setConnection(alias, nil)
			continue
		}
		ids = slices.AppendSeq(ids, maps.Keys(listed.Consumed))
	}
	return sorted.Set(ids)
}

// readPairState builds the input of History.RemainingTasks from what was seen on the two clusters, and reads the log
// end offsets that it needs in addition.
func (r *route) readPairState(ctx context.Context, groups []history.GroupStatus, hasLoop bool, seen sightings) history.PairState {
	state := history.PairState{
		Clusters:   map[string]history.ClusterState{},
		Flows:      r.pair.flows,
		Groups:     groups,
		Standbys:   r.standbysOfUnread(ctx, seen),
		IsTwoWay:   r.pair.isTwoWay,
		HasLoop:    hasLoop,
		LeftBehind: r.history.LeftBehind(),
	}
	for alias, here := range seen {
		state.Clusters[alias] = history.ClusterState{
			IsConnected: r.isConnectedTo(alias),
			IsRead:      here.isRead(),
			Topics:      here.topics,
			IdleGroups:  r.idleGroupsOn(alias, here),
			Offsets:     here.committedOffsets(),
		}
	}

	for alias, topics := range r.history.TopicsToMeasure(state) {
		measured := state.Clusters[alias]
		measured.LogEnds, _, _ = r.clusterNamed(alias).logEnds(ctx, topics) // without them, all topics count as in use
		state.Clusters[alias] = measured
	}
	return state
}

// addGroupsInNoWave adds those of the groups that the history does not know.
func (r *route) addGroupsInNoWave(status *Status, ids []string) {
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
		status.Groups = append(status.Groups, g)
	}
}

// dropDeparted leaves out the pair's own entries for the groups that have gone on by way of a third cluster, since these describe
// leftover offsets. Members on the source outrank the history.
func (r *route) dropDeparted(status *Status) {
	var ids []string
	status.Groups = slices.DeleteFunc(status.Groups, func(g history.GroupStatus) bool {
		runsOnSource := g.SourceMembers != nil && *g.SourceMembers > 0
		hasDeparted := g.Flow == r.history.Home.String() && r.thirdHostOf(g.Group) != "" && !runsOnSource
		if hasDeparted {
			ids = append(ids, g.Group)
		}
		return hasDeparted
	})
	if status.HasUncheckedGroups = len(ids) > 0; status.HasUncheckedGroups {
		status.Notes = append(status.Notes, fmt.Sprintf("These groups have last moved along another flow than %s, and are shown as recorded: %s. "+
			"To check them, name that flow with --flow.", r.history.Home, flow.JoinTruncated(sorted.Set(ids), 8)))
	}
}

// dropEarlierHops leaves out the moves that have brought groups to the source of a pair which lists these groups itself.
func dropEarlierHops(status *Status, pair mm2.FlowID) {
	isListed := map[string]bool{}
	for _, g := range status.Groups {
		isListed[g.Group] = isListed[g.Group] || g.Flow == pair.String() && g.Cluster == pair.Source
	}
	status.Groups = slices.DeleteFunc(status.Groups, func(g history.GroupStatus) bool {
		return g.Flow != pair.String() && g.State == history.Moved && g.Cluster == pair.Source && isListed[g.Group]
	})
}

// correctStatus counts the group's members, and changes its state if the clusters contradict its history.
func (r *route) correctStatus(g *history.GroupStatus, seen sightings) {
	h := r.history
	g.SourceMembers = countMembers(seen[h.Home.Source], g.Group)
	g.TargetMembers = countMembers(seen[h.Home.Target], g.Group)
	if g.State == history.InDrill { // it may run on either cluster, or on both
		return
	}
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

// countMembers returns how many members a group has on a cluster, or nil if the cluster could not be read.
func countMembers(here *sighting, group string) *int {
	if !here.isRead() {
		return nil
	}
	return new(len(here.groups[group].Members))
}

// progressNotes returns a note for each unfinished move whose groups have joined on the target, but made no progress.
func progressNotes(h *history.History) (notes []string) {
	for _, w := range h.Waves {
		var stalled []string
		m := w.LastMove()
		for _, g := range m.Groups {
			if last, _ := h.LastArrival(g.ID); last.Move == m && g.HasRun() && g.IsAwaited() {
				stalled = append(stalled, g.ID)
			}
		}
		if len(stalled) > 0 && !m.IsFinished() {
			notes = append(notes, fmt.Sprintf("Wave %s saw these groups join on %q, but make no progress: %s.",
				w.Name, m.To.Alias, flow.JoinTruncated(stalled, 8)))
		}
	}
	return notes
}
