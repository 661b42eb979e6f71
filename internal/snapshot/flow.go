package snapshot

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
)

// Flow holds MirrorMaker 2's configuration and state for one replication direction, from source to target.
type Flow struct {
	Source string `json:"source"` // cluster alias
	Target string `json:"target"` // cluster alias

	// Mode says how the flow is configured: "dedicated" (mm2.properties), "connect", "strimzi" (a KafkaMirrorMaker2 resource) or
	// "msk-connect". It is "discovered" if the user gave only bootstrap addresses and mm2doctor inferred the flow from topic names.
	Mode mm2.DeploymentMode `json:"mode"`
	File string             `json:"file,omitempty"`

	// Set only on Kafka Connect: the worker's REST URL (without credentials), version and Kafka cluster ID, and the connector names.
	ConnectURL          string           `json:"connectUrl,omitempty"`
	WorkerVersion       string           `json:"workerVersion,omitempty"`
	WorkerCluster       string           `json:"workerCluster,omitempty"`
	SourceConnector     string           `json:"sourceConnector,omitempty"`
	CheckpointConnector string           `json:"checkpointConnector,omitempty"`
	Resource            *StrimziResource `json:"resource,omitempty"`
	// ConnectAccess says what requests to ConnectURL need.
	ConnectAccess ConnectAccess `json:"connectAccess,omitzero"`
	// FoundWorker is set if the user gave only addresses, and the flow's connectors were found in the topics of a Connect cluster.
	FoundWorker FoundWorker `json:"foundWorker,omitzero"`
	// ConnectorARNs holds the ARN of each connector class on MSK Connect, if the input is a saved description. Each of
	// several connectors of a class is also listed under its name.
	ConnectorARNs map[string]string `json:"connectorArns,omitempty"`

	// FileConfig holds each connector's settings from the user's configuration file. It is unknown if the user gave only addresses.
	FileConfig Fact[ConnectorConfigs] `json:"configured,omitzero"`
	// RunningConfig is the configuration that MirrorMaker 2 itself stored (the worker's config topic, or its REST API).
	RunningConfig Fact[ConnectorConfigs] `json:"running,omitzero"`
	// DifferingSettings lists the keys in which the two differ, including those whose values a snapshot does not store.
	DifferingSettings []DifferingSetting `json:"differing,omitempty"`
	// Tasks holds the connector and task states from mm2-status or the Connect REST API, sorted by connector and task.
	Tasks          Fact[[]TaskStatus]   `json:"tasks,omitzero"`
	AssignedGroups Fact[AssignedGroups] `json:"assigned,omitzero"`
	// AssignedPartitions lists the partitions of all source tasks (task.assigned.partitions), sorted by topic.
	AssignedPartitions Fact[[]TopicPartitions] `json:"assignedPartitions,omitzero"`

	// The replication policy and internal topic names come from the configuration. Without one, mm2doctor infers them from the topics.
	Policy           Policy `json:"policy"`
	SyncsTopic       string `json:"syncsTopic"`
	SyncsCluster     string `json:"syncsOn"` // alias of the cluster that should hold the offset-syncs topic
	CheckpointsTopic string `json:"checkpointsTopic"`
	HeartbeatsTopic  string `json:"heartbeatsTopic"`

	// Syncs summarises the offset-syncs topic. It is absent if the topic does not exist on the expected cluster.
	Syncs Fact[OffsetSyncSummary] `json:"syncs,omitzero"`
	// MisplacedSyncsTopic is an offset-syncs topic of this flow found on the wrong cluster (offset-syncs.topic.location mismatch).
	MisplacedSyncsTopic Fact[TopicLocation] `json:"syncsElsewhere,omitzero"`
	// OppositeSyncs summarises MisplacedSyncsTopic, which is also where a flow in the opposite direction writes its offset syncs.
	// It is read only if this flow keeps topic names and that flow is not selected.
	OppositeSyncs Fact[OffsetSyncSummary] `json:"oppositeSyncs,omitzero"`
	// OppositeCheckpoints has the newest checkpoints of a flow in the opposite direction that the input lacks. They are read only
	// for the partitions that have offset syncs of both directions.
	OppositeCheckpoints Fact[[]Checkpoint] `json:"oppositeCheckpoints,omitzero"`
	// CheckpointSummary summarises the checkpoints topic. It is absent if the topic does not exist on the target.
	CheckpointSummary Fact[CheckpointSummary] `json:"checkpoints,omitzero"`
	// Excerpts is set if pasted output has some records of the two topics, but too few for their summaries.
	Excerpts RecordExcerpts `json:"excerpts,omitzero"`
	// LastHeartbeat is the timestamp (ms) of the flow's latest heartbeat.
	LastHeartbeat Fact[int64] `json:"heartbeat,omitzero"`

	// OtherSyncsTopics lists leftover offset-syncs topics of these two clusters, as after a change of separator, cluster alias or
	// offset-syncs.topic.location. It is sorted by cluster and topic.
	OtherSyncsTopics Fact[[]TopicLocation] `json:"syncsOthers,omitzero"`
	// MisplacedCheckpointsTopic is a checkpoints topic found on the source cluster: the Connect worker writes to the wrong cluster.
	MisplacedCheckpointsTopic Fact[TopicLocation] `json:"checkpointsElsewhere,omitzero"`
	// ConnectorOffsets holds the source connector's stored offsets, sorted by topic and partition. They come from mm2-offsets in dedicated mode,
	// or from the REST API in Connect 3.5+ (KIP-875).
	ConnectorOffsets Fact[[]ConnectorOffset] `json:"positions,omitzero"`
	// RecentConnectorOffsets is set if ConnectorOffsets is unknown because only the newest records of mm2-offsets were read.
	// Each is its partition's current offset, in the same order. Nothing is known of the other partitions.
	RecentConnectorOffsets []ConnectorOffset `json:"recentPositions,omitempty"`
	// CheckpointTaskStarts holds the last 50 times (ms, oldest first) at which a checkpoint task became RUNNING, according to mm2-status.
	CheckpointTaskStarts Fact[[]int64] `json:"checkpointStarts,omitzero"`
	// RecordComparisons holds the offsets translated by record comparison, sorted by group, topic and partition.
	RecordComparisons []RecordComparison `json:"compared,omitempty"`
	// DoubtReading is set if RecordComparisons has only the offsets that left a doubt, and such offsets were found.
	DoubtReading *DoubtReading `json:"doubtReading,omitempty"`
	// ContentSamples holds what --records found in the newest records of some partitions.
	ContentSamples []ContentSample `json:"contentSamples,omitempty"`
	// GapReads holds what the source has at the gaps that offsets alone do not decide, sorted by topic and partition.
	GapReads []GapRead `json:"gapReads,omitempty"`
	// FirstUnexpired holds the first source record that is younger than the target's retention.ms, sorted by topic and partition.
	// It is read only in a flow for records, and where the target has deleted records that the source holds.
	FirstUnexpired []RecordTime `json:"firstUnexpired,omitempty"`
	// StoredProofs holds the translations in the plans, journals and state files that were given as input.
	StoredProofs []StoredProof `json:"storedProofs,omitempty"`
	// StoredObstacles holds the target-only records that those state files know.
	StoredObstacles []StoredObstacle `json:"storedObstacles,omitempty"`
	// StoredLosses holds what they know of records that the target lacks.
	StoredLosses []StoredLoss `json:"storedLosses,omitempty"`
	// SavedOffsets holds their offsets that MirrorMaker 2 does not commit.
	SavedOffsets []SavedOffset `json:"savedOffsets,omitempty"`
	// StateWrittenAt is when the newest of them was written, in Unix ms; 0 if there is none.
	StateWrittenAt int64 `json:"stateWritten,omitempty"`
	// SavedGroups is what the newest of them offers to a failover. It describes a file of one host, so it is not stored.
	SavedGroups SavedGroups `json:"-"`
	// SavedRelease is the release of MirrorMaker 2 that it names, or empty. It is not stored either.
	SavedRelease string `json:"-"`
	// Moves is what the history of cutover says about this flow.
	Moves *RecordedMoves `json:"moves,omitempty"`
	// Drills come from the same history. A drill moves nobody, so Moves may be nil beside them.
	Drills RecordedDrills `json:"drills,omitempty"`
	// MovedElsewhere lists the groups that the same history has taken from Source to a third cluster. It is sorted.
	MovedElsewhere []MovedGroup `json:"movedElsewhere,omitempty"`
	// FirstUnreplicated holds the offset and timestamp of the oldest source record that is not yet on the target, for
	// each lagging partition in which ListOffsets found one. It is sorted by topic and partition.
	FirstUnreplicated []RecordTime `json:"firstUnreplicated,omitempty"`
	// RecentEnds holds, for those of them whose record is old, a recent time and the first offset with a timestamp from then
	// on, or else the log end offset. It shows how fast producers write. It is sorted by topic and partition.
	RecentEnds []RecordTime `json:"recentEnds,omitempty"`
	// LateFirstRecords lists the source partitions whose first record is newer than an offset sync at or above its offset. It
	// is sorted by topic and partition.
	LateFirstRecords []FirstRecordTimes `json:"lateFirstRecords,omitempty"`
	// RecordsAtZero has the timestamps at offset 0 of both logs, where that offset has no offset sync any more, and they show
	// more than the oldest one does. It is sorted by topic and partition.
	RecordsAtZero []FirstRecordTimes `json:"recordsAtZero,omitempty"`
	// CheckpointsBeforeRewind has, for those of these partitions whose replication has gone back, each group's last checkpoint
	// from before that.
	CheckpointsBeforeRewind Fact[[]Checkpoint] `json:"checkpointsBeforeRewind,omitzero"`
	// Principal holds MirrorMaker 2's Kafka principals, such as "User:mm2", as derived from its configuration.
	Principal Principals `json:"principal,omitzero"`
	// Workers has the flow's own worker first. It is empty if the worker's configuration was not given.
	Workers []Worker `json:"workers,omitempty"`
	// OddClients lists the source connector's clients about which mm2doctor's own connection says least.
	OddClients []OddClient `json:"oddClients,omitempty"`
	// Log summarises MirrorMaker 2's log files, if any were given.
	Log Fact[LogSummary] `json:"log,omitzero"`
}

type TopicPartitions struct {
	Topic      string  `json:"topic"`
	Partitions []int32 `json:"partitions"`
}

// RecordTime is the offset and the timestamp (ms) of a source record.
type RecordTime struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Offset    int64  `json:"offset"`
	Time      int64  `json:"time"`
}

// FirstRecordTimes holds the timestamps (Unix ms) of the first record in a source partition and in its target partition.
type FirstRecordTimes struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	OnSource  int64  `json:"onSource"`
	OnTarget  int64  `json:"onTarget"`
	// Offset is that of the source's first record. FirstAsNew is the offset of the target's first record that is at least as
	// new, or else its log end offset. A late first record at offset 0 may have none.
	Offset     int64 `json:"offset,omitempty"`
	FirstAsNew int64 `json:"firstAsNew,omitempty"`
}

// AreMostOlder reports whether most of the target's records below an offset are older than the source's first.
func (t FirstRecordTimes) AreMostOlder(targetOffset int64) bool { return 2*t.FirstAsNew > targetOffset }

// IsFirstAfter reports whether the source's first record is newer than all that was replicated before a rewind, and the rewind
// has not passed over it. rewind may be nil.
func (t FirstRecordTimes) IsFirstAfter(rewind *OffsetSyncRewind) bool {
	return rewind != nil && rewind.Before.Time < t.OnSource && rewind.After.Upstream <= t.Offset
}

// StrimziResource identifies a Strimzi KafkaMirrorMaker2 resource and the spec.mirrors entry that defines a flow.
type StrimziResource struct {
	APIVersion  string `json:"apiVersion"`
	Namespace   string `json:"namespace,omitempty"` // empty for the current namespace
	Name        string `json:"name"`
	MirrorIndex int    `json:"mirror"` // index in spec.mirrors
	// Sections lists the YAML paths that exist in the spec.mirrors entry, such as sourceConnector.config.
	Sections      []string      `json:"sections,omitempty"`
	WorkerCluster string        `json:"workerOn,omitempty"`   // alias of the Connect worker's Kafka cluster
	WorkerPath    string        `json:"workerPath,omitempty"` // YAML path that defines WorkerCluster, such as spec.target
	Live          *LiveResource `json:"live,omitempty"`       // nil if the resource came from a file
	Owner         ResourceOwner `json:"owner,omitempty"`      // empty if the resource has no mark of one
}

// ResourceOwner is a tool that applies a resource from Git or a chart, and so reverts any other change of it.
type ResourceOwner string

const (
	OwnerArgoCD ResourceOwner = "Argo CD"
	OwnerFlux   ResourceOwner = "Flux"
	OwnerHelm   ResourceOwner = "Helm"
)

// LiveResource describes a KafkaMirrorMaker2 resource that was read from Kubernetes. Context and SourceContext are the
// kubectl contexts to use in suggested commands.
type LiveResource struct {
	Context       string `json:"context,omitempty"`
	SourceContext string `json:"sourceContext,omitempty"`
	Pods          []Pod  `json:"pods,omitempty"` // empty if there is none, or they were not read
}

// Pod is the state of MirrorMaker 2's container in one pod.
type Pod struct {
	Name     string `json:"name"`
	Problem  string `json:"why,omitempty"`      // why it is not running, or not ready after a restart
	LastExit string `json:"lastExit,omitempty"` // if Problem is set: why the container last exited, such as OOMKilled
}

// Principals holds MirrorMaker 2's principal on each cluster. An unknown principal is empty.
type Principals struct {
	Source string `json:"source,omitempty"`
	Target string `json:"target,omitempty"`
}

// ConnectorOffset is the source connector's stored offset for a partition: the last source record that it replicated and committed.
type ConnectorOffset struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Offset    int64  `json:"offset"`
	Time      int64  `json:"time,omitempty"` // when the offset was stored (ms); 0 if it came from the REST API
}

func (f Flow) Name() string { return f.Source + "->" + f.Target }

type TopicLocation struct {
	Cluster        string `json:"cluster"`
	Topic          string `json:"topic"`
	Records        int64  `json:"records,omitempty"`
	LastRecordTime int64  `json:"last,omitempty"` // timestamp (ms) of the newest record; 0 if unknown
}

// Policy is a configured or detected replication policy. Class is the full class name, or empty for the default policy.
type Policy struct {
	Class             string `json:"class"`
	Separator         string `json:"separator"`
	InternalSeparator string `json:"internalSeparator"`
}

// ConnectorConfigs holds the settings of the three MirrorMaker 2 connectors and the worker, each sorted by key.
type ConnectorConfigs struct {
	Enabled    bool          `json:"enabled"`
	Source     []ConfigEntry `json:"source,omitempty"`
	Checkpoint []ConfigEntry `json:"checkpoint,omitempty"`
	Heartbeat  []ConfigEntry `json:"heartbeat,omitempty"`
	Worker     []ConfigEntry `json:"worker,omitempty"`
	Time       int64         `json:"time,omitempty"` // Flow.RunningConfig only: when the configuration last changed (ms)
	// Several lists the connectors of each class of which the flow has more than one, as Kafka Connect allows. Source and
	// Checkpoint then hold the last of them.
	Several []NamedConnector `json:"several,omitempty"`
}

// DifferingSetting is a setting whose running value is not that of the file. Either value may be a secret, and a hash
// of a password can be guessed, so it holds nothing of them.
type DifferingSetting struct {
	Connector string `json:"connector"`      // as in TaskStatus
	Name      string `json:"name,omitempty"` // as in TaskStatus
	Key       string `json:"key"`
}

// TaskStatus is one entry of mm2-status. Task is -1 for the connector itself.
type TaskStatus struct {
	Connector string         `json:"connector"`      // short class: MirrorSourceConnector, MirrorCheckpointConnector, MirrorHeartbeatConnector
	Name      string         `json:"name,omitempty"` // set if the flow has several connectors of this class
	Task      int            `json:"task"`
	State     ConnectorState `json:"state"`
	Worker    string         `json:"worker,omitempty"`
	Trace     string         `json:"trace,omitempty"` // message and root cause of the stack trace
	Version   string         `json:"version,omitempty"`
	Time      int64          `json:"time"` // timestamp (ms) of the status record
	// IsConfirmed is set if the state has a time, and the worker that reported it is known to be alive.
	IsConfirmed bool `json:"confirmed,omitempty"`
}

// IsCurrent reports whether a live worker stands behind the state. A status topic keeps RUNNING after a worker is killed. A
// state without a time comes from the REST API.
func (t TaskStatus) IsCurrent() bool { return t.Time == 0 || t.IsConfirmed }

// AssignedGroups lists the consumer groups that the checkpoint connector has assigned to its tasks.
type AssignedGroups struct {
	Groups []string `json:"groups"` // sorted
	Tasks  int      `json:"tasks"`  // number of checkpoint tasks; 0 if MirrorMaker 2's group filter matches no group
	Time   int64    `json:"time"`   // when the group assignment last changed (ms)
}

// OffsetSyncSummary summarises the offset-syncs topic. It keeps the offset syncs that any MirrorMaker 2 version would translate with.
// History is "ranges" if PartitionSyncs.SyncRuns holds the older syncs too; otherwise it is "fold", meaning summary only.
type OffsetSyncSummary struct {
	Cluster         string           `json:"cluster"`
	Topic           string           `json:"topic"`
	History         string           `json:"history"`
	Start           int64            `json:"start"`
	End             int64            `json:"end"`
	Records         int64            `json:"records"`
	FirstRecordTime int64            `json:"first,omitempty"`     // timestamp (ms) of the oldest record
	LastRecordTime  int64            `json:"last,omitempty"`      // timestamp (ms) of the newest record
	TaskStart       int64            `json:"taskStart,omitempty"` // when a checkpoint task last started (ms); 0 if unknown
	Partitions      []PartitionSyncs `json:"partitions"`          // sorted by source topic and partition
	// Partial is set if pasted kafka-console-consumer output covers only part of the topic. Pasted records may have a timestamp of 0.
	Partial *UnknownReason `json:"partial,omitempty"`
	// Extrapolated counts the checkpoints computed as a sync's downstream offset plus the group's distance from that sync (up to 3.4.0).
	// SyncPlusOne counts those at a sync's downstream offset plus one (3.4.1+). *Last (ms) and *Example describe the latest of each.
	Extrapolated        int64               `json:"countedOn,omitempty"`
	ExtrapolatedLast    int64               `json:"countedOnLast,omitempty"`
	SyncPlusOne         int64               `json:"onePast,omitempty"`
	SyncPlusOneLast     int64               `json:"onePastLast,omitempty"`
	ExtrapolatedExample *CheckpointWithSync `json:"countedOnShown,omitempty"`
	SyncPlusOneExample  *CheckpointWithSync `json:"onePastShown,omitempty"`
	Spacing             *SyncSpacing        `json:"rhythm,omitempty"`
	BadRecords          []BadRecord         `json:"bad,omitempty"`
	BadCount            int64               `json:"badCount,omitempty"`
}

// CheckpointWithSync pairs a checkpoint with the offset sync that it was translated from.
type CheckpointWithSync struct {
	Checkpoint Checkpoint `json:"checkpoint"`
	Sync       Sync       `json:"sync"`
}

// SyncSpacing counts the offset distances ("steps") between offset syncs. They reveal the MirrorMaker 2 version, as 3.4.1 (KAFKA-12468)
// and 3.7.0 (KAFKA-15906) changed when syncs are written. Syncs caused by offset gaps are ignored. Fields ending in Last are times (ms).
type SyncSpacing struct {
	Step            int64 `json:"step"`                  // offset.lag.max + 1, the regular distance between syncs
	StepKnown       bool  `json:"stepKnown,omitempty"`   // false if mm2doctor had to assume the default offset.lag.max
	DelayThreshold  int64 `json:"waitedOver"`            // limit (ms) for DelayedSteps: 2 * offset.flush.interval.ms + 1s
	SourceTaskStart int64 `json:"sourceStart,omitempty"` // when a source task last started (ms); 0 if unknown

	FullSteps            int64 `json:"steps,omitempty"` // syncs exactly Step offsets after some earlier sync (typical of 3.4.1+)
	ConsecutiveFullSteps int64 `json:"exact,omitempty"` // syncs exactly Step offsets after the preceding sync
	AdjacentSyncs        int64 `json:"ones,omitempty"`  // syncs exactly one offset after the previous sync
	FullStepsLast        int64 `json:"stepsLast,omitempty"`
	// StepsWithCommits counts the pairs of syncs, Step offsets and under an hour apart, that have extra syncs between them.
	// MirrorMaker 2 3.7.0+ writes such an extra sync when the source task commits its offsets.
	StepsWithCommits       int64 `json:"between,omitempty"`
	StepsWithCommitsLast   int64 `json:"betweenLast,omitempty"`
	ShortSteps             int64 `json:"short,omitempty"` // syncs under Step offsets apart, due to a task start or (3.7.0+) a commit
	ShortStepsLast         int64 `json:"shortLast,omitempty"`
	ShortStepsSinceStart   int64 `json:"sinceStart,omitempty"` // ShortSteps between two syncs that are both newer than SourceTaskStart
	FrequentShortSteps     int64 `json:"dense,omitempty"`      // ShortSteps that came in a burst: 8+ in one partition within an hour
	FrequentShortStepsLast int64 `json:"denseLast,omitempty"`
	// DelayedSteps counts ConsecutiveFullSteps that took longer than DelayThreshold. 3.7.0+ has none, as it also syncs at each commit.
	DelayedSteps     int64 `json:"waited,omitempty"`
	DelayedStepsLast int64 `json:"waitedLast,omitempty"`
	// CommitInterval is the shortest recurring interval (ms) between the syncs that source tasks write when they commit offsets (3.7.0+).
	CommitInterval int64 `json:"commitGap,omitempty"`

	CommitExample      *OffsetSyncExample `json:"shownCommit,omitempty"` // latest example of a sync written on an offset commit
	FullStepExample    *OffsetSyncExample `json:"shownStep,omitempty"`
	DelayedStepExample *OffsetSyncExample `json:"shownWaited,omitempty"`
}

// OffsetSyncExample is a sample of one partition's offset syncs, in the order in which they were written.
type OffsetSyncExample struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Syncs     []Sync `json:"syncs"`
}

// PartitionSyncs summarises the offset syncs of one source partition.
type PartitionSyncs struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Count     int64  `json:"count"`
	Rewinds   int64  `json:"rewinds,omitempty"` // how often the upstream or downstream offset fell, or stood still while the other rose
	// DownstreamRewinds counts the rewinds of the downstream offset, which indicate a second writer or a recreated target topic.
	DownstreamRewinds int64             `json:"downBack,omitempty"`
	LastRewind        *OffsetSyncRewind `json:"lastRewind,omitempty"`
	// FurthestRewind is an earlier rewind that started from a higher upstream offset than LastRewind, with the same
	// target topic. If MirrorMaker 2 restarts while it is replicating records for the second time, LastRewind alone
	// would not show how far replication had got the first time.
	FurthestRewind *OffsetSyncRewind `json:"furthestRewind,omitempty"`
	// DuplicateEvents counts how often the target advanced further than the source between two offset syncs, as when a restarted connector
	// replicates records again. DuplicateRecords is the total number of extra target offsets.
	DuplicateEvents    int64             `json:"repeats,omitempty"`
	DuplicateRecords   int64             `json:"repeated,omitempty"`
	LastDuplicateEvent *OffsetSyncRewind `json:"lastRepeat,omitempty"`
	Oldest             Sync              `json:"oldest"`
	Newest             Sync              `json:"newest"`
	// Holes are the newest ranges between two neighbouring offset syncs in which the source advanced further than the target.
	Holes []loss.Hole `json:"holes,omitempty"`
	// GreedySlots and TwoPointerSlots are the 64 offset syncs that MirrorMaker 2's OffsetSyncStore would hold after reading the whole
	// topic, in 3.4.1-3.5.1 and in 3.5.2+ respectively. They are run-length encoded, newest first.
	GreedySlots     []SyncStoreSlotSpan `json:"greedy,omitempty"`
	TwoPointerSlots []SyncStoreSlotSpan `json:"twoPointer,omitempty"`
	// GreedySlotsSinceStart and TwoPointerSlotsSinceStart are the contents of the OffsetSyncStore of a checkpoint task
	// that loaded only the newest offset sync when it last started, as 3.4.1-3.7.0 do (KAFKA-15905).
	GreedySlotsSinceStart     []SyncStoreSlotSpan `json:"greedySince,omitempty"`
	TwoPointerSlotsSinceStart []SyncStoreSlotSpan `json:"twoPointerSince,omitempty"`
	SyncRuns                  []SyncRun           `json:"epochs,omitempty"`  // all offset syncs, oldest first; only if OffsetSyncSummary.History is "ranges"
	Thinned                   bool                `json:"thinned,omitempty"` // mm2doctor dropped some syncs from SyncRuns to save space
	Evicted                   *EvictedSyncRuns    `json:"lost,omitempty"`    // set if the oldest SyncRuns were dropped entirely
}

// Sync is one offset sync: the source and target offset of the same record. Offset and Time locate it in the offset-syncs topic.
type Sync struct {
	Upstream   int64 `json:"up"`
	Downstream int64 `json:"down"`
	Offset     int64 `json:"offset"`
	Time       int64 `json:"time"`
}

// OffsetSyncRewind holds the two consecutive offset syncs between which replication restarted or a topic was recreated.
type OffsetSyncRewind struct {
	Before Sync `json:"before"`
	After  Sync `json:"after"`
}

// SyncStoreSlotSpan is an offset sync that fills consecutive slots of the OffsetSyncStore, from Slot up to where the next entry starts.
type SyncStoreSlotSpan struct {
	Slot int  `json:"slot"`
	Sync Sync `json:"sync"`
}

// CheckpointSummary summarises the checkpoints topic, keeping the latest record for each group and target partition.
type CheckpointSummary struct {
	Topic           string       `json:"topic"`
	Start           int64        `json:"start"`
	End             int64        `json:"end"`
	Records         int64        `json:"records"`
	FirstRecordTime int64        `json:"first,omitempty"`
	LastRecordTime  int64        `json:"last,omitempty"`
	Newest          []Checkpoint `json:"newest"` // sorted by group, topic and partition
	// Partial is set if pasted kafka-console-consumer output covers only part of the topic, so that checkpoints may be missing.
	Partial *UnknownReason `json:"partial,omitempty"`
	// Unchanged counts redundant checkpoints: the downstream offset did not rise, although the group was not rewound on the source.
	// Versions up to 3.4.0 write these at every emit interval, 3.4.1-3.7.0 only when a task starts, and later versions never.
	Unchanged     int64       `json:"repeats,omitempty"`
	UnchangedLast int64       `json:"repeatsLast,omitempty"`
	EmitInterval  int64       `json:"emitGap,omitempty"` // shortest recurring interval (ms) between checkpoints of one group and partition
	BadRecords    []BadRecord `json:"bad,omitempty"`
	BadCount      int64       `json:"badCount,omitempty"`
}

// Checkpoint is a group's committed source offset and its translation. Topic is the target topic name.
type Checkpoint struct {
	Group      string `json:"group"`
	Topic      string `json:"topic"`
	Partition  int32  `json:"partition"`
	Upstream   int64  `json:"up"`
	Downstream int64  `json:"down"`
	Metadata   string `json:"metadata,omitempty"`
	Offset     int64  `json:"offset"`
	Time       int64  `json:"time"`
	// AheadOfTargetSince is the time (ms) since which every checkpoint for this group and partition has been ahead of the group's committed
	// offset on the target. It is 0 unless at least the last two checkpoints are ahead.
	AheadOfTargetSince int64 `json:"aboveSince,omitempty"`
}

// BadRecord is a record of an internal topic that could not be decoded. Such records are reported, never silently skipped.
type BadRecord struct {
	Partition int32  `json:"partition"`
	Offset    int64  `json:"offset"`
	Reason    string `json:"reason"`
	// Null is set if the key or value is null. A null can stop MirrorMaker 2's checkpoint task; other malformed records do not.
	Null bool `json:"null,omitempty"`
}

// ForEach visits the offset syncs that a snapshot keeps for a partition: the newest, the oldest, and those that
// MirrorMaker 2's OffsetSyncStore would hold, both in 3.4.1 to 3.5.1 and in 3.5.2 and later. It may visit a sync
// several times.
func (syncs *PartitionSyncs) ForEach(visit func(Sync)) {
	visit(syncs.Newest)
	visit(syncs.Oldest)
	for _, span := range syncs.TwoPointerSlots {
		visit(span.Sync)
	}
	for _, span := range syncs.GreedySlots {
		visit(span.Sync)
	}
}

// MayHaveRewoundBelow reports whether replication may have gone back below a source offset. Where an earlier rewind led is not known.
func (syncs *PartitionSyncs) MayHaveRewoundBelow(upstream int64) bool {
	return syncs.Rewinds > 1 || syncs.LastRewind != nil && syncs.LastRewind.After.Upstream < upstream
}
