package plan

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// OptionalGroups reports whether the operator can do without a group on the target of a direction. Such a group gets its
// offsets under the same guards as any other, but a run does not fail if it gets none. The nil value has no group.
type OptionalGroups func(direction mm2.FlowID, group string) bool

func (o OptionalGroups) Has(direction mm2.FlowID, group string) bool {
	return o != nil && o(direction, group)
}

// GroupsWithOmitted returns Groups and OmittedGroups, which together have all source offsets that the plan knows.
func (p *Plan) GroupsWithOmitted() []Group {
	if len(p.OmittedGroups) == 0 {
		return p.Groups
	}
	return slices.Concat(p.Groups, p.OmittedGroups)
}

// HasGroup reports whether a source group is among Groups.
func (p *Plan) HasGroup(id string) bool {
	_, isFound := slices.BinarySearchFunc(p.Groups, id, func(g Group, id string) int { return strings.Compare(g.Group, id) })
	return isFound
}
