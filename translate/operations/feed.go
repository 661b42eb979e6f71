package operations

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// PlanFeed returns the change, still without topics, by which the flow id takes the place of the one from the cluster
// earlierSource. It is nil if the input lacks the settings for that.
func PlanFeed(s *session.Session, id mm2.FlowID, earlierSource string) *repair.Feed {
	enabled := s.EnabledFlows()
	earlierID := mm2.FlowID{Source: earlierSource, Target: id.Target}
	earlier, hasEarlier := s.FindFlow(earlierID)
	if i := slices.IndexFunc(enabled, func(f snapshot.Flow) bool { return f.Name() == earlierID.String() }); i >= 0 {
		earlier, hasEarlier = enabled[i], true // it may be in another Strimzi resource
	}
	neighbor := slices.IndexFunc(enabled, func(f snapshot.Flow) bool {
		return f.Name() != id.String() && (f.Source == id.Source || f.Target == id.Source)
	})
	own, exists := s.FindFlow(id)
	if !exists && hasEarlier && neighbor >= 0 {
		own = repair.NewFeedFlow(session.InferFlow(id, earlier), earlier)
	}
	if !hasSettings(own) {
		return nil
	}
	opposite := session.InferOppositeFlow(own)
	opposite.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{})
	described := []snapshot.Flow{own, opposite}
	if !hasEarlier {
		flows := modelForFix(s, id, described...)
		return repair.NewFeed(flows[0], flows[1], nil)
	}
	if described = append(described, earlier); !exists {
		described = append(described, enabled[neighbor])
	}
	flows := modelForFix(s, id, described...)
	feed := repair.NewFeed(flows[0], flows[1], flows[2])
	if !exists {
		feed.Neighbor = flows[3]
	}
	return feed
}

// NewContentPlanner returns a Planner that compares the records of two of a session's clusters, whatever has replicated them.
// It changes the flows of s, which must be a fork.
func NewContentPlanner(s *session.Session, id mm2.FlowID, o Options) *Planner {
	r := &s.Request
	r.Flows, r.UnselectedFlows, r.UnresolvedFlows = []snapshot.Flow{collect.NonMM2Flow(id.Source, id.Target)}, nil, nil
	r.Clusters = slices.DeleteFunc(r.Clusters, func(c collect.Cluster) bool { return c.Alias != id.Source && c.Alias != id.Target })
	r.Connect, r.ConnectByFlow, r.Files, r.Scope.Flows, s.AddMoves = nil, nil, collect.ConfigFiles{}, nil, nil
	// The history and the stored proofs are about other pairs of logs.
	return &Planner{Flow: id, session: s, noMirrorMaker: true, opts: Options{ByContent: true, Budget: o.Budget, Tool: o.Tool}}
}
