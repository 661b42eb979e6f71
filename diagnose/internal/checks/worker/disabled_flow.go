package worker

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
)

var disabledFlow = check.Check{
	Code: codes.ConfigNotInForce,
}.OnFlow(findTasksOfDisabledFlow)

// findTasksOfDisabledFlow reports an opposite flow that mm2.properties disables, and that runs or will run all the same.
func findTasksOfDisabledFlow(f *flow.Flow) check.Problem {
	if activity.TasksOfDisabledFlow(f) == activity.NoDisabledTasks {
		return nil
	}
	return tasksOfDisabledFlow{f}
}

// tasksOfDisabledFlow holds the enabled flow, in the opposite direction.
type tasksOfDisabledFlow struct{ flow *flow.Flow }

func (p tasksOfDisabledFlow) Finding() *finding.Finding {
	f, disabled := p.flow, loops.OppositeName(p.flow)
	title := "The disabled flow " + disabled + " still has tasks that run at each start"
	if activity.TasksOfDisabledFlow(f) == activity.DisabledTasksRun {
		title = "The disabled flow " + disabled + " still has running tasks"
	}
	return &finding.Finding{
		Slug:  slugs.DisabledFlowHasTasks,
		Title: title,
		Cause: fmt.Sprintf("%s is disabled in %s, but its tasks are still stored on %s, and its worker still starts to emit heartbeats",
			disabled, repair.PropertiesFilePath(f), f.Source),
		Consequence: fmt.Sprintf("While those tasks run, they may append old records of %s to the topics on %s, and commit "+
			"group offsets there.", f.Target, f.Source),
	}
}

func (p tasksOfDisabledFlow) Fixes(check.MergedFinding) []repair.Fix {
	return repair.SwitchOffDisabledFlowFixes(p.flow)
}
