package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// partitionEnd is a source partition that is checked for unreplicated records at the end of its log.
type partitionEnd struct {
	*partitionMapping
	lookupIndex int // index in Draft.positions of the source's log end offset; -1 if it is not translated
}

func (p partitionEnd) targetEnd() int64 {
	return p.target.OrZero().End.ValueOr(-1)
}

// addPartitionEnds notes all partitions of the plan's topics, even those without commits.
func (p *drafter) addPartitionEnds() {
	if !p.sel.CountUnreplicated {
		return
	}
	ends := endCollector{p, map[*partitionMapping]bool{}, map[string]bool{}}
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

// awaitsReplication reports whether a row translates a group's offset in a partition whose records are on their way to
// the target.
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

func (c endCollector) addTopic(topic string, r route) {
	if c.topics[topic] {
		return
	}
	c.topics[topic] = true
	partitions := partitionsOf(c.from, topic)
	if c.sel.SourceLost && c.sel.Move != nil { // the way back starts at the target's log ends
		partitions = partitionsOf(c.to, r.target)
	}
	for partition := range int32(partitions) {
		c.addPartition(c.mappingFor(r, topic, partition))
	}
}

// addPartition requests a translation of the source's log end offset if replication may lag. That gives the number of
// unreplicated records, whereas a difference of offsets would include transaction markers.
func (c endCollector) addPartition(m *partitionMapping) {
	if c.partitions[m] || !m.target.Known() {
		return
	}
	c.partitions[m] = true
	d, end := c.draft, partitionEnd{m, -1}
	behind, isKnown := estimateReplicationLag(c.snap, m.Syncs, m.sourceEnd, end.targetEnd())
	if isCaughtUp := isKnown && behind == 0; !isCaughtUp && m.sourceEnd > 0 {
		end.lookupIndex = len(d.positions)
		d.positions = append(d.positions, TranslationRequest{PartitionPair: &m.PartitionPair, Offset: m.sourceEnd, IsLogEnd: true})
	}
	d.partitionEnds = append(d.partitionEnds, end)
}

// estimateReplicationLag returns how many more offsets the source log has grown than the target log since the latest
// offset sync.
func estimateReplicationLag(s *snapshot.Snapshot, ref OffsetSyncsRef, fromEnd, toEnd int64) (offsets int64, isKnown bool) {
	syncs, _ := syncsIn(s, ref)
	if syncs == nil || fromEnd < 0 || toEnd < 0 {
		return 0, false
	}
	anchor := lag.AnchorOf(syncs.Newest)
	if ref.IsFailback {
		anchor.Source, anchor.Target = anchor.Target, anchor.Source
	}
	return anchor.OffsetsBehind(fromEnd, toEnd), true
}

// discountReturnLag applies to groups that return while their producers keep running. A commit among the records that
// came from the target is translated against that flow, so all that the target lacks counts as missing. Records that the
// return flow has not reached yet are only pending.
func (d *Draft) discountReturnLag(answers []TranslationResult) {
	if d.sel.Move == nil || !d.sel.Move.IsConsumersOnly {
		return
	}
	for x := range d.rows {
		t := x.answerIn(answers)
		if t.RecordMatch == nil || t.Source == nil {
			continue
		}
		if isBeforeReturnFlow := d.positions[x.lookupIndex].Syncs.IsFailback && !x.Syncs.IsFailback; isBeforeReturnFlow {
			behind, _ := estimateReplicationLag(d.snap, x.Syncs, t.Source.End, x.target.OrZero().End.ValueOr(-1))
			t.RecordMatch = withoutPending(*t.RecordMatch, t.Source.End, behind)
		}
	}
}

// withoutPending drops the count of missing records if all of them lie within the lag at the end of the source log.
func withoutPending(found search.Translation, sourceEnd, lag int64) *search.Translation {
	if found.FirstMissing >= sourceEnd-lag {
		found.Missing = 0
	}
	return &found
}

func (d *Draft) logEnds(answers []TranslationResult) []plan.LogEnd {
	out := make([]plan.LogEnd, len(d.partitionEnds))
	for i, p := range d.partitionEnds {
		e := plan.LogEnd{From: p.From.TopicPartition, To: p.To.TopicPartition, TargetEnd: p.targetEnd()}
		start := d.from.Partition(e.From.Topic, e.From.Partition).OrZero().Start.ValueOr(0)
		e.IsEmpty = p.sourceEnd == start
		behind, hasSyncs := estimateReplicationLag(d.snap, p.Syncs, p.sourceEnd, p.targetEnd())
		var m *search.Translation
		if p.lookupIndex >= 0 && p.lookupIndex < len(answers) {
			m = answers[p.lookupIndex].RecordMatch
		}
		switch {
		case m != nil && m.Verdict != search.Unverified && m.Verdict != search.Ambiguous:
			e.Unreplicated, e.IsKnown = m.Unreplicated, true
		case hasSyncs && behind > 0:
			e.Unreplicated = behind
			e.IsKnown = true
			e.IsEstimate = true
		default: // a target that has grown more than the source also holds other records, which may hide a lag
			e.IsKnown = e.IsEmpty || hasSyncs && behind == 0
		}
		out[i] = e
	}
	return out
}

func (d *Draft) reportUnreplicated(ends []plan.LogEnd) {
	var subjects []plan.CaveatSubject
	for _, e := range ends {
		if e.Unreplicated > 0 {
			subjects = append(subjects, plan.CaveatSubject{
				Topic:      e.From.Topic,
				Partitions: []int32{e.From.Partition},
				Records:    &e.Unreplicated,
				Estimated:  e.IsEstimate,
			})
		}
	}
	if len(subjects) > 0 {
		d.addCaveat(d.unreplicatedCaveat(subjects))
	}
}

const unknownWhenLost = "the source is lost"

// markUnreplicatedUnknown marks every partition's count of unreplicated records as unknown, so that 0 is not misread as
// "none". Equal Row.Unknown maps are shared, to save memory.
func (d *Draft) markUnreplicatedUnknown() {
	var before, after map[string]string
	for x := range d.rows {
		if after == nil || !maps.Equal(x.row.Unknown, before) {
			before = x.row.Unknown
			x.row.MarkUnknown("notMirrored", unknownWhenLost)
			after = x.row.Unknown
		}
		x.row.Unknown = after
	}
}

func (d *Draft) reportLastKnownLag() {
	var subjects []plan.CaveatSubject
	oldest, stored := d.now, d.sel.State.Lags()
	captured := cmp.Or(d.sel.SavedSnapshot, &snapshot.Snapshot{})
	source := flow.ClusterByAlias(captured, d.from.Alias)
	for _, p := range d.partitionEnds {
		last, isKnown := stored[p.From.TopicPartition]
		if d.sel.SavedSnapshot != nil && captured.TakenAt > last.MeasuredAt {
			sourceEnd := logEndOffset(source, p.From.Topic, p.From.Partition)
			targetEnd := logEndOffset(d.capturedTarget(), p.To.Topic, p.To.Partition)
			if n, ok := estimateReplicationLag(captured, p.Syncs, sourceEnd, targetEnd); ok {
				last, isKnown = statefile.Lag{Offsets: n, MeasuredAt: captured.TakenAt}, true
			}
		}
		if n := max(0, last.Offsets); isKnown {
			subjects = append(subjects, plan.CaveatSubject{
				Topic:      p.From.Topic,
				Partitions: []int32{p.From.Partition},
				Records:    &n,
				Estimated:  true,
				MeasuredAt: formatTime(last.MeasuredAt),
			})
			oldest = min(oldest, last.MeasuredAt)
		}
	}
	d.addCaveat(d.unknownLossCaveat(subjects, oldest))
}
