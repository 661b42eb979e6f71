package cutover

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// One group ID may run in several regions. Each region's part moves by itself (see planner.Part), and MirrorMaker 2 syncs the
// offsets of all parts into one group on their common target. This file tells the moving part from the others.

// groupsWithOtherParts returns those of the groups whose offsets on the source may include those of another part.
func (r *route) groupsWithOtherParts(groups []string, view *sourceView) []string {
	return filter(groups, func(id string) bool {
		return slices.ContainsFunc(view.topicsOf[id], func(topic string) bool { return r.mayBeOfOtherPart(id, topic) })
	})
}

// narrowToMovingParts leaves each of the divided groups with the topics that its moving part reads, in the view and in the
// source topics by group that it returns. It also returns the topics of the set, without the third clusters' topics that no
// moving part reads. live has the divided groups as the source has them now.
func (r *route) narrowToMovingParts(
	set history.Set, view *sourceView, divided []string, live map[string]apply.LiveGroup,
) (topics []string, byGroup map[string][]string) {
	before, byGroup := view.setOf(set.Groups, nil).Topics, map[string][]string{}
	maps.Copy(byGroup, r.sourceTopics)
	for _, id := range divided {
		own := filter(view.topicsOf[id], func(topic string) bool { return r.isReadByMovingPart(id, topic, live[id]) })
		if own = r.withOneNameEach(own); len(own) > 0 {
			view.topicsOf[id], byGroup[id] = own, without(own, sorted.Set(view.changelogsOf(id)))
		}
	}

	used := view.setOf(set.Groups, r.outputs).Topics
	topics = filter(set.Topics, func(topic string) bool {
		isOfOthers := sorted.Contains(before, topic) || r.previous != nil && r.isOfThirdCluster(topic)
		return sorted.Contains(used, topic) || !isOfOthers
	})
	return topics, byGroup
}

// recallChainedTopics adds the groups that have come to a lost source from third clusters, with their topics. The flow to the
// target need not replicate those, and then has no checkpoint for them.
func (r *route) recallChainedTopics(view *sourceView) {
	if !r.isSourceLost() {
		return
	}
	known := r.savedInventory()
	for id := range r.third().parts {
		topics := r.third().parts.TopicsOn(r.fromInfo.Alias, id)
		if known != nil && len(topics) > 0 && known.Consumed[id] != nil {
			topics = known.Consumed[id]
		}
		if slices.ContainsFunc(topics, r.isChained) {
			view.addTopics(id, topics)
		}
	}
}

// mayBeOfOtherPart reports whether a group's offsets in a source topic may be those of another part than the moving one.
func (r *route) mayBeOfOtherPart(group, topic string) bool {
	return r.isOfThirdCluster(topic) || sorted.Contains(r.third().parts.TopicsOn(r.fromInfo.Alias, group), topic)
}

// isReadByMovingPart takes a source topic in which a group has an offset, and the group as the source has it now.
func (r *route) isReadByMovingPart(group, topic string, live apply.LiveGroup) bool {
	from := r.fromInfo.Alias
	var own []string
	if last, hasMoved := r.history.LastArrival(group); hasMoved && last.To.Alias == from {
		own = last.OwnTopicsOf(group)
	}
	ofOthers := r.third().parts.TopicsOn(from, group)
	isWayBack := r.history.IsGuestOn(from, group)
	subscribed := live.SubscribedTopics
	if r.isSourceLost() && r.State != nil {
		subscribed = r.State.Subscriptions[group]
	}

	switch {
	case !r.mayBeOfOtherPart(group, topic):
		return true
	case isWayBack && sorted.Contains(ofOthers, topic):
		return sorted.Contains(own, topic) && (r.isChained(topic) || !r.isOfThirdCluster(topic))
	case len(subscribed) > 0:
		return slices.Contains(subscribed, topic)
	case len(own)+len(ofOthers) > 0:
		return sorted.Contains(own, topic) || sorted.Contains(ofOthers, topic) || hasConsumerCommitIn(live, topic)
	}
	return true // without evidence, duplicates are the lesser harm
}

func hasConsumerCommitIn(g apply.LiveGroup, topic string) bool {
	for tp, commit := range g.Offsets {
		if tp.Topic == topic && isOfConsumer(g, commit) {
			return true
		}
	}
	return false
}

// withOneNameEach keeps one of the source topics that have the same records, and that would become one topic on the target.
// It prefers a replica of the target, whose offset syncs lead back, and then the shortest route.
func (r *route) withOneNameEach(topics []string) []string {
	lineage, from := r.third().lineage, r.fromInfo.Alias
	chosen := map[topology.Place]string{}
	for _, topic := range slices.SortedStableFunc(slices.Values(topics), func(a, b string) int { return cmp.Compare(len(a), len(b)) }) {
		if stream := lineage.StreamOf(from, topic); chosen[stream] == "" || !r.isChained(topic) {
			chosen[stream] = topic
		}
	}
	return filter(topics, func(topic string) bool { return !r.isChained(topic) || chosen[lineage.StreamOf(from, topic)] == topic })
}

// leavesOut reports whether narrowToMovingParts has taken a source topic from a group. It needs only r.sourceTopics, which a
// continued move has from its record.
func (r *route) leavesOut(group, topic string) bool {
	topics := r.sourceTopics[group]
	return len(topics) > 0 && !sorted.Contains(topics, topic) && r.mayBeOfOtherPart(group, topic)
}

// runsOnlyOtherParts reports whether a group's consumers on one of the move's clusters are those that third clusters have
// sent. subscribed are their topics.
func (r *route) runsOnlyOtherParts(alias, group string, subscribed []string) bool {
	third, other := r.third(), r.history.OtherCluster(alias)
	hasOtherPart := len(third.parts.On(alias, group)) > 0
	for _, topic := range subscribed {
		feeder := third.lineage.FeederOf(alias, topic)
		if feeder == other {
			return false
		}
		hasOtherPart = hasOtherPart || feeder != ""
	}
	// A group that has left its first cluster has taken all its parts along.
	return hasOtherPart && r.history.Origin(group) != alias && r.history.Location(group) != alias
}

// thirdHostOf returns where a group runs that has moved from the source to a third cluster, and perhaps on from there, or "". Its
// offsets on the source are then stale, although the history of this pair may not show it.
func (r *route) thirdHostOf(group string) string { return r.third().hosts[group] }

// refuseDeparted returns an error if one of the groups has left the source for a third cluster.
func (r *route) refuseDeparted(groups []string) error {
	departed := filter(groups, func(id string) bool { return r.thirdHostOf(id) != "" })
	if len(departed) == 0 {
		return nil
	}
	host := r.thirdHostOf(departed[0])
	return refusef("%s has moved from %q to %q, and would run twice; nothing was written. Move it on from %q, "+
		"or leave out %s with --exclude-group", departed[0], r.fromInfo.Alias, host, host, flow.JoinTruncated(departed, 5))
}

// isCausedByOtherParts reports whether an obstacle says only that groups have consumers on the target, where other parts of
// them run. The move waits for those to stop.
func (r *route) isCausedByOtherParts(o Obstacle) bool {
	isAboutMembers := o.ID == codes.GroupActiveOnTarget.String() || o.ID == codes.ReadsAnotherTopic.String()
	hasNoOtherPart := func(id string) bool { return len(r.third().keptTopics[id]) == 0 }
	return isAboutMembers && len(o.Groups) > 0 && !slices.ContainsFunc(o.Groups, hasNoOtherPart)
}

// stayingSubscriptions returns what the groups of a way back must still consume on its source, for their other parts. That
// is no topic whose records all go back.
func (r *route) stayingSubscriptions(groups []string) []Subscription {
	return subscriptionsOf(groups, func(id string) []string {
		if r.history.Origin(id) != r.toInfo.Alias {
			return nil
		}
		return filter(r.third().parts.TopicsOn(r.fromInfo.Alias, id), func(topic string) bool {
			goesBack := sorted.Contains(r.sourceTopics[id], topic) && r.hasBroughtProducersOf(topic)
			return !goesBack || r.isMixed(topic)
		})
	})
}

// hasBroughtProducersOf reports whether a move between the two clusters has ever taken a topic's producers to the source.
func (r *route) hasBroughtProducersOf(topic string) bool {
	return slices.ContainsFunc(r.history.Written, func(e history.Entry) bool {
		brought, _ := history.TopicNames(history.PausedTopics(e.Topics))
		return e.To.Alias == r.fromInfo.Alias && slices.Contains(brought, topic)
	})
}

// stayingPartsNotes tell the operator of a way back what must go on running on the source.
func (r *route) stayingPartsNotes(staying []Subscription) []string {
	return lists.Map(staying, func(part Subscription) string {
		return fmt.Sprintf("Consumers of %s also read %s on %q, for other clusters than %q. They too must stop for the move, "+
			"and then go on there.", flow.JoinTruncated(part.Groups, 5), flow.JoinTruncated(part.Topics, 5), r.fromInfo.Alias, r.toInfo.Alias)
	})
}

// rememberKeptTopics keeps what a plan has seen of the other parts on the target, for the plans after they have stopped.
func (r *route) rememberKeptTopics(p *plan.Plan) {
	maps.Copy(r.third().keptTopics, topicsOfCaveat(p, plan.CaveatKeptTopics))
}
