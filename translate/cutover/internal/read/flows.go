package read

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Pair reads the flows between the clusters into s.Pair, and what they show of third clusters into s.Third. It reads all groups
// too if their homes may matter: in a failover, if the operator has assigned homes, or if flows run in both directions.
func (r *Reader) Pair(ctx context.Context, s *situation.Situation) {
	described := len(s.Described)
	enabled := len(s.EnabledFlows())
	needsHomes := s.IsSourceLost() || len(r.session.Request.Scope.Homes) > 0
	hasGroups := needsHomes || enabled == 2
	s.Flows, s.IsTwoWay = r.FlowsWithGroups(ctx, s, hasGroups), false
	for _, f := range s.Flows {
		s.IsTwoWay = standing.Pairing{IsOppositeDisabled: enabled < described}.IsTwoWay(f)
	}

	// The flows may turn out to be two-way although the input enables only one. The groups are then needed after all.
	s.ShowsHomes = needsHomes || s.IsTwoWay
	if s.ShowsHomes && !hasGroups {
		s.Flows = r.FlowsWithGroups(ctx, s, true)
	}

	s.Third = r.ThirdClusters(s)
	s.KeptTopics = map[string][]string{} // the next plans find them with these flows
}

// Flows reads the settings and the state of the enabled flows between the two clusters. Whatever cannot be read is
// unknown in the result, so that callers give advice that may be needless, rather than none.
func (r *Reader) Flows(ctx context.Context, s *situation.Situation) history.FlowsBySource {
	return r.FlowsWithGroups(ctx, s, false)
}

// FlowsWithGroups is like Flows, but also reads all consumer groups if withGroups is set.
func (r *Reader) FlowsWithGroups(ctx context.Context, s *situation.Situation, withGroups bool) history.FlowsBySource {
	return r.flowsWith(ctx, s, func(string) bool { return withGroups }, nil)
}

// FlowsWithCommitTimes is like Flows, but also reads some groups, with the times of their commits on both clusters.
func (r *Reader) FlowsWithCommitTimes(ctx context.Context, s *situation.Situation, groups []string) history.FlowsBySource {
	wanted := sorted.Set(groups)
	return r.flowsWith(ctx, s, func(group string) bool { return sorted.Contains(wanted, group) }, wanted)
}

func (r *Reader) flowsWith(
	ctx context.Context, s *situation.Situation, isGroupWanted func(string) bool, timedGroups []string,
) history.FlowsBySource {
	fork := r.session.Fork()
	defer fork.Close()
	fork.Request.Flows, fork.Request.UnselectedFlows, fork.Request.GroupFilter = s.EnabledFlows(), nil, isGroupWanted
	if len(timedGroups) > 0 {
		fork.Request.TimedGroups = func(string) []string { return timedGroups }
	}
	for _, alias := range []string{s.From.Alias, s.To.Alias} {
		if !r.IsConnectedTo(s, alias) {
			fork.MarkClusterLost(alias)
		}
	}

	flows := history.FlowsBySource{}
	if snap, err := fork.TakeSnapshot(ctx); err == nil { // it fails only if ctx has ended, which the caller reports
		for _, f := range flow.NewModel(snap).Flows {
			flows[f.Source] = f
		}
	}
	return flows
}

// flowsBetween returns the flows of the input between the two clusters of a direction, beginning with the one along it.
func (r *Reader) flowsBetween(direction mm2.FlowID) (flows []snapshot.Flow) {
	for _, id := range []mm2.FlowID{direction, direction.Reversed()} {
		if f, ok := r.session.FindFlow(id); ok {
			flows = append(flows, f)
		}
	}
	return flows
}
