package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for configuration files.

const SyntaxError Code = 501

var _ = declare(SyntaxError, Declaration{
	Slug:     slugs.SyntaxError,
	Severity: Error,
	Stage:    StageNone,
	Title:    "The file cannot be parsed, so none of it is applied",
})

const MalformedLine Code = 502

var _ = declare(MalformedLine, Declaration{
	Slug:     slugs.MalformedLine,
	Slugs:    []slugs.Slug{slugs.MalformedFlowKey, slugs.DuplicateKey},
	Severity: Error,
	Stage:    StageNone,
	Title:    "Java parses a line differently than intended",
})

const CommentAfterValue Code = 503

var _ = declare(CommentAfterValue, Declaration{
	Slug:     slugs.CommentAfterValue,
	Slugs:    []slugs.Slug{slugs.TrailingWhitespace, slugs.QuotedValue, slugs.BackslashLost},
	Severity: Error,
	Stage:    StageNone,
	Title:    "The value is parsed with extra or missing characters",
})

const MalformedValue Code = 504

var _ = declare(MalformedValue, Declaration{
	Slug:     slugs.MalformedValue,
	Slugs:    []slugs.Slug{slugs.IntervalUnitSuspect, slugs.OffsetLagHigh, slugs.ReplicationFactorRefused},
	Severity: Error,
	Stage:    StageNone,
	Title:    "The value is invalid, or cannot mean what was intended",
})

const RegexComma Code = 505

var _ = declare(RegexComma, Declaration{
	Slug:     slugs.RegexComma,
	Slugs:    []slugs.Slug{slugs.FilterTooNarrow},
	Severity: Error,
	Stage:    StageNone,
	Title:    "A pattern list does not match what was intended",
})

const PlaceholderUnresolved Code = 506

var _ = declare(PlaceholderUnresolved, Declaration{
	Slug:     slugs.PlaceholderUnresolved,
	Severity: Info,
	Stage:    StageNone,
	Title:    "A value is an unresolved placeholder",
})

const UnknownKey Code = 507

var _ = declare(UnknownKey, Declaration{
	Slug:     slugs.UnknownKey,
	Slugs:    []slugs.Slug{slugs.MisspeltKey},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "A setting's name is not recognized",
	Headline: "MirrorMaker 2 does not know the setting {key}",
})

const NoEffectKey Code = 508

var _ = declare(NoEffectKey, Declaration{
	Slug: slugs.NoEffectKey,
	Slugs: []slugs.Slug{
		slugs.WrongPrefix,
		slugs.KeyOnWrongConnector,
		slugs.OperatorManagedKey,
		slugs.SettingOutranked,
	},
	Severity: Info,
	Stage:    StageNone,
	Title:    "A valid setting has no effect where it is set",
	Headline: "{key} {has|have} no effect where {it|they} {is|are} set",
})

const RemovedKey Code = 509

var _ = declare(RemovedKey, Declaration{
	Slug:     slugs.RemovedKey,
	Slugs:    []slugs.Slug{slugs.VersionTooOldForKey, slugs.GroupOffsetSyncUnsupported},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "A setting is not supported by your MirrorMaker 2 version",
})

const ClustersMissing Code = 510

var _ = declare(ClustersMissing, Declaration{
	Slug:     slugs.ClustersMissing,
	Slugs:    []slugs.Slug{slugs.UnknownAliasInFlow},
	Severity: Error,
	Stage:    StageNone,
	Title:    "The clusters list is missing, or lacks an alias",
})

const BootstrapServersMissing Code = 511

var _ = declare(BootstrapServersMissing, Declaration{
	Slug:     slugs.BootstrapServersMissing,
	Slugs:    []slugs.Slug{slugs.BootstrapPortMissing},
	Severity: Error,
	Stage:    StageNone,
	Title:    "A cluster has no usable bootstrap address",
})

const WorkerGroupCollision Code = 512

var _ = declare(WorkerGroupCollision, Declaration{
	Slug:     slugs.WorkerGroupCollision,
	Severity: Error,
	Stage:    StageNone,
	Title:    "Two workers share a group ID or storage topics",
})

const BlankAlias Code = 513

var _ = declare(BlankAlias, Declaration{
	Slug:     slugs.BlankAlias,
	Slugs:    []slugs.Slug{slugs.AliasOverride, slugs.BlankSeparator, slugs.SeparatorInAlias},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "An alias or the topic name separator is blank or overridden",
})

const CustomPolicy Code = 514

var _ = declare(CustomPolicy, Declaration{
	Slug:     slugs.CustomPolicy,
	Slugs:    []slugs.Slug{slugs.LegacyPolicyClass},
	Severity: Info,
	Stage:    StageNone,
	Title:    "The replication policy is not one of Kafka's own classes",
})

const IdentityFanIn Code = 515

var _ = declare(IdentityFanIn, Declaration{
	Slug:     slugs.IdentityFanIn,
	Severity: Warning,
	Stage:    StageNone,
	Title:    "Several flows write to the same target topics, with no prefix",
})

const StateMismatch Code = 516

var _ = declare(StateMismatch, Declaration{
	Slug:     slugs.StateMismatch,
	Severity: Warning,
	Stage:    StageNone,
	Title:    "One of two interdependent connectors is stopped or paused",
})

const RefreshDisabled Code = 517

var _ = declare(RefreshDisabled, Declaration{
	Slug:     slugs.RefreshDisabled,
	Slugs:    []slugs.Slug{slugs.IntervalsDisagree, slugs.NodesCannotCommunicate},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "Topic or group discovery is off, or slower than it appears",
})

const TwoWayFlows Code = 518

var _ = declare(TwoWayFlows, Declaration{
	Slug:     slugs.TwoWayFlows,
	Severity: Info,
	Stage:    StageNone,
	Title:    "Flows are enabled in both directions",
})

const DefaultExcludeLost Code = 519

var _ = declare(DefaultExcludeLost, Declaration{
	Slug:     slugs.DefaultExcludeLost,
	Slugs:    []slugs.Slug{slugs.FilterNotShared},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "A filter does not do what it appears to do",
})

const ReplicationFactorTooHigh Code = 520

var _ = declare(ReplicationFactorTooHigh, Declaration{
	Slug:     slugs.ReplicationFactorTooHigh,
	Slugs:    []slugs.Slug{slugs.ReplicationFactorDefault},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "A replication factor appears to exceed the number of brokers",
})

const CredentialsMissing Code = 521

var _ = declare(CredentialsMissing, Declaration{
	Slug:     slugs.CredentialsMissing,
	Slugs:    []slugs.Slug{slugs.CredentialsOverwritten},
	Severity: Error,
	Stage:    StageNone,
	Title:    "The authentication settings are incomplete",
})

const SecretsInline Code = 522

var _ = declare(SecretsInline, Declaration{
	Slug:     slugs.SecretsInline,
	Severity: Info,
	Stage:    StageNone,
	Title:    "A secret is stored in plain text",
})

const StrimziMissingField Code = 523

var _ = declare(StrimziMissingField, Declaration{
	Slug:     slugs.StrimziMissingField,
	Slugs:    []slugs.Slug{slugs.StrimziUnknownField, slugs.StrimziNotReady},
	Severity: Error,
	Stage:    StageNone,
	Title:    "The Strimzi resource has a wrong field, or is not applied",
})

const ExactlyOnceIncomplete Code = 524

var _ = declare(ExactlyOnceIncomplete, Declaration{
	Slug:     slugs.ExactlyOnceIncomplete,
	Severity: Info,
	Stage:    StageNone,
	Title:    "Exactly-once is enabled, but a prerequisite is missing",
})

const OffsetSyncsConflict Code = 525

var _ = declare(OffsetSyncsConflict, Declaration{
	Slug:     slugs.OffsetSyncsConflict,
	Severity: Error,
	Stage:    StageNone,
	Title:    "Offset syncs cannot be both disabled and configured",
})

const ErrorsTolerated Code = 526

var _ = declare(ErrorsTolerated, Declaration{
	Slug:     slugs.ErrorsTolerated,
	Slugs:    []slugs.Slug{slugs.RecordsTransformed, slugs.InsertedHeaderRejected},
	Severity: Warning,
	Stage:    StageNone,
	Title:    "The source connector may drop or change records",
})

const RecordsRerouted Code = 527

var _ = declare(RecordsRerouted, Declaration{
	Slug:     slugs.RecordsRerouted,
	Severity: Warning,
	Stage:    StageNone,
	Title:    "A transform renames the target topic, but not its checkpoints",
})

const ConfigurationUnreadable Code = 528

var _ = declare(ConfigurationUnreadable, Declaration{
	Slug:     slugs.ConfigurationUnreadable,
	Severity: Error,
	Stage:    StageNone,
	Title:    "A configuration cannot be read, so it was not checked",
})

const SuppressionUnused Code = 591

var _ = declare(SuppressionUnused, Declaration{
	Slug:     "suppression-unused",
	Severity: Info,
	Stage:    StageNone,
	Title:    "A suppression matches no finding in this run",
})

const SuppressionExpired Code = 592

var _ = declare(SuppressionExpired, Declaration{
	Slug:     "suppression-expired",
	Severity: Warning,
	Stage:    StageNone,
	Title:    "A suppression has expired and no longer applies",
})

const SuppressionInvalid Code = 593

var _ = declare(SuppressionInvalid, Declaration{
	Slug:     "suppression-invalid",
	Severity: Warning,
	Stage:    StageNone,
	Title:    "A suppression comment is invalid and has no effect",
})
