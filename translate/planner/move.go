package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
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

// addVanishedGroups adds the groups of a move that the source no longer has, because their offsets have expired or were
// deleted. matched has the groups that were found, and gets these too.
func (p *drafter) addVanishedGroups(matched map[string]bool) {
	if p.sel.Move == nil {
		return
	}
	move := p.sel.Move
	for _, id := range slices.Concat(slices.Collect(maps.Keys(move.Stays)), slices.Collect(maps.Keys(move.Subscriptions))) {
		hasTopics := len(move.Stays[id].Topics)+len(move.Subscriptions[id]) > 0
		if !matched[id] && p.isGroupNamed(id) && hasTopics && !flow.LookupGroup(p.from, id).Unknown() {
			p.draft.groups, matched[id] = append(p.draft.groups, p.newGroup(id, string(kafka.TypeClassic))), true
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
			planned[kafka.TopicPartition{Topic: x.row.TargetTopic, Partition: x.row.Partition}] = true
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
	p.reportMissingProducerTopics(missing)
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
		case r.exclusion == "" || r.isEmpty:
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
	if r.exclusion != "" || r.refusal != nil || r.syncs.Replication.IsRepartitioned {
		return
	}
	for part := range int32(partitionsOf(p.from, topic)) {
		target, log := kafka.TopicPartition{Topic: r.target, Partition: part}, p.from.Partition(topic, part).OrZero()
		start, hasStart := log.Start.Value()
		end, hasEnd := log.End.Value()
		hasNothingToLose := start == end && p.to.Partition(r.target, part).Absent()
		if planned[target] || !hasStart || !hasEnd || hasNothingToLose || p.sel.SourceLost {
			continue
		}
		offset, origin := start, plan.FromLogStart
		if p.sel.Move.StartsAtEnd && end > start {
			offset, origin = end, plan.FromLogEnd
		}
		commit := &plan.CommittedOffset{Offset: offset, LeaderEpoch: kafka.NoLeaderEpoch}
		p.addRoutedRow(r, g, topic, part, commit, origin, 0).uncommittedRecords = end - start
		planned[target] = true
	}
	p.addStartRows(g, topic, r.target, planned)
}

// addStartRows adds the partitions of a target topic that have no row yet. Nothing on the source corresponds to their
// offsets, so the group starts at the first record that it has not had.
func (p *drafter) addStartRows(g *groupDraft, stream, target string, planned map[kafka.TopicPartition]bool) {
	if topic := p.to.LookupTopic(target); topic.Unknown() {
		what := "whether topic " + target + " exists on " + p.to.Alias
		g.refusals = append(g.refusals, refusalForUnknown(codes.Untranslatable, what, topic.Reason()))
		return
	}
	for part := range int32(partitionsOf(p.to, target)) {
		tp := kafka.TopicPartition{Topic: target, Partition: part}
		if planned[tp] {
			continue
		}
		planned[tp] = true
		mapping := p.startMapping(tp)
		x := &rowDraft{
			partitionMapping: mapping,
			owner:            g,
			checkpoint:       p.checkpointOf(g.group.TargetGroup, target, part),
			row: g.storeRow(plan.Row{
				Topic:             stream,
				TargetTopic:       target,
				Partition:         part,
				TargetTopicID:     mapping.targetTopicID,
				TargetLeaderEpoch: mapping.leaderEpoch,
				SourceOrigin:      plan.FromNowhere,
				NoMM2OffsetReason: "there is no source offset",
				CommitEpoch:       kafka.NoLeaderEpoch,
				SourceEnd:         -1,
				TargetLogStart:    -1,
				TargetLastStable:  -1,
				TargetLogEnd:      -1,
			}),
		}
		p.setCurrentOffset(g, x)
		g.rows = append(g.rows, x)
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
			target:        p.to.Partition(tp.Topic, tp.Partition),
			sourceEnd:     -1,
		}
		if epoch, state := mapping.target.OrZero().LeaderEpoch.Get(); state == snapshot.Known && epoch >= 0 {
			mapping.leaderEpoch = &epoch
		}
		p.mappings[key] = mapping
	}
	return p.mappings[key]
}

func (p *drafter) reportMissingProducerTopics(subjects []plan.CaveatSubject) {
	if len(subjects) == 0 {
		return
	}
	var topics []string
	for _, s := range subjects {
		topics = append(topics, s.Topic)
	}
	p.draft.addCaveat(plan.CaveatMissingProducerTopics, subjects, "no offset can be set for %s, which %s does not have yet: "+
		"if producers write there, auto.offset.reset applies", abbreviatedList(topics), p.to.Alias)
}

// reportUncommittedRecords says what becomes of the records in the partitions without a commit.
func (p *drafter) reportUncommittedRecords() {
	var subjects []plan.CaveatSubject
	var names []string
	var total int64
	for _, g := range p.draft.groups {
		for _, x := range g.rows {
			if x.uncommittedRecords == 0 {
				continue
			}
			subjects = append(subjects, plan.CaveatSubject{
				Group:      g.group.Group,
				Topic:      x.row.Topic,
				Partitions: []int32{x.row.Partition},
				Records:    &x.uncommittedRecords,
				Estimated:  true,
			})
			names, total = append(names, x.row.Topic+" for group "+g.group.Group), total+x.uncommittedRecords
		}
	}
	if total == 0 {
		return
	}
	effect := "start at the beginning of these partitions, and consume"
	if p.sel.Move.StartsAtEnd {
		effect = "start at the end of these partitions, and skip"
	}
	p.draft.addCaveat(plan.CaveatUncommittedPartitions, subjects, "there is no committed offset in %s (of %s). After the move, "+
		"the groups %s up to %s",
		finding.CountWithNoun(len(subjects), "partition"), abbreviatedList(names), effect,
		finding.CountWithNoun(int(total), "record"))
}

// reportProducerTopics warns of the topics that producers can write on the target, and in which a group has no offset.
// A plan that only translates commits sets none there.
func (p *drafter) reportProducerTopics() {
	if p.sel.Move != nil || p.sel.Reverse || p.sel.TargetCandidates != nil || len(p.sel.Overrides)+len(p.sel.GrouplessOffsets) > 0 {
		return
	}
	var subjects []plan.CaveatSubject
	var topics []string
	for _, g := range p.draft.groups {
		isCovered := map[string]bool{}
		for _, x := range g.rows {
			isCovered[x.row.TargetTopic] = true
		}
		for _, x := range g.rows {
			topic := x.row.Topic
			if isCovered[topic] || g.isShare {
				continue
			}
			isCovered[topic] = true
			if p.lacksOffsetIn(g, topic) {
				subjects, topics = append(subjects, plan.CaveatSubject{Group: g.group.Group, Topic: topic}), append(topics, topic)
			}
		}
	}
	if len(subjects) > 0 {
		p.draft.addCaveat(plan.CaveatProducerTopics, subjects, "this plan covers only the replicated topics. It sets no "+
			"offset in %s on %s, so groups start in those topics according to auto.offset.reset. If your producers "+
			"will write to those topics, use mm2doctor cutover", abbreviatedList(topics), p.to.Alias)
	}
}

func (p *drafter) lacksOffsetIn(g *groupDraft, targetTopic string) bool {
	for part := range int32(partitionsOf(p.to, targetTopic)) {
		if p.to.CommittedOffset(g.group.TargetGroup, targetTopic, part).Absent() {
			return true
		}
	}
	return false
}

func (m *Move) keepsTargetOffset(row *plan.Row) bool {
	return m.KeepsTargetOffsets || m.KeepsRestoredOffsets && row.SourceOrigin != plan.FromCommit
}
