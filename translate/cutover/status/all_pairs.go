package status

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// readAllPairs lists the groups of each flow along which they could move.
func readAllPairs(ctx context.Context, q request.Request, model *flow.Model, waves []*history.Wave) (*pairStatus, error) {
	flows := nameset.Filter(model.Flows, leadsToStandby)
	if len(flows) == 0 {
		flows = model.Flows
	}
	flows = nameset.Filter(flows, func(f *flow.Flow) bool { // either direction shows the whole pair
		return f.Source < f.Target || !slices.Contains(flows, f.ReverseFlow())
	})
	statuses, errs := make([]*pairStatus, len(flows)), make([]error, len(flows))
	var reads task.Group // each waits for the groups' next commits
	for i, f := range flows {
		own := q
		own.Session, own.Planning.Flow = q.Session.Fork(), f.Name()
		reads.Go(func() {
			defer own.Session.Close()
			statuses[i], errs[i] = readPair(ctx, own, waves)
		})
	}
	reads.Wait()
	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	all := statuses[0]
	for _, s := range statuses[1:] {
		all.Groups, all.Tasks = append(all.Groups, s.Groups...), append(all.Tasks, s.Tasks...)
		all.ReadErrors, all.Notes = sorted.Set(append(all.ReadErrors, s.ReadErrors...)), sorted.Set(append(all.Notes, s.Notes...))
		all.unread = sorted.Set(append(all.unread, s.unread...))
	}
	all.Groups = withoutRepeatedGroups(all.Groups)
	return all, nil
}

// withoutRepeatedGroups keeps one entry for each cluster on which a group runs. It drops those for the later hops of a chain,
// where the group may have no more than the offsets that MirrorMaker 2 has synced.
func withoutRepeatedGroups(groups []history.GroupStatus) []history.GroupStatus {
	type place struct{ group, cluster string }
	isStandby, isListed := map[place]bool{}, map[place]bool{}
	for _, g := range groups {
		if id := mm2.ParseFlowID(g.Flow); g.Cluster == id.Source {
			isStandby[place{g.Group, id.Target}] = true
		}
	}
	hasHome := map[string]bool{} // in a ring, every cluster is a standby
	for _, g := range groups {
		hasHome[g.Group] = hasHome[g.Group] || !isStandby[place{g.Group, g.Cluster}]
	}
	return slices.DeleteFunc(groups, func(g history.GroupStatus) bool {
		at := place{g.Group, g.Cluster}
		isRepeated := isListed[at] || isStandby[at] && hasHome[g.Group]
		isListed[at] = true
		return isRepeated && !g.NeedsAttention()
	})
}

func leadsToStandby(f *flow.Flow) bool { return standing.Of(f).Role == standing.ToStandby }
