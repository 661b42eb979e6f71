package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// UnfinishedMoveTasks returns a task for each wave (a named set of groups) whose last move is unfinished: continue the
// move or, if its offsets are written, start the consumers. The latter is withheld while one of the wave's groups needs
// attention.
func (h *History) UnfinishedMoveTasks(groups []GroupStatus) (tasks []Task) {
	needsAttention := map[string]bool{} // by wave
	for _, g := range groups {
		if g.NeedsAttention() {
			needsAttention[g.Wave] = true
		}
	}

	for _, w := range h.Waves {
		t := h.continuationOf(w)
		hasWork := len(t.Groups)+len(t.Topics) > 0
		isPremature := t.Kind == TaskStartConsumers && needsAttention[w.Name]
		if hasWork && !isPremature {
			tasks = append(tasks, t)
		}
	}
	return tasks
}

// continuationOf returns the next step of a wave's last move. It has no groups and no topics if nothing is left to do.
func (h *History) continuationOf(w *Wave) Task {
	m := w.LastMove()
	t := Task{
		Kind:    TaskContinueMove,
		From:    m.From.Alias,
		To:      m.To.Alias,
		Wave:    w.Name,
		Forward: &NextMove{To: m.To.Alias, Wave: w.Name, IsFailover: m.WasMadeWithoutSource()},
	}

	if m.IsWritten() {
		t.Kind = TaskStartConsumers
	}
	for _, g := range m.Groups {
		if h.isBeingMovedBy(m, g.ID) {
			t.Groups = append(t.Groups, g.ID)
		}
	}

	if m.IsProducersOnly() && h.IsUnderWay(m) {
		t.Topics, _ = TopicNames(m.Topics)
	}
	// Producers that have moved go back only together with their consumers.
	if !m.IsProducersOnly() || !m.IsWritten() {
		t.Back = &NextMove{To: m.From.Alias, Wave: w.Name}
	}
	return t
}

// isBeingMovedBy reports whether m is the group's pending move or, if it has none, its last move and still unfinished.
func (h *History) isBeingMovedBy(m *Move, group string) bool {
	if pending, isPending := h.pending[group]; isPending {
		return pending.Move == m
	}
	last, _ := h.LastArrival(group)
	return last.Move == m && !m.IsFinished()
}

// failoverTasks returns a task for each standby of a cluster that cannot be read. It returns none if no group and no
// producer is expected on that cluster any more, unless it may have groups that are in no wave.
func (h *History) failoverTasks(pair PairState) (tasks []Task) {
	for _, id := range []mm2.FlowID{h.Home, h.Home.Reversed()} {
		unread, other := id.Source, id.Target
		if pair.Clusters[unread].IsRead {
			continue
		}
		standbys, areGiven := pair.Standbys[unread]
		if !areGiven && pair.Clusters[other].IsRead {
			standbys = []string{other}
		}

		t := Task{Kind: TaskFailOver, From: unread, Topics: h.ProducersLeftOn(unread).Topics}
		for _, g := range pair.Groups {
			if g.Cluster == unread {
				t.Groups = append(t.Groups, g.Group)
			}
		}

		// The groups that are in no wave cannot be listed without their cluster. They would follow those that have moved.
		isHome := unread == h.Home.Source || pair.IsTwoWay
		mayHaveOthers := isHome && !h.hasFailedOverAllFrom(unread)
		for _, standby := range standbys {
			if len(t.Groups)+len(t.Topics) > 0 || mayHaveOthers && (standby == other || len(h.Written) == 0) {
				t.To, t.Forward = standby, &NextMove{To: standby, IsFailover: true}
				tasks = append(tasks, t)
			}
		}
	}
	return tasks
}

// hasFailedOverAllFrom reports whether the last written move was a failover of all groups of a cluster,
// apart from those that the operator has excluded.
func (h *History) hasFailedOverAllFrom(alias string) bool {
	if len(h.Written) == 0 {
		return false
	}
	last := h.Written[len(h.Written)-1]
	sel := last.Wave.Selection
	tookAll := last.TakesAll || len(sel.Groups)+len(sel.Topics) == 0
	return last.From.Alias == alias && last.IsFailover() && tookAll
}

// producerTasks returns a task for each cluster on which producers still run although their consumers have moved away.
// It returns nil while a cluster cannot be read or a move is pending, and if each cluster is the other's standby, since
// producers can then stay where they are.
func (h *History) producerTasks(pair PairState) (tasks []Task) {
	hasPendingMove := func(w *Wave) bool { return w.LastMove().IsPending() && h.IsUnderWay(w.LastMove()) }
	areBothRead := pair.Clusters[h.Home.Source].IsRead && pair.Clusters[h.Home.Target].IsRead
	if pair.IsTwoWay || !areBothRead || slices.ContainsFunc(h.Waves, hasPendingMove) {
		return nil
	}

	for _, id := range []mm2.FlowID{h.Home, h.Home.Reversed()} {
		if left := h.ProducersLeftOn(id.Source); len(left.Topics) > 0 {
			tasks = append(tasks, Task{
				Kind:    TaskMoveProducers,
				From:    id.Source,
				To:      id.Target,
				Groups:  left.Groups,
				Topics:  left.Topics,
				Forward: &NextMove{To: id.Target, Topics: left.Topics},
			})
		}
	}
	return tasks
}
