package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// StaleState stops no real failover: once the source is lost, the file cannot be renewed. p may be nil.
func StaleState(p *plan.Plan) []cutover.Obstacle {
	stale := ofplan.FindCaveat(p, plan.CaveatStaleState)
	if stale == nil {
		return nil
	}
	groups := lists.Map(stale.Subjects, func(s plan.CaveatSubject) string { return s.Group })
	return []cutover.Obstacle{{
		ID:     cutover.StaleState,
		Title:  "The state file is from before the last move",
		Groups: sorted.Set(groups),
		Cause:  fmt.Sprintf("it was not brought up to date after these groups moved to %q", p.From.Alias),
		Impact: "A failover would use lower bounds, so all that they have consumed since may come again.",
		Fix: advice.TextFix("Start mm2doctor watch or follow again, or save the file with mm2doctor translate --state-out. "+
			"If %q is really lost, make the real failover, which only warns.", p.From.Alias),
		IsAcceptable: true,
	}}
}
