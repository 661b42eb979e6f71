package demo

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// heartbeatInterval is the emit.heartbeats.interval.seconds of the recorded MirrorMaker 2 runs.
const heartbeatInterval = 5 * time.Second

// EmitHeartbeats emits MirrorMaker 2 heartbeats until ctx ends. Without them, the diagnosis would soon report that MirrorMaker 2 is down.
func (p *ClusterPair) EmitHeartbeats(ctx context.Context) error {
	tick := time.NewTicker(heartbeatInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if err := p.emitHeartbeat(ctx, time.Now()); err != nil && ctx.Err() == nil {
			return fmt.Errorf("demo: writing a heartbeat to the embedded brokers: %w", err)
		}
	}
}

func (c *cluster) writeHeartbeat(ctx context.Context, beat mm2.Heartbeat) error {
	k, v, err := formatters.EncodeHeartbeat(beat)
	if err != nil {
		return err
	}
	return c.client.newProducer(heartbeatsTopic, 0).write(ctx, kafka.Record{Key: k, Value: v, Timestamp: beat.Timestamp})
}

func (p *ClusterPair) emitHeartbeat(ctx context.Context, now time.Time) error {
	source, target := p.clusters[Source], p.clusters[Target]
	if err := target.writeHeartbeat(ctx, mm2.Heartbeat{Source: sourceAlias, Target: targetAlias, Timestamp: now.UnixMilli()}); err != nil {
		return err
	}
	if p.isTwoWay {
		if err := source.writeHeartbeat(ctx, mm2.Heartbeat{Source: targetAlias, Target: sourceAlias, Timestamp: now.UnixMilli()}); err != nil {
			return err
		}
	}
	for i := range p.reemitted {
		p.reemitted[i].Timestamp = now.UnixMilli()
	}
	return target.client.newProducer(checkpointsTopic, 0).write(ctx, p.reemitted...)
}

// reemittedCheckpoints returns the checkpoints that MirrorMaker 2 emits again at every interval: all of them up to 3.4.0, and none in later
// versions, which emit only changes.
func (w *simulation) reemittedCheckpoints() []kafka.Record {
	t := w.target.topics[checkpointsTopic]
	if t == nil || !w.version.Before(3, 4, 1) {
		return nil
	}
	var out []kafka.Record
	for _, r := range t.partitions[0].records {
		if i := slices.IndexFunc(out, func(o kafka.Record) bool { return string(o.Key) == string(r.Key) }); i >= 0 {
			out[i] = r
		} else {
			out = append(out, r)
		}
	}
	return out
}
