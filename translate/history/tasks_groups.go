package history

import (
	"cmp"
	"maps"
	"slices"
)

// misplacedGroupTasks returns what to do about the groups whose members or offsets contradict their history. Groups
// of one wave with the same problem share a task.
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

// idleGroupTasks name the groups that a finished failover has not seen resume, and that have not run since. Nobody
// knows whether they were running when the source was lost.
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
