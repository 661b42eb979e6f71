package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// LeadsToStandby reports whether groups may fail over along the flow. They may not if the operator has set it up for records
// alone, or if it only brings records back for a failback.
func LeadsToStandby(f *flow.Flow) bool {
	return !PurposeOf(f).IsOptedOutOfOffsets() && !IsForFailback(f)
}

// RoutesToStandbys returns the routes on which a topic's records and its groups' offsets reach other clusters, the shortest first.
func RoutesToStandbys(model *flow.Model, alias, topic string) []flow.Route {
	bringsNoOffsets := func(hop topology.Hop[*flow.Flow]) bool { return !LeadsToStandby(hop.Flow) }
	return slices.DeleteFunc(model.RoutesFrom(alias, topic), func(r flow.Route) bool {
		return r.To.Cluster == r.From.Cluster || slices.ContainsFunc(r.Hops, bringsNoOffsets)
	})
}
