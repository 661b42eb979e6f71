package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// class is the code and slug by which programs tell problems apart. It also determines a finding's default severity.
// All refusals of one class are merged into one finding, with the message of the first, so a problem that needs
// different advice needs a slug of its own.
type class struct {
	code finding.Code
	slug finding.Slug // empty for the code's own
}

// The selection

func (noSuchGroup) class() class               { return class{code: codes.GroupNotOnSource} }
func (noSuchTopic) class() class               { return class{codes.GroupNotOnSource, slugs.TopicNotOnSource} }
func (unusedGroupMap) class() class            { return class{code: codes.GroupNotOnSource} }
func (unusedTopicMap) class() class            { return class{code: codes.GroupNotOnSource} }
func (unreplicatedTopics) class() class        { return class{codes.Untranslatable, slugs.NotCovered} }
func (topicsOfFilteredGroups) class() class    { return class{codes.Untranslatable, slugs.NotCovered} }
func (unconsumedTopics) class() class          { return class{codes.Untranslatable, slugs.NotCovered} }
func (groupInUnreplicatedTopics) class() class { return class{codes.Untranslatable, slugs.NotCovered} }
func (omittedBacklog) class() class            { return class{codes.Untranslatable, slugs.NotCovered} }
func (groupOutOfScope) class() class           { return class{codes.Untranslatable, slugs.NotCovered} }
func (unlistedGroups) class() class            { return class{codes.ClusterUnreachable, slugs.GroupsNotListed} }
func (unsetGroups) class() class               { return class{code: codes.GroupTypeNotTranslated} }
func (nothingSaved) class() class              { return class{codes.Untranslatable, slugs.NothingRemembered} }

// The clusters and the direction

func (sameCluster) class() class           { return class{code: codes.WrongCluster} }
func (unknownTargetID) class() class       { return class{code: codes.WrongCluster} }
func (outdatedData) class() class          { return class{code: codes.PlanStale} }
func (stateOfOtherFlow) class() class      { return class{code: codes.WrongCluster} }
func (stateOfOtherTarget) class() class    { return class{code: codes.WrongCluster} }
func (snapshotOfOtherFlow) class() class   { return class{code: codes.WrongCluster} }
func (snapshotOfOtherTarget) class() class { return class{code: codes.WrongCluster} }
func (snapshotOfOtherSource) class() class { return class{code: codes.WrongCluster} }
func (swappedSyncs) class() class          { return class{code: codes.WrongDirection} }
func (checkpointsOnSource) class() class   { return class{code: codes.WrongDirection} }
func (flowNeverRan) class() class          { return class{code: codes.WrongDirection} }
func (onlyReverseFlowRan) class() class    { return class{code: codes.WrongDirection} }
func (unprovedDirection) class() class     { return class{code: codes.WrongDirection} }
func (failedRequest) class() class         { return class{code: codes.ClusterUnreachable} }

// Groups

func (activeGroup) class() class        { return class{code: codes.RefusedActiveGroup} }
func (outsideCommit) class() class      { return class{code: codes.CommitsWithoutMembers} }
func (incompatibleTypes) class() class  { return class{code: codes.RefusedGroupType} }
func (unaskedStreams) class() class     { return class{code: codes.RefusedGroupType} }
func (oldBrokers) class() class         { return class{code: codes.RefusedGroupType} }
func (unknownBrokers) class() class     { return class{code: codes.RefusedGroupType} }
func (partitionCollision) class() class { return class{codes.Untranslatable, slugs.TwoInOne} }
func (groupCollision) class() class     { return class{codes.Untranslatable, slugs.TwoInOne} }

// Topics

func (unknownTargetName) class() class       { return class{code: codes.Untranslatable} }
func (localTopic) class() class              { return class{code: codes.Untranslatable} }
func (noTargetPartition) class() class       { return class{code: codes.Untranslatable} }
func (positionNotReplicated) class() class   { return class{code: codes.Untranslatable} }
func (noPartitionForLine) class() class      { return class{code: codes.Untranslatable} }
func (unknownPartitionForLine) class() class { return class{code: codes.Untranslatable} }
func (unreadSample) class() class            { return class{code: codes.Untranslatable} }
func (unaffordableSample) class() class      { return class{code: codes.Untranslatable} }
func (sparseTarget) class() class            { return class{codes.Untranslatable, slugs.SparseTarget} }
func (severalTargets) class() class          { return class{codes.Untranslatable, slugs.SeveralTargetTopics} }
func (olderTarget) class() class             { return class{code: codes.WrongDirection} }
func (targetsAhead) class() class            { return class{codes.WrongDirection, slugs.TargetGoesOn} }
func (unpairedTopics) class() class          { return class{codes.Untranslatable, slugs.NoTargetTopic} }
func (unprovedMap) class() class             { return class{codes.Untranslatable, slugs.MapUnproved} }

// Offsets

func (positionBeyondLog) class() class   { return class{code: codes.Untranslatable} }
func (mayBeSourceOffsets) class() class  { return class{codes.Untranslatable, slugs.NotTranslated} }
func (untranslatable) class() class      { return class{code: codes.Untranslatable} }
func (unreadTranslation) class() class   { return class{code: codes.Untranslatable} }
func (unreadTimestamp) class() class     { return class{code: codes.Untranslatable} }
func (notReplicatedBack) class() class   { return class{codes.Untranslatable, slugs.NotReplicatedBack} }
func (mayBeMisplaced) class() class      { return class{codes.Untranslatable, slugs.RecordsMayHaveMoved} }
func (misplacedSibling) class() class    { return class{codes.Untranslatable, slugs.RecordsMoved} }
func (mayBeExtrapolated) class() class   { return class{code: codes.PlanWouldSkip} }
func (costlyOffset) class() class        { return class{codes.PlanWouldSkip, slugs.SafeOffsetCostly} }
func (undecidedLeftBehind) class() class { return class{codes.PlanWouldSkip, slugs.LeftBehind} }
func (notProved) class() class           { return class{codes.PlanWouldSkip, slugs.NotProved} }
func (wouldSkip) class() class           { return class{code: codes.PlanWouldSkip} }
func (wouldRewind) class() class         { return class{code: codes.PlanWouldRewind} }
func (wouldRedeliver) class() class      { return class{code: codes.PlanWouldRewind} }
func (wouldCarryDrillHome) class() class { return class{code: codes.PlanWouldSkip} }
func (commitOfOppositeFlow) class() class {
	return class{codes.PlanWouldSkip, slugs.SourceCommitInDoubt}
}
func (wouldAdvanceHome) class() class { return class{code: codes.PlanWouldSkip} }

// Accepted offsets

func (replicationLoop) class() class  { return class{code: codes.FailbackReinjects} }
func (lackedTopics) class() class     { return class{code: codes.GroupTopicFilteredOut} }
func (absentRecords) class() class    { return class{codes.Untranslatable, slugs.RecordsMissing} }
func (shortTargets) class() class     { return class{codes.Untranslatable, slugs.ReplicationBehind} }
func (misplacedRecords) class() class { return class{codes.Untranslatable, slugs.RecordsMoved} }
func (earlierRecords) class() class   { return class{codes.PlanWouldSkip, slugs.ForeignRecords} }
func (uncomparedEarlierRecords) class() class {
	return class{codes.PlanWouldSkip, slugs.SuspectRecords}
}
func (recreatedSources) class() class       { return class{codes.Untranslatable, slugs.RecordsMissing} }
func (recreatedTargets) class() class       { return class{codes.PlanWouldSkip, slugs.SuspectRecords} }
func (loweredOffsets) class() class         { return class{codes.PlanWouldSkip, slugs.StartsEarlier} }
func (skippingOffsets) class() class        { return class{codes.PlanWouldSkip, slugs.SkipsRecords} }
func (readLeftBehind) class() class         { return class{codes.PlanWouldSkip, slugs.StartsEarlier} }
func (passedLeftBehind) class() class       { return class{codes.PlanWouldSkip, slugs.SkipsRecords} }
func (newerTopics) class() class            { return class{codes.PlanWouldSkip, slugs.SuspectRecords} }
func (storedHolds) class() class            { return class{codes.PlanWouldSkip, slugs.StartsEarlier} }
func (storedDoubt) class() class            { return class{codes.PlanWouldSkip, slugs.SuspectRecords} }
func (suspectRecords) class() class         { return class{codes.PlanWouldSkip, slugs.SuspectRecords} }
func (truncatedCommits) class() class       { return class{codes.PlanWouldSkip, slugs.SourceTruncated} }
func (undecidedEpochs) class() class        { return class{codes.PlanWouldSkip, slugs.SourceTruncated} }
func (rewoundConsumers) class() class       { return class{codes.PlanWouldRewind, slugs.RewindsConsumers} }
func (acceptedExtrapolations) class() class { return class{codes.PlanWouldSkip, slugs.MaySkip} }

// Problems whose class depends on the case

func (o otherGroupRefused) class() class { return class{code: o.code} }

func (u unreadRecords) class() class { return class{u.failures[0].code(), slugs.RecordsNotRead} }

// An unknown fact has the code of the guard that needed it.
func (u unknownFact) class() class {
	switch u.fact {
	case groupMembers:
		return class{code: codes.RefusedActiveGroup}
	case groupType:
		return class{code: codes.RefusedGroupType}
	case currentOffset, currentShareProgress:
		return class{code: codes.PlanWouldRewind}
	}
	return class{code: codes.Untranslatable}
}

func (u unmatchedTopic) class() class {
	if u.matchesInSomeFields() {
		return class{codes.Untranslatable, slugs.RecordsChanged}
	}
	return class{codes.WrongDirection, slugs.NotAReplica}
}

func (m mayBeOverwritten) class() class {
	if m.group.Persistence.Status == plan.StatusUnknown {
		return class{codes.WillBeOverwritten, slugs.MayNotHold}
	}
	return class{code: codes.WillBeOverwritten}
}
