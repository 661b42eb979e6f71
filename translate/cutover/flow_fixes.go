package cutover

import (
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// taskFix returns the instructions for a task (something left to do after a move) that changes the flow f. For any
// other task, it returns the zero Fix.
func taskFix(t history.Task, f *flow.Flow) finding.Fix {
	switch t.Kind {
	case history.TaskExcludeGroups, history.TaskExcludeBeforeResume:
		return renderFix(f, repair.ExcludeGroupsFix(f, t.Groups, "Add these groups to groups.exclude"))
	case history.TaskIncludeGroups:
		return renderFix(f, repair.UndoGroupExclusionFix(f, t.Groups, "Remove these groups from groups.exclude"))
	case history.TaskResumeFlow:
		return resumeFix(f)
	case history.TaskStopFlow:
		fix := stopFix(f)
		if !f.RunsOnConnect() {
			fix.Text = "If you have stopped MirrorMaker 2 already, nothing is left to do. This reminder ends " +
				"once its heartbeats have been missing for a few minutes."
		}
		return fix
	case history.TaskRemoveReturnFlow:
		if !f.RunsOnConnect() { // the process runs the other flow too
			return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderStepsOfMove(f, repair.DisableFlowStep())}
		}
		fix := stopFix(f)
		fix.Reminders = repair.LeftoverReminders(f)
		return fix
	}
	return finding.Fix{}
}

// deferSecondGroupsExcludeEdit keeps only the most urgent edit of each flow's groups.exclude, and replaces the fixes of
// the others by advice to make that edit first. Each fix sets the whole value, so the second would revert the first. A
// flow needs two edits if some groups have moved to its target, and others have returned to its source.
func deferSecondGroupsExcludeEdit(tasks []Task) {
	isEdited := map[string]bool{} // by the flow's source
	byUrgency := []history.TaskKind{history.TaskExcludeGroups, history.TaskIncludeGroups, history.TaskExcludeBeforeResume}
	for _, kind := range byUrgency {
		for i, t := range tasks {
			if t.Kind != kind || len(t.Fix.Steps) == 0 {
				continue
			}
			if isEdited[t.From] {
				const advice = "Make the other change of groups.exclude first. Then cutover status shows this one."
				tasks[i].Fix = finding.Fix{Mode: t.Fix.Mode, Text: advice}
			}
			isEdited[t.From] = true
		}
	}
}

// AwaitRestartAdvice is for a change that mm2.properties has, and the running tasks lack. A process that is starting
// cannot be told from one that was never restarted, because it first runs with its old settings.
const AwaitRestartAdvice = "The file has the settings, but MirrorMaker 2 does not run with them yet. If you have just " +
	"started it, wait: that can take a few minutes. Otherwise start or restart it."

func renderFix(f *flow.Flow, fix repair.Fix) finding.Fix {
	rendered := repair.RenderFixOfMove(f, fix)
	if edits, isOneRestart := repair.EditsBeforeRestart(rendered); isOneRestart && len(edits) == 0 {
		rendered.Text = AwaitRestartAdvice
		rendered.Steps[0].Text += ", unless it is starting"
	}
	return rendered
}

// stopFix returns the instructions for stopping a flow's connectors. In dedicated mode, they end the process.
func stopFix(f *flow.Flow) finding.Fix {
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderStepsOfMove(f, repair.StopTasksStep(connectorsOf(f)))}
}

// connectorsOf returns the classes of the connectors with which a flow may write to its target.
func connectorsOf(f *flow.Flow) []string {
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

// oldCheckpointTaskWarning returns a sentence to append to the advice to stop a flow before offsets are lowered. It is empty in
// dedicated mode, where the task ends with its process.
func oldCheckpointTaskWarning(f *flow.Flow) string {
	if !f.RunsOnConnect() {
		return ""
	}
	return " Its checkpoint task may still raise the offsets of stopped groups for " +
		finding.FormatAge(f.StoppedCheckpointTaskLifetimeMs()) + " after the stop."
}
