package engine

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/accuracy"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/checkpoints"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/commit"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Values of PartitionResult.Status for a group partition that has no finding.
const (
	statusOK      = "ok"
	statusPending = "moving"
	statusUnknown = "unknown"
	// statusBlocked means that an earlier stage stops the offset. A finding on the flow, topic or group should give
	// the cause.
	statusBlocked = "waiting"
)

// assessment records how far a group's offset for one partition got through MirrorMaker 2's stages: replication,
// offset syncs, checkpoints and commit. It is based on the snapshot alone, and ignores findings.
type assessment struct {
	stage         finding.Stage // the first stage that is not ok
	status        string
	disposition   finding.PartitionCondition
	note          string
	unknownReason *snapshot.UnknownReason
	unknownKey    string // JSON key of the value that could not be determined, such as "committed.source"
}

// unknownAt returns an assessment that ends at a stage because the value with the JSON key missing is unknown.
func unknownAt(stage finding.Stage, missing string, reason *snapshot.UnknownReason) assessment {
	return assessment{
		stage:         stage,
		status:        statusUnknown,
		disposition:   finding.DispositionUnknown,
		unknownKey:    missing,
		unknownReason: reason,
		note:          "the " + outcome.FactLabel(missing) + " is unknown (" + reason.String() + ")",
	}
}

// okAt returns an assessment that ends at a stage because MirrorMaker 2 has nothing more to do.
func okAt(stage finding.Stage, note string) assessment {
	return assessment{stage: stage, status: statusOK, disposition: finding.DispositionExpected, note: note}
}

// pendingAt returns an assessment that ends at a stage which MirrorMaker 2 is expected to complete soon.
func pendingAt(stage finding.Stage, note string) assessment {
	return assessment{stage: stage, status: statusPending, disposition: finding.DispositionExpected, note: note}
}

// blockedAt returns an assessment that ends at a stage which MirrorMaker 2 cannot complete at present.
func blockedAt(stage finding.Stage, note string) assessment {
	return assessment{stage: stage, status: statusBlocked, disposition: finding.DispositionExpected, note: note}
}

// excludedOnPurpose returns the assessment of a group partition that the group or topic filter is meant to exclude.
func excludedOnPurpose(note string) assessment {
	return assessment{status: statusOK, disposition: finding.DispositionIntended, note: note}
}

// assess finds the first stage (replication, offset syncs, checkpoints, commit) at which a group partition is not ok.
// A pending status becomes unknown if MirrorMaker 2 appears to be down.
func assess(row flow.GroupPartition) assessment {
	a := assessStages(row)
	if a.status == statusPending {
		if reason := row.Flow.MM2DownReason(); reason != nil {
			return unknownAt(a.stage, factRunning, reason)
		}
	}
	return a
}

// factRunning is the key in PartitionResult.Unknown that is set if MirrorMaker 2 may not be running.
const factRunning = "mm2Running"

func assessStages(row flow.GroupPartition) assessment {
	f := row.Flow
	if row.Part < 0 { // the row stands for a whole group whose offsets are unknown
		return unknownAt(finding.StageCheckpoints, "committed.source", f.Src.Group(row.Group).Offsets.Reason())
	}
	if a, isExcluded := assessFilters(row); isExcluded {
		return a
	}
	sourceOffset, state := row.SourceOffset().Get()
	if state == snapshot.Unknown {
		return unknownAt(finding.StageCheckpoints, "committed.source", row.SourceOffset().Reason())
	}
	if state == snapshot.Absent || sourceOffset < 0 {
		return okAt(finding.StageCheckpoints, "no committed offset on "+f.Source)
	}
	if a, stop := assessReplication(row); stop {
		return a
	}
	return assessCheckpoint(row, sourceOffset)
}

// assessFilters returns an assessment and true if the group filter or the topic filter excludes the group partition.
func assessFilters(row flow.GroupPartition) (assessment, bool) {
	if decision := row.GroupFilterDecision(); decision.Known && !decision.Passes {
		return excludedOnPurpose(decision.ExclusionReason("group id")), true
	}
	if decision := row.TopicFilterDecision(); decision.Known && !decision.Passes {
		if !row.IsTopicExcludedOnPurpose() {
			return blockedAt(finding.StageReplication, decision.ExclusionReason("topic name")), true
		}
		return excludedOnPurpose(decision.ExclusionReason("topic name")), true
	}
	return assessment{}, false
}

// assessReplication assesses the replication and offset sync stages. It returns true if the assessment ends there.
func assessReplication(row flow.GroupPartition) (assessment, bool) {
	f := row.Flow
	if row.SourcePartition().Absent() {
		return okAt(finding.StageReplication, "the topic or partition is no longer on "+f.Source), true
	}
	switch target := row.TargetPartition(); target.State() {
	case snapshot.Unknown:
		return unknownAt(finding.StageReplication, "targetTopic", target.Reason()), true
	case snapshot.Absent:
		return blockedAt(finding.StageReplication, "no target topic or partition on "+f.Target), true
	}
	syncs := row.SyncSummary()
	switch {
	case syncs.Known() || row.Checkpoint().Known(): // a checkpoint proves that an offset sync existed
		return assessment{}, false
	case syncs.Unknown():
		return unknownAt(finding.StageOffsetSyncs, "sync", syncs.Reason()), true
	}
	return assessNoOffsetSync(row), true
}

// assessNoOffsetSync assesses a partition that exists on the target, but has no offset sync and no known checkpoint.
func assessNoOffsetSync(row flow.GroupPartition) assessment {
	if end, known := row.TargetPartition().OrZero().End.Value(); !known || end != 0 {
		return blockedAt(finding.StageOffsetSyncs, "no offset sync")
	}
	if source, known := row.SourcePartition().Value(); known && source.End.ValueOr(0) == source.Start.ValueOr(0) {
		return okAt(finding.StageOffsetSyncs, "the partition is empty: nothing to translate")
	}
	return pendingAt(finding.StageReplication, "nothing replicated yet")
}

// assessCheckpoint assesses the checkpoint stage and, if the group partition has a checkpoint, the commit stage.
func assessCheckpoint(row flow.GroupPartition, sourceOffset int64) assessment {
	if row.Flow.IsReturnFlow() {
		return okAt(finding.StageNone, "the flow "+syncsNoOffsets)
	}
	if row.Flow.ReplicatesOnlyRecords() {
		return blockedAt(finding.StageCheckpoints, "no checkpoint connector")
	}
	if passes := row.PassesCheckpointFilters(); passes.Unknown() {
		return unknownAt(finding.StageCheckpoints, "filters", passes.Reason())
	}
	checkpoint, state := row.Checkpoint().Get()
	if state == snapshot.Unknown {
		return unknownAt(finding.StageCheckpoints, "checkpoint", row.Checkpoint().Reason())
	}
	var translation expectedTranslation
	translation.SimulatedTranslation, translation.syncsState, translation.reason = row.SimulateTranslation(sourceOffset)
	if state == snapshot.Absent {
		return assessNoCheckpoint(row, sourceOffset, translation)
	}
	return assessCommit(row, checkpoint, translation)
}

// expectedTranslation is how MirrorMaker 2 would translate a group's source offset, according to the offset syncs.
type expectedTranslation struct {
	flow.SimulatedTranslation
	syncsState snapshot.FactState      // whether the partition's offset syncs are known, absent or unknown
	reason     *snapshot.UnknownReason // why they are unknown
}

// isCertain reports whether it is known what MirrorMaker 2 would do: translate the offset, or fail to.
func (t expectedTranslation) isCertain() bool { return t.syncsState == snapshot.Known && t.Known }

// assessNoCheckpoint finds out why a group partition has no checkpoint.
func assessNoCheckpoint(row flow.GroupPartition, sourceOffset int64, translation expectedTranslation) assessment {
	if translation.syncsState == snapshot.Unknown {
		return unknownAt(finding.StageOffsetSyncs, "sync", translation.reason)
	}
	source, hasSource := row.SourcePartition().Value()
	logStart := source.Start.ValueOr(0)
	hasNoTranslation := translation.syncsState == snapshot.Absent || translation.Untranslatable || !translation.Known
	if hasSource && sourceOffset < logStart && hasNoTranslation {
		note := fmt.Sprintf("committed offset %d is below the log start offset %d on %s: nothing to translate",
			sourceOffset, logStart, row.Flow.Source)
		return okAt(finding.StageCheckpoints, note)
	}
	if translation.isCertain() && translation.Untranslatable {
		return assessUntranslatable(row, translation.MaxTargetOffset)
	}
	return assessFirstCheckpoint(row, translation)
}

// assessUntranslatable assesses a source offset that is older than every usable offset sync. That is ok if the group
// already has a target offset of at most maxTargetOffset.
func assessUntranslatable(row flow.GroupPartition, maxTargetOffset int64) assessment {
	note := "older than the oldest usable offset sync"
	if row.TargetOffset().ValueOr(flow.UnboundedOffset) > maxTargetOffset {
		return blockedAt(finding.StageCheckpoints, note)
	}
	if outcome.Predict(row).Outcome != finding.OutcomeUnknown {
		note += "; the offset on " + row.Flow.Target + " skips no records"
	}
	return okAt(finding.StageCheckpoints, note)
}

// assessFirstCheckpoint assesses a group partition that has no checkpoint, although its offset may be translatable.
func assessFirstCheckpoint(row flow.GroupPartition, translation expectedTranslation) assessment {
	const stage = finding.StageCheckpoints
	f := row.Flow
	assigned := row.IsAssignedToCheckpointTask()
	switch {
	case assigned.Known() && !assigned.OrZero():
		return blockedAt(stage, "MirrorMaker 2 has not assigned the group to a checkpoint task yet")
	case assigned.Known() && f.Settings().UnknownReason != nil:
		// The deadline for a first checkpoint depends on the settings.
		return unknownAt(stage, "settings", f.Settings().UnknownReason)
	case assigned.Known() && f.CheckpointTaskJustStarted():
		// In any version, a task that has just started has not written checkpoints yet.
		return pendingAt(stage, "no checkpoint yet: the task has just started")
	case !translation.Known:
		why := "no checkpoint; possible causes: the committed offset is older than the offset syncs that the task " +
			"still holds (MM2D-206), or the task writes no checkpoint (MM2D-214): " + translation.Why
		return unknownAt(stage, "mm2Expected", &snapshot.UnknownReason{Code: "undetermined", Why: why})
	case assigned.Unknown():
		why := "no checkpoint, and it is unknown whether the group is assigned to a checkpoint task (" +
			assigned.Reason().String() +
			"); possible causes: the group is not discovered yet (MM2D-205), or the task writes no checkpoint " +
			"(MM2D-214)"
		return unknownAt(stage, "checkpoint", &snapshot.UnknownReason{Code: "undetermined", Why: why})
	}
	if source, known := row.SourcePartition().Value(); known && source.Start.Unknown() {
		return unknownAt(stage, "source.start", source.Start.Reason())
	}
	if checkpoints.IsFirstCheckpointOverdue(row, false) {
		why := "the group is assigned to a checkpoint task and its committed offset is translatable, but it has no " +
			"checkpoint. Either its first commit is very recent, or the task writes no checkpoint (MM2D-214). One " +
			"snapshot cannot show which"
		return unknownAt(stage, "checkpoint", &snapshot.UnknownReason{Code: "one-look", Why: why})
	}
	return pendingAt(stage, "the first checkpoint is pending")
}

// assessCommit assesses whether a group partition's checkpoint is committed on the target, and is up to date.
func assessCommit(row flow.GroupPartition, checkpoint snapshot.Checkpoint, translation expectedTranslation) assessment {
	if a, isUnknown := assessUnknownCommitData(row, checkpoint, translation); isUnknown {
		return a
	}
	f := row.Flow
	targetOffset, state := row.TargetOffset().Get()
	isUncommitted := state == snapshot.Absent || targetOffset < checkpoint.Downstream
	isTranslatable := translation.isCertain() && !translation.Untranslatable
	switch {
	case f.IsGroupOffsetSyncOn() == tristate.No && isUncommitted:
		return blockedAt(finding.StageCommit, "group offset sync is disabled")
	case row.ActiveOnTarget():
		return okAt(finding.StageCommit, "active on "+f.Target)
	case isUncommitted:
		return assessUncommittedCheckpoint(row, checkpoint)
	case isTranslatable && translation.TargetOffset > checkpoint.Downstream:
		interval := f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsInterval, 60)
		note := fmt.Sprintf("translated offset %d is waiting for the next checkpoint (every %d s)",
			translation.TargetOffset, interval)
		return pendingAt(finding.StageCheckpoints, note)
	}
	return okAt(finding.StageNone, "")
}

// assessUnknownCommitData returns an assessment and true if data that is needed to judge the group's offset on the
// target is unknown.
func assessUnknownCommitData(
	row flow.GroupPartition, checkpoint snapshot.Checkpoint, translation expectedTranslation,
) (assessment, bool) {
	target := row.TargetOffset()
	if target.Unknown() {
		return unknownAt(finding.StageCommit, "committed.target", target.Reason()), true
	}
	if group := row.TargetGroup(); group.Unknown() {
		return unknownAt(finding.StageCommit, "targetGroup", group.Reason()), true
	}
	if offset, hasOffset := target.Value(); hasOffset {
		if offset > checkpoint.Downstream && translation.syncsState == snapshot.Unknown {
			// Only the offset syncs show whether an offset above the checkpoint is too high.
			return unknownAt(finding.StageCommit, "sync", row.SyncSummary().Reason()), true
		}
		if state, reason := logEndState(row.TargetPartition()); state == snapshot.Unknown {
			return unknownAt(finding.StageAccuracy, "target.end", reason), true
		}
		if reason := targetLogStartUnknownReason(row); reason != nil {
			return unknownAt(finding.StageAccuracy, "target.start", reason), true
		}
	}
	subject := flow.CheckSubject{Flow: row.Flow, Group: row.Group, Row: row}
	if reason := commit.GroupTypeUnknownReason(row.Flow.Model, subject); reason != nil {
		// With some group types, MirrorMaker 2's commit fails or rewinds the offset.
		return unknownAt(finding.StageCommit, "targetGroup.type", reason), true
	}
	if reason := commitChecksUnknownReason(row, checkpoint); reason != nil {
		return unknownAt(finding.StageCommit, "committed.target", reason), true
	}
	if reason := accuracy.TargetOffsetAwaitsReplicationReason(row); reason != nil {
		return unknownAt(finding.StageAccuracy, "exact", reason), true
	}
	return assessment{}, false
}

// assessUncommittedCheckpoint assesses a group without members on the target, whose offset there is missing or below
// its checkpoint.
func assessUncommittedCheckpoint(row flow.GroupPartition, checkpoint snapshot.Checkpoint) assessment {
	const stage = finding.StageCommit
	f := row.Flow
	if f.IsGroupOffsetSyncOn() == tristate.Unknown {
		return unknownAt(stage, "settings", f.Settings().UnknownReason)
	}
	if checkpoint.Time == 0 {
		why := fmt.Sprintf("checkpoint offset %d is not committed, and the pasted output does not show since when: "+
			"either the next group offset sync is pending, or the commit fails "+
			"(MM2D-304, MM2D-306)", checkpoint.Downstream)
		return unknownAt(stage, "committed.target", &snapshot.UnknownReason{Code: snapshot.ReasonNotPasted, Why: why})
	}
	if row.IsCommitOverdue(checkpoint) {
		why := "MirrorMaker 2's commit is overdue; --observe 1m shows whether the group has just stopped on " +
			f.Target + " or group offset sync is not running, as in MM2D-304"
		return unknownAt(stage, "committed.target", &snapshot.UnknownReason{Code: "one-look", Why: why})
	}
	interval := f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsInterval, 60)
	note := fmt.Sprintf("checkpoint offset %d is waiting for the next group offset sync (every %d s)",
		checkpoint.Downstream, interval)
	return pendingAt(stage, note)
}

// targetLogStartUnknownReason returns why the log start offset of an existing target partition is unknown, or nil.
func targetLogStartUnknownReason(row flow.GroupPartition) *snapshot.UnknownReason {
	if partition, exists := row.TargetPartition().Value(); exists && partition.Start.Unknown() {
		return partition.Start.Reason()
	}
	return nil
}

// commitChecksUnknownReason returns why it is unknown whether the offset on the target is out of range, has a wrong
// leader epoch, will be rewound, or cannot be committed because of the size of its metadata. Otherwise it returns nil.
func commitChecksUnknownReason(row flow.GroupPartition, checkpoint snapshot.Checkpoint) *snapshot.UnknownReason {
	model := row.Flow.Model
	subject := flow.CheckSubject{Flow: row.Flow, Group: row.Group, Topic: row.Topic, Row: row}
	if reason := targetLogStartUnknownReason(row); reason != nil && row.TargetOffset().ValueOr(0) > 0 {
		return reason
	}
	if commit.HasTargetCommitWithLeaderEpoch(model, subject) {
		if reason := commit.LeaderEpochEndUnknownReason(model, subject); reason != nil {
			return reason
		}
	}
	if commit.MayMM2LowerTargetOffset(model, subject) && row.TargetOffset().ValueOr(0) > checkpoint.Downstream {
		return commit.OverwriteRiskUnknownReason(model, subject)
	}
	exceedsDefaultLimit := commit.CommitMetadataLength(checkpoint) > commit.DefaultOffsetMetadataMaxBytes
	if exceedsDefaultLimit && commit.MayCommitExceedMetadataLimit(model, subject) {
		return commit.MetadataLimitUnknownReason(model, subject)
	}
	return nil
}

// assessedPartition pairs a group partition in the snapshot with its result in the report.
type assessedPartition struct {
	result    *finding.PartitionResult
	partition flow.GroupPartition
	stage     finding.Stage // the first stage that is not ok
}
