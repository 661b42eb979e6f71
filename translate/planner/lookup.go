package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

type ClusterPartition struct {
	Cluster string // alias
	kafka.TopicPartition
}

// PartitionPair is a source partition and its target partition. It is shared between groups and must not be modified.
type PartitionPair struct {
	From  ClusterPartition
	To    ClusterPartition
	Syncs OffsetSyncsRef
}

// TranslationRequest asks for the translation of one source offset. With a negative Offset, nothing is translated. The
// result then has only the target's log offsets, OffsetAtTimestamp and, where possible, Impacts.
type TranslationRequest struct {
	*PartitionPair
	Group       string
	Offset      int64
	LeaderEpoch *int32
	// TranslatedBefore is the group's commit if Offset is negative because the caller has its translation. Holes may have
	// appeared above it since.
	TranslatedBefore *int64
	// HasStaleEpoch is set if the group's client is known to commit LeaderEpoch for records of later epochs too.
	HasStaleEpoch bool
	// IsGroupActive is set if the group has members on the source, whose next commit can show that.
	IsGroupActive bool
	// ConsumedOnTarget is a target offset below which the group is known to have consumed everything. It is set in a
	// failback, to the offset that the group's consumers had committed on that cluster before they left it.
	ConsumedOnTarget int64
	// Tolerance, unless nil, lets a caller that translates round after round accept the bound from an offset sync.
	Tolerance *Tolerance
	// IsLogEnd is set if Offset is the source's log end offset, translated only to count unreplicated records.
	IsLogEnd bool
	// AllPartitionOffsets replaces Offset for a repartitioned topic: it has the group's offset in every source
	// partition, -1 if none.
	AllPartitionOffsets []int64
	// CompareOffsets lists other target offsets to count duplicates and skipped records for, such as the current commit
	// or the checkpoint.
	CompareOffsets []int64
	// FallbackTimestamp, if not 0, requests the first target offset at or after this timestamp (ms), as with ListOffsets.
	FallbackTimestamp int64
}

// Tolerance says how inexact the translation of a commit may be that the next one will soon replace.
type Tolerance struct {
	MaxDuplicates int64
	// MinOffset is the lowest target offset that would not set the group back.
	MinOffset int64
}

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
	// SpentBytes is how much of the read budget all translations of the call have used together.
	SpentBytes int64
	// StoredObstacles has, if the source is lost, the target offsets at which the ledger knows records without an origin.
	StoredObstacles []int64
	SyncBounds      *SyncBounds
	// RecordMatch is the result of comparing records; nil if none were compared.
	RecordMatch *search.Translation
	// Account says where the ranges of the target log were replicated from. It is used to check that an offset which
	// does not come from RecordMatch skips no record. It may be nil.
	Account *account.Account
	// Holes are those of the partition, and are shared by its results. It may be nil.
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

func (t *TranslationResult) hasRecordMatch() bool {
	return t.RecordMatch != nil && t.RecordMatch.Verdict != search.Unverified
}

// BestTranslation returns the translation of a commit that was found by comparing records, or else the lower bound from
// the offset syncs.
func (t *TranslationResult) BestTranslation(commit int64) (_ search.Translation, isFound bool) {
	if t.hasRecordMatch() {
		return *t.RecordMatch, true
	}
	s := t.SyncBounds
	if s == nil || t.Target == nil {
		return search.Translation{}, false
	}
	settled := t.settle(proof.Range{Start: t.Target.Start, End: t.Target.End}, *cmp.Or(t.ResumeAt, &commit), s.Low, proof.Stored{})
	low := settled.Safe.Value()
	found := search.Translation{
		Offset:        low,
		Safe:          settled.Safe,
		Obstacle:      settled.Obstacle,
		Low:           low,
		High:          max(low, s.High),
		MaxDuplicates: max(0, s.High-low),
	}
	if t.mayRepeatAboveRange() {
		found.MaxDuplicates = t.Target.End - low
	}
	return found, true
}

// settle checks a target offset that does not come from compared records, and lowers it if it might skip any. before is
// the result of an earlier check, and may be empty.
func (t *TranslationResult) settle(target proof.Range, commit, offset int64, before proof.Stored) account.Settlement {
	found := t.accountOr(target)
	settled := found.Settle(account.Proposal{Commit: commit, Offset: offset, IsLocated: true, Before: before})
	// The offset syncs alone may prove what the earlier result only assumed, so also try without that result.
	if before.Level == proof.Assumed {
		own := found.Settle(account.Proposal{Commit: commit, Offset: offset, IsLocated: true})
		if !own.Safe.Grade().IsAssumedOrUnverified() && own.Obstacle == nil {
			settled = own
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
		t.Account = account.FromSyncs(OffsetSyncsRef{}.Partitions(t.Source, search.Bounds{Start: target.Start, End: target.End}, nil))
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
