package cutover

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// EventKind says what has happened in a move. The kinds are listed in the order of the steps.
type EventKind string

const (
	EventChecked   EventKind = "checked"
	EventContinued EventKind = "continued" // an interrupted move goes on
	EventWaiting   EventKind = "waiting"   // repeated at each observation
	EventQuiet     EventKind = "quiet"     // the quiet period has passed, and the plan is ready
	EventBlocked   EventKind = "blocked"   // there are obstacles; the run ends
	EventRefused   EventKind = "write-incomplete"
	EventWritten   EventKind = "written"   // consumers may start
	EventRewritten EventKind = "rewritten" // MirrorMaker 2 had lowered the offsets of Groups, and they were written again
	EventIncident  EventKind = "incident"
	EventResumed   EventKind = "resumed" // all awaited groups run on the target
	EventCompared  EventKind = "compared"
	EventFinished  EventKind = "finished"
	EventRemaining EventKind = "remaining" // changes to MirrorMaker 2 that the move still needs
	EventGivenUp   EventKind = "given-up"
	EventRecording EventKind = "recording" // an earlier failover is about to be recorded
	EventAnswered  EventKind = "answered"  // the run has only recorded a replay, or that it is declined
)

// Event reports the progress of a move. Its pointers are valid only during the call that reports it.
type Event struct {
	Time      time.Time         `json:"time"`
	Kind      EventKind         `json:"event"`
	Waits     []Wait            `json:"waits,omitempty"`
	Groups    []string          `json:"groups,omitempty"`
	Readiness *Readiness        `json:"readiness,omitempty"`
	Offsets   *history.Offsets  `json:"offsets,omitempty"`
	Outcome   *apply.Outcome    `json:"outcome,omitempty"`
	Incident  *history.Incident `json:"incident,omitempty"`
	Tasks     []Task            `json:"tasks,omitempty"`
	Wave      *history.Wave     `json:"-"`

	Replay *history.AnsweredReplay `json:"replay,omitempty"` // of EventAnswered

	// IsOfEarlierRun comes with EventWritten if a drill is continued. This run has neither written nor verified the offsets.
	IsOfEarlierRun bool `json:"ofEarlierRun,omitempty"`

	// Staying comes with EventWritten in a way back. It says what other parts of the groups must go on consuming on the source.
	Staying []Subscription `json:"staying,omitempty"`

	Streams     []history.StreamsApplication `json:"streams,omitempty"`     // of EventQuiet
	Precautions *Precautions                 `json:"precautions,omitempty"` // of EventQuiet in a failover
	// Reminder comes with EventWritten in a failover, for an operator who has not seen Precautions in this run.
	Reminder *Precautions `json:"-"`
}

// WaitKind is a condition that a cutover waits for before it continues. The comment on each kind says what Wait.Names
// then lists.
type WaitKind string

const (
	WaitProducers       WaitKind = "producers"         // source topics that grew within the quiet period
	WaitTransactions    WaitKind = "open-transactions" // source topics
	WaitConsumers       WaitKind = "consumers"         // groups with members on the source
	WaitCommits         WaitKind = "commits"           // groups that commit on the source without members
	WaitTargetConsumers WaitKind = "target-consumers"  // groups with members on the target
	WaitTargetCommits   WaitKind = "target-commits"    // groups that commit on the target without members, in a drill
	WaitTargetRecords   WaitKind = "target-records"    // target topics that grow although their source topics do not
	WaitLag             WaitKind = "lag"               // source topics with unreplicated records
	WaitRefusal         WaitKind = "refused"           // groups that changed after they were planned
	WaitCluster         WaitKind = "unreadable"        // a cluster
	WaitQuiet           WaitKind = "quiet-period"
	WaitResume          WaitKind = "resume"      // groups that do not run on the target yet
	WaitProgress        WaitKind = "progress"    // groups that have joined there, but consumed nothing
	WaitOffsetSync      WaitKind = "offset-sync" // none: MirrorMaker 2 may still replace idle groups' offsets
)

// Wait is one condition that a cutover is waiting for, with the groups, topics or clusters that hold it up.
type Wait struct {
	Kind      WaitKind `json:"kind"`
	Names     []string `json:"names,omitempty"`
	Records   int64    `json:"records,omitempty"`
	Detail    string   `json:"detail,omitempty"`  // a member of the first group, or an error
	Command   string   `json:"command,omitempty"` // the failover, if the source cannot be read
	IsForTest bool     `json:"test,omitempty"`    // the consumers are those of a drill
}

// UnreadableClusterWait returns the Wait for a failed read, with any passwords in the error's URLs masked.
func UnreadableClusterWait(err error) Wait {
	w := Wait{Kind: WaitCluster, Detail: secret.MaskLogins(err.Error())}
	if alias := UnreadableCluster(err); alias != "" {
		w.Names = []string{alias}
	}
	return w
}

// Precautions are what the operator must know before confirming a failover.
type Precautions struct {
	FlowToStop string `json:"flowToStop,omitempty"` // empty if it is seen to be stopped, or there is none
	StaleState string `json:"staleState,omitempty"` // a warning, if the state file is from before the last move
	// StopTask has the commands that stop the flow on Connect, or is nil. JSON has it in the event EventRemaining.
	StopTask *Task `json:"-"`
}
