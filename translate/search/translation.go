package search

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// Verdict says how precisely a committed offset was translated: exactly, only as a lower bound, or not at all. How certain it is that the
// offset skips no record is a separate question, answered by package proof.
type Verdict uint8

const (
	// Unverified: comparing records did not locate the committed offset. The translated offset is the target's log start offset.
	Unverified Verdict = iota
	// Ambiguous: several target offsets could be the translation, and the lowest is used.
	Ambiguous
	// Exact: a consumer that starts at Offset gets every unconsumed record in order, and no duplicate.
	Exact
	// ExactMayRepeat: the first unconsumed record is at the translated offset, but duplicates of consumed records may follow it.
	ExactMayRepeat
	// NotReplicated: records below the committed offset are not replicated yet; Offset is the end of the target.
	NotReplicated
	// DeletedOnTarget: the first unconsumed record is no longer on the target; Offset is the target's log start.
	DeletedOnTarget
	// AtOffsetSync: no records were compared, because the group is busy. Offset is the bound from the nearest offset sync.
	AtOffsetSync
)

// IsAtFirstUnconsumed reports whether the translated offset holds the first unconsumed record that the target has.
func (v Verdict) IsAtFirstUnconsumed() bool { return v == Exact || v == ExactMayRepeat }

// Translation is the translation of a committed offset. Counts are in records.
type Translation struct {
	// Offset is the offset at which the group resumes, in the partition that it moves to.
	Offset  int64
	Verdict Verdict
	// Safe is Offset with its evidence level, which says how certain it is to skip no record. It is unverified until
	// Certify has run.
	Safe proof.Offset
	// Obstacle is set if the offset that the search had found might skip records. Offset is then the highest safe one
	// below it.
	Obstacle *account.Obstacle
	// AtCheckpoint is a higher offset that the checker has accepted too, or nil. See Proposal.Checkpoint.
	AtCheckpoint *proof.Offset
	// AreSyncsRefuted is set if records contradict the partition's offset syncs, so that the syncs alone must not be trusted.
	AreSyncsRefuted bool
	// Misplaced says whether records that are missing from this target partition were found in another one.
	Misplaced OtherPartitionSearchResult
	// Low and High bound the exact offset; they are equal if the translation is exact.
	Low, High int64
	// AnchorSync is the last offset sync within the compared target range that is not above the offset that the search
	// found. It is nil if there is none.
	AnchorSync *syncstore.Sync
	// Unreplicated counts consumed records that are not replicated yet, plus any offsets by which the commit exceeds the source's log end.
	Unreplicated int64
	// DeletedOnTarget counts unconsumed records that the target has already deleted. The count may be too high if the source has deleted
	// them too, or if some were never replicated.
	DeletedOnTarget int64
	// UnreadDeleted is how many of those lie below the compared range, where offsets are counted instead of records.
	UnreadDeleted int64
	// MaxDuplicates is the maximum number of duplicates, among the records replicated so far, for a consumer starting at Offset.
	MaxDuplicates int64
	// TargetOnly counts the records that were seen below Offset and that only the target has, such as those of other
	// producers. The group is assumed not to need them.
	TargetOnly int64
	// Unread is what a larger read budget would compare, which could change the evidence level or the offset.
	Unread account.Unread
	// ExpectsNoProducerID is set if a producer id in the target partition would cast doubt on the unread ranges.
	ExpectsNoProducerID bool
	// Missing counts unconsumed records that the target lacks although it has later ones. In a range that the source has deleted, it counts
	// one record per offset.
	Missing int64
	// FirstMissing is, in a failback, the offset of the first of those records on the cluster that the group leaves.
	FirstMissing int64
	// IsOverBudget is set if a larger read budget might give a more exact result.
	IsOverBudget bool
	// LastSourceTimestamp is the timestamp of the source's last record, in ms; 0 where that was not read.
	LastSourceTimestamp int64
	// Reason explains the verdict to the user.
	Reason string
}

// forwardTranslation builds the translation of a committed source offset from r, the result of the comparison c. It
// adds the counts of records that are missing, deleted on the target or not replicated yet.
func (l *Locator) forwardTranslation(committed int64, r align.Result, c *align.Comparison) Translation {
	a := l.newTranslation(r)
	if a.Missing = int64(len(c.MissingOnTarget(committed))); !r.FoundFirstUnconsumed && r.Offset <= l.partition.Target.Start && (!l.hasSeenMatch || len(l.syncs) == 0) {
		return unverified(l.target.Bounds(), "no record near the committed offset could be identified on the target")
	}
	switch {
	case r.BeforeTargetStart > 0 && (l.partition.Target.Start > 0 || l.options.Replication.PreservedFields != 0):
		a.Verdict, a.DeletedOnTarget, a.Reason = DeletedOnTarget, r.BeforeTargetStart, "the target log starts at a later record"
		compared, _ := c.Windows()
		a.UnreadDeleted = max(0, compared.From-committed)
	case r.Unreplicated > 0 && r.IsExact():
		a.Verdict, a.Unreplicated, a.Reason = NotReplicated, r.Unreplicated, notReplicatedYet(r.Unreplicated)
	default:
		a.Missing += r.BeforeTargetStart
	}
	return a
}

// reverseTranslation builds the translation for a failback from r, the result of TranslateOffsetBack.
func (l *Locator) reverseTranslation(r align.Result) Translation {
	a := l.newTranslation(r)
	a.Missing, a.FirstMissing = r.TargetOnly, r.FirstTargetOnly
	switch {
	case r.IsLowerBound():
		return unverified(l.source.Bounds(), "the records at the committed offset could not be matched")
	case r.Unreplicated > 0:
		a.Verdict, a.Unreplicated, a.Missing = NotReplicated, r.Unreplicated, 0
		a.Reason = fmt.Sprintf("they follow the last record that is on both clusters (%d of them before the committed offset)", r.Unreplicated-r.TargetOnly)
	}
	return a
}

const reasonExact = "the first unconsumed record, or the end of the log"

// reasonMayRepeat is the explanation shown for the verdict ExactMayRepeat.
const reasonMayRepeat = "the first unconsumed record; consumed ones may have been replicated again after it"

// newTranslation converts a result of package align to a Translation with the verdict Exact, ExactMayRepeat or
// Ambiguous.
func (l *Locator) newTranslation(r align.Result) Translation {
	a := Translation{Offset: r.Offset, Low: r.Offset, High: r.High, MaxDuplicates: r.MaxDuplicates, AreSyncsRefuted: l.isRefuted}
	switch {
	case r.IsExact():
		a.Verdict, a.Reason = Exact, reasonExact
	case r.FoundFirstUnconsumed && r.HasDuplicates:
		a.Verdict, a.Reason = Ambiguous, "records that look consumed follow the first unconsumed one: a range was replicated again"
	case r.FoundFirstUnconsumed:
		a.Verdict, a.Reason = ExactMayRepeat, reasonMayRepeat
	case r.IsLowerBound():
		a.Verdict, a.Reason = Ambiguous, "the records do not show where the unconsumed ones begin; this is a lower bound"
	default:
		a.Verdict, a.Reason = Ambiguous, "after the last record known to be consumed; those that follow are indistinguishable, or deleted on the source"
	}
	return a
}

// translateIntoEmptyLog translates an offset into a partition without records. The only valid offset there, the log start, skips nothing.
func (l *Locator) translateIntoEmptyLog(committed int64, from, to Bounds) Translation {
	a := Translation{
		Offset:  to.Start,
		Low:     to.Start,
		High:    to.Start,
		Verdict: Exact,
		Safe:    proof.LogStart(to.stableRange()),
		Reason:  "the target partition contains no records",
	}
	switch keepsOffsets := l.options.Replication.PreservesOffsets; {
	case keepsOffsets && committed > a.Offset:
		a.Verdict, a.Unreplicated = NotReplicated, committed-a.Offset
	case keepsOffsets && committed < a.Offset:
		a.Verdict, a.DeletedOnTarget = DeletedOnTarget, a.Offset-committed
	case keepsOffsets:
	case a.Offset > 0 && committed < from.End:
		a.Verdict, a.DeletedOnTarget, a.Reason = DeletedOnTarget, min(from.End-committed, a.Offset), "the target has deleted all its records, and unconsumed ones may have been among them"
	case a.Offset > 0 && committed > from.Start:
		a.Verdict, a.MaxDuplicates, a.Reason = Ambiguous, committed-from.Start, "the target has deleted all its records, so the replicator's progress is unknown"
	case committed > from.Start && !l.options.Reverse:
		a.Verdict, a.Unreplicated = NotReplicated, committed-from.Start
	}
	return a
}

// unverified returns the translation for a committed offset that could not be located: the start of the log in which
// the group resumes, where every record may be a duplicate. why is the reason shown to the user.
func unverified(log Bounds, why string) Translation {
	return Translation{
		Offset:        log.Start,
		Safe:          proof.Unchecked(log.Start),
		Low:           log.Start,
		High:          log.End,
		MaxDuplicates: log.End - log.Start,
		Reason:        why,
	}
}

// notReplicatedYet returns the explanation shown for the verdict NotReplicated, for a number of records.
func notReplicatedYet(records int64) string {
	if records == 1 {
		return "1 consumed record is not replicated yet"
	}
	return fmt.Sprintf("%d consumed records are not replicated yet", records)
}
