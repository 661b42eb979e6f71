package planner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// reportUnlistedGroups reports that groups may be missing because a broker failed ListGroups, unless all groups were requested by name.
func (p *drafter) reportUnlistedGroups() {
	listErr := p.from.ListGroupsError()
	byName := len(p.sel.Groups) > 0 && !slices.ContainsFunc(p.sel.Groups, func(g string) bool { return !flow.IsLiteralPattern(g) })
	if listErr == nil || byName {
		return
	}
	because := fmt.Sprintf("not all groups on %s are in this plan: a broker did not list the groups it coordinates (%s)", p.from.Alias, listErr)
	if some := p.unlistedGroupsWithCheckpoints(); len(some) > 0 {
		because += fmt.Sprintf("; MirrorMaker 2 has checkpoints for %s, which were not listed", strings.Join(some[:min(5, len(some))], ", "))
		if len(some) > 5 {
			because += fmt.Sprintf(" (and for %d more)", len(some)-5)
		}
	}
	f := p.draft.finding(&plan.Refusal{
		Code:   codes.ClusterUnreachable,
		Slug:   slugs.GroupsNotListed,
		Reason: because,
		Fix:    "plan again when that broker is reachable, or specify the groups: --group NAME looks up each one directly",
	})
	f.Severity = finding.Error
	p.draft.findings = append(p.draft.findings, f)
}

func (p *drafter) unlistedGroupsWithCheckpoints() []string {
	if p.groupSyncFlow == nil || p.sel.Reverse {
		return nil
	}
	var out []string
	for _, c := range p.groupSyncFlow.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest {
		if p.from.Group(c.Group) == nil && (len(p.sel.Groups) == 0 || p.isGroupNamed(c.Group)) {
			out = append(out, c.Group)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
