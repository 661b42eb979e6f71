package cutover

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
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
	// DrillCommand is the alternative if the groups' last move was a drill.
	DrillCommand string `json:"drillCommand,omitempty"`
	Failure      string `json:"failure,omitempty"` // the connector or task that has failed, and its error
	// OldTaskSeconds is how long a checkpoint task with the earlier settings may go on committing after a change.
	OldTaskSeconds int64 `json:"oldTaskSeconds,omitempty"`
	// ReplicatesLostRecords is set if the flow, once it runs again, brings the records that a failover has left behind.
	ReplicatesLostRecords bool `json:"replicatesLostRecords,omitempty"`
	// RenamesTopics is set if the flow is known to give each topic another name.
	RenamesTopics bool `json:"-"`
	// Replay is set for the task replay-lost.
	Replay *Replay `json:"replay,omitempty"`
	// Step is the step of the way back that carries out the task together with others, if there is one.
	Step history.StepKind `json:"step,omitempty"`
}

// withInstructions converts the history's tasks, which hold only data, into Tasks with the command lines and the
// changes to MirrorMaker 2 that carry them out.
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
		if f := flows[t.From]; f != nil {
			task.RenamesTopics = f.EffectiveReplicationPolicy().Kind == mm2.PolicyDefault
		}
		if t.LeftBehind != nil {
			task.Replay = r.replayOf(t, flows)
		}
		if t.Failure != nil {
			task.Failure = t.Failure.ConnectorClass + ": " + t.Failure.Message
		}
		tasks = append(tasks, task)
	}
	deferSecondGroupsExcludeEdit(tasks)
	return tasks
}
