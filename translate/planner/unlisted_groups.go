package planner

import (
	"slices"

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
	needsList := func(pattern string) bool { return !flow.IsLiteralPattern(pattern) }
	areAllNamed := len(p.sel.Groups) > 0 && !slices.ContainsFunc(p.sel.Groups, needsList)
	if p.from.ListGroupsError() != nil && !areAllNamed {
		p.draft.reportAs(finding.Error, unlistedGroups{p.unlistedGroupsWithCheckpoints()})
	}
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
