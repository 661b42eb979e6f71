package cutover

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// checkRehearsal returns what a dry run or a drill must find while there is time to mend it. p may be nil.
func (r *route) checkRehearsal(p *plan.Plan) []Obstacle {
	if !r.IsRehearsal && r.Drill == NoDrill {
		return nil
	}
	return append(unwritableHistoryObstacle(r.Store.Dir, r.Store.CheckWritable()), staleStateObstacle(p)...)
}

// unwritableHistoryObstacle finds for a dry run, which saves no wave, what would end the real run at its first step.
// err is the result of a trial to write into dir.
func unwritableHistoryObstacle(dir string, err error) []Obstacle {
	if err == nil {
		return nil
	}
	return []Obstacle{{
		ID:     UnwritableHistory,
		Title:  "The move could not be recorded",
		Cause:  err.Error(),
		Impact: "The real run would stop before it sets an offset.",
		Fix:    textFix("Make %q writable. Or choose another directory with --dir, and copy any earlier waves there.", dir),
	}}
}

// staleStateObstacle stops no real failover: once the source is lost, the file cannot be renewed. p may be nil.
func staleStateObstacle(p *plan.Plan) []Obstacle {
	stale := findCaveat(p, plan.CaveatStaleState)
	if stale == nil {
		return nil
	}
	groups := lists.Map(stale.Subjects, func(s plan.CaveatSubject) string { return s.Group })
	return []Obstacle{{
		ID:     StaleState,
		Title:  "The state file is from before the last move",
		Groups: sorted.Set(groups),
		Cause:  fmt.Sprintf("it was not brought up to date after these groups moved to %q", p.From.Alias),
		Impact: "A failover would use lower bounds, so all that they have consumed since may come again.",
		Fix: textFix("Start mm2doctor watch or follow again, or save the file with mm2doctor translate --state-out. "+
			"If %q is really lost, make the real failover, which only warns.", p.From.Alias),
		IsAcceptable: true,
	}}
}

// IsOfRehearsalOnly reports whether a real run would not raise the obstacle.
func (o Obstacle) IsOfRehearsalOnly() bool { return o.ID == StaleState || o.ID == NeedsConfiguration }
