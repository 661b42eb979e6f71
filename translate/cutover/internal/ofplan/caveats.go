package ofplan

import "github.com/mm2doctor/mm2doctor/translate/plan"

// FindCaveat returns the plan's first caveat of a kind, or nil. p may be nil.
func FindCaveat(p *plan.Plan, kind plan.CaveatKind) *plan.Caveat {
	if p == nil {
		return nil
	}
	for i := range p.Caveats {
		if c := &p.Caveats[i]; c.Kind == kind {
			return c
		}
	}
	return nil
}

// TopicsOfCaveat returns, by group, the topics that the plan's caveats of a kind name.
func TopicsOfCaveat(p *plan.Plan, kind plan.CaveatKind) map[string][]string {
	topics := map[string][]string{}
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			if c.Kind == kind {
				topics[s.Group] = append(topics[s.Group], s.Topic)
			}
		}
	}
	return topics
}
