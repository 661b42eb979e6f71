package outcome

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Assessment records how far a group's offset for one partition got through MirrorMaker 2's stages: replication,
// offset syncs, checkpoints and commit. It is based on the snapshot alone, and ignores findings.
type Assessment struct {
	Stage         finding.Stage // the first stage that is not ok
	Status        finding.PartitionState
	Disposition   finding.Disposition
	Note          string
	UnknownReason *snapshot.UnknownReason
	UnknownKey    string        // JSON key of the value that could not be determined, such as "committed.source"
	Link          standing.Link // the judgement of Stage, if that has work outstanding
}

// MayBeStarting reports whether the partition lacks only what a new flow lacks too: its target partition or an offset sync.
func (a Assessment) MayBeStarting() bool {
	return a.Status == finding.PartitionBlocked && (a.Stage == finding.StageReplication || a.Stage == finding.StageOffsetSyncs)
}

// StartupUnknownReason returns why the facts cannot show whether a flow is broken or has only just started, or nil.
func StartupUnknownReason(f *flow.Flow) *snapshot.UnknownReason {
	return cmp.Or(activity.MM2DownReason(f), f.Settings().UnknownReason) // MirrorMaker 2's deadlines depend on its settings
}

// unknownAt returns an assessment that ends at a stage because the value with the JSON key missing is unknown.
func unknownAt(stage finding.Stage, missing string, reason *snapshot.UnknownReason) Assessment {
	return Assessment{
		Stage:         stage,
		Status:        finding.PartitionUnknown,
		Disposition:   finding.DispositionUnknown,
		UnknownKey:    missing,
		UnknownReason: reason,
		Note:          "the " + factLabel(missing) + " is unknown (" + reason.String() + ")",
	}
}

// overdueAt returns an assessment that ends at a link whose deadline has passed, or may have. The finding on a late link says more.
func overdueAt(stage finding.Stage, missing string, link standing.Link) Assessment {
	late := &snapshot.UnknownReason{Code: snapshot.ReasonNeedsSecondSnapshot, Why: "MirrorMaker 2 is overdue with it"}
	return unknownAt(stage, missing, cmp.Or(link.Lacking, late))
}

// waitingFor is pendingAt with the judgement of the stage's link.
func waitingFor(stage finding.Stage, link standing.Link, note string) Assessment {
	a := pendingAt(stage, note)
	a.Link = link
	return a
}

// okAt returns an assessment that ends at a stage because MirrorMaker 2 has nothing more to do.
func okAt(stage finding.Stage, note string) Assessment {
	return Assessment{Stage: stage, Status: finding.PartitionOK, Disposition: finding.DispositionExpected, Note: note}
}

// pendingAt returns an assessment that ends at a stage which MirrorMaker 2 is expected to complete soon.
func pendingAt(stage finding.Stage, note string) Assessment {
	return Assessment{Stage: stage, Status: finding.PartitionPending, Disposition: finding.DispositionExpected, Note: note}
}

// blockedAt returns an assessment that ends at a stage which MirrorMaker 2 cannot complete at present.
func blockedAt(stage finding.Stage, note string) Assessment {
	return Assessment{Stage: stage, Status: finding.PartitionBlocked, Disposition: finding.DispositionExpected, Note: note}
}

// excludedOnPurpose returns the assessment of a group partition that the group or topic filter is meant to exclude.
func excludedOnPurpose(note string) Assessment {
	return Assessment{Status: finding.PartitionOK, Disposition: finding.DispositionIntended, Note: note}
}

// assess finds the first stage (replication, offset syncs, checkpoints, commit) at which a group partition is not ok.
// A pending status becomes unknown if MirrorMaker 2 appears to be down.
func assess(row flow.GroupPartition) Assessment {
	a := assessStages(row)
	if a.Status == finding.PartitionPending {
		if reason := activity.MM2DownReason(row.Flow); reason != nil {
			a = unknownAt(a.Stage, FactRunning, reason)
		}
	}
	// A failed request and missing pasted output are the user's to mend. Of other unknowns, the user needs what is seen.
	if a.Status == finding.PartitionUnknown && !a.UnknownReason.IsRequestFailure() && !row.Flow.Model.IsFromPaste() {
		a.Note = cmp.Or(describeGap(row), a.Note)
	}
	return a
}

// FactRunning is the key in PartitionResult.Unknown that is set if MirrorMaker 2 may not be running.
const FactRunning = "mm2Running"

func assessStages(row flow.GroupPartition) Assessment {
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
func assessFilters(row flow.GroupPartition) (Assessment, bool) {
	if decision := row.GroupFilterDecision(); decision.Known && !decision.Passes {
		return excludedOnPurpose(decision.ExclusionReason("group id")), true
	}
	if decision := row.TopicFilterDecision(); decision.Known && !decision.Passes {
		if standing.RowOf(row).Exclusion != standing.ExcludedOnPurpose {
			return blockedAt(finding.StageReplication, decision.ExclusionReason("topic name")), true
		}
		return excludedOnPurpose(decision.ExclusionReason("topic name")), true
	}
	return Assessment{}, false
}

// assessReplication assesses the replication and offset sync stages. It returns true if the assessment ends there.
func assessReplication(row flow.GroupPartition) (Assessment, bool) {
	f := row.Flow
	if row.SourcePartition().Absent() {
		return okAt(finding.StageReplication, "the topic or partition is no longer on "+f.Source), true
	}
	switch target := row.TargetPartition(); target.State() {
	case snapshot.Unknown:
		return unknownAt(finding.StageReplication, "targetTopic", target.Reason()), true
	case snapshot.Absent:
		return blockedAt(finding.StageReplication, describeMissingPartition(row)), true
	}
	syncs := row.SyncSummary()
	switch {
	case syncs.Known() || row.Checkpoint().Known(): // a checkpoint proves that an offset sync existed
		return Assessment{}, false
	case syncs.Unknown():
		return unknownAt(finding.StageOffsetSyncs, "sync", syncs.Reason()), true
	}
	return assessNoOffsetSync(row), true
}

// assessNoOffsetSync assesses a partition that exists on the target, but has no offset sync and no known checkpoint.
func assessNoOffsetSync(row flow.GroupPartition) Assessment {
	if end, known := row.TargetPartition().OrZero().End.Value(); !known || end != 0 {
		return blockedAt(finding.StageOffsetSyncs, "no offset sync")
	}
	if source, known := row.SourcePartition().Value(); known && source.End.ValueOr(0) == source.Start.ValueOr(0) {
		return okAt(finding.StageOffsetSyncs, "the partition is empty: nothing to translate")
	}
	return pendingAt(finding.StageReplication, "nothing replicated yet")
}

// assessCheckpoint assesses the checkpoint stage and, if the group partition has a checkpoint, the commit stage.
func assessCheckpoint(row flow.GroupPartition, sourceOffset int64) Assessment {
	if syncsNoOffsets(row.Flow) {
		return okAt(finding.StageNone, "the flow "+SyncsNoOffsets)
	}
	if row.Flow.NeverHadCheckpointConnector() {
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
func assessNoCheckpoint(row flow.GroupPartition, sourceOffset int64, translation expectedTranslation) Assessment {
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
	isBehindTask := standing.ChainOf(row).Checkpoint.BehindTask == tristate.Yes
	if !translation.Known && row.TargetOffset().Known() && isBehindTask && Predict(row).Outcome == finding.OutcomeResumes {
		return okAt(finding.StageCheckpoints, "probably older than the task's offset syncs; the offset on "+row.Flow.Target+" skips no records")
	}
	return assessFirstCheckpoint(row, translation)
}

// assessUntranslatable assesses a source offset that is older than every usable offset sync. That is ok if the group
// already has a target offset of at most maxTargetOffset, or a higher one that compaction explains.
func assessUntranslatable(row flow.GroupPartition, maxTargetOffset int64) Assessment {
	note := "older than the oldest usable offset sync"
	if row.TargetOffset().ValueOr(flow.UnboundedOffset) > maxTargetOffset && !IsExcusedByCompaction(row) {
		return blockedAt(finding.StageCheckpoints, note)
	}
	if Predict(row).Outcome != finding.OutcomeUnknown {
		note += "; the offset on " + row.Flow.Target + " skips no records"
	}
	return okAt(finding.StageCheckpoints, note)
}

// assessFirstCheckpoint assesses a group partition that has no checkpoint, although its offset may be translatable.
func assessFirstCheckpoint(row flow.GroupPartition, translation expectedTranslation) Assessment {
	const stage = finding.StageCheckpoints
	f := row.Flow
	assigned := row.IsAssignedToCheckpointTask()
	switch {
	case assigned.Known() && !assigned.OrZero():
		return blockedAt(stage, "MirrorMaker 2 has not assigned the group to a checkpoint task yet")
	case assigned.Known() && f.Settings().UnknownReason != nil:
		// The deadline for a first checkpoint depends on the settings.
		return unknownAt(stage, "settings", f.Settings().UnknownReason)
	case assigned.Known() && standing.JobsOf(f).Checkpoints.IsStarting:
		// In any version, a task that has just started has not written checkpoints yet.
		return waitingFor(stage, standing.ChainOf(row).Checkpoint.Link, "no checkpoint yet: the task has just started")
	case !translation.Known:
		why := "no checkpoint; possible causes: the committed offset is older than the offset syncs that the task " +
			"still holds (MM2D-206), or the task writes no checkpoint (MM2D-214): " + translation.Why
		return unknownAt(stage, "mm2Expected", &snapshot.UnknownReason{Code: snapshot.ReasonUndetermined, Why: why})
	case assigned.Unknown():
		why := "no checkpoint, and it is unknown whether the group is assigned to a checkpoint task (" +
			assigned.Reason().String() +
			"); possible causes: the group is not discovered yet (MM2D-205), or the task writes no checkpoint " +
			"(MM2D-214)"
		return unknownAt(stage, "checkpoint", &snapshot.UnknownReason{Code: snapshot.ReasonUndetermined, Why: why})
	}
	if source, known := row.SourcePartition().Value(); known && source.Start.Unknown() {
		return unknownAt(stage, "source.start", source.Start.Reason())
	}
	if link := standing.ChainOf(row).Checkpoint.Link; link.IsOverdue() {
		return overdueAt(stage, "checkpoint", link)
	}
	return pendingAt(stage, "the first checkpoint is pending")
}

func describeMissingPartition(row flow.GroupPartition) string {
	if f := row.Flow; f.Dst.Topic(row.TargetTopicName) != nil {
		return fmt.Sprintf("partition %d of %s does not exist on %s", row.Part, row.TargetTopicName, f.Target)
	}
	return fmt.Sprintf("the topic %s does not exist on %s", row.TargetTopicName, row.Flow.Target)
}
