package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/links"
)

// breakage declares which link of the chain the findings of one code break, and for which rows. A finding on a flow, topic or group
// marks no other rows. Those on one group partition need an entry only to explain other findings.
type breakage struct {
	code  finding.Code
	link  finding.Stage
	reach reach
	// symptomOf is set if the finding says only that its link is not renewed. Any earlier breakage of that reach explains it.
	symptomOf reach
	// concerns narrows the rows of the finding's subject. It may be nil.
	concerns func(flow.GroupPartition) bool
}

type reach int

const (
	harms  reach = iota // the later links are still renewed
	blocks              // the later links of its rows are not
	stops               // it blocks for every group that lives on the source, also one that has nothing outstanding
)

const (
	records    = finding.StageReplication
	offsetSync = finding.StageOffsetSyncs
	checkpoint = finding.StageCheckpoints
	commitLink = finding.StageCommit
)

// breakages is in the order of the links, and within a link, of cause and effect.
var breakages = []breakage{
	{code: codes.FlowNotFound, link: records, reach: blocks},
	{code: codes.RecordsRejected, link: records, reach: blocks, concerns: isOfFailedTask},
	{code: codes.SourceConnectorNotWorking, link: records, reach: stops, concerns: isOfStoppedConnector},
	{code: codes.CheckpointsOnWrongCluster, link: records, reach: stops},
	{code: codes.PartitionInNoTask, link: records, reach: blocks},
	{code: codes.TopicExcludedByDefault, link: records},
	{code: codes.TopicNotReplicated, link: records, reach: blocks, symptomOf: blocks},
	{code: codes.PartitionCountDiffers, link: records, reach: blocks, symptomOf: blocks, concerns: lacksTargetPartition},
	{code: codes.PartitionLeaderless, link: records, reach: blocks},
	{code: codes.ReplicationStalled, link: records, reach: blocks, symptomOf: blocks},
	{code: codes.ReplicationLagging, link: records, symptomOf: blocks},
	{code: codes.TargetLacksRecords, link: records},
	{code: codes.ReplicatedFromTheMiddle, link: records},
	{code: codes.RecordsDiffer, link: records},
	{code: codes.FailbackReinjects, link: records},
	{code: codes.RecordsArriveTwice, link: records, concerns: hasSeveralSourceConnectors},

	{code: codes.OffsetSyncsDisabled, link: offsetSync, reach: stops},
	{code: codes.OffsetSyncsWrongAlias, link: offsetSync, reach: stops},
	{code: codes.CheckpointTopicUnknown, link: offsetSync, reach: stops},
	{code: codes.OffsetSyncsUnreadable, link: offsetSync, reach: blocks},
	{code: codes.LocationMismatch, link: offsetSync, reach: stops},
	{code: codes.OffsetSyncsMissing, link: offsetSync, reach: stops, symptomOf: blocks},
	{code: codes.OffsetSyncsTwice, link: offsetSync, reach: blocks, concerns: syncs.NeedsOtherTopic},
	{code: codes.OffsetSyncRewound, link: offsetSync, concerns: syncs.IsBehindRewind},
	{code: codes.OffsetSyncsNotCompacted, link: offsetSync, concerns: isNotUnderWay},
	{code: codes.InternalTopicFragile, link: offsetSync, concerns: isNotUnderWay},
	{code: codes.OffsetSyncsShared, link: offsetSync},
	{code: codes.NoSyncForPartition, link: offsetSync, reach: blocks, symptomOf: blocks},
	{code: codes.OffsetSyncStale, link: offsetSync, reach: blocks, symptomOf: blocks},

	{code: codes.StoreLoadFailed, link: checkpoint, reach: stops, symptomOf: blocks},
	{code: codes.CheckpointTaskStorm, link: checkpoint, reach: blocks},
	{code: codes.GroupIDNotAssignable, link: checkpoint, reach: blocks},
	{code: codes.CheckpointConnectorNotWorking, link: checkpoint, reach: stops},
	{code: codes.CheckpointsMissing, link: checkpoint, reach: stops},
	{code: codes.CheckpointsEmpty, link: checkpoint, reach: stops, symptomOf: blocks},
	{code: codes.CheckpointsUnreadable, link: checkpoint},
	{code: codes.CheckpointForDeletedTopic, link: checkpoint},
	{code: codes.GroupCoordinatorUnavailable, link: checkpoint, reach: blocks},
	{code: codes.GroupNotYetDiscovered, link: checkpoint},
	{code: codes.GroupWithoutCheckpoint, link: checkpoint, symptomOf: blocks},
	{code: codes.CheckpointBehind, link: checkpoint, reach: blocks, symptomOf: stops}, // its offset sync exists

	{code: codes.GroupOffsetSyncDisabled, link: commitLink, reach: stops},
	{code: codes.GroupTypeConflict, link: commitLink},
	{code: codes.GroupActiveOnBoth, link: commitLink},
	// A checkpoint that exists is committed whatever happens to the earlier links, so this is no symptom of theirs.
	{code: codes.TargetBehindCheckpoint, link: commitLink, reach: blocks},
	{code: codes.TargetOffsetsExpired, link: commitLink, symptomOf: blocks},
	{code: codes.TooManyDuplicates, link: commitLink, symptomOf: blocks},
}

var breakageOf = func() map[finding.Code]breakage {
	byCode := map[finding.Code]breakage{}
	for _, b := range breakages {
		byCode[b.code] = b
	}
	return byCode
}()

// concernsRow reports whether a finding on the row's flow, topic or group can be about that row.
func concernsRow(fd *finding.Finding, row flow.GroupPartition) bool {
	concerns := breakageOf[fd.Code].concerns
	return fd.Slug != slugs.UnseenOppositeFlow && (concerns == nil || concerns(row))
}

// earlierBreakages returns what explains a symptom by the order of the links alone.
func earlierBreakages(symptom finding.Code) (causes []possibleCause) {
	concernsEffect := func(cause, effect *candidate) bool {
		row := effect.subject.Row
		if !row.IsSet() || row.Group == "" {
			return true
		}
		isOlder := symptom == codes.TooManyDuplicates && breakageOf[cause.finding.Code].reach == stops && outcome.WasFrozenBeforeStop(row)
		return concernsRow(cause.finding, row) && !isOlder
	}
	least := breakageOf[symptom].symptomOf
	for _, b := range breakages {
		if b.code == symptom || least == harms {
			break
		}
		if b.reach >= least {
			causes = append(causes, possibleCause{b.code, concernsEffect})
		}
	}
	return causes
}

func isOfFailedTask(row flow.GroupPartition) bool { return !activity.HasOutlivedFailedTasks(row) }

func isOfStoppedConnector(row flow.GroupPartition) bool {
	isOfOtherConnector := activity.StatusOf(row.Flow).IsReplicationDown() && !activity.StatusOf(row.SourceConnector()).IsReplicationDown()
	return !isOfOtherConnector && isOfFailedTask(row)
}

func lacksTargetPartition(row flow.GroupPartition) bool { return !row.TargetPartition().Known() }

func hasSeveralSourceConnectors(row flow.GroupPartition) bool {
	return len(row.Flow.SourceConnectorsOf(row.Topic)) != 1
}

// isNotUnderWay is for a risk, which marks only the groups for which it may have come true.
func isNotUnderWay(row flow.GroupPartition) bool {
	isOverdue := func(stage finding.Stage) bool { return links.At(row, stage).IsOverdue() }
	return !row.Checkpoint().Known() || slices.ContainsFunc(links.Stages, isOverdue)
}
