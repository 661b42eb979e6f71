package status

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// addGroupsInNoWave adds those of the groups that the history does not know.
func addGroupsInNoWave(s *situation.Situation, status *cutover.Status, ids []string) {
	h := s.History
	for _, id := range ids {
		if _, w := h.StatusOf(id); w != nil {
			continue
		}
		g := history.GroupStatus{Group: id, Flow: h.Home.String(), Cluster: h.Home.Source, State: history.OnSource}
		switch home := s.HomeOf(id); {
		case home == h.Home.Target:
			g.State, g.Cluster = history.AtHomeOnTarget, home
		case home == "" && s.IsTwoWay:
			g.State, g.Cluster = history.HomeUnknown, ""
		}
		status.Groups = append(status.Groups, g)
	}
}

// dropDeparted leaves out the pair's own entries for the groups that have gone on by way of a third cluster, since these describe
// leftover offsets. Members on the source outrank the history.
func dropDeparted(s *situation.Situation, status *cutover.Status) {
	var ids []string
	status.Groups = slices.DeleteFunc(status.Groups, func(g history.GroupStatus) bool {
		runsOnSource := g.SourceMembers != nil && *g.SourceMembers > 0
		hasDeparted := g.Flow == s.History.Home.String() && thirdcluster.HostOf(s, g.Group) != "" && !runsOnSource
		if hasDeparted {
			ids = append(ids, g.Group)
		}
		return hasDeparted
	})
	if status.HasUncheckedGroups = len(ids) > 0; status.HasUncheckedGroups {
		status.Notes = append(status.Notes, fmt.Sprintf("These groups have last moved along another flow than %s, "+
			"and are shown as recorded: %s. To check them, name that flow with --flow.",
			s.History.Home, flow.JoinTruncated(sorted.Set(ids), 8)))
	}
}

// dropEarlierHops leaves out the moves that have brought groups to the source of a pair which lists these groups itself.
func dropEarlierHops(status *cutover.Status, pair mm2.FlowID) {
	isListed := map[string]bool{}
	for _, g := range status.Groups {
		isListed[g.Group] = isListed[g.Group] || g.Flow == pair.String() && g.Cluster == pair.Source
	}
	status.Groups = slices.DeleteFunc(status.Groups, func(g history.GroupStatus) bool {
		return g.Flow != pair.String() && g.State == history.Moved && g.Cluster == pair.Source && isListed[g.Group]
	})
}

// correctStatus counts the group's members, and changes its state if the clusters contradict its history.
func correctStatus(s *situation.Situation, g *history.GroupStatus, seen sighting.Pair) {
	h := s.History
	g.SourceMembers = countMembers(seen[h.Home.Source], g.Group)
	g.TargetMembers = countMembers(seen[h.Home.Target], g.Group)
	if g.State == history.InDrill { // it may run on either cluster, or on both
		return
	}
	if s.RunsOnBothByDesign(g.Group) {
		g.State, g.Cluster = history.AtHomeOnBoth, ""
		return
	}

	placement := seen.Place(h, g.Group)
	g.IsAwayFromHome = s.IsAway(g.Group)
	if g.Wave != "" { // the move may be under way, and the history says where to expect it then
		g.IsAwayFromHome = placement == standing.RunsOnBoth || placement == standing.RunsElsewhere
	}

	switch placement {
	case standing.RunsOnBoth:
		g.State = history.ActiveOnBoth
	case standing.RunsElsewhere:
		if g.Wave != "" {
			g.State = history.WrongCluster
		} else if g.State != history.AtHomeOnTarget {
			g.State, g.Cluster = history.OnTarget, h.Home.Target
		}
	case standing.CommittedOnBoth:
		g.Problem = history.CommittedOnBoth
	case standing.OffsetsAreAmiss:
		g.Problem = history.OffsetsChanged
	}
}

// countMembers returns how many members a group has on a cluster, or nil if the cluster could not be read.
func countMembers(here *sighting.Cluster, group string) *int {
	if !here.IsRead() {
		return nil
	}
	return new(len(here.Groups[group].Members))
}
