package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for workers, brokers, logs and known bugs.

const KnownBug Code = 601

var _ = declare(KnownBug, Declaration{
	Slug:     "known-bug",
	Slugs:    []slugs.Slug{slugs.VersionKnownBugs},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "The flow shows symptoms of a known MirrorMaker 2 bug",
})

const ACLMissing Code = 602

var _ = declare(ACLMissing, Declaration{
	Slug:     "acl-missing",
	Slugs:    []slugs.Slug{slugs.ACLMissingTopic, slugs.ACLMissingGroup},
	Severity: Error,
	Stage:    StageNone,
	Title:    "MirrorMaker 2's principal lacks an ACL",
	Explains: []Code{CheckpointsEmpty, GroupWithoutCheckpoint},
})

const MixedMM2Generations Code = 603

var _ = declare(MixedMM2Generations, Declaration{
	Slug:     "mixed-mm2-generations",
	Slugs:    []slugs.Slug{slugs.ClaimedVersionContradicted},
	Severity: Info,
	Stage:    StageNone,
	Title:    "Records come from mixed or unexpected MirrorMaker 2 versions",
})

const PartitionCountDiffers Code = 604

var _ = declare(PartitionCountDiffers, Declaration{
	Slug:      "partition-count-differs",
	Severity:  Info,
	Stage:     StageReplication,
	Title:     "The source and target topics have different partition counts",
	Headline:  "{topic} {has|have} another number of partitions on {target}",
	Breaks:    Breakage{Link: StageReplication, Reach: Blocks, SymptomOf: Blocks, Rank: 70},
	UndoneJob: JobFindTopics,
})

const TargetRetentionShorter Code = 605

var _ = declare(TargetRetentionShorter, Declaration{
	Slug:     "target-retention-shorter",
	Severity: Warning,
	Stage:    StageAccuracy,
	Title:    "Unconsumed records were already deleted from the target topic",
	Headline: "{target} has deleted unconsumed records of {topic}",
	Label:    "deleted on the target",
})

const ClocksDiffer Code = 606

var _ = declare(ClocksDiffer, Declaration{
	Slug:     "clocks-differ",
	Severity: Info,
	Stage:    StageNone,
	Title:    "The clocks of MirrorMaker 2 and mm2doctor differ",
})

const GroupCoordinatorUnavailable Code = 607

var _ = declare(GroupCoordinatorUnavailable, Declaration{
	Slug:     "group-coordinator-unavailable",
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "The group coordinator is unavailable",
	Headline: "the coordinator of {group} is unavailable",
	Label:    "no coordinator",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Blocks, Rank: 70},
	Explains: []Code{GroupNotYetDiscovered},
})

const ConfigNotInForce Code = 608

var _ = declare(ConfigNotInForce, Declaration{
	Slug:     "config-not-in-force",
	Slugs:    []slugs.Slug{slugs.DisabledFlowHasTasks},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "The running configuration differs from the file",
	Headline: "{connector} {does|do} not run with the settings of the file",
	Label:    "setting not effective",
})

const CheckpointTaskStorm Code = 609

var _ = declare(CheckpointTaskStorm, Declaration{
	Slug:     "checkpoint-task-storm",
	Severity: Warning,
	Stage:    StageCheckpoints,
	Title:    "The checkpoint tasks restart repeatedly",
	Label:    "tasks keep restarting",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Blocks, Rank: 20},
	Explains: []Code{CheckpointBehind},
})

const LatencyBudget Code = 610

var _ = declare(LatencyBudget, Declaration{
	Slug:     "latency-budget",
	Severity: Info,
	Stage:    StageCommit,
	Title:    "The configured intervals add up, and delay group offsets",
	Explains: []Code{TooManyDuplicates},
})

const PartitionLeaderless Code = 611

var _ = declare(PartitionLeaderless, Declaration{
	Slug:     "partition-leaderless",
	Severity: Error,
	Stage:    StageReplication,
	Title:    "A partition that the flow depends on has no leader",
	Headline: "a partition of {topic} has no leader",
	Breaks:   Breakage{Link: StageReplication, Reach: Blocks, Rank: 80},
})

const StoreLoadFailed Code = 612

var _ = declare(StoreLoadFailed, Declaration{
	Slug:     "store-load-failed",
	Severity: Error,
	Stage:    StageCheckpoints,
	Title:    "The checkpoint task is RUNNING but never loaded offset syncs",
	Breaks:   Breakage{Link: StageCheckpoints, Reach: Stops, SymptomOf: Blocks, Rank: 10},
})

const TroubleInLog Code = 613

var _ = declare(TroubleInLog, Declaration{
	Slug: "trouble-in-log",
	Slugs: []slugs.Slug{
		slugs.MM2CannotConnect,
		slugs.MM2SetupRejected,
		slugs.MM2Overloaded,
		slugs.UnknownErrorInLog,
		slugs.WorkerChurn,
	},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "MirrorMaker 2's log shows a failure that may be ongoing",
})

const PodNotRunning Code = 614

var _ = declare(PodNotRunning, Declaration{
	Slug:     "pod-not-running",
	Severity: Error,
	Stage:    StageNone,
	Title:    "A pod of MirrorMaker 2 is not running",
	Explains: []Code{TroubleInLog},
})

const TargetKeepsLess Code = 615

var _ = declare(TargetKeepsLess, Declaration{
	Slug:     slugs.TargetKeepsLess,
	Slugs:    []slugs.Slug{slugs.TargetAcceptsLess, slugs.TargetReplacesTimestamps},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "The target topic keeps fewer records than the source topic",
	Headline: "{target} keeps fewer records of {topic} than {source}",
})

const ApplicationACLMissing Code = 616

var _ = declare(ApplicationACLMissing, Declaration{
	Slug:     "application-acl-missing",
	Severity: Warning,
	Stage:    StageNone,
	Title:    "An application lacks ACLs on the target",
	Headline: "the application of {group} lacks ACLs on {target}",
})
