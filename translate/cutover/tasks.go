package cutover

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Task is something that the operator has yet to do, or may do next.
type Task struct {
	Kind TaskKind `json:"kind"`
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

// TaskKind says what a Task is. The kinds are listed from the most urgent on.
type TaskKind string

const (
	TaskEndLoop     TaskKind = "end-loop"     // Topics are replicated in both directions
	TaskPreventLoop TaskKind = "prevent-loop" // they would be, if the flow were resumed
	TaskRepairFlow  TaskKind = "repair-flow"  // a connector or task has failed

	TaskStopSecondCopy TaskKind = "stop-second-copy" // the groups run on both clusters
	TaskMoveAgain      TaskKind = "move-again"       // they run only on the cluster that they have left
	TaskSetOffsets     TaskKind = "set-offsets"      // they lack offsets that were written
	TaskRecordCommits  TaskKind = "record-commits"   // they have also committed on the cluster that they have left
	TaskFailOver       TaskKind = "fail-over"        // their cluster cannot be read
	TaskContinueMove   TaskKind = "continue-move"    // their move has not written its offsets
	TaskStartConsumers TaskKind = "start-consumers"  // their move has not seen them resume

	TaskStopFlow      TaskKind = "stop-flow"      // its source is lost
	TaskExcludeGroups TaskKind = "exclude-groups" // its group offset sync can still change their offsets
	TaskAwaitOldTask  TaskKind = "await-old-task" // it excludes them, but a task with the earlier settings may still run
	TaskResumeFlow    TaskKind = "resume-flow"    // it is stopped, but keeps a standby, or brings Groups their records
	TaskIncludeGroups TaskKind = "include-groups" // they are back on its source, and it excludes them
	TaskMoveProducers TaskKind = "move-producers" // those of Topics have yet to follow Groups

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
		TaskKeepStandby, TaskSwitchOff, TaskMoveBack,
	}, k)
}

// commandTo returns the command line that moves a wave to a cluster.
func (r *route) commandTo(w *Wave, alias string, flags ...string) string {
	if mm2.ParseFlowID(w.Flow).Source == alias {
		flags = append([]string{"--reverse"}, flags...)
	}
	return r.RunCommand(w, flags...)
}

// newWaveCommand returns the command line that moves groups to a cluster with a new wave. Without groups, it moves all
// that are on the other cluster.
func (r *route) newWaveCommand(prefix, alias string, groups []string, flags ...string) string {
	for _, pattern := range quotePatterns(groups) {
		flags = append(flags, "--group", pattern)
	}
	flow := r.history.home
	if r.Planning.Flow != "" {
		flow = mm2.ParseFlowID(normalizedFlow(r.Planning.Flow))
	}
	return r.commandTo(&Wave{Name: r.freeName(prefix), Flow: flow.String()}, alias, flags...)
}

func (h *history) otherCluster(alias string) string {
	if alias == h.home.Source {
		return h.home.Target
	}
	return h.home.Source
}

// groupTasks returns what to do about the groups that are not where, or as, their history says.
func (r *route) groupTasks(groups []GroupStatus) []Task {
	type key struct {
		kind          TaskKind
		wave, cluster string
		wasRolledBack bool
	}
	byKey := map[key][]string{}
	for _, g := range groups {
		_, isPending := r.history.pending[g.Group]
		kind := map[GroupProblem]TaskKind{OffsetsChanged: TaskSetOffsets, CommittedOnBoth: TaskRecordCommits}[g.Problem]
		switch {
		case g.State == ActiveOnBoth:
			kind = TaskStopSecondCopy
		case isPending: // its move says what to do
			continue
		case g.State == WrongCluster:
			kind = TaskMoveAgain
		}
		if kind != "" {
			_, wasRolledBack := r.history.rolledBack[g.Group]
			k := key{kind, g.Wave, g.Cluster, wasRolledBack}
			byKey[k] = append(byKey[k], g.Group)
		}
	}
	var tasks []Task
	for k, ids := range byKey {
		t := Task{Kind: k.kind, From: r.history.otherCluster(k.cluster), To: k.cluster, Wave: k.wave, Groups: ids}
		if k.cluster == "" { // their home is unknown
			t.From = ""
		}
		if k.wasRolledBack && k.kind == TaskMoveAgain {
			t.Command = r.commandTo(r.waveNamed(k.wave), t.From) // it runs where its move was to take it
			t.Kind, t.From, t.To = TaskContinueMove, t.To, t.From
		} else if k.kind != TaskStopSecondCopy {
			t.Command = r.commandTo(r.waveNamed(k.wave), t.To)
		}
		switch t.Kind {
		case TaskMoveAgain: // they have been consuming where they are to go
			t.BackCommand = r.newWaveCommand("back", t.From, ids, "--accept", AcceptKeepOffsets)
		case TaskSetOffsets:
			t.BackCommand = r.newWaveCommand("back", t.From, ids)
		}
		tasks = append(tasks, t)
	}
	order := []TaskKind{TaskStopSecondCopy, TaskMoveAgain, TaskContinueMove, TaskSetOffsets, TaskRecordCommits}
	slices.SortFunc(tasks, func(a, b Task) int {
		return cmp.Or(slices.Index(order, a.Kind)-slices.Index(order, b.Kind), cmp.Compare(a.Groups[0], b.Groups[0]))
	})
	return tasks
}

func (r *route) waveNamed(name string) *Wave {
	return r.waves[slices.IndexFunc(r.waves, func(w *Wave) bool { return w.Name == name })]
}

// failoverTasks offers a failover from a cluster that cannot be read, unless all known groups have left it.
func (r *route) failoverTasks(groups []GroupStatus, seen sightings) (tasks []Task) {
	for _, alias := range slices.Sorted(maps.Keys(seen)) {
		if seen[alias].isRead() || !seen.other(alias).isRead() {
			continue
		}
		t := Task{Kind: TaskFailOver, From: alias, To: r.history.otherCluster(alias)}
		for _, g := range groups {
			if g.Cluster == alias {
				t.Groups = append(t.Groups, g.Group)
			}
		}
		t.Topics = r.history.producersLeftOn(alias).Topics
		// The groups that are in no wave cannot be listed without their cluster.
		mayHaveOthers := (alias == r.history.home.Source || r.pair.isTwoWay) && !r.history.hasFailedOverAllFrom(alias)
		if len(t.Groups)+len(t.Topics) > 0 || mayHaveOthers {
			t.Command = r.failoverCommand(t.To)
			tasks = append(tasks, t)
		}
	}
	return tasks
}

// hasFailedOverAllFrom reports whether the last move that touched a cluster was a failover of all its groups,
// apart from those that the operator has excluded.
func (h *history) hasFailedOverAllFrom(alias string) bool {
	if len(h.written) == 0 {
		return false
	}
	last := h.written[len(h.written)-1]
	sel := last.wave.Selection
	return last.From.Alias == alias && last.IsFailover() && (last.TakesAll || len(sel.Groups)+len(sel.Topics) == 0)
}

// FailoverWave is the name that all commands suggest for a failover.
const FailoverWave = "failover"

// IsReusable reports whether each failover of the wave takes the groups that its own flags select. Other waves keep the
// selection with which they were started.
func (w *Wave) IsReusable() bool { return w.Name == FailoverWave }

// failoverCommand returns the command line of a failover of all groups to a cluster. It is the one that diagnose offers.
func (r *route) failoverCommand(to string) string {
	id := mm2.FlowID{Source: r.history.otherCluster(to), Target: to}
	return r.RunCommand(&Wave{Name: FailoverWave}, "--flow", id.FlagValue(), "--source-lost")
}

// unfinishedMoveTasks returns how to go on with each wave's last move, or give it up. Nobody is told to start the
// consumers of a wave while one of its groups needs attention.
func (r *route) unfinishedMoveTasks(groups []GroupStatus) (tasks []Task) {
	h, needsAttention := r.history, map[string]bool{}
	for _, g := range groups {
		needsAttention[g.Wave] = needsAttention[g.Wave] || g.NeedsAttention()
	}
	for _, w := range h.waves {
		m := w.LastMove()
		t := Task{Kind: TaskContinueMove, From: m.From.Alias, To: m.To.Alias, Wave: w.Name}
		for _, g := range m.Groups {
			last, _ := h.lastArrival(g.ID)
			isAwaited := last.Move == m && !m.IsFinished() && h.pending[g.ID].Move == nil
			if h.pending[g.ID].Move == m || isAwaited {
				t.Groups = append(t.Groups, g.ID)
			}
		}
		if m.IsProducersOnly() && h.isUnderWay(m) {
			t.Topics, _ = topicNames(m.Topics)
		}
		if len(t.Groups)+len(t.Topics) == 0 || m.IsWritten() && needsAttention[w.Name] {
			continue
		}
		if m.IsWritten() {
			t.Kind = TaskStartConsumers
		}
		t.Command, t.BackCommand = r.commandTo(w, t.To), r.commandTo(w, t.From)
		if m.IsProducersOnly() && m.IsWritten() {
			t.BackCommand = ""
		}
		if m.IsFailover() {
			t.Command = r.commandTo(w, t.To, "--source-lost")
		}
		tasks = append(tasks, t)
	}
	return tasks
}

// idleGroupTasks name the groups that a finished failover has not seen resume, and that have not run since. Nobody knows
// whether they were running when the source was lost.
func (r *route) idleGroupTasks(seen sightings) (tasks []Task) {
	h := r.history
	for _, alias := range slices.Sorted(maps.Keys(seen)) {
		t := Task{Kind: TaskStartOthers, From: h.otherCluster(alias), To: alias}
		for _, id := range h.groupsOn(alias) {
			last, _ := h.lastArrival(id)
			if !last.IsFailover() || !last.IsFinished() || !seen[alias].isRead() || h.planOf(last).groups[id] == nil {
				continue
			}
			i, _ := last.findGroup(id)
			here := seen[alias].of(id)
			here.SinceMove, _ = h.compareWithArrival(last, id, seen[alias])
			if last.Groups[i].Resumed.IsZero() && !here.MayHaveResumed() {
				t.Groups = append(t.Groups, id)
			}
		}
		if len(t.Groups) > 0 {
			tasks = append(tasks, t)
		}
	}
	return tasks
}
