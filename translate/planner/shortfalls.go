package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// This file finds what a group would not get on the target, although the source has it (plan.Shortfall).

// lackedTopics is the problem that groups consume topics which replication leaves out.
type lackedTopics struct{ plan.Shortfalls }

type groupTopic struct{ group, topic string }

// direction leads from the cluster whose offsets are translated to the one on which they are set.
func (in *inputs) direction() mm2.FlowID {
	return mm2.FlowID{Source: in.from.Alias, Target: in.to.Alias}
}

// looksForShortfalls is false without the source: a failover cannot get what the target lacks, and must not wait for it.
func (in *inputs) looksForShortfalls() bool { return in.sel.NeedsReplica != nil && !in.sel.SourceLost }

// flowToTarget returns the flow that replicates in the plan's direction. It is nil in a failback without one.
func (in *inputs) flowToTarget() *flow.Flow {
	if in.sel.Reverse {
		return in.reverseFlow
	}
	return in.flow
}

// findLackedTopics leaves out a group that reads no replicated topic, and offsets that the operator has supplied.
func (p *drafter) findLackedTopics() {
	f := p.flowToTarget()
	if !p.looksForShortfalls() || p.sel.givesOffsets() || f == nil {
		return
	}
	for _, g := range p.draft.groups {
		id, lacked := g.group.Group, map[string]bool{}
		if len(g.rows) == 0 || p.from.Group(id) == nil {
			continue
		}
		for _, tp := range consumedPartitions(p.from.Group(id)) {
			if !lacked[tp.Topic] && p.lacksTopic(f, rowKey{id, tp.Topic, tp.Partition}) {
				lacked[tp.Topic] = true
			}
		}
		for _, topic := range slices.Sorted(maps.Keys(lacked)) {
			p.isLacked[groupTopic{id, topic}] = true
			p.addShortfall(g, plan.Shortfall{Code: codes.GroupTopicFilteredOut, Group: id, Topic: topic})
		}
	}
}

func consumedPartitions(g *snapshot.Group) (partitions []kafka.TopicPartition) {
	for _, o := range g.Offsets.OrZero() {
		if o.Offset >= 0 {
			partitions = append(partitions, kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition})
		}
	}
	for _, position := range g.SharePositions.OrZero() {
		partitions = append(partitions, kafka.TopicPartition{Topic: position.Topic, Partition: position.Partition})
	}
	return partitions
}

// lacksTopic also holds for a topic that is planned, if the filter has ended its replication while producers go on. Kafka Streams
// creates a repartition topic again, so only its backlog is at stake (see reportOmittedBacklog).
func (p *drafter) lacksTopic(f *flow.Flow, at rowKey) bool {
	r, isSelected := p.routes[at.topic]
	if !isSelected || kafka.IsRepartitionTopic(at.topic, at.group) || p.sel.Move.leavesOut(at.group, at.topic) {
		return false
	}
	row := func() flow.GroupPartition { return f.ResolveGroupPartition(at.group, at.topic, at.part) }
	switch {
	case r.hasTarget():
		isExcluded := r.flow == f && !p.sel.pairsByContent() && f.SourceTopicFilterDecision(at.topic).IsExcluded()
		return isExcluded && activity.CountStoppedByFilter(row()) != nil && p.sel.NeedsReplica(row())
	case !r.omitsRecords(), r.exclusion.kind == topicFromTarget:
		return false
	case r.exclusion.kind == topicOfOtherFlow && p.to.LookupTopic(at.topic).Known():
		return false // the target has the third cluster's stream too, although this plan cannot compare its records
	case r.exclusion.kind == topicOfOtherFlow && p.sel.Reverse && !p.isSeenToConsume(at):
		return false // that flow has synced the offset, and the return flow must not take the topic
	}
	return p.sel.NeedsReplica(row())
}

// reportLackedTopics forgets those of a refused group, which cannot start anyway, and may live on the target already.
func (d *Draft) reportLackedTopics() {
	for _, g := range d.groups {
		if g.group.Action == plan.ActionRefused {
			g.group.Shortfalls = nil
		}
	}
	if lacked := d.openShortfalls().WholeTopics(); len(lacked) > 0 {
		d.reportAs(finding.Error, lackedTopics{lacked})
	}
}

// findLostRecords counts only records that are certain to be absent from the target.
func (d *Draft) findLostRecords() {
	if !d.looksForShortfalls() {
		return
	}
	for _, g := range d.groups {
		if g.isUnnamed {
			continue
		}
		for _, rows := range g.rowsByTopic {
			for _, s := range d.lostRecordsOf(rows) {
				d.addShortfall(g, s)
			}
		}
	}
}

// lostRecordsOf takes one group's rows in one topic, and returns a shortfall for each code.
func (d *Draft) lostRecordsOf(rows []*rowDraft) (all plan.Shortfalls) {
	add := func(x *rowDraft, code finding.Code, records, occurredMs int64) {
		i := slices.IndexFunc(all, func(s plan.Shortfall) bool { return s.Code == code })
		if i < 0 {
			all = append(all, plan.Shortfall{Code: code, Group: x.groupID(), Topic: x.row.Topic, Records: records, OccurredMs: occurredMs})
			return
		}
		all[i].Records, all[i].OccurredMs = all[i].Records+records, plan.LaterLoss(all[i].OccurredMs, occurredMs)
	}
	for _, x := range rows {
		absent := x.row.Absent()
		if x.row.HasAcceptedOffset() && absent.Dropped.Min > 0 && !d.mayBeFilteredOnPurpose(x) {
			code, occurredMs := d.classifyDropped(x)
			add(x, code, absent.Dropped.Min, occurredMs)
		}
		if x.row.HasAcceptedOffset() && absent.Deleted.Min > 0 {
			add(x, codes.TargetRetentionShorter, absent.Deleted.Min, 0)
		}
	}
	return all
}

// mayBeFilteredOnPurpose reports whether the flow has a transform, which may be meant to drop records.
func (d *Draft) mayBeFilteredOnPurpose(x *rowDraft) bool {
	f := d.flowToTarget()
	return f != nil && f.ResolveGroupPartition(x.groupID(), x.row.Topic, x.row.Partition).HoleExcuse() == loss.Transform
}

// classifyDropped returns the code and the time that diagnose gives the row's dropped records.
func (d *Draft) classifyDropped(x *rowDraft) (_ finding.Code, occurredMs int64) {
	f := d.flowToTarget()
	if f == nil || d.sel.pairsByContent() {
		return codes.RecordsDropped, 0
	}
	row := f.ResolveGroupPartition(x.groupID(), x.row.Topic, x.row.Partition)
	if _, isBeforeStart := offsetbounds.MissingBeforeStart(row); isBeforeStart {
		return codes.ReplicatedFromTheMiddle, 0
	}
	return codes.RecordsDropped, offsetbounds.TimeOfUnconsumedLoss(row, x.row.Absent().Dropped)
}

func (in *inputs) addShortfall(g *groupDraft, s plan.Shortfall) {
	s.IsIgnored = in.isIgnored(s)
	g.group.Shortfalls = append(g.group.Shortfalls, s)
}

func (d *Draft) openShortfalls() (open plan.Shortfalls) {
	for _, g := range d.groups {
		open = append(open, g.group.Shortfalls.Open()...)
	}
	return open
}

// isLossIgnored reports whether ignore entries cover all that the row's group has lost in its topic.
func (x *rowDraft) isLossIgnored() bool {
	lost := slices.DeleteFunc(x.owner.group.Shortfalls.LostRecords(), func(s plan.Shortfall) bool { return s.Topic != x.row.Topic })
	return len(lost) > 0 && len(lost.Open()) == 0
}
