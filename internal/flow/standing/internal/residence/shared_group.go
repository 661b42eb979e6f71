package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// MarkSharedGroups finds the group IDs that run in several regions, and have moved to their common target from only some. Call
// it before anything else is asked about groups.
func MarkSharedGroups(model *flow.Model) {
	if !model.HasThirdCluster() {
		return
	}
	shared := map[*flow.Flow][]string{} // all are decided first, since marking changes what a flow shows
	for _, f := range model.AllFlows {
		for _, g := range f.Dst.Groups().OrZero() {
			if servesOnlyOtherSources(f, g.ID) {
				shared[f] = append(shared[f], g.ID)
			}
		}
	}
	for f, groups := range shared {
		f.MarkShared(groups)
	}
}

// servesOnlyOtherSources reports whether the group's consumers on the target came from another source than the flow's. Their
// subscriptions show that while they run, and otherwise only the history or a declaration can.
func servesOnlyOtherSources(f *flow.Flow, group string) bool {
	model := f.Model
	isKnownOnSource := func(f *flow.Flow) bool { return !flow.LookupGroup(f.Src, group).Absent() }
	isOfOtherSource := func(other *flow.Flow) bool {
		return !model.IsSameCluster(other.Source, f.Source) && (isKnownOnSource(other) || other.IsRecordedOnTarget(group))
	}
	hasLeftToo := assignmentOf(f, group).Home == OnTarget || recordedElsewhere(f, group) != ""
	if !f.Dst.GroupHasRun(group) || !isKnownOnSource(f) || hasLeftToo {
		return false
	}
	subscriptions := flow.LookupGroup(f.Dst, group).OrZero().Subscriptions
	if len(subscriptions) == 0 {
		hasArrived := func(other *flow.Flow) bool {
			return isOfOtherSource(other) && assignmentOf(other, group).Home == OnTarget
		}
		return slices.ContainsFunc(model.FlowsInto(f.Target), hasArrived)
	}
	readsOtherSource := false
	for _, topic := range subscriptions {
		for _, route := range model.RoutesInto(f.Target, topic) {
			if model.IsSameCluster(route.From.Cluster, f.Source) {
				return false
			}
			readsOtherSource = readsOtherSource || isOfOtherSource(route.Hops[len(route.Hops)-1].Flow)
		}
	}
	return readsOtherSource
}
