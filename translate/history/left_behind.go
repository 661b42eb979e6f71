package history

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// The records that a failover has left behind are known from two sources: their export, and the plans of the failback,
// which compare both logs. This file combines them into the one value that all commands read.

// LeftBehind returns an entry for each outage, also if nothing is known of its records. It reads plans, and may read exports.
func (h *History) LeftBehind() snapshot.Outages {
	return lists.Map(h.outages(), h.leftBehindBy)
}

// ifKnown returns nil unless there is something to say about the records of an outage. left may be nil.
func ifKnown(left *snapshot.LeftBehind) *snapshot.LeftBehind {
	if left == nil || len(left.Ranges)+len(left.Passed)+len(left.ExportFaults) == 0 && !left.IsCounted {
		return nil
	}
	return left
}

// LeftBehindByMove has what is known for failovers, and for the failbacks that have followed them. Its key is the time of the
// move's write in nanoseconds, which stays the same when the waves are reloaded.
type LeftBehindByMove map[int64]*snapshot.LeftBehind

// Of returns nil if nothing is known, and for any other move.
func (all LeftBehindByMove) Of(m *Move) *snapshot.LeftBehind { return all[m.Times.Written.UnixNano()] }

// LeftBehindByMove covers all waves, between whichever clusters.
func (s Store) LeftBehindByMove(waves []*Wave) LeftBehindByMove {
	byMove := LeftBehindByMove{}
	var listed []*Wave
	for _, w := range waves {
		if slices.Contains(listed, w) {
			continue
		}
		h := New(s, waves, mm2.ParseFlowID(w.Flow))
		listed = append(listed, h.Waves...)
		for _, o := range h.outages() {
			left := ifKnown(h.leftBehindBy(o))
			for _, e := range slices.Concat(o.failovers, o.failbacks) {
				byMove[e.Times.Written.UnixNano()] = left
			}
		}
	}
	return byMove
}

// leftBehindCache keeps the results of leftBehindBy for as long as the waves are the same, so that a service reads no plan twice.
type leftBehindCache map[*Move]*snapshot.LeftBehind

// leftBehindAlong returns the failovers in either direction that are known to have left records in the topics that a
// flow's clusters have now, or whose records await their replay.
func (h *History) leftBehindAlong(f *flow.Flow, cache leftBehindCache) (all []snapshot.LeftBehind) {
	clusters := map[string]*flow.Cluster{f.Source: f.Src, f.Target: f.Dst}
	for _, o := range h.outages() {
		known, isCached := cache[o.last().Move]
		if !isCached {
			known = h.leftBehindBy(o)
			cache[o.last().Move] = known
		}
		wasRecreated := func(r snapshot.LeftRange) bool {
			return planner.IDsDiffer(r.TopicID, clusters[known.From].TopicID(r.Topic)) ||
				planner.IDsDiffer(r.TargetTopicID, clusters[known.To].TopicID(r.Topic))
		}
		left := *known
		left.Ranges = slices.Clone(left.Ranges)
		for i, r := range left.Ranges {
			left.Ranges[i].IsObsolete = wasRecreated(r)
		}
		if !left.AwaitsReplay() {
			left.Ranges = slices.DeleteFunc(left.Ranges, wasRecreated)
		}
		if len(left.Ranges) > 0 {
			all = append(all, left)
		}
	}
	return all
}

func (h *History) leftBehindBy(o *outage) *snapshot.LeftBehind {
	first := o.failovers[0]
	left := &snapshot.LeftBehind{
		Wave:       o.last().Wave.Name,
		From:       first.From.Alias,
		To:         first.To.Alias,
		FailedOver: first.Times.Written.UnixMilli(),
	}
	for _, e := range o.failovers {
		if e.Replay != nil {
			left.Replay = e.Replay.Answer
		}
	}

	exported, faults := h.store.exportsOf(o)
	found := h.findingsOfFailbacks(o)
	left.Passed, left.IsCounted, left.ExportFaults = found.passed(), len(exported) > 0, faults
	for _, moved := range o.topics() {
		export, isExported := exported[moved.Topic]
		ranges := rangesOf(moved, export.ExportedTopic, found.ranges[moved.Topic])
		failback, _, hasReturned := o.returnOf(moved.Topic)
		for _, r := range ranges {
			r.StaysBehind = hasReturned && failback.UsesReturnFlow && moved.Topic == moved.TargetTopic
			r.TopicID, r.TargetTopicID = found.ids[moved.Topic][0], found.ids[moved.Topic][1]
			if isLost := !export.isIntact && left.Replay != snapshot.Replayed; isLost { // replayed records need no file
				r.IsSaved, r.WasSaved = false, r.IsSaved
			}
			left.Ranges = append(left.Ranges, r)
		}
		if export.savedIn != "" {
			left.Files = append(left.Files, export.savedIn)
		}
		left.IsCounted = left.IsCounted && isExported && isConclusive(moved, export.ExportedTopic)
	}
	left.Files = sorted.Set(left.Files)
	return left
}

// isConclusive reports whether an export has compared each partition that has ever had a record on the target.
func isConclusive(moved TopicMove, export ExportedTopic) bool {
	isOpen := func(p ExportedPartition) bool { return p.ComparedTo == 0 && endOf(moved.TargetEnds, p.Partition) > 0 }
	return !export.Time.IsZero() && !slices.ContainsFunc(export.Partitions, isOpen)
}

// rangesOf combines a topic's export, which may be empty, with what the failbacks have found, by partition. The export counts
// exactly, so a failback adds only what lies beyond it.
func rangesOf(moved TopicMove, export ExportedTopic, found map[int32]loss.LeftRange) (ranges []snapshot.LeftRange) {
	byPartition := map[int32]snapshot.LeftRange{}
	for id, r := range found {
		r.TargetEnd = endOf(moved.TargetEnds, id)
		byPartition[id] = snapshot.LeftRange{LeftRange: r}
	}
	for _, p := range export.Partitions {
		own, isFound := found[p.Partition]
		// Producers may have written since the export.
		hasLaterRecords := own.IsLocated && own.Source.End > max(p.ComparedTo, p.Left.Source.End) ||
			p.ComparedTo > 0 && own.Records.Min > max(0, p.ComparedTo-own.Source.Start) // more than the compared offsets can hold
		switch {
		case isFound && (hasLaterRecords || p.ComparedTo == 0 && p.Left.Records.Min == 0):
		case p.Left.Records.Min > 0:
			byPartition[p.Partition] = snapshot.LeftRange{LeftRange: p.Left, IsSaved: true}
		default: // as in a compacted topic, if the target has newer values of all their keys
			delete(byPartition, p.Partition)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byPartition)) {
		r := byPartition[id]
		r.Topic, r.Partition = moved.Topic, id
		ranges = append(ranges, r)
	}
	return ranges
}

// failbackFindings is what the plans of an outage's failbacks show of the records that were left behind.
type failbackFindings struct {
	ranges  map[string]map[int32]loss.LeftRange // by topic and partition
	ids     map[string][2]string                // of each topic, on the lost cluster and on the other one
	skipped map[string]map[kafka.TopicPartition]loss.Count
}

// findingsOfFailbacks falls back on the totals of a move whose plan cannot be read.
func (h *History) findingsOfFailbacks(o *outage) failbackFindings {
	found := failbackFindings{map[string]map[int32]loss.LeftRange{}, map[string][2]string{}, map[string]map[kafka.TopicPartition]loss.Count{}}
	keepsName := func(t TopicMove) bool { return t.Topic == t.TargetTopic }
	if !slices.ContainsFunc(o.topics(), keepsName) { // the records that came back are in topics of their own
		return found
	}
	for _, e := range o.failbacks {
		stored, undone := h.PlanOf(e), e.NamesIn(RolledBackOffsets)
		if stored.Err != nil {
			found.addTotals(e.Move, undone)
			continue
		}
		for g, row := range stored.Rows() {
			if row.Topic != row.TargetTopic || sorted.Contains(undone, g.Group) {
				continue
			}
			found.ids[row.Topic] = [2]string{row.TargetTopicID, row.TopicID}
			if left := leftBehindIn(stored.Plan, row); left != nil {
				found.add(g.Group, row.TargetPartition(), left)
			}
		}
	}
	return found
}

// leftBehindIn returns what a row of a failback says about the records of its own failover, or nil. A plan of an earlier
// release shows them only as target-only records, from the first that the group has not consumed.
func leftBehindIn(p *plan.Plan, row *plan.Row) *plan.LeftBehind {
	o := row.Obstacle
	switch {
	case row.LeftBehind != nil && !row.LeftBehind.IsFromHistory:
		return row.LeftBehind
	case p.NamesLeftBehind, o == nil, o.Kind != proof.Unaccounted, row.Bound == nil, row.TargetOffset == nil:
		return nil
	}
	return &plan.LeftBehind{
		Range:    proof.Range{Start: row.Bound[0], End: row.Bound[0] + o.Skipped.Max},
		Records:  loss.Count(o.Skipped),
		Unread:   loss.Count(o.Skipped),
		IsPassed: *row.TargetOffset == o.Proposed,
	}
}

// add keeps the partition's widest range.
func (f failbackFindings) add(group string, tp kafka.TopicPartition, left *plan.LeftBehind) {
	if f.ranges[tp.Topic] == nil {
		f.ranges[tp.Topic] = map[int32]loss.LeftRange{}
	}
	if left.Range.Len() > f.ranges[tp.Topic][tp.Partition].Source.Len() {
		f.ranges[tp.Topic][tp.Partition] = loss.LeftRange{Source: left.Range, Records: left.Records, IsLocated: left.IsLocated}
	}
	if f.skipped[group] == nil {
		f.skipped[group] = map[kafka.TopicPartition]loss.Count{}
	}
	if left.IsPassed {
		f.skipped[group][tp] = left.Unread
	}
}

// addTotals takes the records that each group of a failback has skipped. With an unverified offset, as --allow-skip sets it,
// they may be others than those that were left behind.
func (f failbackFindings) addTotals(m *Move, undone []string) {
	for _, g := range m.Groups {
		if g.Offsets == nil || sorted.Contains(undone, g.ID) {
			continue
		}
		skipped := loss.Count{Min: g.Offsets.Skipped, Max: g.Offsets.MaxSkipped}
		if g.Offsets.Evidence.Unverified > 0 {
			skipped.Min = 0
		}
		f.skipped[g.ID] = map[kafka.TopicPartition]loss.Count{{}: skipped}
	}
}

func (f failbackFindings) passed() (groups []snapshot.PassedRecords) {
	for group, byPartition := range f.skipped {
		var sum loss.Count
		for _, records := range byPartition {
			sum = sum.Plus(records)
		}
		if sum.Max > 0 {
			groups = append(groups, snapshot.PassedRecords{Group: group, Records: sum})
		}
	}
	slices.SortFunc(groups, func(a, b snapshot.PassedRecords) int { return cmp.Compare(a.Group, b.Group) })
	return groups
}

// ExportFileOf returns where to save the records that the last failover from a cluster has left there. There must be one.
func (h *History) ExportFileOf(alias string) string { return h.lastOutageOf(alias).suggestedExport() }
