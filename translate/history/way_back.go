package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// WayBack leads from a failover whose source has returned to the protection that the groups had before it.
type WayBack struct {
	Home, Standby string // aliases
	FailedOver    time.Time
	Steps         []Step               // in the order in which they are taken; only StepReplayLost may be absent
	LeftBehind    *snapshot.LeftBehind // nil if nothing is known
}

// Step is one entry of a WayBack.
type Step struct {
	Kind  StepKind
	State StepState
	// Tasks are those of RemainingTasks that the step carries out together.
	Tasks []Task

	ExportFile string // set for StepSaveLost
	// Arrival is set if the step changes MirrorMaker 2. The flow from Arrival.To must replicate what was produced to
	// Topics since then.
	Arrival *Arrival
	Topics  []string
}

// StepKind says what a Step achieves.
type StepKind string

const (
	StepSaveLost      StepKind = "save-lost"      // the records that never reached the standby are in a file
	StepReplicateBack StepKind = "replicate-back" // new records reach the home, and no offset is synced to the standby
	StepMoveBack      StepKind = "move-back"
	StepRestoreFlow   StepKind = "restore-flow" // the original flow replicates the topics and groups again
	StepKeepState     StepKind = "keep-state"   // the state file has the offsets that the groups commit at home
	StepReplayLost    StepKind = "replay-lost"  // the groups get the records of StepSaveLost, which they have passed
)

// StepState says what the evidence shows of a Step.
type StepState string

const (
	StepDone     StepState = "done"
	StepToDo     StepState = "to-do"
	StepUnknown  StepState = "unknown"  // nothing that was read shows whether it is done
	StepPassed   StepState = "passed"   // nothing shows that it was done, and a later step has made it pointless
	StepDeclined StepState = "declined" // the operator has chosen not to take it
)

// LocalFiles is what the operator's files show of the way back.
type LocalFiles struct {
	HasExport bool // the file that LastExport names exists, whatever it holds
	// HasStateFile is set if a state file is configured. StateConfirmed is then when it last had the current offsets of
	// all groups, or zero if it lacks some.
	HasStateFile   bool
	StateConfirmed time.Time
	ReadAt         time.Time
}

// maxStateAge is the age up to which a state file counts as kept current. It allows for one that cron renews.
const maxStateAge = 15 * time.Minute

// WayBack returns the steps from the last failover to being protected again. tasks is the result of RemainingTasks. It
// reads no file and no cluster.
//
// It returns nil if another task must come first, and unless both clusters and the original flow were read. It also
// does so if each cluster is the other's standby, because the groups are then protected wherever they run.
func (h *History) WayBack(pair PairState, tasks []Task, files LocalFiles) *WayBack {
	home, standby := h.Home.Source, h.Home.Target
	failover, hasFailedOver := h.lastFailoverFromHome()
	isAllRead := pair.Clusters[home].IsRead && pair.Clusters[standby].IsRead && pair.Flows[home] != nil
	if !hasFailedOver || !isAllRead || pair.IsTwoWay || pair.HasLoop || slices.ContainsFunc(tasks, h.precedesWayBack) {
		return nil
	}

	c := cycle{history: h, failover: failover, tasks: tasks, forward: pair.Flows[home], back: pair.Flows[standby]}
	c.away = h.GroupsOn(standby)
	c.needsStateFile = len(h.untranslatedCommits(pair)) > 0
	c.left = ifKnown(pair.LeftBehind.Of(home).Last())
	replicate, restore := c.replicateBack(), c.restoreFlow()
	way := &WayBack{
		LeftBehind: c.left,
		Home:       home,
		Standby:    standby,
		FailedOver: failover.Times.Written,
		Steps:      []Step{c.saveLost(files, replicate), replicate, c.moveBack(), restore, c.keepState(files, restore)},
	}
	if replay, isOffered := c.replayLost(); isOffered {
		way.Steps = append(way.Steps, replay)
	}
	return way
}

// lastFailoverFromHome returns the last move that took groups away from their first cluster, if it was a failover and
// the groups have not been forced back by another.
func (h *History) lastFailoverFromHome() (_ Entry, found bool) {
	for _, e := range slices.Backward(h.Written) {
		hasTakenEffect := slices.ContainsFunc(e.Groups, func(g GroupMove) bool { return slices.Contains(h.arrivals[g.ID], e) })
		leavesHome := e.From.Alias == h.Home.Source
		if hasTakenEffect && (leavesHome || e.IsFailover()) {
			return e, leavesHome && e.IsFailover()
		}
	}
	return Entry{}, false
}

// LastExport returns the file for the records that the failover of WayBack has left behind, or "" if there is none.
func (h *History) LastExport() string {
	if e, found := h.lastFailoverFromHome(); found {
		return e.Wave.ExportFile(e.Move)
	}
	return ""
}

// LastStateFile returns the path of the state file that the failover of WayBack has used, or "" if that is unknown.
func (h *History) LastStateFile() string {
	if e, found := h.lastFailoverFromHome(); found {
		return e.StateFile
	}
	return ""
}

// precedesWayBack reports whether the steps of the way back could be wrong until a task is done. That is assumed of
// every required task that is not listed here.
func (h *History) precedesWayBack(t Task) bool {
	switch t.Kind {
	case TaskExcludeGroups, TaskAwaitOldTask, TaskIncludeGroups, TaskResumeFlow, TaskStartConsumers, TaskStopSecondCopy,
		TaskReplayLost, TaskCatchUp:
		return false
	case TaskContinueMove:
		return t.To != h.Home.Source
	}
	return !t.Kind.IsOptional()
}

// cycle is a failover, and what has become of its groups and flows since.
type cycle struct {
	history       *History
	failover      Entry
	tasks         []Task
	forward, back *flow.Flow           // from the home, and to it; back is nil unless it is enabled
	away          []string             // the groups that are still on the standby
	left          *snapshot.LeftBehind // may be nil
	// needsStateFile is set if some group would have no offset on the standby without one.
	needsStateFile bool
}

func (c cycle) home() string      { return c.failover.From.Alias }
func (c cycle) standby() string   { return c.failover.To.Alias }
func (c cycle) hasReturned() bool { return len(c.away) == 0 }

// tasksFrom returns the tasks of these kinds whose direction leads away from a cluster.
func (c cycle) tasksFrom(alias string, kinds ...TaskKind) []Task {
	return slices.DeleteFunc(slices.Clone(c.tasks), func(t Task) bool { return t.From != alias || !slices.Contains(kinds, t.Kind) })
}

func (c cycle) saveLost(files LocalFiles, replicate Step) Step {
	s := Step{Kind: StepSaveLost, State: StepToDo, Tasks: c.tasksFrom(c.home(), TaskExportLost)}
	s.ExportFile = c.history.LastExport()
	if len(s.Tasks) > 0 {
		s.ExportFile = s.Tasks[0].ExportFile
	}

	// A comparison no longer finds the records once the flow has delivered them.
	deliversRecords := RenamesTopics(c.failover.Topics) && activity.RunsSourceTasks(c.forward) == tristate.Yes
	left := cmp.Or(c.left, &snapshot.LeftBehind{})
	mustBeRepeated := len(left.ExportFaults) > 0 && left.Replay != snapshot.Replayed
	wasExported := (files.HasExport || left.IsCounted) && !mustBeRepeated
	switch {
	case wasExported && left.IsSaved():
		s.State = StepDone
	case wasExported, c.hasReturned(), replicate.State == StepDone && deliversRecords:
		s.State = StepPassed
	}
	return s
}

func (c cycle) replicateBack() Step {
	s := Step{Kind: StepReplicateBack}
	if c.hasReturned() {
		s.State = StepPassed
		if slices.ContainsFunc(c.returns(), func(e Entry) bool { return e.UsesReturnFlow }) {
			s.State = StepDone
		}
		return s
	}

	s.Tasks = slices.Concat(c.tasksFrom(c.home(), TaskExcludeGroups), c.tasksFrom(c.standby(), TaskKeepStandby))
	return c.withReplication(s, c.back, c.history.arrivalOn(c.standby(), c.away))
}

func (c cycle) moveBack() Step {
	// A move that has begun is continued before another is offered.
	s := Step{Kind: StepMoveBack, State: StepToDo}
	s.Tasks = c.tasksFrom(c.standby(), TaskContinueMove, TaskStartConsumers, TaskMoveBack)
	if c.hasReturned() && len(s.Tasks) == 0 {
		s.State = StepDone
	}

	if len(s.Tasks) > 0 { // the move stops the consumers, which must outlast the old checkpoint task
		s.Tasks = append(s.Tasks, c.tasksFrom(c.home(), TaskAwaitOldTask)...)
	}

	// Unless other waves have brought groups too, the way back is the one that the failover itself has printed.
	isOfOtherWave := func(id string) bool { return c.failover.Group(id) == nil }
	for i, t := range s.Tasks {
		if t.Kind == TaskMoveBack && !slices.ContainsFunc(c.away, isOfOtherWave) {
			s.Tasks[i].Forward = &NextMove{To: c.home(), Wave: c.failover.Wave.Name}
		}
	}
	return s
}

func (c cycle) restoreFlow() Step {
	s := Step{Kind: StepRestoreFlow, State: StepToDo}
	if !c.hasReturned() {
		return s
	}

	s.Tasks = c.tasksFrom(c.home(), TaskIncludeGroups, TaskResumeFlow, TaskKeepStandby)
	s = c.withReplication(s, c.forward, c.history.arrivalOn(c.home(), c.history.GroupsOn(c.home())))

	// The return flow does no harm, so it ends only along with another change, and once nothing writes to its topics.
	for _, t := range c.tasksFrom(c.standby(), TaskRemoveReturnFlow) {
		if s.State == StepToDo && len(t.Topics) == 0 {
			s.Tasks = append(s.Tasks, t)
		}
	}
	return s
}

// withReplication completes a step that is done once it has no tasks, and f, which may be nil, is seen to run.
func (c cycle) withReplication(s Step, f *flow.Flow, arrival *Arrival) Step {
	s.Arrival = arrival
	for _, t := range arrival.Topics {
		topic := t.producersTopic()
		if t.Producers != ProducersElsewhere && c.history.producers[topic].Cluster != arrival.From {
			s.Topics = append(s.Topics, topic)
		}
	}
	s.Topics = sorted.Set(s.Topics)

	switch {
	case len(s.Tasks) > 0 || f == nil || activity.RunsSourceTasks(f) == tristate.No:
		s.State = StepToDo
	case activity.RunsSourceTasks(f) == tristate.Yes:
		s.State = StepDone
	default:
		s.State = StepUnknown
	}
	return s
}

func (c cycle) keepState(files LocalFiles, restore Step) Step {
	s := Step{Kind: StepKeepState, State: StepToDo}
	isNewerThanFile := func(e Entry) bool { return e.Times.Written.After(files.StateConfirmed) }
	switch {
	case !c.hasReturned():
	case !files.HasStateFile && c.needsStateFile:
	case !files.HasStateFile:
		s.State = StepUnknown
	case restore.State == StepToDo: // the offsets of new records cannot be translated until they are replicated
	case !slices.ContainsFunc(c.returns(), isNewerThanFile) && files.ReadAt.Sub(files.StateConfirmed) <= maxStateAge:
		s.State = StepDone
	}
	return s
}

// replayLost is also offered for the records of an earlier failover, which can be replayed once the groups are home.
func (c cycle) replayLost() (_ Step, isOffered bool) {
	s := Step{Kind: StepReplayLost, State: StepToDo, Tasks: c.tasksFrom(c.home(), TaskReplayLost)}
	switch {
	case len(s.Tasks) > 0:
	case !c.left.OffersReplay():
		return s, false
	case c.left.Replay == snapshot.Replayed:
		s.State = StepDone
	case c.left.Replay == snapshot.ReplayDeclined:
		s.State = StepDeclined
	}
	return s, true
}

// returns lists the moves that have led home since the failover.
func (c cycle) returns() []Entry {
	since := c.history.Written[slices.Index(c.history.Written, c.failover):]
	return slices.DeleteFunc(slices.Clone(since), func(e Entry) bool { return e.To.Alias != c.home() })
}
