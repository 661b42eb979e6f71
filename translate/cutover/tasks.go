package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Task is something that is left to do after a move, with the command lines or the change to MirrorMaker 2 that do it.
type Task struct {
	Kind history.TaskKind `json:"kind"`
	// From and To are the aliases of the cluster that the groups have left or are to leave, and of the other one. For a
	// task about a flow, they are its source and target.
	From   string   `json:"from"`
	To     string   `json:"to"`
	Wave   string   `json:"wave,omitempty"`
	Groups []string `json:"groups,omitempty"`
	Topics []string `json:"topics,omitempty"`
	// Command is the way forward, and BackCommand the way back, if mm2doctor can take it.
	Command     string      `json:"command,omitempty"`
	BackCommand string      `json:"backCommand,omitempty"`
	Fix         finding.Fix `json:"fix,omitzero"` // a change to MirrorMaker 2
	FixScript
	Failure string `json:"failure,omitempty"` // the connector or task that has failed, and its error
	// OldTaskSeconds is how long a checkpoint task with the earlier settings may go on committing after a change.
	OldTaskSeconds int64 `json:"oldTaskSeconds,omitempty"`
	// ReplicatesLostRecords is set if the flow, once it runs again, brings the records that a failover has left behind.
	ReplicatesLostRecords bool `json:"replicatesLostRecords,omitempty"`
}

// withInstructions adds command lines and fixes to the tasks that follow from the history.
func (r *route) withInstructions(remaining []history.Task, flows history.FlowsBySource) (tasks []Task) {
	for _, t := range remaining {
		task := Task{
			Kind:                  t.Kind,
			From:                  t.From,
			To:                    t.To,
			Wave:                  t.Wave,
			Groups:                t.Groups,
			Topics:                t.Topics,
			Command:               r.taskCommand(t),
			BackCommand:           r.moveCommand(t.Back),
			Fix:                   taskFix(t, flows[t.From]),
			OldTaskSeconds:        t.OldTaskSeconds,
			ReplicatesLostRecords: t.ReplicatesLostRecords,
		}
		if t.Failure != nil {
			task.Failure = t.Failure.ConnectorClass + ": " + t.Failure.Message
		}
		tasks = append(tasks, task)
	}
	deferSecondGroupsExcludeEdit(tasks)
	return tasks
}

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

// taskCommand returns the command line that does a task, or "" if mm2doctor cannot do it.
func (r *route) taskCommand(t history.Task) string {
	switch t.Kind {
	case history.TaskRepairFlow:
		return r.DiagnoseCommand("--flow", mm2.FlowID{Source: t.From, Target: t.To}.FlagValue())
	case history.TaskExportLost:
		return r.CompareCommand(ExportFlags(t.Export.File, t.From, t.To, t.Export.Topics)...)
	}
	return r.moveCommand(t.Forward)
}

// moveCommand returns the command line of a move, or "" for nil.
func (r *route) moveCommand(m *history.NextMove) string {
	switch {
	case m == nil:
		return ""
	case m.Wave != "":
		return r.commandTo(r.waveNamed(m.Wave), m.To, moveFlags(m)...)
	case m.IsFailover:
		return r.failoverCommand(m.To)
	case len(m.Topics) > 0:
		return r.commandTo(r.suggestedWave("producers"), m.To, moveFlags(m)...)
	}
	return r.commandTo(r.suggestedWave("back"), m.To, moveFlags(m)...)
}

func moveFlags(m *history.NextMove) (flags []string) {
	if m.IsFailover {
		flags = append(flags, "--source-lost")
	}
	if m.IsDryRun {
		flags = append(flags, "--dry-run")
	}
	if m.IsConsumersOnly {
		flags = append(flags, "--consumers-only")
	}
	if m.KeepsOffsets {
		flags = append(flags, "--accept", AcceptKeepOffsets)
	}
	for _, topic := range m.Topics {
		flags = append(flags, "--topic", topic)
	}
	for _, pattern := range quotePatterns(m.Groups) {
		flags = append(flags, "--group", pattern)
	}
	return flags
}

// suggestedWave returns a wave with an unused name, and with the flow that its command line would select.
func (r *route) suggestedWave(prefix string) *history.Wave {
	id := r.history.Home
	if r.Planning.Flow != "" {
		id = mm2.ParseFlowID(normalizedFlow(r.Planning.Flow))
	}
	return &history.Wave{Name: r.freeName(prefix), Flow: id.String()}
}

// commandTo returns the command line that moves a wave to a cluster.
func (r *route) commandTo(w *history.Wave, alias string, flags ...string) string {
	if mm2.ParseFlowID(w.Flow).Source == alias {
		flags = append([]string{"--reverse"}, flags...)
	}
	return r.RunCommand(w, flags...)
}

func (r *route) waveNamed(name string) *history.Wave {
	return r.waves[slices.IndexFunc(r.waves, func(w *history.Wave) bool { return w.Name == name })]
}

// failoverCommand returns the command line of a failover of all groups to a cluster. It is the one that diagnose offers.
func (r *route) failoverCommand(to string) string {
	id := mm2.FlowID{Source: r.history.OtherCluster(to), Target: to}
	return r.RunCommand(&history.Wave{Name: history.FailoverWave}, "--flow", id.FlagValue(), "--source-lost")
}
