package planner

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// route says which target topic a source topic is replicated to, and which offset syncs link the two. If there is no
// such topic, it has an exclusion or a problem instead.
type route struct {
	target     string
	syncs      *OffsetSyncsRef
	isRemapped bool       // --topic-map names a different topic than MirrorMaker 2 replicates to
	isParallel bool       // the target has the records from a third cluster, and not from the source
	flow       *flow.Flow // the flow that translates offsets in this direction; nil if none
	exclusion  exclusion  // why the topic is not planned
	problem    problem    // why the topic has no usable target
	// returnSyncs is set in a failback if both flows replicate the topic under the same name. It refers to the offset
	// syncs of the reverse flow. drafter.pairAt decides for each offset whether these or syncs apply.
	returnSyncs *OffsetSyncsRef
}

// These problems are topics whose name on the target is not known.
type (
	unknownTargetName struct{ topic string } // the replication policy is a custom one
	localTopic        struct{ topic string } // in a failback: no flow replicates it back
)

func excludedRoute(kind exclusionKind) route { return route{exclusion: exclusion{kind: kind}} }

func (r route) isExcluded() bool { return r.exclusion.kind != notExcluded }

func (r route) hasTarget() bool { return !r.isExcluded() && r.problem == nil }

// omitsRecords reports whether the topic is excluded although consumers may need it.
func (r route) omitsRecords() bool { return r.isExcluded() && r.exclusion.kind != emptyTopic }

// isReturn reports whether the source topic is itself a remote topic, whose offsets are translated back to its origin.
func (r route) isReturn() bool {
	return !r.isExcluded() && r.syncs.IsFailback && !r.syncs.HasSameTopicName
}

// route finds and caches the target topic of a source topic.
func (p *drafter) route(topic string) route {
	if r, isKnown := p.routes[topic]; isKnown {
		return r
	}

	r := p.findRoute(topic)
	// In a failback, an empty topic needs no target topic, since it has no records to miss.
	lacksTarget := r.target == "" || p.to.LookupTopic(r.target).Absent()
	if p.sel.Reverse && lacksTarget && holdsNoRecord(p.from, topic) {
		r = excludedRoute(emptyTopic)
		p.draft.emptyTopics = append(p.draft.emptyTopics, topic)
	}

	r.syncs = cmp.Or(r.syncs, &OffsetSyncsRef{})
	if mapped := p.sel.TopicMap[topic]; mapped != "" && r.hasTarget() {
		p.redirect(&r, topic, mapped)
	}
	r.syncs.Topics = p.topicFacts(topic, r.target)
	if r.returnSyncs != nil {
		r.returnSyncs.Topics = r.syncs.Topics
	}

	p.routes[topic] = r
	return r
}

// redirect gives a route the target topic that --topic-map names.
func (p *drafter) redirect(r *route, topic, mapped string) {
	if mapped != r.target {
		r.returnSyncs, r.isParallel = nil, false
	}
	r.target, r.syncs.HasSameTopicName = mapped, mapped == topic
	r.isRemapped = p.replicatesElsewhere(r.flow, topic, mapped)
	if r.isRemapped {
		r.syncs.Flow, r.syncs.Cluster, r.syncs.HoleExcuse = "", "", loss.Unrelated // they describe a different target topic
		r.syncs.Checkpoints = CheckpointsRef{}
	}
}

// topicFacts returns what the configuration says about a source topic and its target topic. A fact that is unknown is
// false here, and may still be detected when the records are read.
func (p *drafter) topicFacts(topic, target string) search.TopicFacts {
	hasIgnoredTopics := len(p.sel.Options.IgnoreTargetOnly) > 0
	facts := search.TopicFacts{
		IsReturn:          p.sel.Reverse,
		IsCompacted:       p.from.IsCompacted(topic) == tristate.Yes || p.to.IsCompacted(target) == tristate.Yes,
		IgnoresTargetOnly: hasIgnoredTopics && (p.ignoresTargetOnly(target) || p.ignoresTargetOnly(topic)),
		IsSourceTiered:    p.from.IsTiered(topic) == tristate.Yes,
		IsTargetTiered:    p.to.IsTiered(target) == tristate.Yes,
	}
	if !p.sel.NoMirrorMaker && target != "" {
		facts.IsFiltered = p.flow.HasTransforms() || p.flow.ToleratesErrors()
		facts.HasMarkers = !p.sel.Reverse && p.flow.IsKnownToUseExactlyOnce()
	}
	return facts
}

// replicatesElsewhere reports whether a flow, which may be nil, is known to write a topic to another one than target.
func (p *drafter) replicatesElsewhere(f *flow.Flow, topic, target string) bool {
	if f == nil {
		return false
	}
	own, isSure := f.GuessTargetTopic(topic)
	if !isSure || own == target || !p.to.LookupTopic(own).Known() {
		return false
	}
	// If a transform renames the topic, MirrorMaker 2 still creates the default remote topic but never writes to it.
	// With the source lost, only the saved snapshot may have that topic's end offsets.
	wasUnusedWhenSaved := p.sel.SavedSnapshot != nil && wasNeverWritten(p.draft.capturedTarget(), own)
	return !wasNeverWritten(p.to, own) && !wasUnusedWhenSaved
}

// findRoute determines the route of a source topic: by sampled records if topics are paired by content, and otherwise
// by the replication policy. The caller applies --topic-map to the result.
func (p *drafter) findRoute(topic string) route {
	switch {
	case p.sel.pairsByContent():
		return p.routeByContent(topic)
	case p.isChained(topic) && p.sel.Reverse:
		return p.chainedRoute(topic, p.failbackRoute(topic))
	case p.isChained(topic):
		return p.chainedRoute(topic, p.forwardRoute(topic))
	case p.sel.Reverse:
		return p.failbackRoute(topic)
	}

	origin, isReturned := p.flow.EffectiveReplicationPolicy().OriginOn(p.to.Alias, topic)
	switch {
	case isReturned && p.sel.TranslatesReturnedTopics && p.to.LookupTopic(origin).Known():
		return p.returnRoute(origin)
	case p.flow.IsReplicatedFromTarget(topic):
		return excludedRoute(topicFromTarget)
	}
	return p.forwardRoute(topic)
}

// forwardRoute returns the route in the flow's own direction, such as from orders to a.orders, according to the flow's
// replication policy and topic filters.
func (p *drafter) forwardRoute(topic string) route {
	name, isSure := p.flow.GuessTargetTopic(topic)
	if stored := p.storedTargetTopic(topic); stored != "" && p.to.LookupTopic(name).Absent() {
		name, isSure = stored, true
	}

	onTarget := p.to.LookupTopic(name)
	filter := p.flow.ExplainCheckpointTopicFilter(topic)
	// The source connector's filter may be the wider one. A group needs its offsets in every topic that it finds on the target.
	isReplicated := p.flow.SourceTopicFilterDecision(topic).IsIncluded()
	overridesFilter := p.sel.namesTopic(topic) || onTarget.Known() && (isReplicated || p.sel.Options.AllGroups || p.maySkipInFormerTopic(name))
	switch isMapped := p.sel.TopicMap[topic] != ""; {
	case isMapped: // --topic-map supplies the name and overrides the filters
	case !isSure && !onTarget.Known():
		return route{problem: unknownTargetName{topic}}
	case filter.Known && !filter.Passes && !overridesFilter:
		return excludedRoute(filteredTopic)
	case !filter.Known && onTarget.Absent():
		return excludedRoute(topicWithoutTarget)
	}
	return route{target: name, flow: p.flow, syncs: p.syncsAlong(p.flow, topic, name == topic)}
}

// maySkipInFormerTopic reports whether a failover must plan a target topic even if the filter no longer passes it. A group whose
// offset there lies above its checkpoint would otherwise keep that offset unchecked. With a history, the topic may have moved.
func (p *drafter) maySkipInFormerTopic(targetTopic string) bool {
	isAhead := func(c snapshot.Checkpoint) bool {
		return c.Topic == targetTopic && p.to.CommittedOffset(c.Group, c.Topic, c.Partition).OrZero().Offset > c.Downstream
	}
	return p.sel.SourceLost && p.flow.Moves == nil && slices.ContainsFunc(p.flow.CheckpointSummary.OrZero().Newest, isAhead)
}

// returnRoute returns the route from a topic that was replicated from the target back to its origin, such as from
// b.orders to orders. Without the offset syncs of the flow that replicated the topic, offsets are translated by
// comparing records alone.
func (p *drafter) returnRoute(origin string) route {
	if p.reverseFlow != nil && !p.sel.ReadsOnlyOwnSyncs {
		return route{target: origin, syncs: p.syncsAgainst(p.reverseFlow, origin, false)}
	}
	return route{target: origin, syncs: &OffsetSyncsRef{
		Flow:            mm2.FlowID{Source: p.to.Alias, Target: p.from.Alias}.String(),
		SyncedPartition: kafka.TopicPartition{Topic: origin},
		IsFailback:      true,
	}}
}

// storedTargetTopic returns the target topic that the state file records for a source topic, or "".
func (p *drafter) storedTargetTopic(topic string) string {
	if s := p.sel.State; s != nil {
		return s.Index().TargetTopics[topic]
	}
	return ""
}

// failbackRoute returns a topic's route in a failback from b to a. A remote topic such as a.orders leads back to
// orders. A local topic of b such as payments leads to b.payments, if the reverse flow replicates it.
func (p *drafter) failbackRoute(topic string) route {
	if origin, hasOrigin := p.originOf(topic); hasOrigin {
		return route{target: origin, syncs: p.syncsAgainst(p.flow, origin, origin == topic), returnSyncs: p.returnSyncs(topic, origin)}
	}

	if back := p.reverseFlow; back != nil {
		if filter := back.ExplainCheckpointTopicFilter(topic); filter.Known && !filter.Passes && !p.sel.namesTopic(topic) {
			return route{exclusion: exclusion{topicNotReplicatedBack, back.Name()}}
		}
		if name, isSure := back.GuessTargetTopic(topic); isSure || p.to.LookupTopic(name).Known() {
			return route{target: name, flow: back, syncs: p.syncsAlong(back, topic, name == topic)}
		}
	}

	if mapped := p.sel.TopicMap[topic]; mapped != "" {
		return route{target: mapped, syncs: p.syncsAgainst(p.flow, topic, mapped == topic)}
	}
	return route{problem: localTopic{topic}}
}

// originOf returns the topic from which the flow has replicated the given one, such as orders for a.orders. A topic
// with the same name on both clusters (IdentityReplicationPolicy) is its own origin, although it may also hold records
// that were produced locally.
func (p *drafter) originOf(topic string) (_ string, hasOrigin bool) {
	if origin, isRemote := p.flow.SourceTopicOf(topic); isRemote {
		return origin, true
	}
	name, isSure := p.flow.GuessTargetTopic(topic)
	return topic, isSure && name == topic && !p.to.LookupTopic(topic).Absent()
}
