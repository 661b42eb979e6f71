package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// addShareGroupRows adds the partitions of a share group (KIP-932). All partitions of each topic are added, since an omitted
// one would start at share.auto.offset.reset.
func (p *drafter) addShareGroupRows(g *groupDraft, source *snapshot.Group) {
	if source.SharePositions.Unknown() {
		reason := cmp.Or(source.SharePositions.Reason(), notAsked)
		g.addProblem(unknownFact{fact: shareGroupProgress, cluster: p.from, group: source.ID, reason: reason})
		return
	}
	var topics []string
	consumed := map[string]map[int32]bool{}
	for _, position := range source.SharePositions.OrZero() {
		if p.excludesTopic(source.ID, position.Topic) {
			continue
		}
		if consumed[position.Topic] == nil {
			consumed[position.Topic] = map[int32]bool{}
			topics = append(topics, position.Topic)
		}
		consumed[position.Topic][position.Partition] = true
		p.addShareRow(g, position)
	}
	if len(topics) == 0 {
		p.exclude(groupWithoutOffsets, source.ID)
	}
	for _, topic := range topics {
		p.addUnconsumedShareRows(g, topic, consumed[topic])
	}
	if len(g.rows) > 0 {
		g.remark(shareGroupRemark)
	}
}

func (p *drafter) addUnconsumedShareRows(g *groupDraft, topic string, consumed map[int32]bool) {
	found := p.from.LookupTopic(topic)
	if !found.Known() {
		at := kafka.TopicPartition{Topic: topic}
		g.addProblem(unknownFact{fact: partitionCount, cluster: p.from, at: at, reason: found.Reason()})
		return
	}
	for _, partition := range found.OrZero().Partitions {
		if !consumed[partition.ID] {
			const none = -1
			p.addShareRow(g, snapshot.SharePosition{Topic: topic, Partition: partition.ID, Start: none, Lag: none, End: none})
		}
	}
}

// addShareRow adds one partition of a share group. Its source offset is the lowest at which an unacknowledged record can be.
// The partition is refused if the log's offsets are needed for that, and are unknown.
func (p *drafter) addShareRow(g *groupDraft, position snapshot.SharePosition) {
	partition := p.from.Partition(position.Topic, position.Partition)
	log := partition.OrZero()
	if position.End < 0 {
		position.End = log.End.ValueOr(kafka.NoOffset)
	}
	low, high, evidence := firstUnacknowledged(position, log.Start.ValueOr(kafka.NoOffset))
	from := sourceOffset{topic: position.Topic, partition: position.Partition, origin: plan.FromCommit}
	isBounded := low >= 0 && position.End >= 0
	if isBounded {
		from.commit = plan.OffsetOnly(low)
	}

	x := p.addRow(g, from)
	if x == nil { // the topic is excluded or repartitioned
		return
	}
	switch {
	case isBounded:
		x.sourceBounds = &[2]int64{low, high}
		x.row.Reason = evidence
	case x.problem == nil:
		reason := cmp.Or(partition.Reason(), log.Start.Reason(), log.End.Reason(), notAsked)
		x.refuseWithoutLookup(unknownFact{fact: logBounds, cluster: p.from, at: x.From.TopicPartition, reason: reason})
	}
}

// firstUnacknowledged bounds the offset of a share group's first unacknowledged record.
func firstUnacknowledged(at snapshot.SharePosition, logStart int64) (low, high int64, evidence string) {
	switch {
	case at.FirstUnacknowledged != nil:
		return *at.FirstUnacknowledged, *at.FirstUnacknowledged, "the first unacknowledged record"
	case at.Start < 0:
		return logStart, at.End, "the group never consumed this partition: its log start offset"
	case at.Lag == 0:
		return at.End, at.End, "all records are acknowledged"
	case at.Lag > 0: // at best, the unacknowledged records are the last ones of the log
		return at.Start, max(at.Start, at.End-at.Lag), "no later than the first of " + count(at.Lag, "unacknowledged record")
	}
	return at.Start, at.End, "the broker does not report the lag"
}

// setShareProgress records a share group's start offset on the target and an upper bound of its progress. Resetting the
// start offset redelivers the acknowledged records between the two.
func (p *drafter) setShareProgress(g *groupDraft, x *rowDraft) {
	if g.target == nil {
		return
	}
	if g.target.SharePositions.Unknown() {
		p.refuseUnknownProgress(x, currentShareProgress, cmp.Or(g.target.SharePositions.Reason(), notAsked))
		return
	}
	for _, at := range g.target.SharePositions.OrZero() {
		if isOfRow := at.Topic == x.row.TargetTopic && at.Partition == x.row.Partition; !isOfRow || at.Start < 0 {
			continue
		}
		x.row.CurrentCommit = plan.OffsetOnly(at.Start)
		progress := at.Start
		if at.Lag >= 0 {
			x.row.CurrentShareLag = new(at.Lag)
			progress = at.End - at.Lag
		}
		if at.FirstUnacknowledged != nil {
			progress = *at.FirstUnacknowledged
		}
		x.shareProgress = new(max(at.Start, progress))
	}
}
