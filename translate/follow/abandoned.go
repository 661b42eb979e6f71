package follow

import (
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// isAbandoned reports whether a group without members has a commit that the source's retention has passed. No consumer
// would resume there, on the source either, so its translation need not be exact. It must still skip nothing.
func (g *group) isAbandoned(r *plan.Row, a *planner.TranslationResult) bool {
	isBelowLogStart := a.Source != nil && r.SourceCommit.Offset < a.Source.Start
	isPassed := r.CurrentCommit != nil && r.CurrentCommit.Offset > *r.TranslatedOffset()
	return isBelowLogStart && !g.onSource.hasMembers && r.Obstacle == nil && !isPassed
}
