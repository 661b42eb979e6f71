package status

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// addWayBack sets status.WayBack if there is one, and marks the tasks that its steps carry out.
func addWayBack(
	ctx context.Context, in *read.Reader, s *situation.Situation,
	status *cutover.Status, state history.PairState, remaining []history.Task,
) {
	way := s.History.WayBack(state, remaining, in.LocalFiles(s))
	if way == nil {
		return
	}

	status.WayBack = &cutover.WayBack{Home: way.Home, Standby: way.Standby, FailedOver: way.FailedOver, LeftBehind: way.LeftBehind}
	for _, step := range way.Steps {
		out := stepWithInstructions(ctx, in, s, step, state)
		if step.Kind == history.StepMoveBack && step.State == history.StepToDo {
			out.CompactedTopics = readLateAfterFailback(way.LeftBehind, state.Flows)
		}
		if step.Kind == history.StepSaveLost && way.LeftBehind != nil {
			out.ExportFaults = way.LeftBehind.ExportFaults
		}
		status.WayBack.Steps = append(status.WayBack.Steps, out)
		for i, t := range status.Tasks {
			isSame := func(own history.Task) bool { return own.Kind == t.Kind && own.From == t.From }
			if slices.ContainsFunc(step.Tasks, isSame) {
				status.Tasks[i].Step = step.Kind
			}
		}
	}
}

// stepWithInstructions adds the command line or the change to MirrorMaker 2 to a step that is not done.
func stepWithInstructions(
	ctx context.Context, in *read.Reader, s *situation.Situation, step history.Step, state history.PairState,
) cutover.Step {
	out, home := cutover.Step{Kind: step.Kind, State: step.State}, s.History.Home
	forward := state.Flows[home.Source]
	isReturnFlowDue := step.Kind == history.StepReplicateBack && step.State == history.StepToDo
	// Connector files show only what they define, so they would never show the connector that the step creates.
	isReturnFlowHidden := isReturnFlowDue && state.Flows[home.Target] == nil && isReadFromConnectorFiles(forward)
	if isReturnFlowDue || step.Kind == history.StepSaveLost && step.State == history.StepToDo {
		out.MayWorkerBeDown = mayResumeWithWorker(forward)
	}
	switch {
	case isReturnFlowHidden && activity.HasTraceOfOppositeFlow(forward):
		out.IsFlowMissingFromInput, out.Command = true, statusCommandWithWorker(s, forward)
		out.LostRecords, out.CompactedTopics = fateOfLostRecords(step, forward)
	case step.Kind == history.StepSaveLost:
		out.File = step.ExportFile
		export := history.Task{Kind: history.TaskExportLost, From: home.Source, To: home.Target, ExportFile: step.ExportFile}
		out.Command = advice.TaskCommand(s, export)
	case step.Kind == history.StepMoveBack && len(step.Tasks) > 0:
		out.Command = advice.TaskCommand(s, step.Tasks[0])
	case step.Kind == history.StepKeepState:
		out.File, out.Service = in.KeptStateFile(s)
		if out.Service == "" {
			out.Command = s.WatchCommand("--state-out", cmp.Or(out.File, s.History.LastStateFile(), "state.json"))
		}
	case step.Arrival != nil:
		if step.State == history.StepToDo {
			out.Fix = turnaroundFix(ctx, in, s, step, state)
			out.LostRecords, out.CompactedTopics = fateOfLostRecords(step, forward)
		}
		if isReturnFlowHidden {
			out.NextCommand = statusCommandWithWorker(s, forward)
		}
		out.Fix.NextCommand = cmp.Or(out.NextCommand, s.StatusCommand())
		if len(out.Fix.Steps) == 0 {
			out.Command = s.DiagnoseCommand("--flow", step.Arrival.To+":"+step.Arrival.From)
		}
	}
	if step.State == history.StepDone || step.State == history.StepPassed {
		out.Command = ""
	}
	return out
}

func isReadFromConnectorFiles(f *flow.Flow) bool {
	return f.Mode == mm2.ModeConnect && f.ConnectURL == ""
}

// mayResumeWithWorker reports whether a flow on Connect may be down only because its worker is. A worker keeps its connectors
// in its config topic, and starts them by itself.
func mayResumeWithWorker(f *flow.Flow) bool {
	status := activity.StatusOf(f)
	return f.RunsOnConnect() && !status.IsSwitchedOff() && status.Process != activity.LivenessRunning
}

// statusCommandWithWorker returns the command line of a status that also asks the Connect worker of a flow.
func statusCommandWithWorker(s *situation.Situation, f *flow.Flow) string {
	_, flag := repair.ConnectURLFlag(f.Dst)
	return s.StatusCommand() + " " + flag
}

// turnaroundFix returns one change to MirrorMaker 2 that carries out all tasks of a step. If there is none, the fix has
// no steps, and its text says why.
func turnaroundFix(ctx context.Context, in *read.Reader, s *situation.Situation, step history.Step, state history.PairState) finding.Fix {
	change, hasStartOffsets, err := in.Turnaround(ctx, s, step, state)
	if err != nil {
		return advice.TextFix("No change can be shown: %v.", err)
	}
	for _, t := range step.Tasks {
		switch t.Kind {
		case history.TaskExcludeGroups:
			change.ExcludedGroups = t.Groups
		case history.TaskIncludeGroups:
			change.IncludedGroups = t.Groups
		case history.TaskRemoveReturnFlow:
			change.EndsOpposite, change.OppositeConnectors = true, advice.ConnectorsOf(change.Opposite)
		}
	}

	fix := change.Fix()
	if step.Kind == history.StepReplicateBack {
		fix.Text = strings.TrimSpace(fix.Text + advice.MixedTopicsWarning(in.LeadingBack(s, step.Arrival), change.Topics.Missing))
	}
	if hasStartOffsets && len(change.Topics.Missing) > 0 {
		fix.Text = strings.TrimSpace(fix.Text + advice.EarlyWritesWarning(step.Arrival))
	}
	return fix
}

// fateOfLostRecords says what the forward flow does with the records that the failover has left behind, once a step
// has set up the return flow. It returns nothing for another step.
func fateOfLostRecords(step history.Step, forward *flow.Flow) (_ cutover.LostRecords, compacted []string) {
	if step.Kind != history.StepReplicateBack {
		return "", nil
	}
	compacted = nameset.Filter(step.Topics, func(topic string) bool { return forward.Src.IsCompacted(topic) == tristate.Yes })
	switch {
	case forward.RunsOnConnect() && activity.StatusOf(forward).IsHalted():
		return cutover.LostRecordsStay, nil
	case history.RenamesTopics(step.Arrival.Topics):
		return cutover.LostRecordsArrive, compacted
	}
	return cutover.LostRecordsExcluded, compacted
}

// readLateAfterFailback returns the compacted topics in which the groups, once they are back, read what the failover has left
// behind after newer values. That is so if those come back under another name, and the stopped flow has not delivered the old
// ones. Under the same name, the newer values follow once more. left may be nil.
func readLateAfterFailback(left *snapshot.LeftBehind, flows history.FlowsBySource) []string {
	if left == nil {
		return nil
	}
	forward := flows[left.From]
	if !activity.StatusOf(forward).IsHalted() || forward.EffectiveReplicationPolicy().Kind != mm2.PolicyDefault {
		return nil
	}
	return advice.CompactedAmong(left, flows)
}
