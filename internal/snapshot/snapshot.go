// Package snapshot defines the state collected from Kafka clusters and their MirrorMaker 2 flows, and its JSON form.
//
// It contains only plain data with a deterministic encoding (sorted slices, times in UTC milliseconds). It performs no I/O and no
// diagnosis.
package snapshot

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// SchemaVersion is the version of snapshot.json. An older reader would overlook that a list is incomplete (2), that a
// setting has not taken effect (3), that records were found to be missing (4), the stored offsets from a partial read (5),
// drills, disputed moves and offline brokers (6), the records that a failover has left behind (7), the stored tasks of
// a disabled flow (8), the traces of a change of direction and of a source topic that has since lost its first records (9),
// the records that were counted at a gap, and those that the target has deleted too early (10), the commits that
// MirrorMaker 2 has replaced, the groups that have moved to a third cluster, and a lost cluster that no flow uses (11), or
// the first records of logs whose oldest offset syncs are gone (12).
const SchemaVersion = 12

// Snapshot is the state of all clusters and flows at one time. So that no value is newer than the data it was derived from, the read
// order is: target group offsets, checkpoints, offset syncs, source group offsets, target end offsets, source end offsets.
type Snapshot struct {
	SchemaVersion  int    `json:"schemaVersion"`
	Tool           string `json:"tool"` // name and version of the program that collected the snapshot
	CaptureCommand string `json:"origin,omitempty"`
	StartedAt      int64  `json:"started"`              // when collection began (ms)
	TakenAt        int64  `json:"taken"`                // when collection ended (ms); reports use it as the current time
	MM2Version     string `json:"mm2Version,omitempty"` // Apache Kafka version stated by the user (--mm2-version)
	// MM2VersionFrom names the Strimzi resource that declares MM2Version. It is empty if the user gave --mm2-version.
	MM2VersionFrom  string               `json:"mm2VersionFrom,omitempty"`
	Scope           SelectionFlags       `json:"scope"`
	Clusters        []Cluster            `json:"clusters"`             // sorted by alias
	Flows           []Flow               `json:"flows"`                // sorted by source and target
	UnresolvedFlows []UnresolvedFlow     `json:"unresolved,omitempty"` // requested flows that could not be found
	FailedReads     []UnknownReason      `json:"gaps,omitempty"`       // failed requests that affect more than one field
	RerunCommand    string               `json:"again,omitempty"`      // command line that repeats the diagnosis, shown in the report
	Anonymous       bool                 `json:"anonymous,omitempty"`  // names have been replaced by hashes
	Timings         []CollectionStepTime `json:"timings,omitempty"`
	PastedInputs    *PastedInputs        `json:"texts,omitempty"`
	// UnselectedFlows are the flows that share a cluster with Flows, and that --flow leaves out. Nothing is reported on
	// them, but their settings, tasks and checkpoints show a loop, or a second writer of a group's offsets.
	UnselectedFlows []Flow `json:"unselected,omitempty"`
	// ListedClusters is empty unless the input is an mm2.properties with more than two clusters. It is in the file's order.
	ListedClusters []ListedCluster `json:"listed,omitempty"`
	// CollectedSettings holds the comma-separated keys that the collector looked for, by scope. It is nil in a snapshot of
	// an earlier release. Package collected writes and reads it.
	CollectedSettings map[string]string `json:"collectedSettings,omitempty"`
	// Inputs is nil in an anonymized snapshot, and in one that an earlier release captured.
	Inputs *RunInputs `json:"inputs,omitempty"`
	// LintFindings holds the lint findings for the given or running configuration. It is unknown if no configuration was read.
	LintFindings Fact[[]LintFinding] `json:"remarks,omitzero"`
	Previous     *Snapshot           `json:"earlier,omitempty"` // an earlier snapshot to compare with (--observe or a recheck); its own Previous is nil
}

// WithoutPrevious returns a shallow copy that does not keep the previous snapshot in memory.
func (s *Snapshot) WithoutPrevious() *Snapshot {
	alone := *s
	alone.Previous = nil
	return &alone
}

// CollectionStepTime records when a collection step began, in ms since the start of the snapshot.
type CollectionStepTime struct {
	Step  string `json:"step"`
	After int64  `json:"after"`
}

// SelectionFlags holds the flow, group and topic patterns exactly as the user gave them.
type SelectionFlags struct {
	Flows  []string `json:"flows,omitempty"`
	Groups []string `json:"groups,omitempty"`
	Topics []string `json:"topics,omitempty"`
	// MaxDuplicates is the number of duplicates allowed by --max-duplicates. Zero selects the default.
	MaxDuplicates int64 `json:"maxReread,omitempty"`
	// Homes and Purposes come from the settings file of the run that judges the snapshot, so they are not stored.
	Homes    DeclaredHomes        `json:"-"`
	Purposes mm2.DeclaredPurposes `json:"-"`
}

// UnresolvedFlow describes a requested flow that could not be found. Code is a finding code, such as 5 for flow-not-found.
type UnresolvedFlow struct {
	Code     int                `json:"code"`
	Slug     slugs.Slug         `json:"slug"`
	Flow     string             `json:"flow,omitempty"`
	Cause    string             `json:"because"`
	Fix      string             `json:"fix,omitempty"`
	Mode     mm2.DeploymentMode `json:"mode,omitempty"` // deployment type (Flow.Mode) that Fix assumes; empty means "dedicated"
	Observed []NameValue        `json:"observed,omitempty"`
	Source   string             `json:"source,omitempty"` // cluster alias or bootstrap address
	Target   string             `json:"target,omitempty"`
	File     string             `json:"file,omitempty"` // the fix is to set Key to Value in this file
	Key      string             `json:"key,omitempty"`
	Value    string             `json:"value,omitempty"`
}

// PossibleSources names the value in Observed that is there if several flows fit the addresses, and the user has to choose.
const PossibleSources = "possible sources"

// UnstartedWorker names the value in Observed that is there if a worker has created a storage topic, and no connector yet.
const UnstartedWorker = "storage topic"

// CheckpointsOnTarget names the value in Observed that lists the source aliases of the target's checkpoints topics. It is there if
// the topics of two addresses were searched in vain.
const CheckpointsOnTarget = "checkpoints topics on the target"

// NameValue is a name-value pair, used instead of a map to preserve order.
type NameValue struct {
	Name  string `json:"name"`
	Value any    `json:"value"`
}

type Cluster struct {
	Alias         string         `json:"alias"`
	Bootstrap     []string       `json:"bootstrap"`
	CommandConfig string         `json:"commandConfig,omitempty"` // path of the user's client properties file, for suggested commands
	ID            Fact[string]   `json:"id,omitzero"`
	Brokers       Fact[[]Broker] `json:"brokers,omitzero"`
	// OfflineBrokers has the sorted ids of the brokers that hold replicas, and that the cluster no longer lists.
	OfflineBrokers []int32 `json:"offlineBrokers,omitempty"`
	// Topics lists the topics visible to mm2doctor. ACLs silently hide topics from a listing, so TopicsComplete is true only if mm2doctor
	// also asked by name for every unlisted topic that it needs.
	Topics         Fact[[]Topic] `json:"topics,omitzero"`
	TopicsComplete Fact[bool]    `json:"topicsComplete,omitzero"`
	Groups         Fact[[]Group] `json:"groups,omitzero"` // listed groups plus those requested by name
	GroupsComplete Fact[bool]    `json:"groupsComplete,omitzero"`
	// AbsentTopics lists topics known not to exist, even if Topics is incomplete.
	AbsentTopics []string `json:"absentTopics,omitempty"`
	// If a cluster is both a target and a source, mm2doctor reads its groups twice: before the checkpoints, for use as target offsets
	// (GroupsBeforeCheckpoints), and after them, for use as source offsets (Groups).
	GroupsBeforeCheckpoints Fact[[]Group] `json:"groupsFirst,omitzero"`
	Version                 Fact[string]  `json:"version,omitzero"` // broker version inferred from ApiVersions
	// Settings holds the broker settings that affect offsets, such as offset retention, metadata size and the authorizer.
	Settings Fact[[]ConfigEntry] `json:"settings,omitzero"`
	// Acls is the result of DescribeAcls. It is absent if the cluster has no authorizer.
	Acls Fact[[]Acl] `json:"acls,omitzero"`
	// Quotas holds the client quotas on bytes. They are requested only if a flow has replication lag.
	Quotas Fact[[]ClientQuota] `json:"quotas,omitzero"`
	// Principal is mm2doctor's own principal, such as "User:ops", derived from its client settings. It is empty if unknown.
	Principal string `json:"login,omitempty"`
	// HasPlaintextConfig is set if CommandConfig is known to select neither TLS nor SASL. It is not stored.
	HasPlaintextConfig bool `json:"-"`
	// UsesMM2Credentials is set if mm2doctor connected with the credentials in MirrorMaker 2's configuration.
	UsesMM2Credentials bool               `json:"mm2Credentials,omitempty"`
	ConnectionFailure  *ConnectionFailure `json:"contact,omitempty"`
	// Permissions is read only with MirrorMaker 2's credentials or none, from a cluster that has an authorizer.
	Permissions []Permission `json:"permissions,omitempty"`
	// HiddenTopics lists topics that a flow uses, that are not in Topics, and that may exist nevertheless.
	HiddenTopics []string `json:"hiddenTopics,omitempty"`
	// Probes holds the answers to --probe.
	Probes []TopicProbe `json:"probes,omitempty"`
	// GroupPartitions maps each group to its __consumer_offsets partition. Only anonymised snapshots need it, as their IDs are hashed.
	GroupPartitions map[string]int32 `json:"groupPartitions,omitempty"`
}

// IsReadWithoutLogin reports whether mm2doctor is known to have connected with PLAINTEXT.
func (c *Cluster) IsReadWithoutLogin() bool {
	return c.Principal == "" && !c.UsesMM2Credentials && c.CommandConfig == ""
}

// Acl is one ACL binding, with values as kafka-acls.sh prints them: "TOPIC", "LITERAL" or "PREFIXED", "READ", "ALLOW" or "DENY".
type Acl struct {
	Principal  string `json:"principal"`
	Host       string `json:"host"`
	Resource   string `json:"resource"`
	Name       string `json:"name"`
	Pattern    string `json:"pattern"`
	Operation  string `json:"operation"`
	Permission string `json:"permission"`
}

// ClientQuota limits the bytes per second on each broker for a user, a client ID, or both. A rate of 0 is not set.
type ClientQuota struct {
	Principal         string `json:"principal,omitempty"`
	IsDefaultUser     bool   `json:"defaultUser,omitempty"`
	ClientID          string `json:"clientId,omitempty"`
	IsDefaultClientID bool   `json:"defaultClientId,omitempty"`
	ProducerByteRate  int64  `json:"producerByteRate,omitempty"`
	ConsumerByteRate  int64  `json:"consumerByteRate,omitempty"`
}

// ConnectionFailure describes a failed initial connection. Code is 1 (unreachable), 2 (authentication failed), 3 (access denied)
// or 4 (too old).
type ConnectionFailure struct {
	Code     int    `json:"code"`
	Summary  string `json:"what"`
	Why      string `json:"why"`
	Advice   string `json:"next"`
	Listener string `json:"listener,omitempty"` // what an unauthenticated probe found out about the listener
	// IsOtherService is set if an HTTP server or a KRaft controller has answered. The address is then mistyped, and shows no outage.
	IsOtherService bool `json:"otherService,omitempty"`
	// ProtocolKey is security.protocol as MirrorMaker 2's configuration has to write it for this cluster, and Protocol is
	// the value that the listener needs. They are set only if that change is all that the probe found missing.
	ProtocolKey string `json:"protocolKey,omitempty"`
	Protocol    string `json:"protocol,omitempty"`
}

type Broker struct {
	ID   int32  `json:"id"`
	Host string `json:"host"`
	Port int32  `json:"port"`
	Rack string `json:"rack,omitempty"`
}

// Topic is a topic's metadata. Partitions is sorted by ID.
type Topic struct {
	Name          string              `json:"name"`
	ID            string              `json:"id,omitempty"` // topic UUID (Kafka 2.8+)
	Internal      bool                `json:"internal,omitempty"`
	UnknownReason *UnknownReason      `json:"gap,omitempty"`
	Partitions    []Partition         `json:"partitions"`
	Config        Fact[[]ConfigEntry] `json:"config,omitzero"`
	// IsReadDenied and IsWriteDenied come from mm2doctor's authorized operations (KIP-430), which are requested only with
	// Cluster.Permissions.
	IsReadDenied  bool `json:"readDenied,omitempty"`
	IsWriteDenied bool `json:"writeDenied,omitempty"`
	// Partial is set if pasted CLI output shows only some partitions. A partition pasted without its leader has Replicas == 0.
	Partial *UnknownReason `json:"partial,omitempty"`
}

// Partition holds a partition's log start offset, high watermark and last stable offset, and the timestamps (ms) of its oldest and newest
// record.
type Partition struct {
	ID              int32                        `json:"id"`
	Leader          int32                        `json:"leader"` // -1 if there is no leader
	Replicas        int                          `json:"replicas,omitempty"`
	ISR             int                          `json:"isr,omitempty"`
	Start           Fact[int64]                  `json:"start,omitzero"`
	End             Fact[int64]                  `json:"end,omitzero"`
	LastStable      Fact[int64]                  `json:"stable,omitzero"`
	FirstRecordTime Fact[int64]                  `json:"first,omitzero"`
	LastRecordTime  Fact[int64]                  `json:"last,omitzero"`
	LeaderEpoch     Fact[int32]                  `json:"leaderEpoch,omitzero"`
	EpochEnds       Fact[[]LeaderEpochEndOffset] `json:"epochs,omitzero"` // end offset of each leader epoch that a group committed, sorted by epoch
}

// IsEmpty reports whether the partition is known to hold no records.
func (p Partition) IsEmpty() bool { return p.End.Known() && p.End.OrZero() == p.Start.OrZero() }

// MayBeTruncatedSince reports whether the log may have lost records of a commit's leader epoch (KIP-320). A leader never
// truncates its current epoch. A commit without an epoch is not checked, just as by a consumer.
func (p Partition) MayBeTruncatedSince(commitEpoch int32) bool {
	return commitEpoch >= 0 && p.LeaderEpoch.ValueOr(-1) != commitEpoch
}

// LeaderEpochEndOffset is an OffsetForLeaderEpoch response (KIP-320): the highest leader epoch at or below the requested one, and that epoch's end
// offset. Both are -1 if there is none.
type LeaderEpochEndOffset struct {
	RequestedEpoch int32 `json:"asked"`
	LeaderEpoch    int32 `json:"found"`
	End            int64 `json:"end"`
}

// ConfigEntry is one setting. Line is 1-based, or 0 if the value does not come from a file.
type ConfigEntry struct {
	Key     string `json:"key"`
	Value   string `json:"value"`
	Hidden  bool   `json:"hidden,omitempty"` // the setting is sensitive, so the broker or the collector withheld Value
	Default bool   `json:"default,omitempty"`
	File    string `json:"file,omitempty"`
	Line    int    `json:"line,omitempty"`
	Column  int    `json:"column,omitempty"`
	Rule    string `json:"rule,omitempty"` // the conf.PrecedenceRule that made this the effective value

	// These decide whether MirrorMaker 2 copies a topic's setting. They are read only if the target topic is missing.
	FromDynamicBroker bool `json:"fromDynamicBroker,omitempty"`
	FromStaticBroker  bool `json:"fromStaticBroker,omitempty"`
	ReadOnly          bool `json:"readOnly,omitempty"`
}

// IsSetDynamically reports whether a topic's setting was set on the topic, or on its running brokers (KIP-226).
func (e ConfigEntry) IsSetDynamically() bool { return !e.Default || e.FromDynamicBroker }

// RuleStored is the ConfigEntry.Rule of a value that was read from MirrorMaker 2's config topic.
const RuleStored = "stored by MirrorMaker 2"

// Group is a consumer group on one cluster. State is absent if the group was requested by name and does not exist.
type Group struct {
	ID           string                  `json:"id"`
	State        Fact[kafka.GroupState]  `json:"state,omitzero"`
	Type         Fact[kafka.GroupType]   `json:"type,omitzero"`
	ProtocolType string                  `json:"protocolType,omitempty"`
	Members      Fact[[]Member]          `json:"members,omitzero"`
	Offsets      Fact[[]CommittedOffset] `json:"offsets,omitzero"` // sorted by topic, partition
	// Subscriptions has the topics that the members subscribe to or are assigned. It is empty if they are not known.
	Subscriptions []string `json:"subscriptions,omitempty"`
	// ConnectURL is the REST address that one of the members advertises, if they are Connect workers. It is never contacted.
	ConnectURL string `json:"connectUrl,omitempty"`
	// Partial is set if Offsets may be incomplete because the user pasted truncated CLI output.
	Partial *UnknownReason `json:"partial,omitempty"`
	// RemovedOffsets lists the partitions whose newest record in __consumer_offsets is a tombstone: the offset expired or was deleted.
	// mm2doctor reads it only on a flow's target. It is sorted by topic and partition.
	RemovedOffsets Fact[[]OffsetTombstone] `json:"removed,omitzero"`
	// StateSince is when a classic group entered its current state (currentStateTimestamp in __consumer_offsets, ms), or 0 if unknown.
	StateSince int64 `json:"since,omitempty"`
	// SessionTimeoutMs is the longest of a classic group's members, or 0 if unknown. Only commands that keep polling use it.
	SessionTimeoutMs int64 `json:"-"`
	// SharePositions holds the progress of a share group (KIP-932), which has no committed offsets. It is sorted by topic and partition.
	SharePositions Fact[[]SharePosition] `json:"shares,omitzero"`
}

// EffectiveType returns the group's type; ok is false if reading it failed. Brokers before 3.8 report no type and have only classic groups.
func (g *Group) EffectiveType() (t kafka.GroupType, ok bool) {
	if v, st := g.Type.Get(); st == Known && v != "" {
		return v, true
	}
	return kafka.TypeClassic, g.Type.Reason() == nil
}

// UsesConsumerProtocol is false for groups of other clients, such as Connect workers. A group that never had members has
// no protocol type.
func (g *Group) UsesConsumerProtocol() bool {
	return g.ProtocolType == "" || g.ProtocolType == "consumer"
}

// IsShareOrStreams reports whether the group has one of the types that MirrorMaker 2 does not list (KIP-932, KIP-1071).
func (g *Group) IsShareOrStreams() bool {
	t := g.Type.OrZero()
	return t == kafka.TypeShare || t == kafka.TypeStreams
}

type SharePosition struct {
	Topic               string `json:"topic"`
	Partition           int32  `json:"partition"`
	Start               int64  `json:"start"`          // share-partition start offset; -1 if the partition was never consumed
	Lag                 int64  `json:"lag"`            // records still to be processed (KIP-1226); -1 if the broker does not report it
	End                 int64  `json:"end"`            // log end offset, which mm2doctor reads after Lag; -1 if not read
	FirstUnacknowledged *int64 `json:"open,omitempty"` // lowest unprocessed offset; nil if the acknowledgements could not be read
}

// OffsetTombstone is an offset tombstone in __consumer_offsets. Time is the broker's timestamp in ms.
type OffsetTombstone struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Time      int64  `json:"time"`
}

type Member struct {
	ID         string `json:"id"`
	InstanceID string `json:"instanceId,omitempty"`
	ClientID   string `json:"clientId,omitempty"`
	Host       string `json:"host,omitempty"`
}

// CommittedOffset is a group's committed offset for one partition. Offset can be negative, because brokers accept a commit of -1.
type CommittedOffset struct {
	Topic       string `json:"topic"`
	Partition   int32  `json:"partition"`
	Offset      int64  `json:"offset"`
	LeaderEpoch int32  `json:"epoch"` // leader epoch; -1 if none was committed
	Metadata    string `json:"metadata,omitempty"`
	Time        int64  `json:"time,omitempty"`    // commit timestamp (ms) from __consumer_offsets; 0 if unknown
	Expires     int64  `json:"expires,omitempty"` // expiry time (ms) requested by an OffsetCommit older than v5; 0 if unknown
	// Series is read only for a group that has never had members on the cluster.
	Series *CommitSeries `json:"series,omitempty"`
}
