package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// unlistedGroups is the problem that a broker has failed ListGroups, so that the plan may lack its groups.
type unlistedGroups struct {
	checkpointed []string // groups that were not listed, although MirrorMaker 2 knows them
}

// reportUnlistedGroups reports an error if a source broker failed to list its groups. The failure does not matter if
// all groups were requested by name, since each was then looked up directly.
func (p *drafter) reportUnlistedGroups() {
	if p.from.ListGroupsError() != nil && flow.NeedsGroupList(p.sel.Groups) {
		p.draft.reportAs(finding.Error, unlistedGroups{p.unlistedGroupsWithCheckpoints()})
	}
	if p.mayLackHiddenGroups() {
		p.draft.addCaveat(p.hiddenGroupsCaveat())
	}
}

// mayLackHiddenGroups reports whether ACLs may keep groups out of the plan unnoticed. A move names its groups, but has
// taken them from the list.
func (p *drafter) mayLackHiddenGroups() bool {
	dependsOnList := flow.NeedsGroupList(p.sel.Groups) || p.sel.Move != nil
	return dependsOnList && !p.sel.SourceLost && p.from.SilentGroupOmission() != nil
}

// unlistedGroupsWithCheckpoints returns the sorted ids of the selected groups that have checkpoints, but are missing
// from the source's list of groups. It returns nil in a failback.
func (p *drafter) unlistedGroupsWithCheckpoints() []string {
	if p.groupSyncFlow == nil || p.sel.Reverse {
		return nil
	}
	var ids []string
	for _, c := range p.groupSyncFlow.CheckpointSummary.OrZero().Newest {
		if p.from.Group(c.Group) == nil && p.isGroupSelected(c.Group) {
			ids = append(ids, c.Group)
		}
	}
	return sorted.Set(ids)
}
