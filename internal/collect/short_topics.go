package collect

import (
	"cmp"
	"context"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type clusterTopic struct{ alias, topic string }

// shortTopics says which of the workers' topics can be read whole. Each answer waits for a request that is under way.
type shortTopics map[clusterTopic]func() bool

func (s shortTopics) has(cl *cluster, topic string) bool {
	isShort := s[clusterTopic{cl.Alias, topic}]
	return isShort != nil && isShort()
}

// findShortTopics asks for the lengths of the workers' topics while other facts are read, which saves round trips later.
func (c *collector) findShortTopics(ctx context.Context, flows []snapshot.Flow, requests *sync.WaitGroup) shortTopics {
	short := shortTopics{}
	for i := range flows {
		for _, name := range []mm2.WorkerName{mm2.ConfigStorageTopic, mm2.StatusStorageTopic, mm2.OffsetStorageTopic} {
			cl, topic := c.workerCluster(&flows[i]), flows[i].WorkerName(name)
			ids := c.partitionIDs(cl, topic)
			if len(ids) == 0 || !c.readsWorkerTopics(&flows[i]) {
				continue
			}
			partitions := c.partitionsOf(cl, topic, ids...)
			isShort := sync.OnceValue(func() bool {
				logs, err := partitions.ListOffsets(ctx)
				return err == nil && logs.Span() <= c.workerRecordLimit()
			})
			short[clusterTopic{cl.Alias, topic}] = isShort
			requests.Go(func() { isShort() })
		}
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
