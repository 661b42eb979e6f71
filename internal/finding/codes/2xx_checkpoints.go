package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for checkpoints.

const CheckpointsMissing Code = 201

var _ = declare(CheckpointsMissing, Declaration{
	Slug:     "checkpoints-missing",
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "There is no checkpoints topic on the target",
	Headline: "there is no checkpoints topic on {target}",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Stops, Rank: 50},
})

const CheckpointsEmpty Code = 202

var _ = declare(CheckpointsEmpty, Declaration{
	Slug:     "checkpoints-empty",
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "Checkpoints are missing for every group that should have them",
	Headline: "no group has a checkpoint on {target}",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Stops, SymptomOf: Blocks, Rank: 60},
})

const GroupFilteredOut Code = 203

var _ = declare(GroupFilteredOut, Declaration{
	Slug:     slugs.GroupFilteredOut,
	Severity: Warning,
	Stage:    StageCheckpoints,
	Title:    "A group is excluded by the groups or groups.exclude setting",
	Headline: "the group filter excludes {group}",
	Label:    "group is excluded",
})

const GroupTopicFilteredOut Code = 204

var _ = declare(GroupTopicFilteredOut, Declaration{
	Slug:     slugs.GroupTopicFilteredOut,
	Severity: Warning,
	Stage:    StageCheckpoints,
	Title:    "The group's topic is excluded by topics or topics.exclude",
	Headline: "the topic filter excludes {topic}",
	Label:    "topic is excluded",
})

const GroupNotYetDiscovered Code = 205

var _ = declare(GroupNotYetDiscovered, Declaration{
	Slug:      "group-not-yet-discovered",
	Severity:  Info,
	Stage:     StageCheckpoints,
	Title:     "MirrorMaker 2 has not discovered the group yet",
	Headline:  "MirrorMaker 2 has not discovered {group}",
	Label:     "not discovered",
	Breaks:    Breakage{Link: StageCheckpoints, Reach: Harms},
	UndoneJob: JobFindGroups,
})

const OffsetBeforeOldestSync Code = 206

var _ = declare(OffsetBeforeOldestSync, Declaration{
	Slug:     "offset-before-oldest-sync",
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "The committed offset is older than every usable offset sync",
	Headline: "{group} {lags|lag} behind every usable offset sync",
	Label:    "no usable offset sync",
	Explains: []Code{TargetOffsetsExpired, TooManyDuplicates, WouldSkipRecords},
})

const CheckpointBehind Code = 207

var _ = declare(CheckpointBehind, Declaration{
	Slug:     "checkpoint-behind",
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "A group's checkpoint is behind, and its update is overdue",
	Headline: "a checkpoint of {group} is overdue",
	// Its offset sync exists, so only a stop explains it.
	Breaks:    Breakage{Link: StageCheckpoints, Reach: Blocks, SymptomOf: Stops, Rank: 90},
	UndoneJob: JobWriteCheckpoints,
})

const CheckpointConnectorNotWorking Code = 208

var _ = declare(CheckpointConnectorNotWorking, Declaration{
	Slug: "checkpoint-connector-not-working",
	Slugs: []slugs.Slug{
		slugs.CheckpointConnectorMissing,
		slugs.CheckpointsDisabled,
		slugs.CheckpointConnectorFailed,
		slugs.NoCheckpointTasks,
	},
	Severity:  Error,
	Stage:     StageCheckpoints,
	Title:     "MirrorCheckpointConnector is not working",
	Headline:  "{connector} {is|are} not working",
	Label:     "checkpoints are down",
	Breaks:    Breakage{Link: StageCheckpoints, Reach: Stops, Rank: 40},
	UndoneJob: JobOfCheckpointConnector,
})

const CheckpointTopicUnknown Code = 209

var _ = declare(CheckpointTopicUnknown, Declaration{
	Slug: "checkpoint-topic-unknown",
	Slugs: []slugs.Slug{
		slugs.PolicyMismatch,
		slugs.AliasMismatch,
		slugs.SeparatorMismatch,
		slugs.CheckpointTopicBypassed,
	},
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "The source and checkpoint connectors disagree on topic names",
	Label:    "topic names differ",
	Breaks:   Breakage{Link: StageOffsetSyncs, Reach: Stops, Rank: 30},
	Explains: []Code{PartitionCountDiffers},
})

const CheckpointsUnreadable Code = 210

var _ = declare(CheckpointsUnreadable, Declaration{
	Slug:     "checkpoints-unreadable",
	Slugs:    []slugs.Slug{slugs.NonBytearrayConverter, slugs.ConverterMissing},
	Severity: Warning,
	Stage:    StageCheckpoints,
	Title:    "The checkpoints topic has records that are not checkpoints",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Harms},
})

const CheckpointsOnWrongCluster Code = 211

var _ = declare(CheckpointsOnWrongCluster, Declaration{
	Slug:     "checkpoints-on-wrong-cluster",
	Slugs:    []slugs.Slug{slugs.ConnectClusterNotTarget},
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "The Connect worker's Kafka cluster is not the target cluster",
	Headline: "the Connect worker does not write to {target}",
	Label:    "wrong worker cluster",
	Breaks:   Breakage{Link: StageReplication, Reach: Stops, Rank: 40},
	Explains: []Code{TargetLacksRecords, RecordsDropped, SyncTooOldToExtrapolate},
})

const GroupIDNotAssignable Code = 212

var _ = declare(GroupIDNotAssignable, Declaration{
	Slug:     "group-id-unmirrorable",
	Severity: Warning,
	Stage:    StageCheckpoints,
	Title:    "A group has an ID that MirrorMaker 2 cannot handle",
	Headline: "MirrorMaker 2 cannot handle the ID of {group}",
	Label:    "unsupported group ID",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Blocks, Rank: 30},
})

const CheckpointOrphaned Code = 213

var _ = declare(CheckpointOrphaned, Declaration{
	Slug:     "checkpoint-orphaned",
	Severity: Info,
	Stage:    StageCheckpoints,
	Title:    "A checkpoint's group or partition is no longer on the source",
})

const GroupWithoutCheckpoint Code = 214

var _ = declare(GroupWithoutCheckpoint, Declaration{
	Slug:      "group-without-checkpoint",
	Severity:  Error,
	Stage:     StageCheckpoints,
	Title:     "A group or partition that should have a checkpoint has none",
	Headline:  "a checkpoint of {group} is missing",
	Label:     "no checkpoint",
	Breaks:    Breakage{Link: StageCheckpoints, Reach: Harms, SymptomOf: Blocks, Rank: 80},
	UndoneJob: JobWriteCheckpoints,
})

const GroupNeverCommitted Code = 215

var _ = declare(GroupNeverCommitted, Declaration{
	Slug:     "group-never-committed",
	Severity: Info,
	Stage:    StageCheckpoints,
	Title:    "The group has no committed offsets on the source",
	Headline: "{group} {has|have} no committed offset on {source}",
})

const CommitOnForeignRemoteTopic Code = 216

var _ = declare(CommitOnForeignRemoteTopic, Declaration{
	Slug:     "commit-on-foreign-remote-topic",
	Slugs:    []slugs.Slug{slugs.NoStandbyOffset},
	Severity: Info,
	Stage:    StageCheckpoints,
	Title:    "Offsets in topics that came from the target are not translated",
	Headline: "offsets of {group} in topics from {target} are not translated",
	Label:    "topic of the target",
})

const GroupNotOnSource Code = 217

var _ = declare(GroupNotOnSource, Declaration{
	Slug:     "group-not-on-source",
	Slugs:    []slugs.Slug{slugs.TopicNotOnSource},
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "A group or topic that you named is not found on the source",
	Explains: []Code{CheckpointOrphaned},
})

const CheckpointForDeletedTopic Code = 218

var _ = declare(CheckpointForDeletedTopic, Declaration{
	Slug:     "checkpoint-for-deleted-topic",
	Severity: Warning,
	Stage:    StageCheckpoints,
	Title:    "Checkpoints refer to a topic that was deleted on the target",
	Headline: "the replica of {topic} was deleted on {target}",
	Label:    "target topic deleted",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Harms},
})

const GroupTypeNotTranslated Code = 219

var _ = declare(GroupTypeNotTranslated, Declaration{
	Slug:     slugs.GroupTypeNotTranslated,
	Severity: Info,
	Stage:    StageCheckpoints,
	Title:    "MirrorMaker 2 ignores share groups and streams groups",
	Headline: "MirrorMaker 2 ignores the type of {group}",
	Label:    "share or streams group",
})
