package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// MirrorMaker 2 writes no checkpoints for share groups (KIP-932) and streams groups (KIP-1071). Unless a plan sets their
// offsets, they have none on the target, so only the operator can leave them out.

func isUnseenByMM2(kind kafka.GroupType) bool {
	return kind == kafka.TypeShare || kind == kafka.TypeStreams
}

// applyWrittenGroupFilter is applyGroupFilter without the default of groups.exclude, which the operator has not chosen.
func (p *drafter) applyWrittenGroupFilter(group string) exclusionKind {
	if kind := p.applyGroupFilter(group); kind != groupFilteredByDefault {
		return kind
	}
	return notExcluded
}

// isExcusedOnOldBrokers reports whether the target cannot set a group of this type, and an ignore entry accepts that.
// A group that --group names is refused all the same.
func (p *drafter) isExcusedOnOldBrokers(g *groupDraft) bool {
	isTooOld := func(found problem) bool {
		_, matches := found.(oldBrokers)
		return matches
	}
	id := g.group.Group
	return slices.ContainsFunc(g.problems, isTooOld) && !slices.Contains(p.sel.Groups, id) &&
		p.sel.Ignored.Covers(p.direction(), plan.Shortfall{Code: codes.GroupTypeNotTranslated, Group: id})
}
