package fetch

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// lookUpFallbackTimestamps serves --fallback timestamp:MS. It finds the first target offset at or after that timestamp, or else the log end offset.
func (l *locator) lookUpFallbackTimestamps(ctx context.Context) {
	type question struct {
		i int
		q wire.ListOffsetsQuery
	}
	by := map[string][]question{}
	for i, p := range l.positions {
		if p.FallbackTimestamp > 0 && l.answers[i].Target != nil {
			by[p.To.Cluster] = append(by[p.To.Cluster], question{i, wire.ListOffsetsQuery{Topic: p.To.Topic, Partition: p.To.Partition, Timestamp: p.FallbackTimestamp}})
		}
	}
	for alias, asked := range by {
		qs := make([]wire.ListOffsetsQuery, len(asked))
		for k := range asked {
			qs[k] = asked[k].q
		}
		for k, a := range l.clusters[alias].Client.ListOffsets(ctx, qs) {
			x := &l.answers[asked[k].i]
			at := a.Offset
			switch {
			case a.Err != nil:
				noteFailure(x, a.Err)
				addReason(x, "the offset for that timestamp could not be looked up: "+a.Err.Error())
				continue
			case at < 0:
				at = x.Target.End
			}
			x.OffsetAtTimestamp = &at
		}
	}
}
