package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// pendingOneOffGroups returns, for each flow that has any, the groups that wait for their first offset and may never need one.
// Every new job waits so after its first run, so a group is offered only if its name is generated, or its wait may never end.
func pendingOneOffGroups(model *flow.Model, groups []finding.GroupOutcome) (all []finding.PendingOneOffGroups) {
	for _, f := range model.Flows {
		mayWaitInVain := func(id string) bool { return slices.ContainsFunc(f.SourceRowsOf(id), mayMissFirstCheckpoint) }
		var ids []string
		for i := range groups {
			g := &groups[i]
			isPending := g.Flow == f.Name() && g.Outcome == finding.OutcomePending && g.AwaitsOffset
			if isPending && standing.GroupOf(f, g.Group).MayBeOneOff && (repair.HasGeneratedName(g.Group) || mayWaitInVain(g.Group)) {
				ids = append(ids, g.Group)
			}
		}
		if line := repair.IgnoreOneOffGroupsLine(f, ids); line != "" {
			all = append(all, finding.PendingOneOffGroups{Groups: ids, IgnoreLine: line, MayWaitInVain: slices.ContainsFunc(ids, mayWaitInVain)})
		}
	}
	return all
}

func mayMissFirstCheckpoint(row flow.GroupPartition) bool {
	return standing.ChainOf(row).Checkpoint.MayMissFirst
}
