package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// This file counts the unconsumed records that only the source has. They do not depend on the offset that is chosen.

// Absent counts the records at or after a committed offset that the target lacks, as far as the offset syncs and the
// compared records show.
func (t *TranslationResult) Absent(commit int64) loss.Absent {
	return loss.Absent{Dropped: t.dropped(commit), Deleted: t.deleted(commit)}
}

// ExpectsEveryRecord is false if a transform or another replicator may leave out records on purpose.
func (t *TranslationResult) ExpectsEveryRecord() bool { return t.holes().Excuse.ExpectsEveryRecord() }

func (t *TranslationResult) holes() loss.Holes {
	if t.Holes == nil {
		return loss.Holes{}
	}
	return *t.Holes
}

// deletedOnSource returns how far the source's log start offset lies above a committed offset.
func (t *TranslationResult) deletedOnSource(commit int64) int64 {
	if t.Source == nil {
		return 0
	}
	return max(0, t.Source.Start-commit)
}

// missingOnBoth returns how many of RecordMatch.Missing the source has deleted, and the target has never had.
func (t *TranslationResult) missingOnBoth(commit int64) int64 {
	if t.RecordMatch.Offset > 0 {
		return 0
	}
	return min(t.RecordMatch.Missing, t.deletedOnSource(commit))
}

func (t *TranslationResult) dropped(commit int64) loss.Count {
	from := commit + t.deletedOnSource(commit)
	inHoles := t.holes().MissingFrom(from)
	if !t.hasRecordMatch() {
		return inHoles
	}
	found := t.RecordMatch
	if found.Verdict == search.Exact && from == commit {
		inHoles = t.holes().MissingFromExact(proof.OffsetPair{Source: commit, Target: found.Offset})
	}
	if mayBeSuperseded := t.holes().Excuse == loss.Compaction; mayBeSuperseded { // the target may just have compacted first
		return inHoles.Or(loss.Count{Max: found.Missing - t.missingOnBoth(commit)})
	}
	return inHoles.Or(loss.Exactly(found.Missing - t.missingOnBoth(commit)))
}

func (t *TranslationResult) deleted(commit int64) loss.Count {
	found := t.RecordMatch
	if found == nil || found.Verdict != search.DeletedOnTarget || t.Target == nil {
		return loss.Count{}
	}
	onSource := t.deletedOnSource(commit)
	switch isEmpty := t.Target.Start == t.Target.LastStable; {
	case isEmpty && t.Source != nil: // the records may also be unreplicated
		return loss.Count{Max: max(0, min(found.DeletedOnTarget, t.Source.End-commit-onSource))}
	case onSource > 0: // auto.offset.reset decides whether the group would get the rest even on the source
		return loss.Count{Max: max(0, found.DeletedOnTarget-onSource)}
	}
	// The search also counts dropped records and, where it has not read the source, markers.
	inHoles, dropped := t.holes().Span(commit, t.Target.Start)
	neverReplicated := min(inHoles, dropped+found.UnreadDeleted)
	return loss.Count{Min: max(0, found.DeletedOnTarget-neverReplicated), Max: found.DeletedOnTarget}
}

// countAbsent completes a row that fillRow has filled from c. It combines all evidence, of which none can hide a loss that
// another shows.
func (d *Draft) countAbsent(x *rowDraft, t *TranslationResult, c *choice) {
	r := x.row
	if r.SourceCommit == nil {
		if t.hasRecordMatch() { // in a repartitioned topic
			r.Missing, r.MaxMissing = t.RecordMatch.Missing, t.RecordMatch.Missing
		}
		return
	}
	commit := r.SourceOffset()
	absent, from := t.Absent(commit), commit+t.deletedOnSource(commit)
	// Compared records show again what they showed before, unless it was replicated since.
	if s := d.entryWithHarm(x); s != nil && !t.hasRecordMatch() {
		from = max(from, s.Harm.CountedFrom)
		absent.Dropped = t.holes().MissingFrom(from)
		if c.isExactFromState() && from == commit {
			absent.Dropped = t.holes().MissingFromExact(proof.OffsetPair{Source: commit, Target: c.proposed})
		}
		absent = absent.Or(s.Harm.Absent().After(from - max(s.Offset, s.Harm.CountedFrom)))
	}
	if from > commit {
		r.CountedFrom = from
	} else {
		r.MinDeleted = min(r.DeletedOnTarget, max(absent.Deleted.Min, x.minDeletedByBounds(t, c)))
	}
	r.Missing, r.MaxMissing = absent.Dropped.Min, absent.Dropped.Max
	r.DeletedOnBoth = max(0, min(from-commit, r.DeletedOnTarget-absent.Deleted.Max))
}

func (c *choice) isExactFromState() bool {
	return c.basis == plan.ByState && c.verdict == exactness.Exact
}

// minDeletedByBounds counts the records between the highest possible translation and the target's log start offset.
func (x *rowDraft) minDeletedByBounds(t *TranslationResult, c *choice) int64 {
	highest := x.row.TargetLogStart
	if b := t.SyncBounds; b != nil && !t.mayRepeatAboveRange() {
		highest = min(highest, *cmp.Or(b.CountedHigh, &b.High))
	}
	if c.isExactFromState() {
		highest = min(highest, c.proposed)
	}
	offsets, topics := x.row.TargetLogStart-highest, x.Syncs.Topics
	if mayHoldOtherOffsets := topics.HasMarkers || topics.IsCompacted || x.Syncs.HasSameTopicName; mayHoldOtherOffsets {
		return min(offsets, 1)
	}
	return offsets
}

// absentRecords is the warning that records are certain to be absent. A mere possibility stands in the plan's totals.
type absentRecords struct {
	partitions, topics []string
	loss.Absent
}

func (d *Draft) reportAbsent() {
	var all absentRecords
	for x := range d.acceptedRows {
		if absent := x.row.Absent(); absent.Total().Min > 0 {
			all.partitions = append(all.partitions, x.row.SourcePartition().String())
			all.topics = append(all.topics, x.row.Topic)
			all.Dropped = all.Dropped.Plus(absent.Dropped)
			all.Deleted = all.Deleted.Plus(absent.Deleted)
		}
	}
	if len(all.partitions) > 0 {
		d.warn(all)
	}
}
