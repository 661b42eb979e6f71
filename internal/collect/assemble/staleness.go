package assemble

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A live snapshot is read in a consistent order, but people run commands in any order and minutes apart. On a busy flow, a source offset
// can then be older than its checkpoint, which would look like skipped records or a recreated topic.

// maxOutputAge is how much older (in ms) than the newest pasted output another output may be before it is ignored.
const maxOutputAge = 30 * 60_000

// dropStaleOutputs drops command output older than maxOutputAge, and sets the snapshot time to the latest timestamp in the files.
func dropStaleOutputs(s *snapshot.Snapshot, all []*toolOutput, texts []LabeledFile) []*toolOutput {
	printed := lists.Max(all, func(o *toolOutput) int64 { return o.PrintedAt })
	var logged int64
	for _, t := range texts {
		if t.Log != nil {
			logged = max(logged, t.Log.LastTime)
		}
	}
	s.PastedInputs.Undated = max(printed, logged) == 0
	s.TakenAt = cmp.Or(max(printed, logged), s.TakenAt)
	s.StartedAt = s.TakenAt
	if !slices.ContainsFunc(all, func(o *toolOutput) bool { return o.PrintedAt == 0 }) {
		slices.SortStableFunc(all, func(a, b *toolOutput) int { return cmp.Compare(a.PrintedAt, b.PrintedAt) })
	}
	return slices.DeleteFunc(all, func(o *toolOutput) bool {
		isOld := o.PrintedAt > 0 && printed-o.PrintedAt > maxOutputAge
		if isOld {
			o.text.AddMissingDataNote(o.Line, fmt.Sprintf("not used: it was printed %d minutes before the newest output", (printed-o.PrintedAt)/60_000))
		}
		return isOld
	})
}

// wasPrintedAfter reports whether o is known to have been printed after other.
func (o *toolOutput) wasPrintedAfter(other *toolOutput) bool {
	if o.text.ParsedFile == other.text.ParsedFile {
		return o.Line > other.Line
	}
	return other.PrintedAt > 0 && o.PrintedAt > other.PrintedAt
}

// addHeartbeats records the latest pasted heartbeat if it is recent. If it looks old, addHeartbeats only warns, because the terminal's
// unknown time zone may explain the difference.
func (f *flowBuilder) addHeartbeats(s *snapshot.Snapshot, o *toolOutput) {
	var newest int64
	for _, beat := range o.Heartbeats {
		if beat.Source == f.Source {
			newest = max(newest, beat.Timestamp)
		}
	}
	const recent = 2 * 60_000
	switch age := cmp.Or(o.PrintedAt, s.TakenAt) - newest; {
	case newest == 0 || o.NewestMissing || s.PastedInputs.Undated:
	case age > recent:
		o.text.AddMissingDataNote(o.Line, fmt.Sprintf("the newest heartbeat is %d minutes older than the pasted output, "+
			"if its times are UTC: check whether MirrorMaker 2 is running (MM2D-112)", age/60_000))
	case age > -recent:
		f.LastHeartbeat, s.StartedAt, s.TakenAt = snapshot.KnownFact(newest), min(s.StartedAt, newest), max(s.TakenAt, newest)
	}
}

// forgetStaleOffsets discards committed offsets and end offsets that are probably older than the pasted checkpoints and offset syncs.
func (f *flowBuilder) forgetStaleOffsets() {
	syncs := map[kafka.TopicPartition][]mm2.OffsetSync{}
	if f.syncs != nil {
		for _, s := range f.syncs.Syncs {
			syncs[s.TopicPartition()] = append(syncs[s.TopicPartition()], s)
		}
	}
	checkpoints := map[string]map[kafka.TopicPartition]snapshot.Checkpoint{}
	for _, c := range f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest {
		if checkpoints[c.Group] == nil {
			checkpoints[c.Group] = map[kafka.TopicPartition]snapshot.Checkpoint{}
		}
		checkpoints[c.Group][kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}] = c
	}
	for _, id := range slices.Sorted(maps.Keys(f.source.groups)) {
		g := f.source.groups[id]
		before := len(g.Committed)
		maps.DeleteFunc(g.Committed, func(tp kafka.TopicPartition, _ int64) bool {
			return f.hasAdvancedSince(g, tp, checkpoints[id][f.targetPartition(tp)], syncs[tp])
		})
		if len(g.Committed) < before {
			g.Partial = notPastedReason(f.Source, "group %s may have consumed more since its offsets were printed: "+
				"run the commands on the target first and on the source last", id)
			g.from.text.AddMissingDataNote(g.from.Line, g.Partial.Why)
		}
	}
	for tp, all := range syncs {
		newest := all[len(all)-1]
		f.source.forgetStaleEndOffset(tp, newest.Upstream, f.syncs)
		f.target.forgetStaleEndOffset(f.targetPartition(tp), newest.Downstream, f.syncs)
	}
}

func (f *flowBuilder) targetPartition(tp kafka.TopicPartition) kafka.TopicPartition {
	return kafka.TopicPartition{Topic: f.targetTopic(tp.Topic), Partition: tp.Partition}
}

// hasAdvancedSince reports whether g's pasted source offset for tp is outdated: a checkpoint or target offset implies a later commit.
func (f *flowBuilder) hasAdvancedSince(g *group, tp kafka.TopicPartition, c snapshot.Checkpoint, syncs []mm2.OffsetSync) bool {
	position, idle := g.Committed[tp], g.State.ValueOr("") == kafka.StateEmpty
	if c.Upstream > position && f.checkpoints != nil && !g.from.wasPrintedAfter(f.checkpoints) && (!idle || f.checkpoints.wasPrintedAfter(g.from)) {
		return true
	}
	onTarget := f.target.groups[g.ID]
	if idle || onTarget == nil || onTarget.from == nil || onTarget.State.ValueOr("").Active() || g.from.wasPrintedAfter(onTarget.from) || len(syncs) == 0 {
		return false
	}
	offset := onTarget.Committed[f.targetPartition(tp)]
	refuted := c.Group != "" && (offset <= c.Downstream || f.checkpoints.wasPrintedAfter(onTarget.from))
	if refuted || offset == position || offset > f.target.partition(f.targetPartition(tp)).End.ValueOr(offset) {
		return false
	}
	translatesLater := func(s mm2.OffsetSync) bool {
		return s.Upstream >= position && (offset == s.Downstream || offset == s.Downstream+1)
	}
	newest := syncs[len(syncs)-1]
	return slices.ContainsFunc(syncs, translatesLater) || offset > newest.Downstream+max(0, position-newest.Upstream)
}

// forgetStaleEndOffset discards a pasted log end offset that is at or below synced, the partition's offset in the
// newest offset sync, because the log has probably grown since. by is the output that shows the sync.
//
// The end offset is kept if it was printed after the sync, or if it is at most half of synced. Both suggest a recreated
// topic rather than outdated output.
func (c *cluster) forgetStaleEndOffset(tp kafka.TopicPartition, synced int64, by *toolOutput) {
	p := c.partition(tp)
	if end, known := p.End.Get(); known == snapshot.Known && end <= synced && end > synced/2 && !c.endFrom[tp].wasPrintedAfter(by) {
		p.End = snapshot.UnknownFact[int64](notPastedReason(c.Alias, "an offset sync is beyond the printed log end offset: "+
			"the log has grown since, or the topic was recreated; print the log end offset again"))
	}
}
