package cutover

// Todo is something that the operator has yet to do after a move, or may do next. It holds no advice and no command
// line: those are made from its values.
type Todo struct {
	Kind TaskKind
	// From and To are the aliases of the cluster that the groups have left or are to leave, and of the other one. For a
	// task about a flow, they are its source and target.
	From, To string
	Wave     string
	Groups   []string
	Topics   []string

	// Forward is the move that does the task, and Back the one that returns instead. Either may be nil.
	Forward, Back *NextMove

	Failure *Failure // set for TaskRepairFlow
	Export  *Export  // set for TaskExportLost

	// OldTaskSeconds is how long a checkpoint task with the earlier settings may go on committing after a change.
	OldTaskSeconds int64
	// ReplicatesLostRecords is set if the flow, once it runs again, brings the records that a failover has left behind.
	ReplicatesLostRecords bool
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

// Export says where to save the records that a failover has left behind, and which topics that move took.
type Export struct {
	File   string
	Topics []TopicMove
}

// isUnsafeInLoop reports whether a task would restart a loop, or assumes that each topic is replicated one way.
func (t Todo) isUnsafeInLoop() bool {
	return t.Kind == TaskResumeFlow || t.Kind == TaskRepairFlow || t.Kind.IsOptional()
}
