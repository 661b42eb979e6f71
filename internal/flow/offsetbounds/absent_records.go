package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// AbsentRecords counts the records that the group has yet to consume, that the source has, and that the target lacks
// although replication has passed them. Compared records and a state file can add to what the offsets show, or settle a
// doubt, but never hide a loss.
func AbsentRecords(row flow.GroupPartition) loss.Absent {
	commit := row.SourceOffset().ValueOr(-1)
	if commit < 0 {
		return loss.Absent{}
	}
	from := max(commit, row.SourcePartition().OrZero().Start.OrZero())
	absent := loss.Absent{Dropped: HolesOf(row).MissingFrom(from), Deleted: CountDeletedOnTarget(row, from)}

	compared := RecordComparison(row)
	if compared == nil || !compared.Exact {
		absent.Dropped = absent.Dropped.Or(droppedBeforeSyncs(row, from))
	}
	if compared != nil && compared.SourceOffset == commit {
		absent = withComparison(row, absent, compared)
	}
	if compared == nil || compared.TargetOffset == nil {
		absent = absent.Or(storedAbsence(row, from))
	}
	if from > commit {
		absent.Deleted.Min = 0 // auto.offset.reset decides whether the group would get them even on the source
	}
	absent.Dropped = HolesOf(row).LeftBehind.WithoutReplayed(absent.Dropped, from).Or(missingFromEmptyTarget(row, from))
	return absent
}

// LeftBehindAmong returns how many of a group's dropped records failovers have left behind, and the last of those
// failovers. That is nil if there are no such records.
func LeftBehindAmong(row flow.GroupPartition, dropped loss.Count) (records int64, _ *snapshot.LeftBehind) {
	from := max(row.SourceOffset().OrZero(), row.SourcePartition().OrZero().Start.OrZero())
	ranges := HolesOf(row).LeftBehind.NotReplayed()
	if records = ranges.Explain(dropped, from); records == 0 {
		return 0, nil
	}
	tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}
	return records, row.Flow.Moves.LeftAt(row.Flow.Source, tp, ranges[len(ranges)-1].Source.Start)
}

func withComparison(row flow.GroupPartition, absent loss.Absent, c *snapshot.RecordComparison) loss.Absent {
	isLocated := c.TargetOffset != nil
	if isLocated && c.Exact && sourceStillHasOffset(row, c.SourceOffset) {
		absent.Dropped = HolesOf(row).MissingFromExact(proof.OffsetPair{Source: c.SourceOffset, Target: *c.TargetOffset})
	}
	isInLog := isLocated && (c.Exact || *c.TargetOffset > row.TargetPartition().OrZero().Start.OrZero())
	if isSettled := isInLog && absent.Deleted.Min == 0 || c.Absent.Deleted.Min > 0; isSettled {
		absent.Deleted = loss.Count{}
	}
	return absent.Or(c.Absent)
}

var storedAbsencesCache flow.Cache[map[rowID][]snapshot.StoredLoss]

// storedAbsence returns what is certain to remain, from a source offset on, of the loss that the state files know. Like
// the other counts, it includes records that were replayed.
func storedAbsence(row flow.GroupPartition, from int64) (absent loss.Absent) {
	if len(row.Flow.StoredLosses) == 0 {
		return absent
	}
	byRow := storedAbsencesCache.PerFlow(row.Flow, func(f *flow.Flow) map[rowID][]snapshot.StoredLoss {
		out := map[rowID][]snapshot.StoredLoss{}
		for _, s := range f.StoredLosses {
			id := rowID{s.Group, s.Topic, s.Partition}
			out[id] = append(out[id], s)
		}
		return out
	})
	for _, s := range byRow[rowID{row.Group, row.Topic, row.Part}] {
		if remaining := s.Absent.After(from - s.SourceOffset); remaining.Total().Min > 0 {
			absent = absent.Or(remaining)
		}
	}
	return absent
}

// CountDeletedOnTarget counts the records from a source offset on that the target has deleted and the source still holds, as
// far as the offset syncs show. The minimum is 0 unless they prove that there is one.
func CountDeletedOnTarget(row flow.GroupPartition, sourceOffset int64) loss.Count {
	if row.TargetPartition().OrZero().Start.OrZero() == 0 || !sourceStillHasOffset(row, sourceOffset) {
		return loss.Count{}
	}
	b := withoutComparison(row, sourceOffset)
	most := max(1, b.logStart-b.Low)
	high := b.ProvenHigh
	if bound, ok := BoundFromOffsetSyncs(row, sourceOffset); ok && b.repeats.times == 0 && b.Low < b.logStart {
		high = min(high, bound.HighByCount(sourceOffset))
	}
	switch isProved := high < b.logStart; {
	case isProved && b.dense:
		least := max(1, b.logStart-high-b.repeats.records)
		return loss.Count{Min: least, Max: max(least, most)}
	case isProved && row.IsSourceCompacted() == tristate.No: // the other offsets may be markers, or of other producers
		return loss.Count{Min: 1, Max: most}
	case mayBeDeletedOnTarget(row, b):
		return loss.Count{Max: most}
	}
	return loss.Count{}
}

// mayBeDeletedOnTarget reports whether the target's log starts above where the group's next record is estimated to be. The
// estimate counts back from the next offset sync or the log end, so it is too low if the source has offset gaps.
func mayBeDeletedOnTarget(row flow.GroupPartition, b *Bounds) bool {
	isSettled := b.lowKnown && b.Low >= b.logStart && !b.isOnlyConfirmed
	if isSettled || HasConsumedAll(row, b.SourceOffset) {
		return false
	}
	if b.High < b.logStart {
		return true
	}
	// A hole begins at an offset sync that b.Syncs may lack.
	beginsInLog := func(h loss.Hole) bool { return h.Source.Start <= b.SourceOffset && h.Target.Start >= b.logStart }
	if slices.ContainsFunc(HolesOf(row).All, beginsInLog) {
		return false
	}
	next := syncstore.Sync{Upstream: SourceEndOrUnbounded(row), Downstream: row.TargetEnd().OrZero()}
	if i := slices.IndexFunc(b.Syncs, func(s syncstore.Sync) bool { return s.Upstream >= b.SourceOffset }); i >= 0 {
		next = b.Syncs[i]
	} else if len(b.Syncs) == 0 || isPresentOrUnreplicated(b) {
		return false
	}
	return next.Downstream-(next.Upstream-b.SourceOffset) < b.logStart && row.IsSourceCompacted() != tristate.Yes
}

// isPresentOrUnreplicated takes bounds above the newest offset sync. Counted on from that, the group's next record lies within the
// target's log or beyond it. The log ends would mistake replication lag, or a last marker, for a deleted record.
func isPresentOrUnreplicated(b *Bounds) bool {
	newest := b.Syncs[len(b.Syncs)-1]
	return newest.Downstream+b.SourceOffset-newest.Upstream >= b.logStart
}
