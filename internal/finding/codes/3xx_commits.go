package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for commits on the target.

const GroupOffsetSyncDisabled Code = 301

var _ = declare(GroupOffsetSyncDisabled, Declaration{
	Slug:     slugs.GroupOffsetSyncDisabled,
	Severity: Error,
	Stage:    StageCommit,
	Title:    "Checkpoints are written, but group offset sync is disabled",
	Headline: "group offset sync is off",
	Label:    "sync is off",
	Breaks:   Breakage{Link: StageCommit, Reach: Stops, Rank: 10},
	Explains: []Code{TargetOffsetNegative},
})

const GroupActiveOnTarget Code = 302

var _ = declare(GroupActiveOnTarget, Declaration{
	Slug:     "group-active-on-target",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "Offsets cannot be synced: the group has members on the target",
	Headline: "a consumer on {target} blocks the offset sync of {group}",
	Label:    "runs on target",
	Explains: []Code{TooManyDuplicates},
})

const TargetAheadOfCheckpoint Code = 303

var _ = declare(TargetAheadOfCheckpoint, Declaration{
	Slug:     "target-ahead-of-checkpoint",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The group's offset on the target is ahead of its checkpoint",
	Headline: "{group} {is|are} ahead of {its|their} checkpoints on {target}",
	Label:    "offset is ahead",
	Explains: []Code{NegativeLag},
})

const TargetBehindCheckpoint Code = 304

var _ = declare(TargetBehindCheckpoint, Declaration{
	Slug:     "target-behind-checkpoint",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "A checkpoint's offset has not been committed on the target",
	Headline: "the checkpoints of {group} are not committed on {target}",
	Label:    "commit is overdue",
	// A checkpoint that exists is committed whatever happens to the earlier links, so this is no symptom of theirs.
	Breaks:    Breakage{Link: StageCommit, Reach: Blocks, Rank: 20},
	UndoneJob: JobCommitOffsets,
})

const GroupTypeConflict Code = 305

var _ = declare(GroupTypeConflict, Declaration{
	Slug:     "group-type-conflict",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The group ID has an incompatible group type on the target",
	Headline: "{group} {has|have} an incompatible group type on {target}",
	Breaks:   Breakage{Link: StageCommit, Reach: Harms},
	Explains: []Code{GroupActiveOnTarget, TargetRewoundEveryPass},
})

const GroupOffsetCommitDenied Code = 306

var _ = declare(GroupOffsetCommitDenied, Declaration{
	Slug:     "group-offset-commit-denied",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "MirrorMaker 2 lacks an ACL to commit offsets on the target",
	Headline: "MirrorMaker 2 may not commit for {group} on {target}",
	Label:    "commit is denied",
	Explains: []Code{TooManyDuplicates},
})

const TargetOffsetsExpired Code = 307

var _ = declare(TargetOffsetsExpired, Declaration{
	Slug:     "target-offsets-expired",
	Severity: Warning,
	Stage:    StageCommit,
	Title:    "The group's offset on the target has expired, or soon will",
	Headline: "the offsets of {group} on {target} have expired, or soon will",
	Breaks:   Breakage{Link: StageCommit, Reach: Harms, SymptomOf: Blocks, Rank: 30},
})

const GroupActiveOnBoth Code = 308

var _ = declare(GroupActiveOnBoth, Declaration{
	Slug:     "group-active-on-both",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The group consumes independently on both clusters",
	Headline: "{group} {consumes|consume} on both clusters",
	Label:    "runs on both",
	Breaks:   Breakage{Link: StageCommit, Reach: Harms},
	Explains: []Code{GroupActiveOnTarget, BothFlowsSyncGroup},
})

const TargetOffsetOutOfRange Code = 309

var _ = declare(TargetOffsetOutOfRange, Declaration{
	Slug:     "target-offset-out-of-range",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The target offset is below the log start offset",
	Headline: "{group} {is|are} below the log start offset on {target}",
	Label:    "offset out of range",
})

const BothFlowsSyncGroup Code = 310

var _ = declare(BothFlowsSyncGroup, Declaration{
	Slug:     "both-flows-sync-group",
	Slugs:    []slugs.Slug{slugs.TwoWayGroupSync, slugs.CommitOfOppositeFlow},
	Severity: Warning,
	Stage:    StageCommit,
	Title:    "Flows in both directions commit offsets for the same group",
	Headline: "both directions commit offsets for {group}",
	Label:    "synced both ways",
})

const TargetLeaderEpochWrong Code = 311

var _ = declare(TargetLeaderEpochWrong, Declaration{
	Slug:     "target-leader-epoch-wrong",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The committed leader epoch does not match the target topic",
	Headline: "{group} {has|have} a wrong leader epoch on {target}",
	Label:    "wrong leader epoch",
})

const GroupWrittenByTwoFlows Code = 312

var _ = declare(GroupWrittenByTwoFlows, Declaration{
	Slug:     "group-written-by-two-flows",
	Severity: Warning,
	Stage:    StageCommit,
	Title:    "Two flows commit the same group and partition on the target",
	Headline: "two flows commit the same offsets of {group}",
	Label:    "written by two flows",
})

const GroupRenamed Code = 313

var _ = declare(GroupRenamed, Declaration{
	Slug:     "group-renamed",
	Severity: Info,
	Stage:    StageCommit,
	Title:    "The application may use another group ID on the target",
	Headline: "{group} may have another ID on {target}",
})

const TargetOffsetNegative Code = 314

var _ = declare(TargetOffsetNegative, Declaration{
	Slug:     "target-offset-negative",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The group has a negative offset on the target",
	Headline: "{group} {has|have} a negative offset on {target}",
})

const CommitMetadataTooLarge Code = 315

var _ = declare(CommitMetadataTooLarge, Declaration{
	Slug:     "commit-metadata-too-large",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The metadata of the group's offset is too large for the target",
	Headline: "the offset metadata of {group} is too large for {target}",
	Label:    "metadata too large",
})

const TargetRewoundEveryPass Code = 316

var _ = declare(TargetRewoundEveryPass, Declaration{
	Slug:     "target-rewound-every-pass",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "MirrorMaker 2 can rewind a group on the target at every sync",
	Headline: "MirrorMaker 2 can rewind {group} at every sync",
	Label:    "rewound at every sync",
})

const ReadsAnotherTopic Code = 317

var _ = declare(ReadsAnotherTopic, Declaration{
	Slug:     "reads-another-topic",
	Severity: Error,
	Stage:    StageCommit,
	Title:    "The application consumes a different topic on the target",
	Headline: "{group} {consumes|consume} the wrong topic on {target}",
	Label:    "wrong subscription",
	Explains: []Code{GroupActiveOnTarget, GroupActiveOnBoth},
})

const GroupHomeUnknown Code = 318

var _ = declare(GroupHomeUnknown, Declaration{
	Slug:     slugs.GroupHomeUnknown,
	Slugs:    []slugs.Slug{slugs.GroupAwayFromHome},
	Severity: Warning,
	Stage:    StageCommit,
	Title:    "It is not known on which cluster a group lives",
	Headline: "it is not known where {group} {lives|live}",
})

const MoveDisputed Code = 319

var _ = declare(MoveDisputed, Declaration{
	Slug:     "move-disputed",
	Severity: Warning,
	Stage:    StageCommit,
	Title:    "A move may have been a drill",
})

const DrillUnderWay Code = 320

var _ = declare(DrillUnderWay, Declaration{
	Slug:     "drill-under-way",
	Severity: Warning,
	Stage:    StageCommit,
	Title:    "A drill has not ended",
})

const ReplayPending Code = 321

var _ = declare(ReplayPending, Declaration{
	Slug:     "replay-pending",
	Severity: Warning,
	Stage:    StageCommit,
	Title:    "Groups have skipped records that were not replayed",
	Headline: "{group} skipped records that were not replayed",
})

const GroupWithoutStandby Code = 322

var _ = declare(GroupWithoutStandby, Declaration{
	Slug:     slugs.GroupWithoutStandby,
	Slugs:    []slugs.Slug{slugs.ProgressNotSynced},
	Severity: Error,
	Stage:    StageCommit,
	Title:    "A group is unprotected since its move",
	Headline: "{group} {has|have} no standby since {its|their} move",
	Label:    "not protected since its move",
})
