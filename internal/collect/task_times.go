package collect

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
)

// dateTasks adds to the states from the REST API when they began, which only the worker's status topic shows. Without it, a
// task that has just started cannot be told from one that is late. The read is optional, and its failure is not reported.
func (c *collector) dateTasks(ctx context.Context, f *snapshot.Flow) {
	if !c.DatesConnectTasks || len(f.Tasks.OrZero()) == 0 {
		return
	}
	var best statusRecords
	var bestTasks []snapshot.TaskStatus
	for _, states := range c.readStatusCandidates(ctx, f) {
		// A leftover topic may have the same connectors and workers, but its records are older.
		if dated := withTimes(f, states); newestTime(dated) > newestTime(bestTasks) {
			best, bestTasks = states, dated
		}
	}
	if best != nil {
		f.Tasks = snapshot.KnownFact(bestTasks)
		f.CheckpointTaskStarts = snapshot.KnownFact(best.newestStarts(namesOf(f, "MirrorCheckpointConnector")...))
	}
}

// readStatusCandidates returns what the status topics on the worker's cluster say about the flow's connectors.
func (c *collector) readStatusCandidates(ctx context.Context, f *snapshot.Flow) []statusRecords {
	cl := c.workerCluster(f)
	if source := c.byAlias[f.Source]; source != nil && f.WorkerCluster != "" && source.out.ID.OrZero() == f.WorkerCluster {
		cl = source
	}
	if cl == nil || cl.contactFailed {
		return nil
	}
	var topics []topiccache.Topic
	for _, name := range c.statusTopicNames(cl) {
		topics = append(topics, c.partitionsOf(cl, name, c.partitionIDs(cl, name)...))
	}
	topics = compactedAmong(ctx, likeliest(topics))
	names, all := f.NamesOfConnectors(), make([]statusRecords, len(topics))
	var wg task.Group
	for i, t := range topics {
		wg.Go(func() {
			states := statusRecords{}
			err := c.InternalTopics.readCandidate(ctx, statusStorage, t, func(r *kafka.Record) error {
				if key, _ := parseStatusKey(string(r.Key)); !slices.Contains(names, key.Connector) {
					return nil
				}
				return states.add(r)
			})
			if err == nil {
				all[i] = states
			}
		})
	}
	wg.Wait()
	return all
}

// statusTopicNames returns the topics that are named like a status topic, and have a config topic in their family.
func (c *collector) statusTopicNames(cl *cluster) (names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	hasConfigTopic := map[string]bool{}
	for name := range cl.topics {
		if !mayBeStorage(name) {
			continue
		}
		if family, isCandidate := configStorage.family(name); isCandidate {
			hasConfigTopic[family] = true
		}
		names = append(names, name)
	}
	return slices.DeleteFunc(names, func(name string) bool {
		family, _ := statusStorage.family(name)
		return !hasConfigTopic[family]
	})
}

// withTimes returns the flow's states, each with the time of its record if the topic has the same state and worker.
func withTimes(f *snapshot.Flow, states statusRecords) []snapshot.TaskStatus {
	tasks := slices.Clone(f.Tasks.OrZero())
	for i, t := range tasks {
		if t.Connector == "MirrorHeartbeatConnector" { // the flow does not keep its name
			continue
		}
		stored := states[cmp.Or(t.Name, namesOf(f, t.Connector)[0])]
		if stored == nil {
			continue
		}
		if r := stored.byTask[t.Task]; r.State == t.State && r.WorkerID == t.Worker {
			tasks[i].Time, tasks[i].IsConfirmed = r.time, true
		}
	}
	return tasks
}

func newestTime(tasks []snapshot.TaskStatus) int64 {
	return lists.Max(tasks, func(t snapshot.TaskStatus) int64 { return t.Time })
}
