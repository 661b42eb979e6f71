package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// partitionEnd is a source partition that is checked for unreplicated records at the end of its log.
type partitionEnd struct {
	*partitionMapping
	lookupIndex int // index in Draft.positions of the source's log end offset; -1 if it is not translated
}

// targetEnd returns the log end offset of the target partition, or -1 if it is unknown.
func (e partitionEnd) targetEnd() int64 {
	return e.target.OrZero().End.ValueOr(-1)
}

// addPartitionEnds lists in Draft.partitionEnds the partitions whose unreplicated records are to be counted: all
// partitions of the plan's topics and of Selection.ExtraTopics, even those without commits.
func (p *drafter) addPartitionEnds() {
	if !p.sel.CountUnreplicated {
		return
	}

	ends := endCollector{drafter: p, partitions: map[*partitionMapping]bool{}, topics: map[string]bool{}}
	for x := range p.draft.rows {
		if !p.awaitsReplication(x) {
			continue
		}
		ends.addPartition(x.partitionMapping)
		if r := p.route(x.row.Topic); r.target == x.row.TargetTopic {
			ends.addTopic(x.row.Topic, r)
		}
	}

	for _, topic := range p.sel.ExtraTopics {
		if r := p.route(topic); r.hasTarget() && (p.sel.Reverse || !r.isReturn()) {
			ends.addTopic(topic, r)
		}
	}

	slices.SortFunc(p.draft.partitionEnds, func(a, b partitionEnd) int { return a.From.Compare(b.From.TopicPartition) })
}

// awaitsReplication reports whether x, one group's offset in one partition, is translated in a partition whose records
// are expected to be replicated to the target.
func (p *drafter) awaitsReplication(x *rowDraft) bool {
	isTranslated := x.lookupIndex >= 0 && x.override == nil && !x.owner.isUnnamed
	hasSourcePartition := x.row.SourceOrigin != plan.FromNowhere && p.draft.hasOwnSourcePartition(x)
	cameFromTarget := x.Syncs.IsFailback && !p.sel.Reverse
	return isTranslated && hasSourcePartition && !cameFromTarget
}

// endCollector adds each partition to Draft.partitionEnds once.
type endCollector struct {
	*drafter
	partitions map[*partitionMapping]bool
	topics     map[string]bool
}

// addTopic adds every partition of a source topic. r names the topic's target topic.
func (c endCollector) addTopic(topic string, r route) {
	if c.topics[topic] {
		return
	}
	c.topics[topic] = true

	partitions := partitionsOf(c.from, topic)
	if c.sel.SourceLost && c.sel.Move != nil { // a later failback starts at the target's log ends
		partitions = partitionsOf(c.to, r.target)
	}
	for partition := range int32(partitions) {
		c.addPartition(c.mappingFor(r, topic, partition))
	}
}

// addPartition adds a partition if its target partition is known to exist. If replication may lag, it also requests a
// translation of the source's log end offset. That gives the number of unreplicated records, whereas a difference of
// offsets would include transaction markers.
func (c endCollector) addPartition(mapping *partitionMapping) {
	if c.partitions[mapping] || !mapping.target.Known() {
		return
	}
	c.partitions[mapping] = true

	d := c.draft
	end := partitionEnd{partitionMapping: mapping, lookupIndex: -1}
	behind, isKnown := estimateReplicationLag(c.snap, mapping.Syncs, mapping.sourceEnd, end.targetEnd())
	if isCaughtUp := isKnown && behind == 0; !isCaughtUp && mapping.sourceEnd > 0 {
		end.lookupIndex = len(d.positions)
		request := TranslationRequest{PartitionPair: &mapping.PartitionPair, Offset: mapping.sourceEnd, IsLogEnd: true}
		d.positions = append(d.positions, request)
	}
	d.partitionEnds = append(d.partitionEnds, end)
}
