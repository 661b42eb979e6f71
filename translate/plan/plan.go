package plan

import (
	"iter"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/search"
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
	IsCertified bool `json:"certified,omitempty"`
	// NamesLeftBehind is set in a failback after a failover. In the plans of earlier releases, which lack it, the records
	// that the failover has left behind are an Obstacle like any other.
	NamesLeftBehind bool `json:"namesLeftBehind,omitempty"`
	// UnsetGroups are the selected share and streams groups of a lost source whose offsets were not saved. They are not in Groups.
	UnsetGroups Shortfalls `json:"unsetGroups,omitempty"`
	Groups      []Group    `json:"groups"` // sorted by id; must directly precede Digest (see Plan.digest)
	Digest      string     `json:"digest"` // SHA-256 of the other fields; must be the last field

	// LogEnds has every partition of the plan's topics, if Selection.CountUnreplicated was set. It is not saved in plan files.
	LogEnds []LogEnd `json:"-"`

	// EmptyTopics are source topics of a failback that hold no record and have no target topic. It is not saved in plan files.
	EmptyTopics []string `json:"-"`

	// ExcludedGroups are the source groups that a filter excluded, kept for the state file. It is not saved in plan files.
	ExcludedGroups []*snapshot.Group `json:"-"`

	// OmittedGroups has the rows of optional groups that cannot be set, kept for the state file. It is not saved in plan files.
	OmittedGroups []Group `json:"-"`

	// NeedsRelease is set if offsets are refused that could be accepted if MirrorMaker 2's release were known. It is not
	// saved in plan files.
	NeedsRelease bool `json:"-"`

	fileDigest string `json:"-"` // digest of the JSON that the plan was read from; "" if it was built in memory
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
	// HasTargetOffsets is the operator's word that the rows of --from-file are offsets on the target. It allows no skip.
	HasTargetOffsets bool `json:"targetOffsets,omitempty"`
	// Accept has the values of --accept, which are among Acceptable.
	Accept []string `json:"accept,omitempty"`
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
	// Remarks are notes on the group, such as offset expiry or share group delivery counts.
	Remarks []string `json:"remarks,omitempty"`
	// Shortfalls are what the group would not get on the target, whatever its offsets. Plans of earlier releases lack them.
	Shortfalls Shortfalls `json:"shortfalls,omitempty"`
	// IsOptional is set if the operator can do without the group; see OptionalGroups.
	IsOptional bool  `json:"optional,omitempty"`
	Rows       []Row `json:"partitions"` // by topic, partition
	// DroppedTopics is set in a move. The group reads them on the source, and gets no offset for them.
	DroppedTopics []string `json:"-"`
	// IsStreams is set for a Kafka Streams application, on either protocol. It is not saved in plan files.
	IsStreams bool `json:"-"`
	// IsActiveOnSource is set if the group still has active consumers on the source. It is not saved in plan files.
	IsActiveOnSource bool `json:"-"`
	// HadMembersOnTarget is set if consumers have run on the target, and so may have made its commits. It is not saved in plan files.
	HadMembersOnTarget bool `json:"-"`
	// UnreplicatedRewind is set in a failback that rewinds the group only over records that were never replicated. It counts their
	// offsets, and is not saved in plan files.
	UnreplicatedRewind int64 `json:"-"`
}

// GroupsActiveOnSource returns the groups that have members on the source, and whose offsets the plan sets or keeps.
func (p *Plan) GroupsActiveOnSource() []string {
	var out []string
	for i := range p.Groups {
		g := &p.Groups[i]
		if p.IsActiveOnSource(g) && (g.Action == ActionCommit || g.Action == ActionAlreadyCorrect) {
			out = append(out, g.Group)
		}
	}
	return out
}

// AllGroupsActiveOnSource returns the groups that have members on the source, including the refused ones.
func (p *Plan) AllGroupsActiveOnSource() (ids []string) {
	for i := range p.Groups {
		if g := &p.Groups[i]; p.IsActiveOnSource(g) {
			ids = append(ids, g.Group)
		}
	}
	return ids
}

// IsActiveOnSource also looks at the remarks, since a stored plan has only those.
func (p *Plan) IsActiveOnSource(g *Group) bool {
	return g.IsActiveOnSource || slices.Contains(g.Remarks, StillActiveRemark(p.From.Alias))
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

func (p *Plan) HasConnectionErrors() bool {
	return slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return f.Severity == finding.Error && finding.IsConnectionCode(f.Code) })
}

// TopicPair is a source topic and the target topic that sampled records show to be replicated from it.
type TopicPair struct {
	Topic           string                    `json:"topic"`
	TargetTopic     string                    `json:"targetTopic"`
	PairedBy        search.TopicPairingMethod `json:"pairedBy"`
	ComparedFields  string                    `json:"compared"` // record fields, as named by --match
	KeepsOffsets    bool                      `json:"keepsOffsets"`
	Repartitioned   bool                      `json:"repartitioned"`
	SampledRecords  int                       `json:"sampled"` // on the target
	MatchingRecords int                       `json:"agree"`   // sampled target records that equal a sampled source record
}

// LogEnd says how far the end of a source partition is replicated.
type LogEnd struct {
	From, To kafka.TopicPartition
	// Unreplicated counts the records at the end of the source log that the target lacks. It is valid only if IsKnown is set.
	Unreplicated int64
	IsKnown      bool
	IsEstimate   bool  // Unreplicated is a difference of offsets, which also counts transaction markers
	IsEmpty      bool  // the source partition holds no records
	TargetEnd    int64 // the target's log end offset when the plan was made; -1 if unknown
}

// StillActiveRemark returns the remark of a group that has consumers on the source. Do not reword it: stored plans
// have no field for this fact, and are recognized by the text.
func StillActiveRemark(source string) string {
	return "it is still consuming on " + source + ", so these offsets fall behind: before a failover, stop its consumers " +
		"and translate again. A plan saved with --plan-out is a backup, because Kafka can expire a group's " +
		"old offsets once the group is empty"
}
