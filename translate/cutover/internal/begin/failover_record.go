package begin

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// saveFailoverRecord saves what a later failback needs to know about a failover: the deployment of MirrorMaker 2 from
// the state file and, if topics have the same name on both clusters, the target's log end offsets in all replicated
// topics. Records below those offsets were replicated; the later ones are new, and must be replicated back.
func saveFailoverRecord(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	var ends map[string][]int64
	if f := s.ForwardFlow(); f != nil && f.EffectiveReplicationPolicy().KeepsNames() {
		reading, cancel := context.WithTimeout(ctx, otherEndsTimeout)
		defer cancel()
		ends, _, _ = in.Target.LogEnds(reading, s.ReplicatedTopics()) // without them, a topic returns from its start
	}
	return storeFailoverRecord(s, rec, ends)
}

func storeFailoverRecord(s *situation.Situation, rec *record.Recorder, ends map[string][]int64) error {
	state := &statefile.State{
		Tool:      s.Tool.Name + " " + s.Tool.Version,
		Flow:      s.Direction().String(),
		TargetID:  s.To.ID,
		WrittenAt: rec.Now().UnixMilli(),
	}
	if s.State != nil {
		state.Deployment = s.State.Deployment
	}
	for _, topic := range slices.Sorted(maps.Keys(ends)) {
		for id, end := range ends[topic] {
			state.LogEnds = append(state.LogEnds,
				statefile.LogEnds{Topic: topic, Partition: int32(id), Source: kafka.NoOffset, Target: end, Time: state.WrittenAt})
		}
	}
	return rec.Store.SaveFailoverRecord(s.Wave, state)
}

// otherEndsTimeout limits the read of the target's log end offsets, so that a topic which is not being moved, and
// perhaps has no leader, cannot hold up a failover.
const otherEndsTimeout = 5 * time.Second
