package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// sourceOffset is where a group stands in a source partition, and how that is known.
type sourceOffset struct {
	topic     string
	partition int32
	commit    *plan.CommittedOffset // may be nil
	origin    plan.SourceOffsetOrigin
}

// noTargetPartition is the problem that the target lacks a row's topic, or has it with too few partitions.
type noTargetPartition struct{ *rowDraft }

// addRow adds a row, which is one group's offset in one partition, to g and returns it. It returns nil if the topic is
// excluded, or is repartitioned and so left to addRepartitionedRows.
func (p *drafter) addRow(g *groupDraft, from sourceOffset) *rowDraft {
	at := rowKey{g.group.Group, from.topic, from.partition}
	switch topicRoute := p.route(from.topic); {
	case p.sel.Move.leavesOut(at.group, at.topic), topicRoute.isParallel && p.isOnlySyncedToSource(at):
		p.exclude(topicOfOtherPart, g.group.Group)
		return nil
	case topicRoute.isExcluded():
		p.exclusions[topicRoute.exclusion] = append(p.exclusions[topicRoute.exclusion], g.group.Group)
		if topicRoute.omitsRecords() {
			p.dropped[from.topic] = append(p.dropped[from.topic], g.group.Group)
			p.noteDropped(g, from.topic)
		}
		return nil
	case topicRoute.syncs.Replication.IsRepartitioned:
		g.keepRepartitioned(from)
		return nil
	default:
		return p.addRoutedRow(g, from, topicRoute)
	}
}

// addRoutedRow adds a row for the target topic that topicRoute names, and fills in what the snapshot knows: the log
// offsets, the group's offset on the target, and MirrorMaker 2's checkpoint and translation. The row is refused if its
// target partition is missing or unknown.
func (p *drafter) addRoutedRow(g *groupDraft, from sourceOffset, topicRoute route) *rowDraft {
	x := g.newRow(p.mappingFor(topicRoute, from.topic, from.partition), from.topic, from.origin)
	x.row.TopicID = x.topicID
	x.row.SourceCommit = from.commit
	if problem := p.checkTargetPartition(x, topicRoute); problem != nil {
		x.refuseWithoutLookup(problem)
		return x
	}

	x.row.SourceEnd = x.sourceEnd
	x.row.TargetLeaderEpoch = x.leaderEpoch
	x.setTargetLog()
	x.checkpoint = p.checkpointOf(x)
	if !g.isUnnamed {
		p.setCurrentOffset(g, x)
	}

	if isOfReverseFlow := topicRoute.returnSyncs != nil && !x.Syncs.IsFailback; isOfReverseFlow {
		topicRoute.flow = p.reverseFlow
	}
	p.setMM2Translation(x, topicRoute.flow)
	return x
}

// checkTargetPartition returns a problem unless x's target partition is known to exist.
func (p *drafter) checkTargetPartition(x *rowDraft, r route) problem {
	switch {
	case r.problem != nil:
		return r.problem
	case x.target.Unknown():
		return unknownFact{fact: partitionExistence, cluster: p.to, at: x.To.TopicPartition, reason: x.target.Reason()}
	case x.target.Absent():
		return noTargetPartition{x}
	}
	return nil
}

// newRow adds a row for the target partition of a mapping, with all offsets still unknown.
func (g *groupDraft) newRow(mapping *partitionMapping, topic string, origin plan.SourceOffsetOrigin) *rowDraft {
	row := g.storeRow(plan.Row{
		Topic:            topic,
		TargetTopic:      mapping.To.Topic,
		Partition:        mapping.To.Partition,
		TargetTopicID:    mapping.targetTopicID,
		SourceOrigin:     origin,
		CommitEpoch:      kafka.NoLeaderEpoch,
		SourceEnd:        kafka.NoOffset,
		TargetLogStart:   kafka.NoOffset,
		TargetLastStable: kafka.NoOffset,
		TargetLogEnd:     kafka.NoOffset,
	})
	x := &rowDraft{partitionMapping: mapping, owner: g, row: row, checkpoint: snapshot.UnknownFact[*snapshot.Checkpoint](notAsked)}
	g.rows = append(g.rows, x)
	return x
}

// refuseWithoutLookup refuses the row because of p, and ensures that no translation is requested for it.
func (x *rowDraft) refuseWithoutLookup(p problem) { x.problem, x.lookupIndex = p, -1 }

// setTargetLog takes the log's offsets from the snapshot. The translation may replace them with newer ones.
func (x *rowDraft) setTargetLog() {
	log, r := x.target.OrZero(), x.row
	r.TargetLogStart = log.Start.ValueOr(kafka.NoOffset)
	r.TargetLogEnd = log.End.ValueOr(kafka.NoOffset)
	r.TargetLastStable = log.LastStable.ValueOr(r.TargetLogEnd)
}

// setCurrentOffset stores the group's current offset on the target in x. If that offset could not be read, the row is
// refused, because any new offset might be a rewind.
func (p *drafter) setCurrentOffset(g *groupDraft, x *rowDraft) {
	if g.isShare {
		p.setShareProgress(g, x)
		return
	}
	switch current := p.to.CommittedOffset(g.group.TargetGroup, x.row.TargetTopic, x.row.Partition); {
	case current.Known():
		x.row.CurrentCommit = commitOf(current.OrZero())
	case current.Unknown():
		x.row.MarkUnknown("before", current.Reason().String())
		p.refuseUnknownProgress(x, currentOffset, current.Reason())
	}
}

// refuseUnknownProgress refuses x because the group's offset on the target is unknown. It does nothing if the whole
// group is already refused.
func (p *drafter) refuseUnknownProgress(x *rowDraft, fact neededFact, reason *snapshot.UnknownReason) {
	if isRefusedAnyway := len(x.owner.problems) > 0; !isRefusedAnyway {
		x.problem = unknownFact{fact: fact, cluster: p.to, group: x.owner.group.TargetGroup, at: x.To.TopicPartition, reason: reason}
	}
}
