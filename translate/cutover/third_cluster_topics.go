package cutover

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// This file decides which topics on a move's source belong to a third cluster. The move stops none of their producers, and
// no return flow may take them.

// thirdClusters is what a move knows of the deployment beyond its own two clusters.
type thirdClusters struct {
	lineage planner.Lineage
	parts   planner.Parts
	hosts   map[string]string // see thirdHostOf
	// sameNameFlows lead from third clusters to the source, and keep the topic names.
	sameNameFlows []*flow.Flow
	// keptTopics has, by group, the target topics that the plans so far have found other parts to read.
	keptTopics map[string][]string
}

// third returns what the input, the history and the topics that were read show of third clusters.
func (r *route) third() *thirdClusters {
	if r.pair.third != nil {
		return r.pair.third
	}
	if r.Session == nil { // cutover status can do without one
		return &thirdClusters{}
	}

	from, to := r.fromInfo.Alias, r.toInfo.Alias
	third := &thirdClusters{parts: history.PartsBeside(r.Store, r.waves, r.direction()), keptTopics: map[string][]string{}}
	third.hosts = history.HostsBeyond(r.Store, r.waves, r.direction(), r.fromInfo.ID)
	evidence := planner.LineageEvidence{Flows: r.Session.AllFlows(), Moves: history.FlowsOf(r.waves)}
	for _, f := range r.flowsBetweenClusters() {
		evidence.Flows, evidence.Policy = append(evidence.Flows, f), f.ReplicationPolicy(mm2.Version{})
	}
	for _, f := range r.pair.flows {
		evidence.AddTopicsOf(f.Src)
		evidence.AddTopicsOf(f.Dst)
	}
	if known := r.savedInventory(); known != nil && r.isSourceLost() {
		evidence.AddTopics(from, known.Topics...)
	}
	third.lineage = evidence.Lineage()

	for _, f := range r.Session.AllFlows() {
		if f.Target == from && f.Source != to && f.ReplicationPolicy(mm2.Version{}).KeepsNames() {
			third.sameNameFlows = append(third.sameNameFlows, modelOf(f))
		}
	}
	r.pair.third = third
	return third
}

// isChained reports whether the name of a source topic shows that it is replicated from a third cluster.
func (r *route) isChained(topic string) bool {
	return r.third().lineage.IsFromThirdCluster(r.fromInfo.Alias, topic, r.toInfo.Alias)
}

// isWayBack reports whether the move leads to the cluster from which its groups have first come.
func (r *route) isWayBack() bool { return r.previous != nil && r.history.Home.Source == r.toInfo.Alias }

// isOfThirdCluster reports whether a source topic has only records of third clusters, or of producers that have come from
// there. Without a prefix, that is known only on the way back, by what did not come with the groups.
func (r *route) isOfThirdCluster(topic string) bool {
	if r.isChained(topic) {
		return true
	}
	if !r.isWayBack() || sorted.Contains(r.outputs, topic) {
		return false
	}

	hasOwnProducers := r.history.ProducersOf(topic).Cluster == r.fromInfo.Alias
	return !hasOwnProducers && !r.hasArrivedIn(topic) && r.isMixed(topic)
}

// hasProducersOnThirdCluster reports whether groups have come to the source ahead of a topic's producers, whose records follow
// under the same name.
func (r *route) hasProducersOnThirdCluster(topic string) bool {
	sources := r.sameNameSourcesOf(topic)
	isAhead := func(part planner.Part) bool {
		return slices.Contains(sources, part.Home) && sorted.Contains(part.Topics, topic)
	}
	if len(sources) == 0 || r.isWayBack() {
		return false
	}
	for id := range r.third().parts {
		if slices.ContainsFunc(r.third().parts.On(r.fromInfo.Alias, id), isAhead) {
			return true
		}
	}
	return false
}

// sameNameSourcesOf returns the third clusters from which a flow would replicate a source topic under its own name. They need
// not have such a topic.
func (r *route) sameNameSourcesOf(topic string) (aliases []string) {
	for _, f := range r.third().sameNameFlows {
		if f.IsReplicatedTopic(topic) && !r.third().parts.HaveTakenProducersOf(topology.Place{Cluster: f.Source, Topic: topic}) {
			aliases = append(aliases, f.Source)
		}
	}
	return aliases
}

// thirdWritersOf returns the third clusters whose records a source topic gets under its own name, by a flow or because
// their producers have moved to the source. A flow does not count for a topic that has come with the groups, unless their
// move has met records of others in it.
func (r *route) thirdWritersOf(topic string) (aliases []string) {
	if sources := r.sameNameSourcesOf(topic); len(sources) > 0 && (!r.hasArrivedIn(topic) || r.hasMetOtherRecordsIn(topic)) {
		aliases = sources
	}
	for _, parts := range r.third().parts {
		for _, part := range parts {
			if part.Host == r.fromInfo.Alias && sorted.Contains(part.ProducerTopics, topic) {
				aliases = append(aliases, part.Home)
			}
		}
	}
	return sorted.Set(aliases)
}

// hasArrivedIn reports whether a source topic was a target topic of the move that brought the groups.
func (r *route) hasArrivedIn(topic string) bool {
	return r.previous != nil && slices.ContainsFunc(r.previous.Topics, func(t history.TopicMove) bool { return t.TargetTopic == topic })
}

// hasMetOtherRecordsIn reports whether a move to the source had to stop below target-only records in a topic, or to pass them.
func (r *route) hasMetOtherRecordsIn(topic string) bool {
	for _, e := range r.history.Written {
		p := r.history.PlanOf(e).Plan
		if e.To.Alias != r.fromInfo.Alias || p == nil {
			continue
		}
		for _, row := range p.Rows() {
			if row.TargetTopic == topic && (row.Obstacle != nil || len(p.Options.IgnoreTargetOnly) > 0 || p.Options.AllowSkip) {
				return true
			}
		}
	}
	return false
}

// returningTopics returns those of the source topics that a return flow may replicate.
func (r *route) returningTopics(topics []string) []string {
	return slices.DeleteFunc(r.outgoingTopics(topics), r.isOfThirdCluster)
}

// readMixedTopics returns those of the topics that third clusters write too, if a way back has new records in any of them.
func (r *route) readMixedTopics(ctx context.Context, topics []string) ([]string, error) {
	if !r.isWayBack() || r.isSourceLost() {
		return nil, nil
	}
	ends, err := r.from.endsOfExisting(ctx, r.mixedAmong(r.returningTopics(topics)))
	q, hasNewRecords := returnFlowQuery(r.previous, ends)
	if err != nil || !hasNewRecords {
		return nil, err
	}
	return q.Topics, nil
}

// mixedAmong returns those of the source topics that get records of third clusters under their own name.
func (r *route) mixedAmong(topics []string) []string {
	return filter(topics, func(topic string) bool { return r.isMixed(topic) })
}

// mixedTopicsObstacle returns an obstacle for the topics that would take other clusters' records along on the way back. A
// flow cannot tell the records of one topic apart.
func (r *route) mixedTopicsObstacle(mixed []string) []Obstacle {
	if len(mixed) == 0 {
		return nil
	}
	from, to, others := r.previous.To, r.previous.From, r.listThirdWritersOf(mixed)
	return []Obstacle{{
		ID:     MixedTopics,
		Title:  "The way back would take records of other clusters along",
		Topics: mixed,
		Cause:  fmt.Sprintf("on %q, these topics get the records of %s too, and a flow cannot tell them apart", from, others),
		Impact: fmt.Sprintf("The return flow would replicate them to %q, and the groups would consume them there.", to),
		Fix: textFix("If those records must not reach %q, leave the groups on %q, or replicate with a transform that "+
			"filters them out.", to, from),
		IsAcceptable: true,
	}}
}

func (r *route) isMixed(topic string) bool { return len(r.thirdWritersOf(topic)) > 0 }

func (r *route) listThirdWritersOf(topics []string) string {
	aliases := lists.FlatMap(topics, r.thirdWritersOf)
	return flow.JoinTruncated(sorted.Set(aliases), 5)
}

// mixedTopicsWarning returns a sentence to append to the fix that has a return flow replicate topics, or "".
func (r *route) mixedTopicsWarning(topics []string) string {
	mixed := r.mixedAmong(topics)
	if len(mixed) == 0 {
		return ""
	}
	return fmt.Sprintf(" On %q, %s also gets the records of %s. Take this step only if those may reach %q.",
		r.fromInfo.Alias, flow.JoinTruncated(mixed, 5), r.listThirdWritersOf(mixed), r.toInfo.Alias)
}

// leadingBack returns the route in the opposite direction, for the groups that have made an arrival.
func (r *route) leadingBack(arrival *history.Arrival) *route {
	back := *r
	back.fromInfo, back.toInfo, back.from, back.to = r.toInfo, r.fromInfo, r.to, r.from
	back.previous, back.pair.third = arrival, nil
	return &back
}
