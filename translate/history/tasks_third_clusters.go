package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Deployment is what the input says about all clusters, and not only about the two of a history.
type Deployment struct {
	Model *flow.Model // of the enabled flows
	// Listed are the aliases under clusters in mm2.properties. It is nil for any other input.
	Listed []string
	// Lost is the alias of a cluster that does not answer, or that the operator has given up. It may be empty.
	Lost string
}

// ThirdClusterTasks returns what the moves leave to do for the clusters that had no part in them.
func ThirdClusterTasks(moves []CurrentMove, d Deployment) (tasks []Task) {
	for _, m := range moves {
		if m.IsFailover() && m.From.Alias == d.Lost && len(d.Listed) > 2 && slices.Contains(d.Listed, d.Lost) {
			tasks = withTask(tasks, Task{Kind: TaskUnlistCluster, From: d.Lost, To: m.To.Alias})
		}
	}
	for _, m := range moves {
		// The record of the move outlasts a flow that was removed. Only removing its target too gives that cluster up.
		others := slices.DeleteFunc(slices.Concat(m.OtherFlows, OtherFlowsOf(d.Model, m.Direction(), m.Topics)), func(o OtherFlow) bool {
			return !slices.Contains(d.Listed, o.Target) && !slices.Contains(d.Model.ClusterAliases(), o.Target)
		})
		if m.To.Alias == d.Lost {
			continue
		}
		for _, t := range FeedTasks(d.Model, m.To.Alias, Set{Groups: m.Groups, Topics: m.ProducedTopics}, others) {
			tasks = withTask(tasks, t)
		}
	}
	return tasks
}

// withTask adds a task, or only its groups and topics if there is one of that kind and direction.
func withTask(tasks []Task, t Task) []Task {
	i := slices.IndexFunc(tasks, func(o Task) bool { return o.Kind == t.Kind && o.From == t.From && o.To == t.To })
	if i < 0 {
		return append(tasks, t)
	}
	tasks[i].Groups, tasks[i].Topics = sorted.Set(slices.Concat(tasks[i].Groups, t.Groups)), sorted.Set(slices.Concat(tasks[i].Topics, t.Topics))
	return tasks
}
