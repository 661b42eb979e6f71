package advice

import (
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Tasks converts the history's tasks, which hold only data, into Tasks with the command lines and the
// changes to MirrorMaker 2 that carry them out.
func Tasks(s *situation.Situation, remaining []history.Task, flows history.FlowsBySource) (tasks []cutover.Task) {
	for _, t := range remaining {
		task := cutover.Task{
			Kind:                  t.Kind,
			From:                  t.From,
			To:                    t.To,
			Wave:                  t.Wave,
			Groups:                t.Groups,
			Topics:                t.Topics,
			Command:               TaskCommand(s, t),
			BackCommand:           moveCommand(s, t.Back),
			Fix:                   taskFix(t, flows[t.From]),
			OldTaskSeconds:        t.OldTaskSeconds,
			ReplicatesLostRecords: t.ReplicatesLostRecords,
			MovesProducers:        t.Kind == history.TaskSwitchOff && t.Forward != nil,
		}
		if f := flows[t.From]; f != nil {
			task.RenamesTopics = f.EffectiveReplicationPolicy().Kind == mm2.PolicyDefault
		}
		if t.LeftBehind != nil {
			task.Replay = replayOf(s, t, flows)
		}
		if t.Failure != nil {
			task.Failure = t.Failure.ConnectorClass + ": " + t.Failure.Message
		}
		tasks = append(tasks, task)
	}
	deferSecondGroupsExcludeEdit(tasks)
	return tasks
}

// deferSecondGroupsExcludeEdit keeps only the most urgent edit of each flow's groups.exclude, and replaces the fixes of
// the others by advice to make that edit first. Each fix sets the whole value, so the second would revert the first. A
// flow needs two edits if some groups have moved to its target, and others have returned to its source.
func deferSecondGroupsExcludeEdit(tasks []cutover.Task) {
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

// ThirdClusterTasks returns what all recorded moves leave to do for third clusters. describedFlow returns a flow
// as the input describes it.
func ThirdClusterTasks(
	s *situation.Situation, moves []history.CurrentMove, d history.Deployment, describedFlow func(mm2.FlowID) *flow.Flow,
) []cutover.Task {
	tasks := Tasks(s, history.ThirdClusterTasks(moves, d), nil)
	for i, t := range tasks {
		if t.Kind == history.TaskUnlistCluster {
			f := describedFlow(mm2.FlowID{Source: t.From, Target: t.To})
			step := repair.UnlistClusterStep(repair.PropertiesFilePath(f), d.Listed, t.From)
			tasks[i].Fix = finding.Fix{Mode: mm2.ModeDedicated, Steps: repair.RenderStepsOfMove(f, step)}
		}
	}
	return tasks
}
