package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// OtherFlow is a flow from the source of a move to a third cluster. The move may take its work away.
type OtherFlow struct {
	Target    string   `json:"target"`
	Topics    []string `json:"topics"` // those of the move that it replicates
	IsStandby bool     `json:"standby,omitempty"`
}

// OtherFlowsOf returns the flows that take topics of a move from its source to third clusters.
func OtherFlowsOf(model *flow.Model, direction mm2.FlowID, topics []TopicMove) (others []OtherFlow) {
	names, _ := TopicNames(topics)
	for _, f := range model.FlowsFrom(direction.Source) {
		replicated := slices.DeleteFunc(slices.Clone(names), func(topic string) bool { return !f.IsReplicatedTopic(topic) })
		if len(replicated) > 0 && !model.IsSameCluster(f.Target, direction.Target) {
			others = append(others, OtherFlow{Target: f.Target, Topics: replicated, IsStandby: standing.Of(f).Role == standing.ToStandby})
		}
	}
	return others
}

// ProducedTopics returns the topics whose producers move, under the names that these write, sorted.
func ProducedTopics(topics []TopicMove) []string {
	return sorted.Set(lists.Map(PausedTopics(topics), TopicMove.producersTopic))
}

// FeedTasks returns a task for each of the other flows' targets that needs a flow from home, to which the groups and the producers
// of the topics have moved. The task has Topics if these no longer reach that cluster, and Groups if it was their standby and
// they have no other.
func FeedTasks(model *flow.Model, home string, moved Set, others []OtherFlow) (tasks []Task) {
	unprotected := slices.DeleteFunc(slices.Clone(moved.Groups), func(id string) bool { return standing.HasStandby(model, home, id) })
	for _, other := range others {
		t := Task{Kind: TaskChangeFeed, From: home, To: other.Target}
		arrives := func(r flow.Route) bool { return model.IsSameCluster(r.To.Cluster, other.Target) }
		for _, topic := range other.Topics {
			if sorted.Contains(moved.Topics, topic) && !slices.ContainsFunc(model.RoutesFrom(home, topic), arrives) {
				t.Topics = append(t.Topics, topic)
			}
		}
		if other.IsStandby && len(unprotected) > 0 {
			t.Groups = unprotected
		}
		if len(t.Groups)+len(t.Topics) > 0 {
			tasks = append(tasks, t)
		}
	}
	return tasks
}

// CurrentMove is a written move, with what it has brought to its target and no later move has taken away.
type CurrentMove struct {
	*Move
	Groups, ProducedTopics []string // sorted
}

// CurrentMoves returns the moves of all waves that still have an effect, between whichever clusters, oldest first.
func CurrentMoves(store Store, waves []*Wave) (current []CurrentMove) {
	var written []CurrentMove
	for _, h := range OfEachPair(store, waves, mm2.FlowID{}) {
		for _, e := range h.Written {
			if !e.IsRolledBack() {
				groups := slices.DeleteFunc(e.GroupIDs(), func(id string) bool { return !slices.Contains(h.arrivals[id], e) })
				written = append(written, CurrentMove{e.Move, groups, ProducedTopics(e.Topics)})
			}
		}
	}
	slices.SortStableFunc(written, func(a, b CurrentMove) int { return a.Times.Written.Compare(b.Times.Written) })
	for i, m := range written {
		for _, later := range written[i+1:] {
			if later.From.Alias == m.To.Alias {
				m.Groups, m.ProducedTopics = without(m.Groups, later.Groups), without(m.ProducedTopics, later.ProducedTopics)
			}
		}
		if len(m.Groups)+len(m.ProducedTopics) > 0 {
			current = append(current, m)
		}
	}
	return current
}

func without(names, sortedNames []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return sorted.Contains(sortedNames, name) })
}
