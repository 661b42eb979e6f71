package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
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
	return p.target.ValueOr(snapshot.Partition{}).End.ValueOr(-1)
}

// addPartitionEnds fills p.partitionEnds with all partitions of the plan's topics, even those without commits. For a partition that may lag, it
// requests a translation of the source's log end offset. That gives the number of unreplicated records, whereas a difference of offsets
// would include transaction markers.
func (p *drafter) addPartitionEnds() {
	if !p.sel.CountUnreplicated {
		return
	}
	seen, seenTopics := map[*partitionMapping]bool{}, map[string]bool{}
	add := func(c *partitionMapping) {
		if seen[c] || c.target.State() != snapshot.Known {
			return
		}
		seen[c] = true
		t := partitionEnd{c, -1}
		behind, isKnown := estimateReplicationLag(p.snap, c.Syncs, c.sourceEnd, t.targetEnd())
		if addsUp := isKnown && behind == 0; !addsUp && c.sourceEnd > 0 {
			t.lookupIndex = len(p.draft.positions)
			p.draft.positions = append(p.draft.positions, TranslationRequest{PartitionPair: &c.PartitionPair, Offset: c.sourceEnd, IsLogEnd: true})
		}
		p.draft.partitionEnds = append(p.draft.partitionEnds, t)
	}
	addTopic := func(way route, topic string) {
		if seenTopics[topic] {
			return
		}
		seenTopics[topic] = true
		count := partitionsOf(p.from, topic)
		if p.sel.SourceLost && p.sel.Move != nil { // the way back starts at the target's log ends
			count = partitionsOf(p.to, way.target)
		}
		for partition := range int32(count) {
			add(p.mappingFor(way, topic, partition))
		}
	}
	for _, g := range p.draft.groups {
		for _, x := range g.rows {
			topic := x.row.Topic
			if x.lookupIndex < 0 || x.topicOffsets != nil || x.override != nil || g.isUnnamed || p.draft.unmatchedReasons[topic] != "" {
				continue
			}
			if isReturned := x.Syncs.IsFailback && !p.sel.Reverse; isReturned || x.row.SourceOrigin == plan.FromNowhere {
				continue // no record of this flow is on its way there
			}
			add(x.partitionMapping)
			if way := p.route(topic); way.target == x.row.TargetTopic {
				addTopic(way, topic)
			}
		}
	}
	for _, topic := range p.sel.ExtraTopics {
		if way := p.route(topic); way.exclusion == "" && way.refusal == nil && (p.sel.Reverse || !way.isReturn()) {
			addTopic(way, topic)
		}
	}
	slices.SortFunc(p.draft.partitionEnds, func(a, b partitionEnd) int {
		return cmp.Or(cmp.Compare(a.From.Topic, b.From.Topic), cmp.Compare(a.From.Partition, b.From.Partition))
	})
}

// estimateReplicationLag estimates the replication lag: how many more offsets the source log has grown than the target log since the latest offset sync.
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
	for _, g := range d.groups {
		for _, x := range g.rows {
			if x.lookupIndex < 0 || x.lookupIndex >= len(answers) {
				continue
			}
			t := &answers[x.lookupIndex]
			isBeforeReturnFlow := d.positions[x.lookupIndex].Syncs.IsFailback && !x.Syncs.IsFailback
			if !isBeforeReturnFlow || t.RecordMatch == nil || t.Source == nil {
				continue
			}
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
		start := d.from.Partition(e.From.Topic, e.From.Partition).ValueOr(snapshot.Partition{}).Start.ValueOr(0)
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
			e.Unreplicated, e.IsKnown, e.IsEstimate = behind, true, true
		default: // a target that has grown more than the source also holds other records, which may hide a lag
			e.IsKnown = e.IsEmpty || hasSyncs && behind == 0
		}
		out[i] = e
	}
	return out
}

func (d *Draft) reportUnreplicated(ends []plan.LogEnd) {
	var subjects []plan.CaveatSubject
	var names []string
	var total int64
	about := ""
	for _, e := range ends {
		if e.Unreplicated <= 0 {
			continue
		}
		if e.IsEstimate {
			about = "about "
		}
		subjects = append(subjects, plan.CaveatSubject{
			Topic:      e.From.Topic,
			Partitions: []int32{e.From.Partition},
			Records:    &e.Unreplicated,
			Estimated:  e.IsEstimate,
		})
		names, total = append(names, e.From.String()), total+e.Unreplicated
	}
	format := "%s%s at the end of %s only on %s: consumers on %s get them if replication catches up"
	if d.sel.Reverse {
		format = "%s%s at the end of %s only on %s: consumers on %s never get them unless they are replicated back"
	}
	if total > 0 {
		d.addCaveat(plan.CaveatUnreplicatedRecords, subjects, format, about, finding.CountWithNoun(int(total), "record"), abbreviatedList(names), d.from.Alias, d.to.Alias)
	}
}

const unknownWhenLost = "the source is lost"

// markUnreplicatedUnknown marks every partition's count of unreplicated records as unknown, so that 0 is not misread as "none". Equal
// Row.Unknown maps are shared, to save memory.
func (d *Draft) markUnreplicatedUnknown() {
	var before, after map[string]string
	for _, g := range d.groups {
		for _, x := range g.rows {
			if after == nil || !maps.Equal(x.row.Unknown, before) {
				before = x.row.Unknown
				x.row.MarkUnknown("notMirrored", unknownWhenLost)
				after = x.row.Unknown
			}
			x.row.Unknown = after
		}
	}
}

func (d *Draft) reportLastKnownLag() {
	var subjects []plan.CaveatSubject
	var total int64
	oldest, stored := d.now, d.sel.State.Lags()
	captured := cmp.Or(d.sel.SavedSnapshot, &snapshot.Snapshot{})
	source := flow.ClusterByAlias(captured, d.from.Alias)
	for _, p := range d.partitionEnds {
		last, isKnown := stored[p.From.TopicPartition]
		if d.sel.SavedSnapshot != nil && captured.TakenAt > last.MeasuredAt {
			sourceEnd, targetEnd := logEndOffset(source, p.From.Topic, p.From.Partition), logEndOffset(d.capturedTarget(), p.To.Topic, p.To.Partition)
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
			total, oldest = total+n, min(oldest, last.MeasuredAt)
		}
	}
	known := "No earlier measurement of the replication lag is available"
	if len(subjects) > 0 {
		known = fmt.Sprintf("The last known replication lag was about %s at %s (%s ago)",
			finding.CountWithNoun(int(total), "record"), formatTime(oldest), finding.FormatAge(d.now-oldest))
		if len(subjects) < len(d.partitionEnds) {
			known += fmt.Sprintf(", in %d of %d partitions", len(subjects), len(d.partitionEnds))
		}
	}
	d.addCaveat(plan.CaveatUnknownDataLoss, subjects, "it is unknown how many records on %s were never replicated. "+
		"%s", d.from.Alias, known)
}
