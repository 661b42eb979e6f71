package causes

import (
	"maps"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// possibleCause is a finding code that can explain another finding. A finding with that code counts as the cause only
// if it concerns the same group, topic and partition, or something that includes them.
type possibleCause struct {
	code finding.Code
	when func(cause, effect *candidate) bool // a further condition, or nil
}

// causesOf maps a finding code to the findings that can cause it, beyond those that follow from the order of the links. The first
// that was found, and whose condition holds, is taken as the cause. An entry for an earlier link narrows what that link explains.
var causesOf = func() map[finding.Code][]possibleCause {
	causes := maps.Clone(qualifiedCauses)
	for _, declared := range finding.Codes {
		for _, effect := range declared.Explains {
			causes[effect] = append(causes[effect], possibleCause{code: declared.Code})
		}
	}
	return causes
}()

// qualifiedCauses has, for an effect, the causes that need a condition or must be tried before another. Any other cause names the
// effect in its own declaration, and is tried after these.
var qualifiedCauses = map[finding.Code][]possibleCause{
	codes.FlowNotFound: {
		{codes.PodNotRunning, isCauseAnError},
	},
	codes.OffsetSyncsMissing: {
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.ACLMissing, isInternalTopicACL},
	},
	codes.NoSyncForPartition: {
		{codes.RecordsRejected, mayGetSyncOnceReplicating},
		{codes.SourceConnectorNotWorking, mayGetSyncOnceReplicating},
		{codes.OffsetSyncsNotCompacted, wereSyncsDeleted},
		{codes.InternalTopicFragile, isSyncsTopicBelowMinISR},
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.ACLMissing, isNotGroupACL},
	},
	codes.OffsetSyncStale: {
		{codes.ACLMissing, isInternalTopicACL},
		{codes.InternalTopicFragile, isSyncsTopicBelowMinISR},
	},
	codes.OffsetSyncRewound: {
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
		{codes.RecordsArriveTwice, whenPartition(hasOverlappingConnectors)},
	},
	codes.OffsetSyncsTwice: {
		{codes.OffsetSyncsWrongAlias, nil},
	},
	codes.TopicNotReplicated: {
		{codes.CheckpointTopicUnknown, nil},
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.ACLMissing, isNotGroupACL},
	},
	codes.ReplicationStalled: {
		{codes.ACLMissing, isNotGroupACL},
	},
	codes.SourceConnectorNotWorking: {
		{codes.RecordsRejected, failedOnRejection},
		{codes.PodNotRunning, nil},
		{codes.ACLMissing, failedOnDenial},
	},
	codes.TargetLacksRecords: {
		{codes.OffsetSyncRewound, whenPartition(syncs.IsSplitByPolicy)},
	},
	codes.RecordsDropped: {
		{codes.RecordsRejected, mayDropRejectedRecords},
		{codes.ACLMissing, func(cause, effect *candidate) bool { return isNoPastGap(cause, effect) && isNotGroupACL(cause, effect) }},
		{codes.OffsetSyncsShared, nil},
		{codes.OffsetFromEarlierTopic, nil},
	},
	codes.AbortedRecordsReplicated: {
		{codes.ConfigNotInForce, isolationDiffers},
	},
	codes.PartitionInNoTask: {
		{codes.CheckpointsOnWrongCluster, nil},
		{codes.ACLMissing, isInternalTopicACL},
		{codes.ConfigNotInForce, topicSelectionDiffers},
	},
	codes.CheckpointsMissing: {
		{codes.FlowNotFound, nil},
		{codes.SourceConnectorNotWorking, mayBringCheckpointsTopic},
		{codes.OffsetSyncsDisabled, nil},
		{codes.CheckpointsOnWrongCluster, nil},
		{codes.CheckpointTopicUnknown, nil},
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.LocationMismatch, nil},
		{codes.CheckpointConnectorNotWorking, nil},
		{codes.ACLMissing, isInternalTopicACL},
	},
	codes.CheckpointsEmpty: {
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.OffsetBeforeOldestSync, nil},
		{codes.KnownBug, bugExplains},
	},
	codes.GroupTopicFilteredOut: {
		{codes.TopicExcludedByDefault, nil},
		{codes.FlowNotFound, nil},
		{codes.ConfigNotInForce, topicSelectionDiffers},
	},
	codes.GroupNotYetDiscovered: {
		{codes.SourceConnectorNotWorking, nil},
		{codes.GroupIDNotAssignable, nil},
		{codes.CheckpointConnectorNotWorking, nil},
		{codes.CheckpointsMissing, nil},
		{codes.ACLMissing, isGroupACL},
	},
	codes.OffsetBeforeOldestSync: {
		{codes.TargetAheadOfCheckpoint, whenPartition(lacksCheckpoint)}, // its rewind sets the offset that is not translated
		{codes.TargetRetentionShorter, whenPartition(hasLostRecords)},   // no offset would bring them back
		{codes.FlowNotFound, nil},
		{codes.OffsetSyncsWrongAlias, nil},
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
		{codes.OffsetSyncsNotCompacted, wereNeededSyncsDeleted},
		{codes.OffsetSyncsTwice, whenPartition(isBeforeOldestSync)},
		{codes.OffsetSyncRewound, isFaultAfterRewind},
		{codes.ReplicatedFromTheMiddle, whenPartition(isBeforeFirstReplicatedRecord)},
		{codes.CheckpointTopicUnknown, nil},
		{codes.CheckpointTaskStorm, losesSyncsOnRestart},
		{codes.OffsetSyncsUnreadable, nil},
		{codes.LocationMismatch, nil},
		{codes.GroupOffsetSyncDisabled, whenPartition(hasCheckpointButNoTargetOffset)},
		{codes.OffsetFromEarlierTopic, nil},
		{codes.ACLMissing, isInternalTopicACL},
	},
	codes.CheckpointBehind: {
		{codes.LatencyBudget, whenJobIsOff(mm2.KeyEmitCheckpointsInterval)},
	},
	codes.CheckpointConnectorNotWorking: {
		{codes.PodNotRunning, nil},
		{codes.FlowNotFound, nil},
		{codes.SourceConnectorNotWorking, mayEndWithSourceFix},
		{codes.OffsetSyncsDisabled, isConnectorMissing},
		{codes.CheckpointTopicUnknown, nil},
		{codes.ConfigNotInForce, isDisabledByRunningConfig},
		{codes.ACLMissing, isInternalTopicACL},
	},
	codes.GroupWithoutCheckpoint: {
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.OffsetBeforeOldestSync, nil},
		{codes.KnownBug, bugExplains},
	},
	codes.CheckpointForDeletedTopic: {
		{codes.TopicNotReplicated, concernsOnlyCauseTopic},
	},
	codes.GroupOffsetSyncDisabled: {
		{codes.ConfigNotInForce, whenSettingDiffers(mm2.KeySyncGroupOffsetsEnabled)},
	},
	codes.GroupActiveOnTarget: {
		{codes.DrillUnderWay, isGroupInDrill},
		{codes.MoveDisputed, isMoveOfGroupDisputed},
		{codes.GroupOffsetSyncDisabled, isEffectOnlyInfo},
	},
	codes.TargetAheadOfCheckpoint: {
		{codes.DrillUnderWay, isGroupInDrill},
		{codes.MoveDisputed, isMoveOfGroupDisputed},
		{codes.GroupHomeUnknown, nil},
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
		{codes.OffsetSyncRewound, whenPartition(refersToDeletedTargetTopic)},
		{codes.CheckpointsOnWrongCluster, nil},
		{codes.OffsetCopiedUntranslated, nil},
		{codes.SyncTooOldToExtrapolate, nil},
		{codes.GroupActiveOnTarget, nil},
		{codes.GroupActiveOnBoth, nil},
		{codes.GroupWrittenByTwoFlows, whenPartition(committedByOtherFlow)},
		{codes.OffsetFromEarlierTopic, nil},
		{codes.ReplicatedFromTheMiddle, whenPartition(isInGapOfRecreatedSource)},
	},
	codes.TargetBehindCheckpoint: {
		{codes.LatencyBudget, whenJobIsOff(mm2.KeyEmitCheckpointsInterval, mm2.KeySyncGroupOffsetsInterval)},
		{codes.OffsetFromEarlierTopic, whenPartition(flow.GroupPartition.HasCheckpointBeyondLogEnd)},
		{codes.SourceConnectorNotWorking, nil},
		{codes.PartitionLeaderless, isCoordinatorLeaderless},
		{codes.InternalTopicFragile, isConsumerOffsetsBelowMinISR},
		{codes.CheckpointsOnWrongCluster, nil},
		{codes.CheckpointTopicUnknown, nil},
		{codes.StoreLoadFailed, nil},
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.LocationMismatch, nil},
		{codes.CheckpointConnectorNotWorking, nil},
		{codes.CheckpointsEmpty, nil},
		{codes.KnownBug, bugExplains},
		{codes.GroupOffsetSyncDisabled, nil},
		{codes.GroupActiveOnTarget, nil},
		{codes.GroupTypeConflict, nil},
		{codes.GroupActiveOnBoth, nil},
		{codes.TargetOffsetNegative, nil},
		{codes.CommitMetadataTooLarge, nil},
		{codes.ReadsAnotherTopic, nil},
		{codes.GroupOffsetCommitDenied, nil},
		{codes.GroupCoordinatorUnavailable, nil},
		{codes.OffsetBeforeOldestSync, whenPartition(hasForgottenCheckpoint)},
	},
	codes.GroupActiveOnBoth: {
		{codes.DrillUnderWay, isGroupInDrill},
		{codes.MoveDisputed, isMoveOfGroupDisputed},
	},
	codes.TargetOffsetOutOfRange: {
		{codes.TargetRetentionShorter, isOfSameGroupOrEndsWithRetention},
		{codes.TargetKeepsLess, endsWithRetention},
		{codes.SourceConnectorNotWorking, whenPartition(needsOnlyNewerOffset)},
		{codes.OffsetBeforeOldestSync, nil},
		{codes.CheckpointConnectorNotWorking, whenPartition(needsOnlyNewerOffset)},
		{codes.GroupOffsetSyncDisabled, whenPartition(needsOnlyNewerOffset)},
		{codes.TargetBehindCheckpoint, whenPartition(needsOnlyNewerOffset)},
	},
	codes.NegativeLag: {
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
		{codes.OffsetSyncRewound, whenPartition(refersToDeletedTargetTopic)},
		{codes.CheckpointsOnWrongCluster, nil},
		{codes.OffsetCopiedUntranslated, nil},
		{codes.SyncTooOldToExtrapolate, nil},
	},
	codes.TooManyDuplicates: {
		{codes.OffsetSyncStale, whenPartition(isPastNewestSync)},
		{codes.OffsetSyncRewound, whenPartition(lostSyncsInRewind)},
		{codes.OffsetFromEarlierTopic, nil},
	},
	codes.OffsetCopiedUntranslated: {
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
		{codes.CheckpointsOnWrongCluster, nil},
	},
	codes.WouldSkipRecords: {
		{codes.DrillUnderWay, isGroupInDrill},
		{codes.MoveDisputed, isMoveOfGroupDisputed},
		{codes.CheckpointsOnWrongCluster, nil},
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
		{codes.OffsetFromEarlierTopic, nil},
	},
	codes.SyncTooOldToExtrapolate: {
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
	},
	codes.OffsetFromEarlierTopic: {
		{codes.CheckpointsOnWrongCluster, nil},
		{codes.OffsetSyncsShared, whenPartition(hasTwoSyncWriters)},
		{codes.OffsetSyncRewound, whenPartition(haveSyncsRewound)},
		{codes.ConfigNotInForce, topicNamingDiffers},
		{codes.CheckpointTopicUnknown, onlyAppearsRecreated},
	},
	codes.TargetKeepsLess: {
		{codes.RecordsRejected, isAboutAcceptedRecords},
	},
}
