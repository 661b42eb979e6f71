package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for replication and offset syncs.

const OffsetSyncsMissing Code = 101

var _ = declare(OffsetSyncsMissing, Declaration{
	Slug:     "offset-syncs-missing",
	Severity: Error,
	Stage:    StageOffsetSyncs,
	Title:    "The offset-syncs topic does not exist where it is expected",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Stops, SymptomOf: Blocks, Rank: 60},
})

const LocationMismatch Code = 102

var _ = declare(LocationMismatch, Declaration{
	Slug:     slugs.LocationMismatch,
	Severity: Error,
	Stage:    StageOffsetSyncs,
	Title:    "The connectors disagree on where the offset-syncs topic is",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Stops, Rank: 50},
	Explains: []Code{OffsetSyncsNotCompacted, OffsetSyncsTwice},
})

const NoSyncForPartition Code = 103

var _ = declare(NoSyncForPartition, Declaration{
	Slug:      "no-sync-for-partition",
	Severity:  Error,
	Stage:     StageOffsetSyncs,
	Title:     "A partition that a group consumes has no offset sync",
	Headline:  "a partition of {topic} has no offset sync",
	Label:     "no offset sync",
	Breaks:    Breakage{Link: StageOffsetSyncs, Reach: Blocks, SymptomOf: Blocks, Rank: 80},
	UndoneJob: JobWriteSyncs,
	Explains:  []Code{OffsetCopiedUntranslated},
})

const OffsetSyncStale Code = 104

var _ = declare(OffsetSyncStale, Declaration{
	Slug:      "offset-sync-stale",
	Severity:  Warning,
	Stage:     StageOffsetSyncs,
	Title:     "Records were replicated, but their offset sync is overdue",
	Headline:  "the offset syncs of {topic} are overdue",
	Breaks:    Breakage{Link: StageOffsetSyncs, Reach: Blocks, SymptomOf: Blocks, Rank: 90},
	UndoneJob: JobWriteSyncs,
})

const OffsetSyncsNotCompacted Code = 105

var _ = declare(OffsetSyncsNotCompacted, Declaration{
	Slug:     "offset-syncs-not-compacted",
	Severity: Warning,
	Stage:    StageOffsetSyncs,
	Title:    "The broker deletes offset syncs by age",
	Label:    "offset syncs expire",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Harms},
})

const OffsetSyncRewound Code = 106

var _ = declare(OffsetSyncRewound, Declaration{
	Slug:     "offset-sync-rewound",
	Slugs:    []slugs.Slug{slugs.SourceReadAgain, slugs.TargetRecreated, slugs.EarlierAlias},
	Severity: Warning,
	Stage:    StageOffsetSyncs,
	Title:    "A partition's offset syncs went backwards",
	Headline: "the offset syncs of {topic} went backwards",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Harms},
})

const OffsetSyncsTwice Code = 107

var _ = declare(OffsetSyncsTwice, Declaration{
	Slug:     "offset-syncs-twice",
	Severity: Warning,
	Stage:    StageOffsetSyncs,
	Title:    "These clusters have a second offset-syncs topic",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Blocks, Rank: 70},
})

const OffsetSyncsUnreadable Code = 108

var _ = declare(OffsetSyncsUnreadable, Declaration{
	Slug:     "offset-syncs-unreadable",
	Severity: Error,
	Stage:    StageOffsetSyncs,
	Title:    "The offset-syncs topic has records that are not offset syncs",
	Label:    "bad offset syncs",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Blocks, Rank: 40},
	Explains: []Code{CheckpointBehind},
})

const TopicNotReplicated Code = 109

var _ = declare(TopicNotReplicated, Declaration{
	Slug:      slugs.TopicNotReplicated,
	Severity:  Error,
	Stage:     StageReplication,
	Title:     "The topic passes the filters, but is missing on the target",
	Headline:  "{topic} {passes|pass} the filters, but {is|are} missing on {target}",
	Label:     "no target topic",
	Breaks:    Breakage{Link: StageReplication, Reach: Blocks, SymptomOf: Blocks, Rank: 60},
	UndoneJob: JobFindTopics,
})

const ReplicationStalled Code = 110

var _ = declare(ReplicationStalled, Declaration{
	Slug:      slugs.ReplicationStalled,
	Slugs:     []slugs.Slug{slugs.ReplicationOverdue},
	Severity:  Error,
	Stage:     StageReplication,
	Title:     "Replication of a partition has stalled",
	Headline:  "replication of {topic} has stalled",
	Breaks:    Breakage{Link: StageReplication, Reach: Blocks, SymptomOf: Blocks, Rank: 90},
	UndoneJob: JobReplicate,
})

const OffsetSyncsDisabled Code = 111

var _ = declare(OffsetSyncsDisabled, Declaration{
	Slug:     slugs.OffsetSyncsDisabled,
	Severity: Error,
	Stage:    StageOffsetSyncs,
	Title:    "Offset syncs are disabled, but checkpoints need them",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Stops, Rank: 10},
})

const SourceConnectorNotWorking Code = 112

var _ = declare(SourceConnectorNotWorking, Declaration{
	Slug:      "source-connector-not-working",
	Slugs:     []slugs.Slug{slugs.MM2NotRunning, slugs.LostClusterListed, slugs.RecordsLeftOnSource},
	Severity:  Error,
	Stage:     StageReplication,
	Title:     "MirrorSourceConnector is not working, or MirrorMaker 2 is down",
	Headline:  "{connector} {is|are} not working",
	Label:     "replication is down",
	Breaks:    Breakage{Link: StageReplication, Reach: Stops, Rank: 30},
	UndoneJob: JobOfSourceConnector,
})

const ReplicatedFromTheMiddle Code = 113

var _ = declare(ReplicatedFromTheMiddle, Declaration{
	Slug:     slugs.ReplicatedFromTheMiddle,
	Severity: Warning,
	Stage:    StageReplication,
	Title:    "The oldest records of the source topic were not replicated",
	Headline: "the oldest records of {topic} were not replicated",
	Label:    "old records missing",
	Breaks:   Breakage{Link: StageReplication, Reach: Harms},
})

const ReplicationLagging Code = 114

var _ = declare(ReplicationLagging, Declaration{
	Slug:      "replication-lagging",
	Severity:  Warning,
	Stage:     StageReplication,
	Title:     "Replication lag: records wait a long time to be replicated",
	Headline:  "replication of {topic} lags far behind",
	Breaks:    Breakage{Link: StageReplication, Reach: Harms, SymptomOf: Blocks, Rank: 100},
	UndoneJob: JobReplicate,
})

const OffsetSyncsWrongAlias Code = 115

var _ = declare(OffsetSyncsWrongAlias, Declaration{
	Slug:     "offset-syncs-wrong-alias",
	Severity: Error,
	Stage:    StageOffsetSyncs,
	Title:    "An offset-syncs topic has the wrong cluster alias in its name",
	Label:    "wrong alias",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Stops, Rank: 20},
	Explains: []Code{LocationMismatch},
})

const InternalTopicFragile Code = 116

var _ = declare(InternalTopicFragile, Declaration{
	Slug:     "internal-topic-fragile",
	Slugs:    []slugs.Slug{slugs.ReplicationFactorLow, slugs.MinISRNotMet},
	Severity: Warning,
	Stage:    StageOffsetSyncs,
	Title:    "An internal topic has one replica, or too few in sync",
	Headline: "{topic} {has|have} too few replicas in sync",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Harms},
})

const OffsetSyncsShared Code = 117

var _ = declare(OffsetSyncsShared, Declaration{
	Slug:     slugs.OffsetSyncsShared,
	Severity: Warning,
	Stage:    StageOffsetSyncs,
	Title:    "Two MirrorMaker 2 setups write to the same offset-syncs topic",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Harms},
})

const TargetLacksRecords Code = 118

var _ = declare(TargetLacksRecords, Declaration{
	Slug:     "copy-lacks-records",
	Severity: Error,
	Stage:    StageReplication,
	Title:    "Records are missing on the target and will not be replicated",
	Headline: "records of {topic} will never reach {target}",
	Label:    "target lacks records",
	Breaks:   Breakage{Link: StageReplication, Reach: Harms},
})

const RecordsRejected Code = 119

var _ = declare(RecordsRejected, Declaration{
	Slug: slugs.RecordsRejected,
	Slugs: []slugs.Slug{
		slugs.RecordTooLarge,
		slugs.TimestampRejected,
		slugs.KeyMissing,
		slugs.NotEnoughReplicas,
		slugs.FormatUnsupported,
		slugs.DeliveryTimedOut,
		slugs.TopicRefused,
	},
	Severity: Error,
	Stage:    StageReplication,
	Title:    "MirrorMaker 2's producer or the target cluster rejects records",
	Headline: "records of {topic} are rejected on their way to {target}",
	Breaks:   Breakage{Link: StageReplication, Reach: Blocks, Rank: 20},
})

const AbortedRecordsReplicated Code = 120

var _ = declare(AbortedRecordsReplicated, Declaration{
	Slug:     "aborted-records-replicated",
	Severity: Warning,
	Stage:    StageReplication,
	Title:    "Aborted transactions, if any, are replicated as valid records",
	Headline: "an aborted transaction would be visible on {target}",
	Label:    "aborts would show",
})

const StreamsStateMissing Code = 121

var _ = declare(StreamsStateMissing, Declaration{
	Slug:     slugs.StreamsStateMissing,
	Severity: Error,
	Stage:    StageReplication,
	Title:    "A Kafka Streams application would lose its state",
	Headline: "{group} would lose {its|their} Kafka Streams state",
})

const SameCluster Code = 122

var _ = declare(SameCluster, Declaration{
	Slug:     slugs.SameCluster,
	Severity: Error,
	Stage:    StageReplication,
	Title:    "The source and the target are the same cluster",
	Explains: []Code{ACLMissing},
})

const RecordsDropped Code = 123

var _ = declare(RecordsDropped, Declaration{
	Slug:      slugs.RecordsDropped,
	Slugs:     []slugs.Slug{slugs.GapUnsettled},
	Severity:  Error,
	Stage:     StageReplication,
	Title:     "Records were dropped in the middle of a partition",
	Headline:  "records in the middle of {topic} were dropped",
	UndoneJob: JobReplicate,
})

const PartitionInNoTask Code = 124

var _ = declare(PartitionInNoTask, Declaration{
	Slug:      "partition-in-no-task",
	Severity:  Error,
	Stage:     StageReplication,
	Title:     "A partition is not assigned to any source task",
	Headline:  "no source task has a partition of {topic}",
	Breaks:    Breakage{Link: StageReplication, Reach: Blocks, Rank: 50},
	UndoneJob: JobFindTopics,
})

const TopicExcludedByDefault Code = 125

var _ = declare(TopicExcludedByDefault, Declaration{
	Slug:     "topic-excluded-by-default",
	Severity: Error,
	Stage:    StageReplication,
	Title:    "A consumed topic is excluded by the default topics.exclude",
	Headline: "the default topics.exclude excludes {topic}",
	Label:    "default topics.exclude",
	Breaks:   Breakage{Link: StageReplication, Reach: Harms},
})

const RecordsDiffer Code = 128

var _ = declare(RecordsDiffer, Declaration{
	Slug:     "records-differ",
	Severity: Error,
	Stage:    StageReplication,
	Title:    "The records on the target differ from those on the source",
	Headline: "records of {topic} differ on {target}",
	Breaks:   Breakage{Link: StageReplication, Reach: Harms},
})
