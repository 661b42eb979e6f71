package cutover

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// upstreamGroupObstacles returns an obstacle if groups still run on a third cluster, and have no more on the source than the offsets
// that MirrorMaker 2 syncs. That is so for new->dr before a migration from old to new. f is the move's flow in
// a model with those into its source, or nil if there are none.
func (r *route) upstreamGroupObstacles(groups []string, f *flow.Flow) []Obstacle {
	if f == nil {
		return nil
	}
	var ids, feeders []string
	for _, id := range r.unmovedGroups(groups) {
		for _, feeder := range residence.ElsewhereOf(f, id).Feeders {
			ids, feeders = append(ids, id), append(feeders, feeder.Name())
		}
	}
	if len(ids) == 0 {
		return nil
	}

	ids, feeders = sorted.Set(ids), sorted.Set(feeders)
	o := Obstacle{
		ID:     NotOnSource,
		Title:  fmt.Sprintf("The groups do not run on %q yet", f.Source),
		Groups: ids,
		Cause: fmt.Sprintf("no wave has moved them to %q, and they have not consumed there. Their offsets there come from %s",
			f.Source, flow.JoinTruncated(feeders, 3)),
		Fix:          textFix("Move them to %q first. %s is set up already, and can be checked after that move.", f.Source, f.Name()),
		Alternative:  fmt.Sprintf("if they were moved to %q without cutover, add --accept %s", f.Source, NotOnSource),
		IsAcceptable: true,
	}
	if len(ids) < len(groups) {
		o.Fix = textFix("Leave them out with --exclude-group, or move them to %q first.", f.Source)
	}
	if len(feeders) == 1 {
		o.Fix.Steps = []finding.FixStep{{Text: "check that move", Command: r.CheckCommand(mm2.ParseFlowID(feeders[0]))}}
	}
	return []Obstacle{o}
}

// readFlowWithFeeders reads the flow of a planned move with some sorted groups, in a model that also has the flows from third
// clusters into its source. It returns nil if there are none of these.
func (r *route) readFlowWithFeeders(ctx context.Context, groups []string) *flow.Flow {
	own, isDescribed := r.Session.FindFlow(r.direction())
	feeders := filter(r.Session.EnabledFlows(), func(f snapshot.Flow) bool {
		return f.Target == r.fromInfo.Alias && f.Source != r.toInfo.Alias
	})
	if r.isSourceLost() || r.Drill != NoDrill || !isDescribed || r.forwardFlow() == nil || len(feeders) == 0 || len(groups) == 0 {
		return nil
	}
	s := r.Session.Fork()
	defer s.Close()
	s.Request.Flows, s.Request.UnselectedFlows = []snapshot.Flow{own}, feeders
	s.Request.GroupFilter = func(id string) bool { return sorted.Contains(groups, id) }
	snap, err := s.TakeSnapshot(ctx)
	if err != nil { // ctx has ended, which the next read reports
		return nil
	}
	return flow.NewModel(snap).Flows[0]
}

// unmovedGroups returns, sorted, those of the groups that no move between any clusters has brought to the source.
func (r *route) unmovedGroups(groups []string) []string {
	return sorted.Set(filter(groups, func(id string) bool {
		return !r.history.HasMoved(id) && len(r.third().parts.On(r.fromInfo.Alias, id)) == 0
	}))
}
