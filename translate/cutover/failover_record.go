package cutover

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// saveFailoverRecord saves what a later failback needs to know about a failover: the deployment of MirrorMaker 2 from
// the state file and, if topics have the same name on both clusters, the target's log end offsets in all replicated
// topics. Records below those offsets were replicated; the later ones are new, and must be replicated back.
func (r *runner) saveFailoverRecord(ctx context.Context) error {
	var ends map[string][]int64
	if f := r.forwardFlow(); f != nil && f.EffectiveReplicationPolicy().KeepsNames() {
		reading, cancel := context.WithTimeout(ctx, otherEndsTimeout)
		defer cancel()
		ends, _, _ = r.to.logEnds(reading, r.replicatedTopics()) // without them, a topic returns from its start
	}
	return r.storeFailoverRecord(ends)
}

func (r *runner) storeFailoverRecord(ends map[string][]int64) error {
	record := &statefile.State{
		Tool:      r.Planning.Tool.Name + " " + r.Planning.Tool.Version,
		Flow:      r.direction().String(),
		TargetID:  r.toInfo.ID,
		WrittenAt: r.Now().UnixMilli(),
	}
	if r.State != nil {
		record.Deployment = r.State.Deployment
	}
	for _, topic := range slices.Sorted(maps.Keys(ends)) {
		for id, end := range ends[topic] {
			record.LogEnds = append(record.LogEnds,
				statefile.LogEnds{Topic: topic, Partition: int32(id), Source: kafka.NoOffset, Target: end, Time: record.WrittenAt})
		}
	}
	return r.Store.SaveFailoverRecord(r.wave, record)
}

// otherEndsTimeout limits the read of the target's log end offsets, so that a topic which is not being moved, and
// perhaps has no leader, cannot hold up a failover.
const otherEndsTimeout = 5 * time.Second
