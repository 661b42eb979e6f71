package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// maxListedNeeds limits the needs of one step in a report, of which each topic has several.
const maxListedNeeds = 20

// describeWalk lists the steps of a flow. The codes of a stage's problems go to its first step without a trace.
func describeWalk(f *flow.Flow, findings []finding.Finding) finding.Walk {
	out := finding.Walk{Flow: f.Name()}
	isListed := map[finding.Code]bool{}
	for _, v := range walk.Of(f) {
		step := finding.WalkStep{Action: v.Action, Trace: v.Trace, HasTrace: v.HasTrace}
		needs := slices.Concat(v.Results.In(walk.Unmet), v.Results.In(walk.Untested), v.Results.In(walk.Met))
		for _, r := range needs[:min(len(needs), maxListedNeeds)] {
			step.Needs = append(step.Needs, finding.WalkNeed{Text: r.String(), State: string(r.State)})
		}
		step.UnlistedNeeds = len(needs) - len(step.Needs)
		stage := causes.StageOfStep(v.ID)
		for i := range findings {
			fd := &findings[i]
			isOfStep := fd.Flow == f.Name() && fd.Stage == stage && v.HasTrace == tristate.No
			if isOfStep && fd.Severity > finding.Info && !isListed[fd.Code] {
				step.Codes, isListed[fd.Code] = append(step.Codes, fd.CodeText), true
			}
		}
		out.Steps = append(out.Steps, step)
	}
	return out
}
