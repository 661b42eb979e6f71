package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// amendment is what the rows of the groups show about a problem, beyond what its check could see.
type amendment struct {
	of            *candidate
	severity      finding.Severity // the least that the problem has
	explainsStall bool
	clues         []explanation
}

// amended returns the problems with the amendments, and with further candidates after their own. p stays as it is.
func (p *Problems) amended(amendments []amendment, further ...*candidate) *Problems {
	out := *p
	if len(amendments) > 0 {
		copies := copyCandidates(p.candidates)
		for _, a := range amendments {
			if c := copies[a.of]; c != nil {
				c.finding = new(*c.finding)
				c.finding.Severity = max(c.finding.Severity, a.severity)
				c.explainsStall, c.explanations = c.explainsStall || a.explainsStall, slices.Concat(c.explanations, a.clues)
			}
		}
		out.candidates = lists.Map(p.candidates, func(c *candidate) *candidate { return copies[c] })
	}
	out.candidates = append(slices.Clip(out.candidates), further...)
	return &out
}

// copyCandidates returns a copy of each candidate, whose cause and effects are copies too. They share their findings.
func copyCandidates(candidates []*candidate) map[*candidate]*candidate {
	copies := make(map[*candidate]*candidate, len(candidates))
	for _, c := range candidates {
		copies[c] = new(*c)
	}
	copyOf := func(c *candidate) *candidate { return cmp.Or(copies[c], c) }
	for _, c := range copies {
		c.cause, c.effects = copyOf(c.cause), lists.Map(c.effects, copyOf)
	}
	return copies
}
