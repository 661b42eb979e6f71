package plan

import (
	"cmp"
	"iter"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// SchemaVersion is the format version of plan files. Fields may only be added.
const SchemaVersion = 1

// Plan lists the offsets to commit on the target, with the evidence for each. It holds no secrets.
type Plan struct {
	SchemaVersion int               `json:"schemaVersion"`
	Tool          finding.ToolInfo  `json:"tool"`
	Command       string            `json:"command"`   // "translate"
	CreatedAt     string            `json:"made"`      // RFC 3339, UTC: when the clusters were read
	Flow          string            `json:"flow"`      // "a->b"
	Direction     string            `json:"direction"` // forward, reverse (failback: from the flow's target to its source)
	From          Cluster           `json:"from"`
	To            Cluster           `json:"to"` // where offsets are committed
	Options       Options           `json:"options"`
	Scope         Scope             `json:"scope"`
	Summary       Summary           `json:"summary"`
	Findings      []finding.Finding `json:"findings"` // about the plan and its groups; mostly codes 7xx
	Caveats       []Caveat          `json:"caveats,omitempty"`
	TopicPairs    []TopicPair       `json:"copies,omitempty"` // set if topics were paired by content
	// IsCertified is set if the evidence levels come from internal/offset/proof, which checks all records below an offset.
	// Earlier releases did not check them all, and their plans lack this field.
	IsCertified bool    `json:"certified,omitempty"`
	Groups      []Group `json:"groups"` // sorted by id; must directly precede Digest (see Plan.digest)
	Digest      string  `json:"digest"` // SHA-256 of the other fields; must be the last field

	// LogEnds has every partition of the plan's topics, if Selection.CountUnreplicated was set. It is not saved in plan files.
	LogEnds []LogEnd `json:"-"`

	// EmptyTopics are source topics of a failback that hold no record and have no target topic. It is not saved in plan files.
	EmptyTopics []string `json:"-"`

	fileDigest string `json:"-"` // digest of the JSON that the plan was read from; "" if it was built in memory
	// excluded are the source groups that a filter excluded, kept for the state file.
	excluded []*snapshot.Group
}

// Cluster identifies the source or target of a plan. ID is empty if the cluster was not reachable (--source-lost).
type Cluster struct {
	Alias     string   `json:"alias"`
	ID        string   `json:"clusterId,omitempty"`
	Bootstrap []string `json:"bootstrap,omitempty"`
	Lost      bool     `json:"lost,omitempty"` // declared lost with --source-lost
}

// Options are the command-line options that shape a plan. They are stored in it.
type Options struct {
	AllowRewind  bool `json:"allowRewind,omitempty"`
	AllowSkip    bool `json:"allowSkip,omitempty"`
	RequireProof bool `json:"requireProof,omitempty"` // refuse offsets that are assumed or unverified
	// MaxDuplicates is how many duplicates are accepted in a partition whose offset must be lowered so that no record
	// is skipped. 0 selects the default.
	MaxDuplicates int64 `json:"maxDuplicates,omitempty"`
	// IgnoreTargetOnly has the patterns of target topics in which the groups do not need the records of other producers.
	IgnoreTargetOnly  []string `json:"ignoreTargetOnly,omitempty"`
	AllGroups         bool     `json:"allGroups,omitempty"`
	IncludeStreams    bool     `json:"includeStreams,omitempty"`
	AllOrNothing      bool     `json:"allOrNothing,omitempty"`
	CommitLeaderEpoch bool     `json:"stampEpoch,omitempty"`
	TagMetadata       bool     `json:"tagMetadata,omitempty"`
	RetentionMs       int64    `json:"keepMs,omitempty"` // retention of the commits; 0 uses the broker's default
	Fallback          Fallback `json:"fallback,omitempty"`
	ByContent         bool     `json:"anyCopier,omitempty"` // translate by record content only
	MatchFields       string   `json:"match,omitempty"`     // record fields that the replicator preserves
}

// Scope describes which source groups the plan covers, and by what rule.
type Scope struct {
	Groups      int         `json:"groups"`
	TotalGroups int         `json:"of"`
	Rule        string      `json:"rule"`
	Exclusions  []Exclusion `json:"left,omitempty"`
}

// Exclusion lists groups or partitions that the plan omits on purpose, all for the same reason, such as a filter. It is not an error.
type Exclusion struct {
	Reason   string   `json:"reason"`
	Count    int      `json:"count"`
	Examples []string `json:"some"` // the first few excluded groups or partitions
}

// Summary counts a plan's partitions by action, and totals the record counts of those that are not refused or left unchanged.
type Summary struct {
	ToCommit        int   `json:"set"`
	AlreadyCorrect  int   `json:"right"`
	Refused         int   `json:"refused"`
	LeftUnchanged   int   `json:"left"` // untranslatable and left unchanged (--fallback leave)
	Duplicates      int64 `json:"reRead"`
	MaxDuplicates   int64 `json:"reReadUpTo"` // upper bound of the duplicates
	Skipped         int64 `json:"skipped"`
	DeletedOnTarget int64 `json:"gone"`
	Unreplicated    int64 `json:"notMirrored"`
	Groups          int   `json:"groups"`
	// RefusedGroups counts the groups for which no offset will be committed.
	RefusedGroups  int            `json:"refusedGroups"`
	EvidenceLevels EvidenceCounts `json:"evidenceLevels,omitzero"`
	Missing        int64          `json:"missing,omitempty"`
	MaxMissing     int64          `json:"missingUpTo,omitempty"`
	Unknown        struct {
		NotMirrored string `json:"notMirrored"`
	} `json:"unknown,omitzero"`
}

type Action string

const (
	ActionCommit         Action = "set"
	ActionAlreadyCorrect Action = "right"
	ActionRefused        Action = "refused"
	ActionLeaveUnchanged Action = "left" // no translation; left unchanged
)

// Group is the plan for one consumer group. Most refusals apply to the whole group, since its offsets are committed in one request.
type Group struct {
	Group       string `json:"group"`
	TargetGroup string `json:"targetGroup"`
	Type        string `json:"type"`        // on the source: classic, consumer, share or streams
	TargetType  string `json:"targetType"`  // empty if the group does not exist on the target
	TargetState string `json:"targetState"` // Empty, Dead (absent), ...
	Action      Action `json:"action"`
	// RefusalCode is the finding code (701 and up) if the group is refused, and 0 otherwise. Reason and Fix explain the refusal.
	RefusalCode finding.Code `json:"refusal,omitempty"`
	Reason      string       `json:"because,omitempty"`
	Fix         string       `json:"next,omitempty"`
	// Persistence predicts whether a running MirrorMaker 2 will change the committed offsets.
	Persistence OverwriteForecast `json:"holds"`
	// Remarks are notes on the group, such as Kafka Streams state, offset expiry or share group delivery counts.
	Remarks []string `json:"remarks,omitempty"`
	Rows    []Row    `json:"partitions"` // by topic, partition
	// IsActiveOnSource is set if the group still has active consumers on the source. It is not saved in plan files.
	IsActiveOnSource bool `json:"-"`
}

func (p *Plan) GroupsActiveOnSource() []string {
	var out []string
	for i := range p.Groups {
		if g := &p.Groups[i]; g.IsActiveOnSource && (g.Action == ActionCommit || g.Action == ActionAlreadyCorrect) {
			out = append(out, g.Group)
		}
	}
	return out
}

// OverwriteForecast predicts whether a group's offsets will survive MirrorMaker 2's group offset sync.
type OverwriteForecast struct {
	// Status is "holds" (MirrorMaker 2 does not change them), "raised" (it may advance but never rewind them), "overwritten" (it will
	// replace them with its own offsets) or "unknown".
	Status string `json:"status"`
	Reason string `json:"because,omitempty"`
	// Steps lists, in order, what the operator must do so that MirrorMaker 2 does not overwrite the offsets. It may be empty.
	Steps []finding.FixStep `json:"first,omitempty"`
	// Actions is the deployment-independent form of Steps. It is not saved in plan files.
	Actions []MM2Action `json:"-"`
	// IsPrevented is set in a move if the offsets hold only because group offset sync is stopped, or excludes the group.
	IsPrevented bool `json:"-"`
}

// MayBeOverwritten reports whether MirrorMaker 2 will, or may, replace the offsets with its own.
func (f OverwriteForecast) MayBeOverwritten() bool {
	return f.Status == statusOverwritten || f.Status == statusUnknown
}

// IsOnlyRaised reports whether MirrorMaker 2 may advance the offsets, but only over records that the group has consumed.
func (f OverwriteForecast) IsOnlyRaised() bool { return f.Status == statusRaised }

type CommittedOffset struct {
	Offset      int64  `json:"offset"`
	LeaderEpoch int32  `json:"epoch"` // -1 if none
	Metadata    string `json:"metadata,omitempty"`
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
	// Unknown says why a field of this Row could not be determined. Its keys are JSON field names: before, mm2Expected, skipped,
	// notMirrored. A nil field that is not listed here is known to have no value.
	Unknown map[string]string `json:"unknown,omitempty"`

	// Record counts for a consumer that starts at the translated offset. It gets between Duplicates and MaxDuplicates duplicates, not
	// counting records that are replicated later. Skipped is only an upper bound if Unknown has the key "skipped".
	Duplicates      int64 `json:"reRead"`
	MaxDuplicates   int64 `json:"reReadUpTo"`
	Skipped         int64 `json:"skipped"`
	DeletedOnTarget int64 `json:"gone"`
	Unreplicated    int64 `json:"notMirrored"`
	// Missing counts unconsumed records that were seen to be absent on the target although later ones are there. MaxMissing is an upper
	// bound from offset differences.
	Missing    int64 `json:"missing,omitempty"`
	MaxMissing int64 `json:"missingUpTo,omitempty"`
	// CurrentImpact has the duplicates and skipped records at the group's current target offset, for comparison.
	CurrentImpact *OffsetImpact `json:"beforeCount,omitempty"`

	TargetLogStart   int64 `json:"targetLogStart"`
	TargetLastStable int64 `json:"targetStable"`
	TargetLogEnd     int64 `json:"targetEnd"`
	SourceEnd        int64 `json:"sourceEnd"` // -1 where not known
}

// sourceOffset returns the offset to translate: the committed one, or ResumeAt after a truncation. SourceCommit must not be nil.
func (r *Row) sourceOffset() int64 { return *cmp.Or(r.ResumeAt, &r.SourceCommit.Offset) }

// SkippedRange returns the minimum and maximum number of records that the planned offset skips.
func (r *Row) SkippedRange() (low, high int64) {
	if r.Unknown["skipped"] != "" {
		return 0, r.Skipped
	}
	return r.Skipped, r.Skipped
}

// SyncRef is the offset sync that a translation is based on. Offset is the record's offset in the offset-syncs topic.
type SyncRef struct {
	Upstream   int64 `json:"upstream"`
	Downstream int64 `json:"downstream"`
	Offset     int64 `json:"offset"`
}

func (p *Plan) Rows() iter.Seq2[*Group, *Row] {
	return func(yield func(*Group, *Row) bool) {
		for i := range p.Groups {
			for j := range p.Groups[i].Rows {
				if !yield(&p.Groups[i], &p.Groups[i].Rows[j]) {
					return
				}
			}
		}
	}
}

func (r *Row) HasAcceptedOffset() bool {
	return r.TargetOffset != nil && (r.Action == ActionCommit || r.Action == ActionAlreadyCorrect)
}
