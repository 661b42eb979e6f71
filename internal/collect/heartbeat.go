package collect

import (
	"context"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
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
	err := readRecentHeartbeats(ctx, cl.Client, f.HeartbeatsTopic, func(h mm2.Heartbeat) {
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
func readRecentHeartbeats(ctx context.Context, c *wire.Client, topic string, fn func(mm2.Heartbeat)) error {
	sp, err := committedRange(ctx, &cluster{Cluster: Cluster{Client: c}}, topic, 0)
	if err != nil || sp.start >= sp.end {
		return err
	}
	_, err = c.ReadPartition(ctx, topic, 0, max(sp.start, sp.end-recentHeartbeats), sp.end, wire.ReadOptions{ReadCommitted: true}, func(r *kafka.Record) error {
		if h, _, err := formatters.DecodeHeartbeat(r.Key, r.Value); err == nil {
			fn(h)
		}
		return nil
	})
	return err
}
