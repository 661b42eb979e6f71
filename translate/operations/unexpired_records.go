package operations

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// findFirstUnexpired looks up the first source record that the target's retention cannot have deleted yet, where a flow
// for records lacks some at the start of the target log. It uses only ListOffsets. A partition whose request fails is omitted.
func findFirstUnexpired(ctx context.Context, s *session.Session, rows []flow.GroupPartition) (found []snapshot.RecordTime) {
	if len(rows) == 0 || standing.Of(rows[0].Flow).Role != standing.ForRecords {
		return nil
	}
	var queries []wire.ListOffsetsQuery
	for _, row := range rows {
		if offsetbounds.CountHeldOnlyBySource(row) == 0 || row.Flow.Src.IsTiered(row.Topic) != tristate.No {
			continue
		}
		if sinceMs, isKnown := offsetbounds.UnexpiredSince(row); isKnown {
			queries = append(queries, wire.ListOffsetsQuery{Topic: row.Topic, Partition: row.Part, Timestamp: sinceMs})
		}
	}
	if len(queries) == 0 {
		return nil
	}
	source := lists.FindOrZero(s.Request.Clusters, func(c collect.Cluster) bool { return c.Alias == rows[0].Flow.Source })
	ctx, cancel := context.WithTimeout(ctx, doubtTime)
	defer cancel()
	for _, first := range source.Client.ListOffsets(ctx, queries) {
		if first.Err == nil && first.Offset >= 0 {
			found = append(found, snapshot.RecordTime{Topic: first.Topic, Partition: first.Partition, Offset: first.Offset, Time: first.Timestamp})
		}
	}
	return found
}
