package finding

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// runtimeCodes are the codes for workers, brokers and logs (6xx).
var runtimeCodes = []CodeInfo{
	{
		Code:     codes.KnownBug,
		Slug:     slugs.KnownBug,
		Slugs:    []Slug{slugs.VersionKnownBugs},
		Severity: Warning,
		Stage:    StageNone,
		Title:    "The flow shows symptoms of a known MirrorMaker 2 bug",
	},
	{
		Code:     codes.ACLMissing,
		Slug:     slugs.ACLMissing,
		Slugs:    []Slug{slugs.ACLMissingTopic, slugs.ACLMissingGroup},
		Severity: Error,
		Stage:    StageNone,
		Title:    "MirrorMaker 2's principal lacks an ACL",
	},
	{
		Code:     codes.MixedMM2Generations,
		Slug:     slugs.MixedMM2Generations,
		Slugs:    []Slug{slugs.ClaimedVersionContradicted},
		Severity: Info,
		Stage:    StageNone,
		Title:    "Records come from mixed or unexpected MirrorMaker 2 versions",
	},
	{
		Code:     codes.PartitionCountDiffers,
		Slug:     slugs.PartitionCountDiffers,
		Severity: Info,
		Stage:    StageReplication,
		Title:    "The source and target topics have different partition counts",
	},
	{
		Code:     codes.TargetRetentionShorter,
		Slug:     slugs.TargetRetentionShorter,
		Severity: Warning,
		Stage:    StageAccuracy,
		Title:    "Unconsumed records were already deleted from the target topic",
	},
	{
		Code:     codes.ClocksDiffer,
		Slug:     slugs.ClocksDiffer,
		Severity: Info,
		Stage:    StageNone,
		Title:    "The clocks of MirrorMaker 2 and mm2doctor differ",
	},
	{
		Code:     codes.GroupCoordinatorUnavailable,
		Slug:     slugs.GroupCoordinatorUnavailable,
		Severity: Error,
		Stage:    StageCheckpoints,
		Title:    "The group coordinator is unavailable",
	},
	{
		Code:     codes.ConfigNotInForce,
		Slug:     slugs.ConfigNotInForce,
		Slugs:    []Slug{slugs.DisabledFlowHasTasks},
		Severity: Warning,
		Stage:    StageNone,
		Title:    "The running configuration differs from the file",
	},
	{
		Code:     codes.CheckpointTaskStorm,
		Slug:     slugs.CheckpointTaskStorm,
		Severity: Warning,
		Stage:    StageCheckpoints,
		Title:    "The checkpoint tasks restart repeatedly",
	},
	{
		Code:     codes.LatencyBudget,
		Slug:     slugs.LatencyBudget,
		Severity: Info,
		Stage:    StageCommit,
		Title:    "The configured intervals add up, and delay group offsets",
	},
	{
		Code:     codes.PartitionLeaderless,
		Slug:     slugs.PartitionLeaderless,
		Severity: Error,
		Stage:    StageReplication,
		Title:    "A partition that the flow depends on has no leader",
	},
	{
		Code:     codes.StoreLoadFailed,
		Slug:     slugs.StoreLoadFailed,
		Severity: Error,
		Stage:    StageCheckpoints,
		Title:    "The checkpoint task is RUNNING but never loaded offset syncs",
	},
	{
		Code: codes.TroubleInLog,
		Slug: slugs.TroubleInLog,
		Slugs: []Slug{
			slugs.MM2CannotConnect,
			slugs.MM2SetupRejected,
			slugs.MM2Overloaded,
			slugs.UnknownErrorInLog,
			slugs.WorkerChurn,
		},
		Severity: Warning,
		Stage:    StageNone,
		Title:    "MirrorMaker 2's log shows a failure that may be ongoing",
	},
	{
		Code:     codes.PodNotRunning,
		Slug:     slugs.PodNotRunning,
		Severity: Error,
		Stage:    StageNone,
		Title:    "A pod of MirrorMaker 2 is not running",
	},
	{
		Code:     codes.TargetKeepsLess,
		Slug:     slugs.TargetKeepsLess,
		Slugs:    []Slug{slugs.TargetAcceptsLess, slugs.TargetReplacesTimestamps},
		Severity: Warning,
		Stage:    StageNone,
		Title:    "The target topic keeps fewer records than the source topic",
	},
	{
		Code:     codes.ApplicationACLMissing,
		Slug:     slugs.ApplicationACLMissing,
		Severity: Warning,
		Stage:    StageNone,
		Title:    "An application lacks ACLs on the target",
	},
}
