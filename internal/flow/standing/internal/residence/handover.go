package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Handover describes a partition that a flow excludes, while other flows are set to take it into the same target topic. A migration
// with a standby leads to that: old->new->dr replaces old->dr.
type Handover struct {
	Route flow.Route
	State HandoverState
	Hop   *flow.Flow // the flow of the route that State is about; nil if that is JudgedAlongRoute
}

type HandoverState int

const (
	// JudgedAlongRoute means that each flow of the route is diagnosed, and is meant to take the group's offsets along. It does not
	// mean that they work: a stop or a missing offset is their fault to report.
	JudgedAlongRoute HandoverState = iota
	// RouteUnread means that only the settings of a flow are known, since --flow leaves it out.
	RouteUnread
	// RouteLacksGroup means that a flow takes the records, but not the offsets of the consumers on the route's first cluster.
	RouteLacksGroup
)

var handoverCache flow.Cache[*Handover]

// HandoverOf returns nil unless the partition is handed over, and the group needs the flow's target as a standby for it.
func HandoverOf(row flow.GroupPartition) *Handover {
	if row.Part < 0 || len(row.Flow.Model.AllFlows) < 2 || !row.Flow.SourceTopicFilterDecision(row.Topic).IsExcluded() {
		return nil
	}
	return handoverCache.PerGroupPartition(row, findHandover)
}

func findHandover(row flow.GroupPartition) *Handover {
	route, exists := row.Flow.OtherRouteOf(row.Topic)
	if !exists || row.SourceOffset().ValueOr(-1) < 0 || HasLeftSource(row) || ElsewhereOf(row.Flow, row.Group).HasLeft() {
		return nil
	}
	for _, hop := range route.Hops {
		if !hop.Flow.IsSelected() {
			return &Handover{Route: route, State: RouteUnread, Hop: hop.Flow}
		}
	}
	var previous *flow.Flow
	for _, hop := range route.Hops {
		if !passesOffsetOn(hop.Flow.ResolveGroupPartition(row.Group, hop.SourceTopic, row.Part), previous) {
			return &Handover{Route: route, State: RouteLacksGroup, Hop: hop.Flow}
		}
		previous = hop.Flow
	}
	return &Handover{Route: route}
}

// passesOffsetOn reports whether the row's flow is meant to sync the offset that the previous flow brings, which may be nil. If no
// offset has arrived yet, the previous flow reports that.
func passesOffsetOn(row flow.GroupPartition, previous *flow.Flow) bool {
	f := row.Flow
	if !leadsToStandby(f) || !syncsOffsetsOf(f, row.Group) || row.TopicFilterDecision().IsExcluded() {
		return false
	}
	if LeadsHome(f, row.Group) || RunsOnBothByDesign(f, row.Group) {
		return false
	}
	return previous == nil || !row.SourceOffset().Known() || slices.Contains(ElsewhereOf(f, row.Group).Feeders, previous)
}

// IsHandedOverUnjudged reports whether the flow has replicated the partition before, and nothing shows that the route which has
// replaced it protects the group.
func IsHandedOverUnjudged(row flow.GroupPartition) bool {
	h := HandoverOf(row)
	if h == nil || h.State == JudgedAlongRoute {
		return false
	}
	return !row.GroupFilterDecision().IsExcluded() && (row.SyncSummary().Known() || row.Checkpoint().Known())
}
