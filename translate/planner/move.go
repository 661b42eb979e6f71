package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Move asks for a plan after which no record depends on auto.offset.reset.
//
// One stream of records has up to two names on each cluster: "orders", which the producers there write, and "a.orders"
// or "b.orders", which MirrorMaker 2 fills from the other cluster. A group that moves reads both. So the plan has an
// offset for every partition of both names, also where the group has no commit to translate.
type Move struct {
	// Subscriptions has, by group, the source topics that its members subscribe to, with or without a commit.
	Subscriptions map[string][]string
	// Stays has the last stay on the target of each group that has been there before.
	Stays map[string]Stay
	// StaleEpochs has what earlier plans have seen while the groups still ran.
	StaleEpochs map[CommittedEpoch]bool

	IsTwoWay             bool // each cluster is the standby of the other
	IsConsumersOnly      bool // the producers keep running, so the source logs are always ahead
	IsProducersOnly      bool // the plan has no group, and only measures the lag of Selection.ExtraTopics
	StartsAtEnd          bool // a partition without a commit starts after its present records, not before them
	KeepsTargetOffsets   bool // the operator confirms that the groups have consumed up to their offsets on the target
	KeepsRestoredOffsets bool // the same, but only for partitions whose source offsets have expired
	AcceptsLag           bool // the operator goes on without the records that the target lacks
}

// Stay is the time that a group has spent on a cluster. It has consumed all records there below the offsets at which it
// left.
type Stay struct {
	Topics []string // that it read there
	// Departure has the offsets at which it left. It is nil if nobody could read them then.
	Departure map[kafka.TopicPartition]Departure
	HasRun    bool // its consumers have run there
	WasLost   bool // it left because the cluster was lost, and so may have consumed more than it has committed
}

// hasEnded reports whether the group is known to have left the cluster.
func (s Stay) hasEnded() bool { return s.WasLost || s.Departure != nil }

// Departure is a committed offset with the id of its topic (KIP-516), which shows whether that was recreated since.
type Departure struct {
	Offset  int64
	TopicID string
}

func (m *Move) stayOf(group string) (_ Stay, hasStayed bool) {
	if m == nil {
		return Stay{}, false
	}
	stay, hasStayed := m.Stays[group]
	return stay, hasStayed
}

// hasTopicsFor reports whether a group will read topics on the target even if it has no commit. m may be nil.
func (m *Move) hasTopicsFor(group string) bool {
	return m != nil && len(m.Subscriptions[group])+len(m.Stays[group].Topics) > 0
}

func (m *Move) keepsTargetOffset(row *plan.Row) bool {
	return m.KeepsTargetOffsets || m.KeepsRestoredOffsets && row.SourceOrigin != plan.FromCommit
}

// addVanishedGroups adds the groups of a move that the source no longer has, because their offsets have expired or were
// deleted. matched has the groups that were found, and gets these too.
func (p *drafter) addVanishedGroups(matched map[string]bool) {
	if p.sel.Move == nil {
		return
	}
	move := p.sel.Move
	for _, id := range slices.Concat(slices.Collect(maps.Keys(move.Stays)), slices.Collect(maps.Keys(move.Subscriptions))) {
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
		planned := map[kafka.TopicPartition]bool{}
		for _, x := range g.rows {
			planned[x.row.TargetPartition()] = true
		}
		streams := p.streamsOf(g)
		for _, name := range slices.Sorted(maps.Keys(streams)) {
			if streams[name] {
				p.addUncommittedRows(g, name, planned)
			}
			if p.to.LookupTopic(name).Absent() && p.isRenamed(name) && !kafka.IsRepartitionTopic(name, g.group.Group) {
				missing = append(missing, plan.CaveatSubject{Group: g.group.Group, Topic: name})
			}
			p.addStartRows(g, name, name, planned)
		}
	}
	if len(missing) > 0 {
		p.draft.addCaveat(p.missingProducerTopicsCaveat(missing))
	}
	p.reportUncommittedRecords()
}

// streamsOf returns the streams that a group reads, by the name under which producers write them. The value says
// whether it also reads what the producers on the source have written, and not only a topic replicated from the target.
func (p *drafter) streamsOf(g *groupDraft) map[string]bool {
	streams := map[string]bool{}
	stay, hasStayed := p.sel.Move.stayOf(g.group.Group)
	add := func(sourceTopic string) {
		r := p.route(sourceTopic)
		switch {
		case r.isReturn():
			streams[r.target] = streams[r.target] || hasStayed
		case !r.omitsRecords():
			streams[sourceTopic] = true
		}
	}
	for _, x := range g.rows {
		add(x.row.Topic)
	}
	for _, topic := range p.sel.Move.Subscriptions[g.group.Group] {
		if !p.flow.IsKafkaOrMM2InternalTopic(topic) {
			add(topic)
		}
	}
	for _, topic := range stay.Topics {
		if origin, isReplica := p.flow.EffectiveReplicationPolicy().OriginOn(p.from.Alias, topic); isReplica {
			topic = origin
		}
		streams[topic] = true
	}
	return streams
}

// isRenamed reports whether the source topic is replicated under another name.
func (p *drafter) isRenamed(topic string) bool {
	target := p.route(topic).target
	return target != "" && target != topic
}

// addUncommittedRows adds the partitions of a source topic in which the group has no commit. Such a group has yet to
// consume the source's log from its start, so that offset is translated.
func (p *drafter) addUncommittedRows(g *groupDraft, topic string, planned map[kafka.TopicPartition]bool) {
	r := p.route(topic)
	if !r.hasTarget() || r.syncs.Replication.IsRepartitioned {
		return
	}
	for part := range int32(partitionsOf(p.from, topic)) {
		target := kafka.TopicPartition{Topic: r.target, Partition: part}
		log := p.from.Partition(topic, part).OrZero()
		start, hasStart := log.Start.Value()
		end, hasEnd := log.End.Value()
		hasNothingToLose := start == end && p.to.Partition(r.target, part).Absent()
		isLogKnown := hasStart && hasEnd && !p.sel.SourceLost
		if planned[target] || !isLogKnown || hasNothingToLose {
			continue
		}
		offset, origin := start, plan.FromLogStart
		if p.sel.Move.StartsAtEnd && end > start {
			offset, origin = end, plan.FromLogEnd
		}
		x := p.addRoutedRow(g, sourceOffset{topic, part, commitWithoutEpoch(offset), origin}, r)
		x.uncommittedRecords = end - start
		planned[target] = true
	}
	p.addStartRows(g, topic, r.target, planned)
}

// addStartRows adds the partitions of a target topic that have no row yet. Nothing on the source corresponds to their
// offsets, so the group starts at the first record that it has not had.
func (p *drafter) addStartRows(g *groupDraft, stream, target string, planned map[kafka.TopicPartition]bool) {
	if topic := p.to.LookupTopic(target); topic.Unknown() {
		g.addProblem(unknownFact{fact: topicExistence, cluster: p.to, at: kafka.TopicPartition{Topic: target}, reason: topic.Reason()})
		return
	}
	for part := range int32(partitionsOf(p.to, target)) {
		tp := kafka.TopicPartition{Topic: target, Partition: part}
		if planned[tp] {
			continue
		}
		planned[tp] = true
		x := g.newRow(p.startMapping(tp), stream, plan.FromNowhere)
		x.row.TargetLeaderEpoch, x.row.NoMM2OffsetReason = x.leaderEpoch, noSourceOffset
		x.checkpoint = p.checkpointOf(x)
		p.setCurrentOffset(g, x)
	}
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

// reportUncommittedRecords says what becomes of the records in the partitions without a commit.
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
