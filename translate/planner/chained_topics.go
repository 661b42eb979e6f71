package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// A chained topic is one that the source has from a third cluster, such as "old.orders" on new. The target may get its records
// from the source, as "new.old.orders", or by a parallel route, as "old.orders" from old->dr. No offset syncs link the two
// ends of a parallel route, so its offsets are translated by comparing records.

// chainedRoute chooses the one topic in which a chained topic's consumers go on. throughSource is its route along the plan's flow.
func (p *drafter) chainedRoute(topic string, throughSource route) route {
	parallel := p.parallelReplicaOf(topic)
	// Where the flow has no replica of its own, throughSource has the name from the state file, which may be the parallel one.
	arrives := throughSource.hasTarget() && throughSource.target != parallel && !p.to.LookupTopic(throughSource.target).Absent()
	switch {
	case p.sel.TopicMap[topic] != "", arrives && !p.outlastsSource(topic, parallel):
		return throughSource
	case parallel != "":
		syncs := &OffsetSyncsRef{HoleExcuse: loss.Unrelated}
		return route{target: parallel, syncs: syncs, isParallel: true}
	case throughSource.hasTarget(): // the flow has yet to create the topic
		return throughSource
	}
	feed := mm2.FlowID{Source: p.lineage.FeederOf(p.from.Alias, topic), Target: p.from.Alias}
	return route{exclusion: exclusion{topicOfOtherFlow, feed.String()}}
}

// parallelReplicaOf returns the target topic that has a chained topic's records without having them from the source, or "".
// Of several, it takes the one with the shortest route.
func (p *drafter) parallelReplicaOf(topic string) (name string) {
	if canTranslate := p.sel.TranslatesChainedTopics || p.sel.Move != nil; !canTranslate {
		return ""
	}
	if p.parallelReplicas == nil {
		p.parallelReplicas = map[topology.Place]string{}
		for _, t := range p.to.Topics.OrZero() {
			stream := p.lineage.StreamOf(p.to.Alias, t.Name)
			other := p.parallelReplicas[stream]
			isShortest := other == "" || len(t.Name) < len(other)
			if isShortest && p.lineage.FeederOf(p.to.Alias, t.Name) != p.from.Alias {
				p.parallelReplicas[stream] = t.Name
			}
		}
	}
	return p.parallelReplicas[p.lineage.StreamOf(p.from.Alias, topic)]
}

// outlastsSource reports whether a parallel replica may get records that the route through a lost source will never bring.
func (p *drafter) outlastsSource(topic, parallel string) bool {
	if parallel == "" || !p.sel.SourceLost || p.sel.Move == nil || p.flowInto(parallel) == nil {
		return false
	}
	return !p.sel.Move.Parts.HaveTakenProducersOf(p.lineage.StreamOf(p.from.Alias, topic))
}

// unrecordedChainedTopics returns the chained topics that a group may have read on a lost source, if neither the history nor a
// state file says. The source's checkpoints lack them, so only the offsets that were synced to a parallel replica show them.
func (p *drafter) unrecordedChainedTopics(g *groupDraft) (topics []string) {
	id := g.group.Group
	if !p.sel.SourceLost || p.sel.State != nil || len(p.sel.Move.Subscriptions[id]) > 0 {
		return nil
	}
	for _, synced := range flow.LookupGroup(p.to, g.group.TargetGroup).OrZero().Offsets.OrZero() {
		if !p.lineage.IsFromThirdCluster(p.to.Alias, synced.Topic, p.from.Alias) || p.hasRowFor(g, synced.Topic) {
			continue
		}
		stream := p.lineage.StreamOf(p.to.Alias, synced.Topic)
		for _, r := range p.flow.Model.RoutesFrom(stream.Cluster, stream.Topic) {
			if r.To.Cluster == p.from.Alias {
				topics = append(topics, r.To.Topic)
			}
		}
	}
	return sorted.Set(topics)
}

// flowInto returns the enabled flow that writes a target topic, or nil.
func (in *inputs) flowInto(targetTopic string) *flow.Flow {
	if routes := in.flow.Model.RoutesInto(in.to.Alias, targetTopic); len(routes) > 0 {
		return routes[0].Hops[0].Flow
	}
	return nil
}

// isOnlySyncedToSource reports whether a group's offsets in a chained topic show no consumer on the source. The flow that
// writes the parallel replica looks after such a group.
func (p *drafter) isOnlySyncedToSource(at rowKey) bool {
	isAskedFor := p.sel.Move != nil || p.sel.namesTopic(at.topic) || p.sel.givesOffsets()
	g := p.from.Group(at.group) // follow knows its protocol type, but not its state
	return !isAskedFor && !p.sel.SourceLost && g != nil && g.ProtocolType == "" && !p.isSeenToConsume(at) && !p.hasComeToSource(g)
}

// hasComeToSource reports whether a group has moved to the source, although it may not have run there yet. The history
// says so, or the group has an offset in one of the source's own topics, which no third cluster's flow would have synced.
func (p *drafter) hasComeToSource(g *snapshot.Group) bool {
	hasBroughtIt := func(f *flow.Flow) bool { return f.IsRecordedOnTarget(g.ID) }
	isInOwnTopic := func(o snapshot.CommittedOffset) bool { return p.lineage.FeederOf(p.from.Alias, o.Topic) == "" }
	isRecorded := slices.ContainsFunc(p.flow.Model.FlowsInto(p.from.Alias), hasBroughtIt)
	return isRecorded || slices.ContainsFunc(g.Offsets.OrZero(), isInOwnTopic)
}

// isSeenToConsume reports whether a group subscribes to a source topic, or a consumer has made its commit in a partition.
func (p *drafter) isSeenToConsume(at rowKey) bool {
	g := p.from.Group(at.group)
	commit, hasCommit := p.from.CommittedOffset(at.group, at.topic, at.part).Value()
	isOfConsumer := hasCommit && committer.AuthorOf(flow.CommitEvidence(g, commit, nil)).Is(committer.Consumer)
	return isOfConsumer || slices.Contains(g.Subscriptions, at.topic)
}

// addGroupsOfChainedTopics adds the groups of a move that read a chained topic on a lost source, and have no saved offset.
// seen has the groups that have one, and gets these too.
func (p *drafter) addGroupsOfChainedTopics(seen map[string]bool) {
	if p.sel.Move == nil {
		return
	}
	arrives := func(topic string) bool { return p.isChained(topic) && p.route(topic).hasTarget() }
	for id, topics := range p.sel.Move.Subscriptions {
		if !seen[id] && p.isGroupSelected(id) && slices.ContainsFunc(topics, arrives) {
			p.draft.scope.TotalGroups++
			seen[id] = true
			p.draft.groups = append(p.draft.groups, p.newGroup(id, kafka.TypeClassic))
		}
	}
}
