package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
)

// recentHeartbeats is how many of the newest heartbeats are read. All flows into a cluster share the topic.
const recentHeartbeats = 2000

// readHeartbeat records the time of the flow's newest heartbeat, or its absence if no recent heartbeat belongs to the flow.
func (c *collector) readHeartbeat(ctx context.Context, f *snapshot.Flow) {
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
	var newest int64
	err := readRecentHeartbeats(ctx, c.InternalTopics.Records, c.partitionsOf(cl, f.HeartbeatsTopic, 0), func(h mm2.Heartbeat) {
		if h.Source == f.Source && h.Target == f.Target {
			newest = h.Timestamp // by position, since an earlier one may be dated in the future
		}
	})
	switch {
	case err != nil:
		f.LastHeartbeat = snapshot.UnknownFact[int64](unknownReason(cl.Alias, "Fetch", f.HeartbeatsTopic, err))
	case newest == 0:
		f.LastHeartbeat = snapshot.AbsentFact[int64]()
	default:
		f.LastHeartbeat = snapshot.KnownFact(newest)
	}
}

// readRecentHeartbeats calls fn for the newest heartbeats in topic. It skips undecodable records.
func readRecentHeartbeats(ctx context.Context, records *topiccache.Cache, topic topiccache.Topic, fn func(mm2.Heartbeat)) error {
	logs, err := topic.ListOffsets(ctx)
	if err != nil || logs[0].Start >= logs[0].End {
		return err
	}
	_, err = records.Read(ctx, topic, logs.LastOffsets(recentHeartbeats), func(r *kafka.Record) {
		if h, _, err := formatters.DecodeHeartbeat(r.Key, r.Value); err == nil {
			fn(h)
		}
	})
	return err
}
