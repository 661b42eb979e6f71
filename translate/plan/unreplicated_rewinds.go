package plan

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// UnreplicatedRewinds sums up the groups that a failback refuses only because it would rewind them over records that
// were never replicated.
type UnreplicatedRewinds struct {
	Groups        []string
	MaxDuplicates int64
	IsAll         bool // no other group is refused for a rewind
}

func (p *Plan) UnreplicatedRewinds() UnreplicatedRewinds {
	found := UnreplicatedRewinds{IsAll: true}
	isRewound := func(r Row) bool { return r.RefusalCode == codes.PlanWouldRewind }
	for i := range p.Groups {
		if g := &p.Groups[i]; g.IsRefusedForUnreplicatedRewind() {
			found.Groups, found.MaxDuplicates = append(found.Groups, g.Group), found.MaxDuplicates+g.UnreplicatedRewind
		} else if slices.ContainsFunc(g.Rows, isRewound) {
			found.IsAll = false
		}
	}
	return found
}

func (g *Group) IsRefusedForUnreplicatedRewind() bool {
	return g.RefusalCode == codes.PlanWouldRewind && g.UnreplicatedRewind > 0
}
