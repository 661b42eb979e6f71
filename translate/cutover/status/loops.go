package status

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// addLoops checks for replication loops, and adds a task for the operator to status.Tasks for each. A loop that can be
// neither proved nor ruled out is added to status.ReadErrors, which makes the status unknown.
func addLoops(ctx context.Context, in *read.Reader, s *situation.Situation, status *cutover.Status) {
	report, err := in.Loops(ctx, s)
	if err != nil {
		status.ReadErrors = append(status.ReadErrors, "a loop cannot be ruled out: "+err.Error())
		return
	}

	own := s.ForwardFlow()
	dependsOnTransforms := own != nil && loops.KeepsNamesBothWays(own) && loops.HasTransforms(own)
	if dependsOnTransforms && in.MayLoop(s) {
		status.Notes = append(status.Notes, "A loop was not checked: topics keep their names, "+
			"and the effect of the transforms is unknown.")
	}

	for _, f := range report.Findings {
		fix := obstacle.OfFinding(&f, obstacle.ModeOf(report)).Fix
		switch f.Severity {
		case finding.Error:
			loop := s.KnownLoop()
			t := cutover.Task{
				Kind:   history.TaskEndLoop,
				From:   s.From.Alias,
				To:     s.To.Alias,
				Topics: loop.Topics,
				Fix:    fix,
			}
			if loop.Exists() && loop.Halted != nil {
				t.Kind = history.TaskPreventLoop
				t.From = loop.Halted.Source
				t.To = loop.Halted.Target
			}
			status.Tasks = append(status.Tasks, t)
		case finding.Warning:
			status.ReadErrors = append(status.ReadErrors, "a loop cannot be ruled out: "+f.Cause+". "+fix.Text)
		}
	}
}
