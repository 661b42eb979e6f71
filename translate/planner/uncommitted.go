package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/uncommitted"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A group's offset on the target decides where it starts, even in a partition in which it has no commit on the source. This
// file gives such a partition the row that it gets in a move (see move_rows.go).

// coverUncommitted handles the partitions that the groups read, and in which they are known to have no commit on the source.
func (p *drafter) coverUncommitted() {
	if p.sel.LeavesOutUncommitted || p.sel.Reverse || p.sel.givesOffsets() {
		return
	}
	commits := p.knownCommits()
	for _, g := range p.draft.groups {
		id := g.group.Group
		if g.isShare || g.mayLiveOnTarget || len(g.rows) == 0 {
			continue
		}
		for _, topic := range commits.readerOf(g).Topics() {
			if !p.isPlannedByPartition(topic) {
				continue
			}
			for part := range int32(partitionsOf(p.to, p.route(topic).target)) {
				absentAt, isAbsent := commits.absentAt(rowKey{id, topic, part})
				if isAbsent && !standing.GroupOf(p.flow, id).IsResident(p.sel.SourceLost) {
					p.coverPartition(g, kafka.TopicPartition{Topic: topic, Partition: part}, absentAt)
				}
			}
		}
	}
}

// reportFormerTopics names the topics in which a group has only an offset on the target, and which it may or may not still read.
func (p *drafter) reportFormerTopics() {
	if p.sel.LeavesOutUncommitted || p.sel.Reverse || p.sel.SourceLost || p.sel.givesOffsets() || len(p.sel.Topics) > 0 {
		return
	}
	var subjects []plan.CaveatSubject
	commits := p.knownCommits()
	for _, g := range p.draft.groups {
		id := g.group.Group
		if g.isShare || len(g.rows) == 0 || g.group.TargetGroup != id || p.to.GroupHasConsumed(id) {
			continue
		}
		for _, topic := range commits.readerOf(g).FormerTopics(p.flow.TopicsWithTargetOffset(id)) {
			subjects = append(subjects, plan.CaveatSubject{Group: id, Topic: topic})
		}
	}
	if len(subjects) > 0 {
		p.draft.addCaveat(p.formerTopicsCaveat(subjects))
	}
}

// isPlannedByPartition reports whether a source topic is selected, and is replicated partition by partition to the target.
func (p *drafter) isPlannedByPartition(topic string) bool {
	isSelected := len(p.sel.Topics) == 0 || p.isTopicNamed(topic)
	if !isSelected || p.flow.IsKafkaOrMM2InternalTopic(topic) {
		return false
	}
	r := p.route(topic)
	return r.hasTarget() && !r.isReturn() && !r.syncs.Replication.IsRepartitioned
}

// coverPartition takes a source partition in which the group had no commit at the time absentAt (ms).
func (p *drafter) coverPartition(g *groupDraft, source kafka.TopicPartition, absentAt int64) {
	rowsBefore := len(g.rows)
	if p.sel.SourceLost && !p.dropOlderRow(g, source, absentAt) {
		return
	}
	hadRow := len(g.rows) < rowsBefore
	if p.sel.Move != nil { // completeMove adds every partition without a row
		return
	}

	topicRoute := p.route(source.Topic)
	target := kafka.TopicPartition{Topic: topicRoute.target, Partition: source.Partition}
	commit, hasCommit := p.to.CommittedOffset(g.group.TargetGroup, target.Topic, target.Partition).Value()
	if !hasCommit && !hadRow {
		return
	}
	sourceLog, targetLog := p.sourceLog(source), logOf(p.to, target)
	if !hasCommit || targetLog == nil { // the lookup reads the log, or the row is refused
		p.addStartRow(g, source.Topic, target).isUncommitted = true
		return
	}
	start := uncommitted.Partition{Source: sourceLog, Target: *targetLog, Offset: commit.Offset}.Start()
	isReplayed := commit.Offset == targetLog.Start && start.Replayed.Max > 0
	switch {
	case start.Effect.IsStale() && sourceLog != nil:
		from := sourceOffset{source.Topic, source.Partition, plan.OffsetOnly(sourceLog.Start), plan.FromLogStart}
		p.addRoutedRow(g, from, topicRoute).isUncommitted = true
	case start.Effect.IsStale(), isReplayed:
		p.addStartRow(g, source.Topic, target).isUncommitted = true
	}
}

// dropOlderRow removes a lost source's offset that was recorded before absentAt (ms), and reports whether the partition is left
// without a row. MirrorMaker 2 writes no tombstone for a deleted offset, so its checkpoint outlives it.
func (p *drafter) dropOlderRow(g *groupDraft, source kafka.TopicPartition, absentAt int64) (hasNoRow bool) {
	i := slices.IndexFunc(g.rows, func(x *rowDraft) bool { return x.row.SourcePartition() == source })
	if i < 0 {
		return true
	}
	if recordedAt := p.now - g.rows[i].row.SourceOffsetAgeMs; recordedAt >= absentAt {
		return false
	}
	g.rows = slices.Delete(g.rows, i, i+1)
	return true
}

// sourceLog returns nil if the source is lost, or its log offsets are unknown.
func (p *drafter) sourceLog(tp kafka.TopicPartition) *proof.Range {
	if p.sel.SourceLost {
		return nil
	}
	return logOf(p.from, tp)
}

// logOf returns nil if the log start or end offset is unknown.
func logOf(c *flow.Cluster, tp kafka.TopicPartition) *proof.Range {
	log := c.Partition(tp.Topic, tp.Partition).OrZero()
	if !log.Start.Known() || !log.End.Known() {
		return nil
	}
	return &proof.Range{Start: log.Start.OrZero(), End: log.End.OrZero()}
}

// mayHaveExpired reports whether a row without a commit may have an offset on the target that is right, since the group has
// consumed up to there under a commit that has expired.
func (d *Draft) mayHaveExpired(x *rowDraft) bool {
	if !x.isUncommitted || d.sel.SourceLost || x.owner.hadMembersOnTarget() {
		return false
	}
	return offsetbounds.MayHaveExpired(d.flow, x.groupID(), x.row.SourcePartition())
}

// doubtCurrentSkips leaves only an upper bound of what the group's present offset skips, if its commit may have expired.
func (d *Draft) doubtCurrentSkips(x *rowDraft) {
	if now := x.row.CurrentImpact; now != nil && now.Skipped > 0 && d.mayHaveExpired(x) {
		now.IsExact = false
	}
}

// countReplay counts the old records that a group gets in a partition without a commit as possible duplicates.
func (x *rowDraft) countReplay() {
	if row := x.row; x.isUncommitted && row.TargetOffset != nil {
		start := uncommitted.Partition{Target: row.TargetLog(), Offset: *row.TargetOffset}.Start()
		row.MaxDuplicates = max(row.MaxDuplicates, start.Replayed.Max)
	}
}

// knownCommits is what shows that a group has no commit in a partition. Checkpoints never do: a missing one may be late.
type knownCommits struct {
	source *flow.Cluster // as it is, or from a saved snapshot if it is lost; may be nil
	readAt int64         // ms

	// These come from the state file of a lost source. The keys of topicSavedAt have no partition.
	isSaved       map[rowKey]bool
	topicSavedAt  map[rowKey]int64
	subscriptions map[string][]string
}

func (p *drafter) knownCommits() knownCommits {
	if !p.sel.SourceLost {
		return knownCommits{source: p.from, readAt: p.now}
	}
	known := knownCommits{isSaved: map[rowKey]bool{}, topicSavedAt: map[rowKey]int64{}}
	if saved := p.sel.SavedSnapshot; saved != nil {
		known.source, known.readAt = flow.ClusterByAlias(saved, p.from.Alias), saved.TakenAt
	}
	if state := p.sel.State; state != nil {
		known.subscriptions = state.Subscriptions
		for i := range state.Positions {
			entry := &state.Positions[i]
			known.isSaved[rowKey{entry.Group, entry.Topic, entry.Partition}] = true
			known.topicSavedAt[rowKey{group: entry.Group, topic: entry.Topic}] = entry.Time
		}
	}
	return known
}

func (k knownCommits) readerOf(g *groupDraft) uncommitted.Reader {
	reader := uncommitted.Reader{Subscriptions: k.subscriptions[g.group.Group]}
	if k.source != nil && len(reader.Subscriptions) == 0 {
		reader.Subscriptions = flow.LookupGroup(k.source, g.group.Group).OrZero().Subscriptions
	}
	// A checkpoint outlasts its commit, so it shows no topic that the source's own list of commits lacks.
	isListed := k.source != nil && k.source.Group(g.group.Group) != nil
	for _, x := range g.rows {
		if x.row.SourceOrigin != plan.FromCheckpoint || !isListed || k.hasCommitIn(g.group.Group, x.row.Topic) {
			reader.CommittedTopics = append(reader.CommittedTopics, x.row.Topic)
		}
	}
	reader.CommittedTopics = slices.Compact(reader.CommittedTopics)
	return reader
}

func (k knownCommits) hasCommitIn(group, topic string) bool {
	return slices.ContainsFunc(k.source.Group(group).Offsets.OrZero(), func(o snapshot.CommittedOffset) bool { return o.Topic == topic })
}

// absentAt returns the last time (ms) at which the source was seen without the commit. A state file shows that only for
// a topic in which it has other offsets of the group, since --topic may have left out the rest.
func (k knownCommits) absentAt(key rowKey) (at int64, isAbsent bool) {
	if savedAt, hasTopic := k.topicSavedAt[rowKey{group: key.group, topic: key.topic}]; hasTopic && !k.isSaved[key] {
		at, isAbsent = savedAt, true
	}
	if k.source == nil || !k.source.CommittedOffset(key.group, key.topic, key.part).Absent() {
		return at, isAbsent
	}
	hasGroup, hasPartition := k.source.Group(key.group) != nil, !k.source.Partition(key.topic, key.part).Absent()
	if hasGroup && hasPartition {
		return max(at, k.readAt), true
	}
	return at, isAbsent
}
