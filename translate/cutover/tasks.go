package cutover

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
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
	// MovesProducers is set if Command moves the last producers away from a cluster that is to be shut down.
	MovesProducers bool `json:"-"`
	// Draining are the groups that have yet to consume replicas which their standby gets only from a cluster that is to be shut down.
	Draining []string `json:"draining,omitempty"`
	// Replay is set for the task replay-lost.
	Replay *Replay `json:"replay,omitempty"`
	// Step is the step of the way back that carries out the task together with others, if there is one.
	Step history.StepKind `json:"step,omitempty"`
}

// AwaitRestartAdvice is for a change that mm2.properties has, and the running tasks lack. A process that is starting
// cannot be told from one that was never restarted, because it first runs with its old settings.
const AwaitRestartAdvice = "The file has the settings, but MirrorMaker 2 does not run with them yet. If you have just " +
	"started it, wait: that can take a few minutes. Otherwise start or restart it."

// Replay says how to give groups the records that they have passed in a failback. mm2doctor produces no records, so the
// operator does that, and then ticks the step off.
type Replay struct {
	*snapshot.LeftBehind
	// ExportCommand is set unless all those records are saved, or a later failover has taken place. The command would then
	// replace that failover's export.
	ExportCommand string `json:"exportCommand,omitempty"`
	// CompactedTopics are those in which a replayed record may replace a newer value of its key.
	CompactedTopics []string `json:"compactedTopics,omitempty"`
	DoneCommand     string   `json:"doneCommand"`
	DeclineCommand  string   `json:"declineCommand"`
}
