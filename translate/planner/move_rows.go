package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// The plan of a move has a row (one group's offset in one partition) for every partition that a group will read on the
// target, so that none depends on auto.offset.reset. This file adds the rows for which the source has no commit.

// addVanishedGroups adds the groups of a move that the source no longer has, because their offsets have expired or were
// deleted. matched has the groups that were found, and gets these too.
func (p *drafter) addVanishedGroups(matched map[string]bool) {
	if p.sel.Move == nil {
		return
	}
	move := p.sel.Move
	returning := slices.Collect(maps.Keys(move.Stays))
	subscribed := slices.Collect(maps.Keys(move.Subscriptions))
	for _, id := range slices.Concat(returning, subscribed) {
		hasVanished := !matched[id] && !flow.LookupGroup(p.from, id).Unknown()
		if hasVanished && p.isGroupNamed(id) && move.hasTopicsFor(id) {
			p.draft.groups = append(p.draft.groups, p.newGroup(id, kafka.TypeClassic))
			matched[id] = true
		}
	}
}

// completeMove adds to each group the partitions that it will read on the target, and for which it has no commit to
// translate.
func (p *drafter) completeMove() {
	if p.sel.Move == nil {
		return
	}

	var missing []plan.CaveatSubject
	for _, g := range p.draft.groups {
		if g.isShare { // its rows cover all partitions already
			continue
		}
		planned := lists.SetOf(g.rows, func(x *rowDraft) kafka.TopicPartition { return x.row.TargetPartition() })

		streams := p.streamsOf(g)
		for _, name := range slices.Sorted(maps.Keys(streams)) {
			if streams[name] && !p.sel.Move.leavesOut(g.group.Group, name) {
				p.addUncommittedRows(g, name, planned)
			}
			if p.isChained(name) { // no producer will write it on the target
				continue
			}
			lacksProducerTopic := p.to.LookupTopic(name).Absent() && p.isRenamed(name)
			if lacksProducerTopic && !kafka.IsRepartitionTopic(name, g.group.Group) {
				missing = append(missing, plan.CaveatSubject{Group: g.group.Group, Topic: name})
			}
			p.addStartRows(g, name, name, planned)
		}
		p.addThirdClustersOfStay(g, planned)
	}

	if len(missing) > 0 {
		p.draft.addCaveat(p.missingProducerTopicsCaveat(missing))
	}
	p.reportUncommittedRecords()
}

// streamsOf returns the streams that a group reads. A stream is a topic together with its replicas, such as "orders"
// and "a.orders", and its key is the name that producers write to. The value is true if the group reads what producers
// on the source have written, and false if it reads only a topic replicated from the target.
func (p *drafter) streamsOf(g *groupDraft) map[string]bool {
	streams := map[string]bool{}
	stay, hasStayed := p.sel.Move.stayOf(g.group.Group)
	isOfThirdCluster := func(topic string) bool { return p.lineage.IsFromThirdCluster(p.to.Alias, topic, p.from.Alias) }
	add := func(sourceTopic string) {
		r := p.route(sourceTopic)
		switch {
		case r.isReturn() && isOfThirdCluster(r.target):
			// Its rows cover it, and the source has no second name for it.
		case r.isReturn(): // the source topic is itself replicated from the target
			streams[r.target] = streams[r.target] || hasStayed
		case !r.omitsRecords():
			streams[sourceTopic] = true
		default:
			p.noteDropped(g, sourceTopic)
		}
	}
	for _, x := range g.rows {
		add(x.row.Topic)
	}
	for _, topic := range slices.Concat(p.sel.Move.Subscriptions[g.group.Group], p.unrecordedChainedTopics(g)) {
		if !p.flow.IsKafkaOrMM2InternalTopic(topic) {
			add(topic)
		}
	}

	// A returning group also reads the topics that it read when it was last on the target.
	for _, topic := range stay.Topics {
		if isOfThirdCluster(topic) {
			continue
		}
		origin, isReplica := p.flow.EffectiveReplicationPolicy().OriginOn(p.from.Alias, topic)
		if isReplica && p.isChained(origin) && p.hasRowFor(g, topic) {
			continue
		}
		if isReplica {
			topic = origin
		}
		streams[topic] = true
	}
	return streams
}

// addThirdClustersOfStay adds the replicas of third clusters that a returning group read when it left the target, unless it
// gets their records under another name.
func (p *drafter) addThirdClustersOfStay(g *groupDraft, planned map[kafka.TopicPartition]bool) {
	stay, _ := p.sel.Move.stayOf(g.group.Group)
	for _, topic := range stay.Topics {
		if !stay.hasEnded() || !p.lineage.IsFromThirdCluster(p.to.Alias, topic, p.from.Alias) {
			continue
		}
		hasOwnRow := slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return x.row.TargetTopic == topic })
		if hasOwnRow || !p.hasRowFor(g, topic) {
			p.addStartRows(g, topic, topic, planned)
		}
	}
}

// noteDropped records that a group of a move reads a source topic, and will get none of its records on the target.
func (p *drafter) noteDropped(g *groupDraft, topic string) {
	id := g.group.Group
	isIgnored := p.isIgnored(plan.Shortfall{Code: codes.GroupTopicFilteredOut, Group: id, Topic: topic})
	isNeeded := p.route(topic).exclusion.kind != topicFromTarget && !kafka.IsRepartitionTopic(topic, id) && !isIgnored
	if p.sel.Move != nil && isNeeded && !slices.Contains(g.group.DroppedTopics, topic) {
		g.group.DroppedTopics = append(g.group.DroppedTopics, topic)
	}
}

// isRenamed reports whether producers write a source topic, which is replicated under another name.
func (p *drafter) isRenamed(topic string) bool {
	target := p.route(topic).target
	return target != "" && target != topic && !p.isChained(topic)
}

// addUncommittedRows adds the partitions of a source topic in which the group has no commit. Such a group has yet to
// consume the source's log, so the log start offset is translated, or the log end offset with Move.StartsAtEnd. planned
// holds the target partitions that have a row, and is updated.
func (p *drafter) addUncommittedRows(g *groupDraft, topic string, planned map[kafka.TopicPartition]bool) {
	topicRoute := p.route(topic)
	if !topicRoute.hasTarget() || topicRoute.syncs.Replication.IsRepartitioned {
		return
	}
	for part := range int32(partitionsOf(p.from, topic)) {
		target := kafka.TopicPartition{Topic: topicRoute.target, Partition: part}
		log := p.from.Partition(topic, part).OrZero()
		start, hasStart := log.Start.Value()
		end, hasEnd := log.End.Value()
		hasNothingToLose := start == end && p.to.Partition(topicRoute.target, part).Absent()
		isLogKnown := hasStart && hasEnd && !p.sel.SourceLost
		if planned[target] || !isLogKnown || hasNothingToLose {
			continue
		}

		offset, origin := start, plan.FromLogStart
		if p.sel.Move.StartsAtEnd && end > start {
			offset, origin = end, plan.FromLogEnd
		}
		x := p.addRoutedRow(g, sourceOffset{topic, part, plan.OffsetOnly(offset), origin}, topicRoute)
		x.uncommittedRecords = end - start
		planned[target] = true
	}

	p.addStartRows(g, topic, topicRoute.target, planned)
}

// addStartRows adds the partitions of a target topic that have no row yet. Nothing on the source corresponds to their
// offsets, so the group starts at the first record that it has not had.
func (p *drafter) addStartRows(g *groupDraft, stream, target string, planned map[kafka.TopicPartition]bool) {
	if topic := p.to.LookupTopic(target); topic.Unknown() {
		at := kafka.TopicPartition{Topic: target}
		g.addProblem(unknownFact{fact: topicExistence, cluster: p.to, at: at, reason: topic.Reason()})
		return
	}
	for part := range int32(partitionsOf(p.to, target)) {
		tp := kafka.TopicPartition{Topic: target, Partition: part}
		if planned[tp] || p.keepsOffsetIn(g, tp) {
			continue
		}
		planned[tp] = true
		p.addStartRow(g, stream, tp).isParallel = p.isChained(stream) && p.route(stream).isParallel
	}
}

func (p *drafter) addStartRow(g *groupDraft, stream string, target kafka.TopicPartition) *rowDraft {
	x := g.newRow(p.startMapping(target), stream, plan.FromNowhere)
	x.row.TargetLeaderEpoch = x.leaderEpoch
	x.row.NoMM2OffsetReason = noSourceOffset
	x.checkpoint = p.checkpointOf(x)
	p.setCurrentOffset(g, x)
	return x
}

// startMapping pairs a target partition with itself. Translating along it reads only the partition's log offsets.
func (p *drafter) startMapping(tp kafka.TopicPartition) *partitionMapping {
	key := mappingKey{from: tp, target: tp.Topic}
	if p.mappings[key] == nil {
		at := ClusterPartition{p.to.Alias, tp}
		mapping := &partitionMapping{
			PartitionPair: PartitionPair{From: at, To: at},
			targetTopicID: p.to.TopicID(tp.Topic),
			sourceEnd:     kafka.NoOffset,
		}
		mapping.lookUpTarget(p.to)
		p.mappings[key] = mapping
	}
	return p.mappings[key]
}

// reportUncommittedRecords adds a caveat that estimates the records in each source partition without a commit, and says
// whether the group will consume or skip them.
func (p *drafter) reportUncommittedRecords() {
	var subjects []plan.CaveatSubject
	for x := range p.draft.rows {
		if x.uncommittedRecords > 0 {
			subjects = append(subjects, plan.CaveatSubject{
				Group:      x.groupID(),
				Topic:      x.row.Topic,
				Partitions: []int32{x.row.Partition},
				Records:    &x.uncommittedRecords,
				Estimated:  true,
			})
		}
	}
	if len(subjects) > 0 {
		p.draft.addCaveat(p.uncommittedRecordsCaveat(subjects))
	}
}
