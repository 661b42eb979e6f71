package history

import (
	"cmp"
	"maps"
	"slices"
)

// misplacedGroupTasks returns the tasks for groups whose members or offsets contradict their recorded moves, the most
// urgent first. Groups share a task if they have the same problem and are in the same wave (a set of groups that move
// together).
func (h *History) misplacedGroupTasks(groups []GroupStatus) (tasks []Task) {
	alike := map[misplacement][]string{}
	for _, g := range groups {
		if remedy, isNeeded := h.remedyFor(g); isNeeded {
			key := misplacement{remedy: remedy, wave: g.Wave, cluster: g.Cluster, wasRolledBack: h.WasRolledBack(g.Group)}
			alike[key] = append(alike[key], g.Group)
		}
	}
	for key, ids := range alike {
		tasks = append(tasks, h.misplacementTask(key, ids))
	}

	order := []TaskKind{TaskStopSecondCopy, TaskMoveAgain, TaskContinueMove, TaskSetOffsets, TaskRecordCommits}
	slices.SortFunc(tasks, func(a, b Task) int {
		byUrgency := slices.Index(order, a.Kind) - slices.Index(order, b.Kind)
		return cmp.Or(byUrgency, cmp.Compare(a.Groups[0], b.Groups[0]))
	})
	return tasks
}

// misplacement is what the groups of one task have in common.
type misplacement struct {
	remedy        TaskKind
	wave          string
	cluster       string // on which they should run; empty if unknown
	wasRolledBack bool
}

// remedyFor returns the kind of task that fixes a group's state or problem, or false if the group needs none.
func (h *History) remedyFor(g GroupStatus) (_ TaskKind, isNeeded bool) {
	_, isPending := h.pending[g.Group]
	switch {
	case g.State == ActiveOnBoth:
		return TaskStopSecondCopy, true
	case isPending: // its move says what to do
		return "", false
	case g.State == WrongCluster:
		return TaskMoveAgain, true
	case g.Problem == OffsetsChanged:
		return TaskSetOffsets, true
	case g.Problem == CommittedOnBoth:
		return TaskRecordCommits, true
	}
	return "", false
}

// misplacementTask returns the task for groups with the same problem. Where they apply, it adds the move that fixes the
// problem (Forward), and the move that returns the groups to the other cluster instead (Back).
func (h *History) misplacementTask(m misplacement, groups []string) Task {
	t := Task{Kind: m.remedy, To: m.cluster, Wave: m.wave, Groups: groups}
	if m.cluster != "" {
		t.From = h.OtherCluster(m.cluster)
	}
	if m.wasRolledBack && m.remedy == TaskMoveAgain { // they run where their move was to take them
		t.Kind = TaskContinueMove
		t.From, t.To = t.To, t.From
	}

	if t.Kind != TaskStopSecondCopy {
		t.Forward = &NextMove{To: t.To, Wave: m.wave}
	}
	switch t.Kind {
	case TaskMoveAgain: // they have been consuming on the cluster to which they would return
		t.Back = &NextMove{To: t.From, Groups: groups, KeepsOffsets: true}
	case TaskSetOffsets:
		t.Back = &NextMove{To: t.From, Groups: groups}
	}
	return t
}

// idleGroupTasks returns, for each cluster, a task to start the groups that a finished failover has brought there, and
// that have not consumed since. The task is optional, because it is unknown whether they were running when the source
// was lost.
func (h *History) idleGroupTasks(pair PairState) (tasks []Task) {
	for _, alias := range slices.Sorted(maps.Keys(pair.Clusters)) {
		t := Task{Kind: TaskStartOthers, From: h.OtherCluster(alias), To: alias}
		for _, id := range pair.Clusters[alias].IdleGroups {
			last, _ := h.LastArrival(id)
			if h.CameByFailover(id) && last.IsFinished() && last.Group(id).Resumed.IsZero() {
				t.Groups = append(t.Groups, id)
			}
		}
		if len(t.Groups) > 0 {
			tasks = append(tasks, t)
		}
	}
	return tasks
}
