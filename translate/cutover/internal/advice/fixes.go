package advice

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// TextFix returns a fix that consists of advice only, and suits every deployment mode.
func TextFix(format string, args ...any) finding.Fix {
	return finding.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf(format, args...)}
}

// FixFor returns the first fix that suits the deployment mode or, if none does, the first of all.
func FixFor(fixes []finding.Fix, mode mm2.DeploymentMode) finding.Fix {
	if len(fixes) == 0 {
		return finding.Fix{}
	}
	for _, fix := range fixes {
		suitsAnyMode := fix.Mode == mm2.ModeKafka || fix.Mode == ""
		if fix.Mode == mode || suitsAnyMode {
			return fix
		}
	}
	return fixes[0]
}

// taskFix returns the instructions for a task (something left to do after a move) that changes the flow f. For any
// other task, it returns the zero Fix.
func taskFix(t history.Task, f *flow.Flow) finding.Fix {
	switch t.Kind {
	case history.TaskExcludeGroups, history.TaskExcludeBeforeResume:
		return RenderFix(f, repair.ExcludeGroupsFix(f, t.Groups, "Add these groups to groups.exclude"))
	case history.TaskIncludeGroups:
		return RenderFix(f, repair.UndoGroupExclusionFix(f, t.Groups, "Remove these groups from groups.exclude"))
	case history.TaskResumeFlow:
		return resumeFix(f)
	case history.TaskStopFlow:
		fix := StopFix(f)
		if !f.RunsOnConnect() {
			fix.Text = "If you have stopped MirrorMaker 2 already, nothing is left to do. This reminder ends " +
				"once its heartbeats have been missing for a few minutes."
		}
		return fix
	case history.TaskRemoveReturnFlow:
		if !f.RunsOnConnect() { // the process runs the other flow too
			return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderStepsOfMove(f, repair.DisableFlowStep())}
		}
		fix := StopFix(f)
		fix.Reminders = repair.LeftoverReminders(f)
		return fix
	}
	return finding.Fix{}
}

// RenderFix returns the instructions for a change to a flow. If its file has the change already, they ask only for the restart.
func RenderFix(f *flow.Flow, fix repair.Fix) finding.Fix {
	rendered := repair.RenderFixOfMove(f, fix)
	if edits, isOneRestart := repair.EditsBeforeRestart(rendered); isOneRestart && len(edits) == 0 {
		rendered.Text = cutover.AwaitRestartAdvice
		rendered.Steps[0].Text += ", unless it is starting"
	}
	return rendered
}

// StopFix returns the instructions for stopping a flow's connectors. In dedicated mode, they end the process.
func StopFix(f *flow.Flow) finding.Fix {
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderStepsOfMove(f, repair.StopTasksStep(ConnectorsOf(f)))}
}

// ConnectorsOf returns the classes of the connectors with which a flow may write to its target.
func ConnectorsOf(f *flow.Flow) []string {
	if history.MayHaveCheckpointConnector(f) {
		return flow.SourceAndCheckpointConnectors
	}
	return []string{flow.SourceConnectorClass}
}

// resumeFix returns the instructions for resuming a flow's paused or stopped connectors. If no connector is in such a
// state, the whole process is taken to be stopped, and the instructions start it.
func resumeFix(f *flow.Flow) finding.Fix {
	var steps []repair.Step
	for _, connector := range flow.SourceAndCheckpointConnectors {
		if activity.PausedOrStoppedState(f, connector) != "" {
			steps = append(steps, repair.ResumeStep(connector))
		}
	}
	if len(steps) == 0 {
		steps = append(steps, repair.StartStep(flow.SourceAndCheckpointConnectors))
	}
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderStepsOfMove(f, steps...)}
}

// OldCheckpointTaskWarning returns a sentence to append to the advice to stop a flow before offsets are lowered. It is empty in
// dedicated mode, where the task ends with its process.
func OldCheckpointTaskWarning(f *flow.Flow) string {
	if !f.RunsOnConnect() {
		return ""
	}
	return " Its checkpoint task may still raise the offsets of stopped groups for " +
		finding.FormatAge(f.StoppedCheckpointTaskLifetimeMs()) + " after the stop."
}
