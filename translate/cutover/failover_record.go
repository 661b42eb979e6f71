package cutover

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// saveFailoverRecord saves the deployment, and the target's log end offsets in all replicated topics. If topics keep
// their names, these offsets show the way back where the replicated records end and the new ones begin.
func (r *runner) saveFailoverRecord(ctx context.Context) error {
	record := &statefile.State{
		Tool:      r.Planning.Tool.Name + " " + r.Planning.Tool.Version,
		Flow:      r.direction().String(),
		TargetID:  r.toInfo.ID,
		WrittenAt: r.Now().UnixMilli(),
	}
	if r.State != nil {
		record.Deployment = r.State.Deployment
	}

	if f := r.forwardFlow(); f != nil && f.EffectiveReplicationPolicy().KeepsNames() {
		reading, cancel := context.WithTimeout(ctx, otherEndsTimeout)
		defer cancel()
		ends, _, _ := r.to.logEnds(reading, r.replicatedTopics()) // without them, a topic returns from its start
		for _, topic := range slices.Sorted(maps.Keys(ends)) {
			for id, end := range ends[topic] {
				record.LogEnds = append(record.LogEnds,
					statefile.LogEnds{
						Topic:     topic,
						Partition: int32(id),
						Source:    kafka.NoOffset,
						Target:    end,
						Time:      record.WrittenAt,
					})
			}
		}
	}
	return r.Store.SaveFailoverRecord(r.wave, record)
}

// otherEndsTimeout keeps a topic outside the wave, such as one without a leader, from delaying a failover.
const otherEndsTimeout = 5 * time.Second
