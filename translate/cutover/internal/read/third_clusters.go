package read

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// ThirdClusters returns what the input, the history and the topics that were read so far show of third clusters. It sends no
// request.
func (r *Reader) ThirdClusters(s *situation.Situation) situation.ThirdClusters {
	from, to := s.From.Alias, s.To.Alias
	third := situation.ThirdClusters{
		Parts: history.PartsBeside(r.Store, s.Waves, s.Direction()),
		Hosts: history.HostsBeyond(r.Store, s.Waves, s.Direction(), s.From.ID),
	}

	evidence := planner.LineageEvidence{Flows: r.session.AllFlows(), Moves: history.FlowsOf(s.Waves)}
	for _, f := range s.Described {
		evidence.Flows, evidence.Policy = append(evidence.Flows, f), f.ReplicationPolicy(mm2.Version{})
	}
	for _, f := range s.Flows {
		evidence.AddTopicsOf(f.Src)
		evidence.AddTopicsOf(f.Dst)
	}
	if known := s.SavedInventory(); known != nil && s.IsSourceLost() {
		evidence.AddTopics(from, known.Topics...)
	}
	third.Lineage = evidence.Lineage()

	for _, f := range r.session.AllFlows() {
		if f.Target == from && f.Source != to && f.ReplicationPolicy(mm2.Version{}).KeepsNames() {
			third.SameNameFlows = append(third.SameNameFlows, situation.ModelOf(f))
		}
	}
	return third
}

// LeadingBack returns the situation of a move in the opposite direction, for the groups that have made an arrival.
func (r *Reader) LeadingBack(s *situation.Situation, arrival *history.Arrival) *situation.Situation {
	back := *s
	back.From, back.To, back.Previous = s.To, s.From, arrival
	back.Described = r.flowsBetween(back.Direction())
	back.Third = r.ThirdClusters(&back)
	return &back
}

// ConfiguredModel returns the enabled flows of the whole input, without facts about their clusters.
func (r *Reader) ConfiguredModel() *flow.Model { return r.session.ConfiguredModel() }

// Deployment returns the clusters and flows of the whole input.
func (r *Reader) Deployment(s *situation.Situation) history.Deployment {
	return history.Deployment{Model: r.session.ConfiguredModel(), Listed: r.session.ListedClusters(), Lost: r.unconnectedCluster(s)}
}

// DescribedFlow returns a flow as the input describes it, whether it is enabled or not.
func (r *Reader) DescribedFlow(id mm2.FlowID) *flow.Flow {
	described, _ := r.session.FindFlow(id)
	return situation.ModelOf(described)
}

// AllFlows reads some groups along every selected flow of the input, also those of third clusters.
func (r *Reader) AllFlows(ctx context.Context, groups []string) (*flow.Model, error) {
	fork := r.SessionFor(groups)
	defer fork.Close()
	snap, err := fork.TakeSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	return flow.NewModel(snap), nil
}

// FlowWithFeeders reads the flow of a planned move with some sorted groups, in a model that also has the flows from third
// clusters into its source. It returns nil if there are none of these.
func (r *Reader) FlowWithFeeders(ctx context.Context, s *situation.Situation, groups []string) *flow.Flow {
	own, isDescribed := r.session.FindFlow(s.Direction())
	feeders := nameset.Filter(r.session.EnabledFlows(), func(f snapshot.Flow) bool {
		return f.Target == s.From.Alias && f.Source != s.To.Alias
	})
	if s.IsSourceLost() || s.Drill != cutover.NoDrill || !isDescribed || s.ForwardFlow() == nil || len(feeders) == 0 || len(groups) == 0 {
		return nil
	}
	fork := r.session.Fork()
	defer fork.Close()
	fork.Request.Flows, fork.Request.UnselectedFlows = []snapshot.Flow{own}, feeders
	fork.Request.GroupFilter = func(id string) bool { return sorted.Contains(groups, id) }
	snap, err := fork.TakeSnapshot(ctx)
	if err != nil { // ctx has ended, which the next read reports
		return nil
	}
	return flow.NewModel(snap).Flows[0]
}

// standbysOfUnread returns history.PairState.Standbys. With a third cluster, the other one of the pair need not be the standby:
// after a migration it is the cluster that the groups have left.
func (r *Reader) standbysOfUnread(ctx context.Context, s *situation.Situation, seen sighting.Pair) map[string][]string {
	if !r.session.HasClusterBeside(s.Direction()) {
		return nil
	}
	model, standbys := r.session.ConfiguredModel(), map[string][]string{}
	for alias, here := range seen {
		if here.IsRead() {
			continue
		}
		other, flows := s.History.OtherCluster(alias), nameset.Filter(model.FlowsFrom(alias), leadsToStandby)
		toThird := nameset.Filter(flows, func(f *flow.Flow) bool { return f.Target != other })
		switch {
		case slices.ContainsFunc(toThird, hasRecordedFailover):
			standbys[alias] = nil
		case len(toThird) < len(flows) && seen[other].IsRead():
		case len(flows) == 0 && len(s.Described) > 0: // only the way back is left
		default:
			targets := lists.Map(toThird, func(f *flow.Flow) string { return f.Target })
			standbys[alias] = nameset.Filter(sorted.Set(targets), func(target string) bool { return !r.session.IsUnreachable(ctx, target) })
		}
	}
	return standbys
}

func hasRecordedFailover(f *flow.Flow) bool { return standing.PairOf(f).Record == standing.FailedOver }

func leadsToStandby(f *flow.Flow) bool { return standing.Of(f).Role == standing.ToStandby }
