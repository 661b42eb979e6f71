package situation

import (
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// RunsOnBothByDesign reports whether a group is known to be meant to run on both clusters at once.
func (p *Pair) RunsOnBothByDesign(group string) bool {
	for _, f := range p.Flows {
		if p.ShowsHomes && standing.GroupOf(f, group).RunsOnBothByDesign {
			return true
		}
	}
	return false
}

// IsAway reports whether a group runs on another cluster than its home, as in a drill.
func (p *Pair) IsAway(group string) bool {
	for _, f := range p.Flows {
		if p.ShowsHomes && standing.GroupOf(f, group).IsAway() {
			return true
		}
	}
	return false
}

// HomeOf returns the alias of a group's home, or "" if no single cluster is known to be that. An assigned home comes
// first. The observed one is used only on a two-way pair, and not if it may be the trace of a finished drill.
func (p *Pair) HomeOf(group string) string {
	var aliases []string
	for _, f := range p.Flows {
		r := standing.GroupOf(f, group)
		home := r.Assigned.Home
		mayHaveEndedDrill := r.MayBeDrill && r.Runs == standing.HomeUnknown
		if home == standing.HomeUnknown && p.IsTwoWay && !mayHaveEndedDrill {
			home = r.Home
		}
		aliases = append(aliases, home.Alias(f))
	}
	aliases = sorted.Set(aliases)
	if len(aliases) != 1 { // the flows differ if one cannot read the group
		return ""
	}
	return aliases[0]
}
