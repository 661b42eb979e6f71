package plan

import (
	"cmp"
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

type CommittedOffset struct {
	Offset      int64  `json:"offset"`
	LeaderEpoch int32  `json:"epoch"` // -1 if none
	Metadata    string `json:"metadata,omitempty"`
}

// OffsetOnly returns a commit that has neither a leader epoch nor metadata.
func OffsetOnly(offset int64) *CommittedOffset {
	return &CommittedOffset{Offset: offset, LeaderEpoch: kafka.NoLeaderEpoch}
}

// Row is the plan for one group in one partition: its source offset, the offset to commit on the target, and the evidence.
type Row struct {
	Topic         string `json:"topic"` // on the source
	TargetTopic   string `json:"targetTopic"`
	Partition     int32  `json:"partition"`
	TopicID       string `json:"topicId,omitempty"`
	TargetTopicID string `json:"targetTopicId,omitempty"`

	Action      Action       `json:"action"`
	RefusalCode finding.Code `json:"refusal,omitempty"`
	Reason      string       `json:"because,omitempty"`

	SourceCommit *CommittedOffset `json:"from"` // the source offset; null if the group has none
	// ResumeAt is set if the source log was truncated below the committed offset. A consumer would resume here (KIP-320), so this offset is
	// translated instead.
	ResumeAt *int64 `json:"resumeAt,omitempty"`
	// HasStaleEpoch is set if the commit lies beyond the end of its leader epoch because the client does not update the epoch.
	HasStaleEpoch bool `json:"staleEpoch,omitempty"`
	// SourceOrigin says where SourceCommit was read from, such as a checkpoint or the state file. SourceOffsetAgeMs is its age.
	SourceOrigin      SourceOffsetOrigin `json:"fromBasis"`
	SourceOffsetAgeMs int64              `json:"fromAgeMs,omitempty"`
	CurrentCommit     *CommittedOffset   `json:"before"` // the group's current offset on the target; null if none
	// CurrentShareLag is a share group's current lag on the target; null if the broker does not report it.
	CurrentShareLag *int64 `json:"beforeLag,omitempty"`
	TargetOffset    *int64 `json:"to"` // the offset to commit; null if none
	// RefusedOffset is the offset that would have been committed if the partition were not refused; null if unknown.
	RefusedOffset *int64 `json:"wouldBe,omitempty"`
	CommitEpoch   int32  `json:"epoch"` // leader epoch to commit; -1 if none
	// TargetLeaderEpoch is the target partition's leader epoch before its records were read; null if the broker does not report it.
	TargetLeaderEpoch *int32 `json:"leaderEpoch,omitempty"`

	// RewindsOnlyStandby is set if the source is lost, and the offset lies below one that no consumer has committed.
	RewindsOnlyStandby bool `json:"-"`
	// MayBeSynced is set if MirrorMaker 2's group offset sync may have made CurrentCommit.
	MayBeSynced bool `json:"-"`
	// IsSynced is set if group offset sync is known to have made CurrentCommit, which is a checkpoint.
	IsSynced bool `json:"-"`
	// IsAtSyncedCheckpoint is set if the row needs no commit, because group offset sync has committed its checkpoint.
	IsAtSyncedCheckpoint bool `json:"-"`
	// NotComparedReason says why comparing records did not give the offset. Plan files include it in Evidence.
	NotComparedReason string `json:"-"`
	proof.Grade
	// Obstacle is set if the replica of the first unconsumed source record lies above target records that the group may
	// not have consumed, such as those of other producers.
	Obstacle          *account.Obstacle `json:"obstacle,omitempty"`
	Basis             TranslationMethod `json:"basis,omitempty"`
	Verdict           exactness.Verdict `json:"verdict,omitempty"`
	Bound             *[2]int64         `json:"bound,omitempty"`
	ClampNote         string            `json:"clamped,omitempty"` // how the offset was clamped to the target log's range
	Evidence          string            `json:"evidence,omitempty"`
	Sync              *SyncRef          `json:"sync,omitempty"`
	MM2Offset         *int64            `json:"mm2Expected,omitempty"` // MirrorMaker 2's own translation
	NoMM2OffsetReason string            `json:"mm2Why,omitempty"`
	// DueCheckpoints lie between CurrentCommit and TargetOffset, and group offset sync may be about to commit them; see LateSync.
	DueCheckpoints []int64 `json:"dueCheckpoints,omitempty"`
	// Unknown says why a field of this Row could not be determined. Its keys are JSON field names: before, mm2Expected, skipped,
	// notMirrored. A nil field that is not listed here is known to have no value.
	Unknown map[string]string `json:"unknown,omitempty"`

	// Record counts for a consumer that starts at the translated offset. It gets between Duplicates and MaxDuplicates duplicates, not
	// counting records that are replicated later. If Unknown has the key "skipped", Skipped is an upper bound, or 0 if there is none.
	Duplicates      int64 `json:"reRead"`
	MaxDuplicates   int64 `json:"reReadUpTo"`
	Skipped         int64 `json:"skipped"`
	DeletedOnTarget int64 `json:"gone"`
	Unreplicated    int64 `json:"notMirrored"`
	// Of DeletedOnTarget, MinDeleted are certain to be unconsumed records that the source still has, and the source has
	// deleted DeletedOnBoth too.
	MinDeleted    int64 `json:"goneAtLeast,omitempty"`
	DeletedOnBoth int64 `json:"goneOnBoth,omitempty"`
	// Missing counts unconsumed records that were seen to be absent on the target although later ones are there. MaxMissing is an upper
	// bound from offset differences.
	Missing    int64 `json:"missing,omitempty"`
	MaxMissing int64 `json:"missingUpTo,omitempty"`
	// MissingSinceFailover is how many of Missing an earlier failover has left behind on the source.
	MissingSinceFailover int64 `json:"missingSinceFailover,omitempty"`
	// Replayed counts the records that Missing leaves out, because the operator has said that they were produced again.
	Replayed int64 `json:"-"`
	// LeftBehind is set in a failback if the group has yet to consume records that its failover has left on the target, and
	// has consumed later ones.
	LeftBehind *LeftBehind `json:"leftBehind,omitempty"`
	// CountedFrom is the source's log start offset if that lies above the commit, and otherwise 0.
	CountedFrom int64 `json:"-"`
	// CurrentImpact has the duplicates and skipped records at the group's current target offset, for comparison.
	CurrentImpact *OffsetImpact `json:"beforeCount,omitempty"`

	TargetLogStart   int64 `json:"targetLogStart"`
	TargetLastStable int64 `json:"targetStable"`
	TargetLogEnd     int64 `json:"targetEnd"`
	SourceEnd        int64 `json:"sourceEnd"` // -1 where not known
}

// SourceOffset returns the offset to translate: the committed one, or ResumeAt after a truncation. SourceCommit must not be nil.
func (r *Row) SourceOffset() int64 { return *cmp.Or(r.ResumeAt, &r.SourceCommit.Offset) }

// SkippedRange returns the minimum and maximum number of records that the planned offset skips.
func (r *Row) SkippedRange() (low, high int64) {
	switch {
	case r.Unknown["skipped"] == "":
		return r.Skipped, r.Skipped
	case r.LeftBehind != nil && r.LeftBehind.IsPassed:
		return min(r.LeftBehind.Unread.Min, r.Skipped), r.Skipped
	}
	return 0, r.Skipped
}

// IsSkippedUnknown reports whether no skipped record was counted, although a warning says that there may be some.
func (r *Row) IsSkippedUnknown() bool { return r.Skipped == 0 && r.Unknown["skipped"] != "" }

// SyncRef is the offset sync that a translation is based on. Offset is the record's offset in the offset-syncs topic.
type SyncRef struct {
	Upstream   int64 `json:"upstream"`
	Downstream int64 `json:"downstream"`
	Offset     int64 `json:"offset"`
}

func (r *Row) HasAcceptedOffset() bool {
	return r.TargetOffset != nil && (r.Action == ActionCommit || r.Action == ActionAlreadyCorrect)
}

// SetOffset is the only way in which a row gets an offset to commit, so that the offset and its evidence level cannot disagree.
func (r *Row) SetOffset(o proof.Offset) {
	r.TargetOffset, r.Grade = new(o.Value()), o.Grade()
}

func (r *Row) TargetLog() proof.Range {
	return proof.Range{Start: r.TargetLogStart, End: r.TargetLogEnd}
}

func (r *Row) ClampToTargetLog(o int64) int64 { return max(r.TargetLogStart, min(o, r.TargetLogEnd)) }

// TranslatedOffset returns the translated offset of this partition, even if committing it is refused. It is nil if there is none.
func (r *Row) TranslatedOffset() *int64 { return cmp.Or(r.TargetOffset, r.RefusedOffset) }

// MarkUnknown records why a field of the Row could not be determined. It copies r.Unknown first, since other Rows may share that map.
func (r *Row) MarkUnknown(key, why string) {
	all := map[string]string{}
	maps.Copy(all, r.Unknown)
	all[key], r.Unknown = why, all
}

func (r *Row) SourcePartition() kafka.TopicPartition {
	return kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}
}

func (r *Row) TargetPartition() kafka.TopicPartition {
	return kafka.TopicPartition{Topic: r.TargetTopic, Partition: r.Partition}
}
