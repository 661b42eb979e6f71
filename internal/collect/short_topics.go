package collect

import (
	"cmp"
	"context"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
)

type clusterTopic struct{ alias, topic string }

// shortTopics says which of the workers' topics can be read whole. Each answer waits for a request that is under way.
type shortTopics map[clusterTopic]func() bool

func (s shortTopics) has(cl *cluster, topic string) bool {
	isShort := s[clusterTopic{cl.Alias, topic}]
	return isShort != nil && isShort()
}

// findShortTopics asks for the lengths of the workers' topics while other facts are read, which saves round trips later.
// It asks for all of a worker's topics at once, to leave the other requests their connections.
func (c *collector) findShortTopics(ctx context.Context, flows []snapshot.Flow, requests *task.Group) shortTopics {
	short := shortTopics{}
	for i := range flows {
		if !c.readsWorkerTopics(&flows[i]) {
			continue
		}
		cl := c.workerCluster(&flows[i])
		var topics []topiccache.Topic
		for _, name := range []mm2.WorkerName{mm2.ConfigStorageTopic, mm2.StatusStorageTopic, mm2.OffsetStorageTopic} {
			topic := flows[i].WorkerName(name)
			if ids := c.partitionIDs(cl, topic); len(ids) > 0 {
				topics = append(topics, c.partitionsOf(cl, topic, ids...))
			}
		}
		listOffsets := sync.OnceValues(func() (map[string]topiccache.Logs, error) { return topiccache.ListOffsets(ctx, topics...) })
		for _, topic := range topics {
			short[clusterTopic{cl.Alias, topic.Name}] = func() bool {
				logs, err := listOffsets()
				return err == nil && logs[topic.Name].Span() <= c.workerRecordLimit()
			}
		}
		requests.Go(func() { task.Catch(func() { _, _ = listOffsets() }) }) // the read that needs the answer gets the panic again
	}
	return short
}

// partitionIDs returns nil for a topic that is not known to exist.
func (c *collector) partitionIDs(cl *cluster, topic string) (ids []int32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := cl.topics[topic]; t != nil {
		for _, p := range t.Partitions {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

func (c *collector) workerRecordLimit() int64 {
	return cmp.Or(c.maxWorkerRecords, defaultMaxWorkerRecords)
}
