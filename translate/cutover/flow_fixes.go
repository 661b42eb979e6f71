package cutover

import (
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// taskFix returns the change that a task makes to a flow. It is zero for a task that changes none.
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
			return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, repair.DisableFlowStep())}
		}
		return stopFix(f)
	}
	return finding.Fix{}
}

// deferSecondGroupsExcludeEdit keeps one fix for groups.exclude of a flow that some groups have come along, and to
// whose source others have returned. Each fix sets the whole value, so the second would revert the first.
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

func renderFix(f *flow.Flow, fix repair.Fix) finding.Fix {
	return repair.RenderFixes(f, nil, []repair.Fix{fix})[0]
}

// stopFix stops the connectors of a flow. In dedicated mode, that ends the process.
func stopFix(f *flow.Flow) finding.Fix {
	connectors := []string{flow.SourceConnectorClass}
	if history.MayHaveCheckpointConnector(f) {
		connectors = flow.SourceAndCheckpointConnectors
	}
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, repair.StopStep(connectors))}
}

// resumeFix resumes the connectors that are paused or stopped. If there is none, it is the process that was stopped.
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
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, steps...)}
}
