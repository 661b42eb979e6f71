package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Task is something that the operator has yet to do, or may do next, after consumer groups have moved to another
// cluster. It holds only data, from which other packages build the advice and the command lines.
type Task struct {
	Kind TaskKind
	// From and To are the aliases of the cluster that the groups have left or are to leave, and of the other one. For a
	// task about a flow, they are its source and target.
	From, To string
	Wave     string
	Groups   []string
	Topics   []string

	// Forward is the move that does the task, and Back the one that returns instead. Either may be nil.
	Forward, Back *NextMove

	Failure    *Failure             // set for TaskRepairFlow
	ExportFile string               // set for TaskExportLost
	LeftBehind *snapshot.LeftBehind // set for TaskReplayLost
	// IsOfLastOutage is set with LeftBehind if no later failover has left the same cluster.
	IsOfLastOutage bool

	// OldTaskSeconds is how long a checkpoint task with the earlier settings may go on committing after a change.
	OldTaskSeconds int64
	// ReplicatesLostRecords is set if the flow, once it runs again, brings the records that a failover has left behind.
	ReplicatesLostRecords bool
}

// TaskKind says what a Task is.
//
// The order of the constants has no effect. RemainingTasks orders the tasks, and misplacedGroupTasks those about groups
// that contradict their history.
//
// A new kind needs:
//   - a function that makes the task, which RemainingTasks calls at the task's place in the order;
//   - an entry in IsOptional if a move is finished without it, or in isUnsafeInLoop if a loop must end first;
//   - an entry in precedesWayBack, if it is required and the way back from a failover stays right beside it;
//   - its fix in cutover/internal/advice/fixes.go, if it changes MirrorMaker 2;
//   - its command in cutover/internal/advice/commands.go, if that is not the move in Task.Forward;
//   - its sentences in cutover/render/task_wording.go. In that package, tasks.go and status.go single out some kinds.
type TaskKind string

const (
	TaskEndLoop     TaskKind = "end-loop"     // Topics are replicated in both directions
	TaskPreventLoop TaskKind = "prevent-loop" // they would be, if the flow were resumed
	TaskRepairFlow  TaskKind = "repair-flow"  // a connector or task has failed

	TaskSettleMove TaskKind = "settle-move" // Groups have committed on From after their move, which may have been a drill
	TaskEndDrill   TaskKind = "end-drill"

	TaskStopSecondCopy TaskKind = "stop-second-copy" // the groups run on both clusters
	TaskMoveAgain      TaskKind = "move-again"       // they run only on the cluster that they have left
	TaskSetOffsets     TaskKind = "set-offsets"      // they lack offsets that were written
	TaskRecordCommits  TaskKind = "record-commits"   // they have also committed on the cluster that they have left
	TaskFailOver       TaskKind = "fail-over"        // their cluster cannot be read
	TaskContinueMove   TaskKind = "continue-move"    // their move has not written its offsets
	TaskStartConsumers TaskKind = "start-consumers"  // their move has not seen them resume

	TaskStopFlow         TaskKind = "stop-flow"         // its source is lost
	TaskExcludeGroups    TaskKind = "exclude-groups"    // its group offset sync can still change their offsets
	TaskAwaitOldTask     TaskKind = "await-old-task"    // it excludes them, but a task with the earlier settings may still run
	TaskResumeFlow       TaskKind = "resume-flow"       // it is stopped, but keeps a standby, or brings Groups their records
	TaskIncludeGroups    TaskKind = "include-groups"    // they are back on its source, and it excludes them
	TaskChangeFeed       TaskKind = "change-feed"       // To no longer gets Topics, or is no longer the standby of Groups, until a flow leads there
	TaskRecordRetirement TaskKind = "record-retirement" // the input no longer has From, which nobody has declared gone for good
	TaskUnlistCluster    TaskKind = "unlist-cluster"    // From is lost, and keeps the other flows of a dedicated MirrorMaker 2 from starting

	TaskMoveProducers TaskKind = "move-producers" // those of Topics have yet to follow Groups
	TaskReplayLost    TaskKind = "replay-lost"    // Groups have passed the records that a failover has left on From
	TaskCatchUp       TaskKind = "catch-up"       // Groups are back on From, and a failover is unsafe until they have read more of Topics

	TaskRuleOutDrill        TaskKind = "rule-out-drill"        // they have commits of unknown age on From
	TaskStartOthers         TaskKind = "start-others"          // they have not run since their failover, and may not have run before
	TaskExcludeBeforeResume TaskKind = "exclude-before-resume" // as TaskExcludeGroups, but the connector is stopped
	TaskMindOldTask         TaskKind = "mind-old-task"         // as TaskAwaitOldTask, but it is unknown when the settings changed
	TaskExportLost          TaskKind = "export-lost"           // the lost source is back
	TaskRemoveReturnFlow    TaskKind = "remove-return-flow"    // no group is on its source; Topics still grow there
	TaskKeepStandby         TaskKind = "keep-standby"          // Topics are written on From, and not replicated to To
	TaskSwitchOff           TaskKind = "switch-off"            // From can go, unless Groups or Topics are still in use there
	TaskMoveBack            TaskKind = "move-back"
)

// IsOptional reports whether a move is finished without the task.
func (k TaskKind) IsOptional() bool {
	return slices.Contains([]TaskKind{
		TaskStartOthers, TaskExcludeBeforeResume, TaskMindOldTask, TaskExportLost, TaskRemoveReturnFlow,
		TaskKeepStandby, TaskSwitchOff, TaskMoveBack, TaskRuleOutDrill,
	}, k)
}

// IsAboutStragglers reports whether the task deals with consumers on a cluster that their group has left.
func (k TaskKind) IsAboutStragglers() bool {
	return k == TaskStopSecondCopy || k == TaskMoveAgain || k == TaskRecordCommits
}

// HoldsInDispute reports whether the task is right whether or not a move was a drill. The others could stop production, or
// take its protection away.
func (k TaskKind) HoldsInDispute() bool {
	return slices.Contains([]TaskKind{TaskEndLoop, TaskPreventLoop, TaskFailOver, TaskSettleMove, TaskEndDrill}, k)
}

// NextMove is a move that the operator can start or continue.
type NextMove struct {
	To   string // the alias of its target
	Wave string // empty for a new wave
	// Groups and Topics select what a new wave moves. Without either, it moves all groups of the other cluster.
	Groups, Topics []string

	IsFailover      bool
	IsDryRun        bool
	IsConsumersOnly bool
	KeepsOffsets    bool // the groups have consumed up to their offsets on the target
}

// Failure is the error of a connector, or of one of its tasks.
type Failure struct {
	ConnectorClass string
	Message        string
}

// isUnsafeInLoop reports whether a task must be withheld while topics are replicated in a loop, because it would
// restart the loop or assumes that each topic is replicated one way.
func (t Task) isUnsafeInLoop() bool {
	return t.Kind == TaskResumeFlow || t.Kind == TaskRepairFlow || t.Kind.IsOptional()
}
