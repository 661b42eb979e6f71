package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// TranslationResult is the result of translating one source offset. Parts that could not be determined are nil.
type TranslationResult struct {
	// Source and Target are the partitions' log start, last stable and log end offsets; nil if the cluster was
	// unreachable. The target's are read first.
	Source, Target *search.Bounds
	// ResumeAt is set if the commit's leader epoch ended below the committed offset, as after a truncation. A consumer
	// would resume here (KIP-320), so this offset was translated instead.
	ResumeAt *int64
	// IsTruncationKnown is set by a caller that replaces a RecordMatch which showed the truncation.
	IsTruncationKnown bool
	// HasStaleEpoch is set if the commit lies beyond the end of its leader epoch, and the epoch was ignored.
	HasStaleEpoch bool
	// EpochUnchecked is set if the commit's leader epoch could not be validated against the source.
	EpochUnchecked bool
	// HasStaleSyncs is set if some offset syncs describe a target log that was since truncated or recreated.
	HasStaleSyncs bool
	// OverBudget is set if the record comparison is missing or inconclusive because the read budget ran out.
	OverBudget bool
	// UnreadBytes estimates the size of RecordMatch.Unread on both clusters. The groups of a partition share those ranges.
	UnreadBytes int64
	// Budget is about all translations of the call together.
	Budget BudgetUse
	// StoredObstacles has, if the source is lost, the target offsets at which earlier comparisons found target-only
	// records. An offset above one of them may skip those records.
	StoredObstacles []int64
	// Signs has, if the source is lost, what the target log alone shows. It is nil if nothing stands out.
	Signs *account.TargetSigns
	// FailedReads has, if the source is lost, the reads that might have lowered or refused the offset.
	FailedReads []FailedRead
	// ConsumedRanges is the part of the request's EarlierConsumption that the target log still has.
	ConsumedRanges ledger.Ranges
	// SyncBounds is the range in which the offset syncs place the translation; nil if they give none.
	SyncBounds *SyncBounds
	// RecordMatch is the result of comparing records; nil if none were compared.
	RecordMatch *search.Translation
	// Account says where the ranges of the target log were replicated from. It is used to check that an offset which
	// does not come from RecordMatch skips no record. It may be nil.
	Account *account.Account
	// Holes are the ranges in which the source advanced further than the target, so that records may be missing. All
	// results of a partition share them. It may be nil.
	Holes *loss.Holes
	// Impacts has the duplicates and skipped records for each of the request's CompareOffsets.
	Impacts []plan.OffsetImpact
	// OffsetAtTimestamp is the offset for the requested timestamp, or the log end if no record is that recent; nil if
	// not requested or failed.
	OffsetAtTimestamp *int64
	// Reason explains why SyncBounds or RecordMatch is nil.
	Reason string
	// ReadError is the bare text of the error that stopped the record comparison. Unlike Reason, it does not name the
	// partition.
	ReadError string
	// SourceError is set if source data could not be read, so that a translation may exist although none was found.
	SourceError error
	// Failure is the first failed read on either cluster, or nil.
	Failure *ReadFailure
}

// WasNotReached reports whether the read budget ran out before any records were compared for this offset.
func (t *TranslationResult) WasNotReached() bool { return t.OverBudget && t.RecordMatch == nil }

// WasRead reports whether no read has failed, and the read budget has reached this offset.
func (t *TranslationResult) WasRead() bool { return t.Failure == nil && !t.WasNotReached() }

// SeemsToSkipAt reports whether, by the compared records, a consumer that starts at a target offset would skip some.
func (t *TranslationResult) SeemsToSkipAt(offset int64) bool {
	if !t.hasRecordMatch() {
		return false
	}
	highest := max(t.RecordMatch.Offset, t.RecordMatch.High)
	if t.RecordMatch.Verdict.IsAtFirstUnconsumed() {
		highest = t.RecordMatch.Offset
	}
	return offset > highest && !plan.SkipsNothing(t.Impacts, offset)
}

// hasRecordMatch reports whether records were compared, and the comparison gave a usable target offset.
func (t *TranslationResult) hasRecordMatch() bool {
	return t.RecordMatch != nil && t.RecordMatch.Verdict != search.Unverified
}

// BestTranslation returns the translation of a commit that was found by comparing records, or else the lower bound from
// the offset syncs.
func (t *TranslationResult) BestTranslation(commit int64) (_ search.Translation, isFound bool) {
	if t.hasRecordMatch() {
		return *t.RecordMatch, true
	}

	bounds := t.SyncBounds
	if bounds == nil || t.Target == nil {
		return search.Translation{}, false
	}

	targetLog := proof.Range{Start: t.Target.Start, End: t.Target.End}
	resumeAt := *cmp.Or(t.ResumeAt, &commit)
	settled := t.settle(targetLog, resumeAt, bounds.Low, proof.Stored{})
	low := settled.Safe.Value()
	found := search.Translation{
		Offset:        low,
		Safe:          settled.Safe,
		Obstacle:      settled.Obstacle,
		Low:           low,
		High:          max(low, bounds.High),
		MaxDuplicates: max(0, bounds.High-low),
	}
	if t.mayRepeatAboveRange() {
		found.MaxDuplicates = t.Target.End - low
	}
	return found, true
}

// settle checks a target offset that does not come from compared records, and lowers it if it might skip any. before is
// the result of an earlier check, and may be empty.
func (t *TranslationResult) settle(target proof.Range, commit, offset int64, before proof.Stored) account.Settlement {
	origins := t.accountOr(target)
	settled := origins.Settle(account.Proposal{Commit: commit, Offset: offset, IsLocated: true, Before: before, ConsumedRanges: t.ConsumedRanges})
	// The offset syncs alone may prove what the earlier result only assumed, so also try without that result.
	if before.Level == proof.Assumed {
		bySyncs := origins.Settle(account.Proposal{Commit: commit, Offset: offset, IsLocated: true})
		if !bySyncs.Safe.Grade().IsAssumedOrUnverified() && bySyncs.Obstacle == nil {
			settled = bySyncs
		}
	}

	settled.Safe = settled.Safe.AsLowerBound()
	if t.refutesSyncs() && settled.Safe.Value() > target.Start {
		settled.Safe = settled.Safe.Assuming(proof.AssumeSyncsCurrent)
	}
	return settled
}

// accountOr returns t.Account. If there is none, it first creates one that knows only the log start and end offsets.
func (t *TranslationResult) accountOr(target proof.Range) *account.Account {
	if t.Account == nil {
		targetLog := search.Bounds{Start: target.Start, End: target.End}
		withoutSyncs := OffsetSyncsRef{}.Partitions(t.Source, targetLog, nil)
		t.Account = account.FromSyncs(withoutSyncs)
	}
	return t.Account
}

// impactAt returns a copy of the counts for one of the request's CompareOffsets, or nil.
func (t *TranslationResult) impactAt(offset int64) *plan.OffsetImpact {
	for _, impact := range t.Impacts {
		if impact.Offset == offset {
			return &impact
		}
	}
	return nil
}

// refutesSyncs reports whether the compared records contradict the partition's offset syncs.
func (t *TranslationResult) refutesSyncs() bool {
	return t.RecordMatch != nil && t.RecordMatch.AreSyncsRefuted
}

// mayRepeatAboveRange reports whether consumed records may occur again on the target, above the upper bound from the
// offset syncs.
func (t *TranslationResult) mayRepeatAboveRange() bool {
	return t.SyncBounds.IsReplicatedAgain || t.refutesSyncs()
}

// withEpochCheck adds the assumption that the source log was not truncated, if the commit's leader epoch could not be
// validated.
func (t *TranslationResult) withEpochCheck(o proof.Offset) proof.Offset {
	if t.EpochUnchecked {
		return o.Assuming(proof.AssumeSourceNotTruncated)
	}
	return o
}
