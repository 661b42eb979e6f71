package collect

import (
	"context"
	"sync"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
)

// recentHeartbeats is how many of the newest heartbeats are read for one flow.
const recentHeartbeats = 2000

// sharedHeartbeats reads each heartbeats topic once, although all flows into a cluster share it. A function returns the time of
// each flow's newest heartbeat.
type sharedHeartbeats map[clusterTopic]func() (map[mm2.FlowID]int64, error)

// shareHeartbeats reads nothing yet. It looks as far back in time for many flows as for one, so that it still finds the last
// heartbeat of a flow that has stopped.
func (c *collector) shareHeartbeats(ctx context.Context, flows []snapshot.Flow) sharedHeartbeats {
	writers := map[clusterTopic]int64{}
	for i := range flows {
		writers[clusterTopic{flows[i].Target, flows[i].HeartbeatsTopic}]++
	}
	shared := sharedHeartbeats{}
	for place, count := range writers {
		shared[place] = sync.OnceValues(func() (map[mm2.FlowID]int64, error) {
			newest, topic := map[mm2.FlowID]int64{}, c.partitionsOf(c.byAlias[place.alias], place.topic, 0)
			err := readRecentHeartbeats(ctx, c.InternalTopics.Records, topic, count*recentHeartbeats, func(h mm2.Heartbeat) {
				newest[mm2.FlowID{Source: h.Source, Target: h.Target}] = h.Timestamp // by position, since an earlier one may be dated in the future
			})
			return newest, err
		})
	}
	return shared
}

// readHeartbeat records the time of the flow's newest heartbeat, or its absence if no recent heartbeat belongs to the flow.
func (c *collector) readHeartbeat(ctx context.Context, f *snapshot.Flow, shared sharedHeartbeats) {
	cl := c.byAlias[f.Target]
	st, reason := c.topicState(ctx, cl, f.HeartbeatsTopic)
	switch st {
	case snapshot.Absent:
		f.LastHeartbeat = snapshot.AbsentFact[int64]()
		return
	case snapshot.Unknown:
		f.LastHeartbeat = snapshot.UnknownFact[int64](reason)
		return
	}
	byFlow, err := shared[clusterTopic{f.Target, f.HeartbeatsTopic}]()
	switch newest := byFlow[mm2.FlowID{Source: f.Source, Target: f.Target}]; {
	case err != nil:
		f.LastHeartbeat = snapshot.UnknownFact[int64](unknownReason(cl.Alias, "Fetch", f.HeartbeatsTopic, err))
	case newest == 0:
		f.LastHeartbeat = snapshot.AbsentFact[int64]()
	default:
		f.LastHeartbeat = snapshot.KnownFact(newest)
	}
}

// readRecentHeartbeats calls fn for the newest heartbeats in topic. It skips undecodable records.
func readRecentHeartbeats(ctx context.Context, records *topiccache.Cache, topic topiccache.Topic, count int64, fn func(mm2.Heartbeat)) error {
	logs, err := topic.ListOffsets(ctx)
	if err != nil || logs[0].Start >= logs[0].End {
		return err
	}
	_, err = records.Read(ctx, topic, logs.LastOffsets(count), func(r *kafka.Record) {
		if h, _, err := formatters.DecodeHeartbeat(r.Key, r.Value); err == nil {
			fn(h)
		}
	})
	return err
}
