package snapshot

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// WithSelectedFlows returns a shallow copy that reports only on the named flows, and still knows the others.
func (s *Snapshot) WithSelectedFlows(names []string) *Snapshot {
	narrowed := *s
	narrowed.Scope.Flows = names
	narrowed.Flows = slices.DeleteFunc(slices.Clone(s.Flows), func(f Flow) bool { return !slices.Contains(names, f.Name()) })
	narrowed.UnselectedFlows = AdjacentFlows(narrowed.Flows, s.AllFlows())
	return &narrowed
}

// AllFlows returns a copy of the selected flows, followed by the others.
func (s *Snapshot) AllFlows() []Flow { return slices.Concat(s.Flows, s.UnselectedFlows) }

// AdjacentFlows returns those of the candidates that are not selected, but share a cluster with a flow that is. No other
// flow can affect the selected ones.
func AdjacentFlows(selected, candidates []Flow) (adjacent []Flow) {
	isSelectedCluster, isListed := map[string]bool{}, map[string]bool{}
	for _, f := range selected {
		isSelectedCluster[f.Source], isSelectedCluster[f.Target], isListed[f.Name()] = true, true, true
	}
	for _, f := range candidates {
		sharesCluster := isSelectedCluster[f.Source] || isSelectedCluster[f.Target]
		if sharesCluster && !isListed[f.Name()] {
			adjacent, isListed[f.Name()] = append(adjacent, f), true
		}
	}
	return adjacent
}

// HasConsumerOfRemoteTopic takes the groups of the flow's target. It reports whether one has an offset in a topic whose
// name shows that the flow writes it.
func (f *Flow) HasConsumerOfRemoteTopic(groups []Group) bool {
	policy := f.ReplicationPolicy(mm2.Version{})
	isInRemoteTopic := func(o CommittedOffset) bool {
		_, hasOrigin := policy.OriginOn(f.Source, o.Topic)
		return hasOrigin
	}
	return slices.ContainsFunc(groups, func(g Group) bool { return slices.ContainsFunc(g.Offsets.OrZero(), isInRemoteTopic) })
}
