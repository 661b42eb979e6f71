// Package codes names the finding codes. Package finding has each code's title, severity and stage.
package codes

import "fmt"

// Code is the number in a finding ID such as MM2D-302. Its first digit is the category. Retired codes are never reused.
type Code int

// Connections and input.
const (
	ClusterUnreachable   Code = 1
	AuthenticationFailed Code = 2
	EvidenceDenied       Code = 3
	APIUnsupported       Code = 4
	FlowNotFound         Code = 5
	NotMM2               Code = 6
)

// Replication and offset syncs.
const (
	OffsetSyncsMissing        Code = 101
	LocationMismatch          Code = 102
	NoSyncForPartition        Code = 103
	OffsetSyncStale           Code = 104
	OffsetSyncsNotCompacted   Code = 105
	OffsetSyncRewound         Code = 106
	OffsetSyncsTwice          Code = 107
	OffsetSyncsUnreadable     Code = 108
	TopicNotReplicated        Code = 109
	ReplicationStalled        Code = 110
	OffsetSyncsDisabled       Code = 111
	SourceConnectorNotWorking Code = 112
	ReplicatedFromTheMiddle   Code = 113
	ReplicationLagging        Code = 114
	OffsetSyncsWrongAlias     Code = 115
	InternalTopicFragile      Code = 116
	OffsetSyncsShared         Code = 117
	TargetLacksRecords        Code = 118
	RecordsRejected           Code = 119
	AbortedRecordsReplicated  Code = 120
	StreamsStateMissing       Code = 121
	SameCluster               Code = 122
	RecordsDropped            Code = 123
	PartitionInNoTask         Code = 124
	TopicExcludedByDefault    Code = 125
	RecordsDiffer             Code = 128
)

// Checkpoints.
const (
	CheckpointsMissing            Code = 201
	CheckpointsEmpty              Code = 202
	GroupFilteredOut              Code = 203
	GroupTopicFilteredOut         Code = 204
	GroupNotYetDiscovered         Code = 205
	OffsetBeforeOldestSync        Code = 206
	CheckpointBehind              Code = 207
	CheckpointConnectorNotWorking Code = 208
	CheckpointTopicUnknown        Code = 209
	CheckpointsUnreadable         Code = 210
	CheckpointsOnWrongCluster     Code = 211
	GroupIDNotAssignable          Code = 212
	CheckpointOrphaned            Code = 213
	GroupWithoutCheckpoint        Code = 214
	GroupNeverCommitted           Code = 215
	CommitOnForeignRemoteTopic    Code = 216
	GroupNotOnSource              Code = 217
	CheckpointForDeletedTopic     Code = 218
	GroupTypeNotTranslated        Code = 219
)

// Commits on the target.
const (
	GroupOffsetSyncDisabled Code = 301
	GroupActiveOnTarget     Code = 302
	TargetAheadOfCheckpoint Code = 303
	TargetBehindCheckpoint  Code = 304
	GroupTypeConflict       Code = 305
	GroupOffsetCommitDenied Code = 306
	TargetOffsetsExpired    Code = 307
	GroupActiveOnBoth       Code = 308
	TargetOffsetOutOfRange  Code = 309
	BothFlowsSyncGroup      Code = 310
	TargetLeaderEpochWrong  Code = 311
	GroupWrittenByTwoFlows  Code = 312
	GroupRenamed            Code = 313
	TargetOffsetNegative    Code = 314
	CommitMetadataTooLarge  Code = 315
	TargetRewoundEveryPass  Code = 316
	ReadsAnotherTopic       Code = 317
	GroupHomeUnknown        Code = 318
	MoveDisputed            Code = 319
	DrillUnderWay           Code = 320
	ReplayPending           Code = 321
	GroupWithoutStandby     Code = 322
)

// The accuracy of committed offsets.
const (
	NegativeLag              Code = 401
	TooManyDuplicates        Code = 402
	OffsetCopiedUntranslated Code = 403
	WouldSkipRecords         Code = 404
	SyncTooOldToExtrapolate  Code = 405
	OffsetFromEarlierTopic   Code = 406
	FailbackReinjects        Code = 407
	NoKnownCause             Code = 408
	RecordsArriveTwice       Code = 409
)

// Configuration files.
const (
	SyntaxError              Code = 501
	MalformedLine            Code = 502
	CommentAfterValue        Code = 503
	MalformedValue           Code = 504
	RegexComma               Code = 505
	PlaceholderUnresolved    Code = 506
	UnknownKey               Code = 507
	NoEffectKey              Code = 508
	RemovedKey               Code = 509
	ClustersMissing          Code = 510
	BootstrapServersMissing  Code = 511
	WorkerGroupCollision     Code = 512
	BlankAlias               Code = 513
	CustomPolicy             Code = 514
	IdentityFanIn            Code = 515
	StateMismatch            Code = 516
	RefreshDisabled          Code = 517
	TwoWayFlows              Code = 518
	DefaultExcludeLost       Code = 519
	ReplicationFactorTooHigh Code = 520
	CredentialsMissing       Code = 521
	SecretsInline            Code = 522
	StrimziMissingField      Code = 523
	ExactlyOnceIncomplete    Code = 524
	OffsetSyncsConflict      Code = 525
	ErrorsTolerated          Code = 526
	RecordsRerouted          Code = 527
	ConfigurationUnreadable  Code = 528
	SuppressionUnused        Code = 591
	SuppressionExpired       Code = 592
	SuppressionInvalid       Code = 593
)

// Workers, brokers and known bugs.
const (
	KnownBug                    Code = 601
	ACLMissing                  Code = 602
	MixedMM2Generations         Code = 603
	PartitionCountDiffers       Code = 604
	TargetRetentionShorter      Code = 605
	ClocksDiffer                Code = 606
	GroupCoordinatorUnavailable Code = 607
	ConfigNotInForce            Code = 608
	CheckpointTaskStorm         Code = 609
	LatencyBudget               Code = 610
	PartitionLeaderless         Code = 611
	StoreLoadFailed             Code = 612
	TroubleInLog                Code = 613
	PodNotRunning               Code = 614
	TargetKeepsLess             Code = 615
	ApplicationACLMissing       Code = 616
)

// Planning translated offsets, and committing them.
const (
	RefusedActiveGroup    Code = 701
	PlanStale             Code = 702
	WrongCluster          Code = 703
	PlanWouldRewind       Code = 704
	PlanWouldSkip         Code = 705
	VerifyMismatch        Code = 706
	RefusedGroupType      Code = 707
	CommitsWithoutMembers Code = 708
	Untranslatable        Code = 709
	WillBeOverwritten     Code = 710
	JournalUnwritable     Code = 711
	PartlyApplied         Code = 712
	WrongDirection        Code = 713
)

func (c Code) String() string { return fmt.Sprintf("MM2D-%03d", int(c)) }

func (c Code) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

func (c *Code) UnmarshalText(b []byte) error {
	var n int
	if _, err := fmt.Sscanf(string(b), "MM2D-%d", &n); err != nil || Code(n).String() != string(b) {
		return fmt.Errorf("%q is not a finding code", b)
	}
	*c = Code(n)
	return nil
}

// IsLintCode reports whether c is about a configuration file (5xx). Its test fixtures are in fixtures/expected/lint.
func (c Code) IsLintCode() bool { return c/100 == 5 }
