package engine

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/diagnose/checks/accuracy"
	"github.com/mm2doctor/mm2doctor/diagnose/checks/checkpoints"
	"github.com/mm2doctor/mm2doctor/diagnose/checks/commit"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Values of PartitionResult.Status for a group partition that has no finding.
const (
	statusOK      = "ok"
	statusPending = "moving"
	statusUnknown = "unknown"
	statusBlocked = "waiting" // blocked by an earlier stage; a finding on the flow, topic or group should give the cause
)

// assessment records how far a group's offset got through the pipeline (replication, offset syncs, checkpoints, commit), ignoring findings.
type assessment struct {
	stage         finding.Stage // the first pipeline stage that is not ok
	status        string
	disposition   finding.PartitionCondition
	note          string
	unknownReason *snapshot.UnknownReason
	unknownKey    string // JSON key of the value that could not be determined, such as "committed.source"
}

func unknownAt(l finding.Stage, missing string, reason *snapshot.UnknownReason) assessment {
	return assessment{
		stage:         l,
		status:        statusUnknown,
		disposition:   finding.DispositionUnknown,
		unknownKey:    missing,
		unknownReason: reason,
		note:          flow.FactLabel(missing) + " unknown: " + reason.String(),
	}
}

func expectedAt(l finding.Stage, note string) assessment {
	return assessment{stage: l, status: statusOK, disposition: finding.DispositionExpected, note: note}
}

// assess finds the first stage (replication, offset syncs, checkpoints, commit) at which a group partition is not ok. A pending status
// becomes unknown if MirrorMaker 2 appears to be down.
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
	if row.Part < 0 {
		g := f.Src.Group(row.Group)
		return unknownAt(finding.StageCheckpoints, "committed.source", g.Offsets.Reason())
	}
	if g := row.GroupFilterDecision(); g.Known && !g.Passes {
		return assessment{status: statusOK, disposition: finding.DispositionIntended, note: g.ExclusionReason("group id")}
	}
	if t := row.TopicFilterDecision(); t.Known && !t.Passes {
		if row.IsExcludedUnintentionally() {
			return assessment{
				stage:       finding.StageReplication,
				status:      statusBlocked,
				disposition: finding.DispositionExpected,
				note:        t.ExclusionReason("topic name"),
			}
		}
		return assessment{status: statusOK, disposition: finding.DispositionIntended, note: t.ExclusionReason("topic name")}
	}
	sourceOffset, ust := row.SourceOffset().Get()
	if ust == snapshot.Unknown {
		return unknownAt(finding.StageCheckpoints, "committed.source", row.SourceOffset().Reason())
	}
	if ust == snapshot.Absent || sourceOffset < 0 {
		return expectedAt(finding.StageCheckpoints, "no committed offset on "+f.Source)
	}
	if a, stop := assessReplication(row); stop {
		return a
	}
	if f.ReplicatesOnlyRecords() {
		return assessment{
			stage:       finding.StageCheckpoints,
			status:      statusBlocked,
			disposition: finding.DispositionExpected,
			note:        "no checkpoint connector",
		}
	}
	e := row.PassesCheckpointFilters()
	if e.Unknown() {
		return unknownAt(finding.StageCheckpoints, "filters", e.Reason())
	}
	c, cst := row.Checkpoint().Get()
	if cst == snapshot.Unknown {
		return unknownAt(finding.StageCheckpoints, "checkpoint", row.Checkpoint().Reason())
	}
	tr, tst, reason := row.SimulateTranslation(sourceOffset)
	if cst == snapshot.Absent {
		return assessNoCheckpoint(row, sourceOffset, tr, tst, reason)
	}
	return assessCommit(row, c, tr, tst)
}

// assessReplication assesses the replication and offset sync stages. It returns true if the assessment ends there.
func assessReplication(row flow.GroupPartition) (assessment, bool) {
	f := row.Flow
	src, sst := row.SourcePartition().Get()
	if sst == snapshot.Absent {
		return expectedAt(finding.StageReplication, "the topic or partition is no longer on "+f.Source), true
	}
	dst, dk := row.TargetPartition().Get()
	switch dk {
	case snapshot.Unknown:
		return unknownAt(finding.StageReplication, "targetTopic", row.TargetPartition().Reason()), true
	case snapshot.Absent:
		return assessment{
			stage:       finding.StageReplication,
			status:      statusBlocked,
			disposition: finding.DispositionExpected,
			note:        "no target topic or partition on " + f.Target,
		}, true
	}
	s := row.SyncSummary()
	switch s.State() {
	case snapshot.Unknown:
		if row.Checkpoint().Known() {
			return assessment{}, false // a checkpoint proves that an offset sync existed
		}
		return unknownAt(finding.StageOffsetSyncs, "sync", s.Reason()), true
	case snapshot.Absent:
		if row.Checkpoint().Known() {
			return assessment{}, false
		}
		if end, st := dst.End.Get(); st == snapshot.Known && end == 0 {
			if sst == snapshot.Known && src.End.ValueOr(0) == src.Start.ValueOr(0) {
				return expectedAt(finding.StageOffsetSyncs, "the partition is empty: nothing to translate"), true
			}
			return assessment{
				stage:       finding.StageReplication,
				status:      statusPending,
				disposition: finding.DispositionExpected,
				note:        "nothing replicated yet",
			}, true
		}
		return assessment{
			stage:       finding.StageOffsetSyncs,
			status:      statusBlocked,
			disposition: finding.DispositionExpected,
			note:        "no offset sync",
		}, true
	}
	return assessment{}, false
}

func assessNoCheckpoint(row flow.GroupPartition, sourceOffset int64, translation flow.SimulatedTranslation, tst snapshot.FactState, reason *snapshot.UnknownReason) assessment {
	f := row.Flow
	if tst == snapshot.Unknown {
		return unknownAt(finding.StageOffsetSyncs, "sync", reason)
	}
	if p, st := row.SourcePartition().Get(); st == snapshot.Known && sourceOffset < p.Start.ValueOr(0) && (tst == snapshot.Absent || translation.Untranslatable || !translation.Known) {
		return expectedAt(finding.StageCheckpoints, fmt.Sprintf("committed offset %d is below the log start offset %d on %s: nothing to translate", sourceOffset, p.Start.ValueOr(0), f.Source))
	}
	a, ast := row.IsAssignedToCheckpointTask().Get()
	switch {
	case tst == snapshot.Known && translation.Known && translation.Untranslatable && row.TargetOffset().ValueOr(flow.UnboundedOffset) <= translation.MaxTargetOffset:
		note := "older than the oldest usable offset sync"
		if row.PredictFailover().Outcome != finding.OutcomeUnknown {
			note += "; the offset on " + f.Target + " skips no records"
		}
		return expectedAt(finding.StageCheckpoints, note)
	case tst == snapshot.Known && translation.Known && translation.Untranslatable:
		return assessment{
			stage:       finding.StageCheckpoints,
			status:      statusBlocked,
			disposition: finding.DispositionExpected,
			note:        "older than the oldest usable offset sync",
		}
	case ast == snapshot.Known && !a:
		return assessment{
			stage:       finding.StageCheckpoints,
			status:      statusBlocked,
			disposition: finding.DispositionExpected,
			note:        "not yet assigned to a checkpoint task",
		}
	case ast == snapshot.Known && f.Settings().UnknownReason != nil:
		return unknownAt(finding.StageCheckpoints, "settings", f.Settings().UnknownReason) // the deadline for a first checkpoint depends on the settings
	case ast == snapshot.Known && f.CheckpointTaskJustStarted():
		// In any version, a task that has just started has not written checkpoints yet.
		return assessment{
			stage:       finding.StageCheckpoints,
			status:      statusPending,
			disposition: finding.DispositionExpected,
			note:        "no checkpoint yet: the task has just started",
		}
	case !translation.Known:
		return unknownAt(finding.StageCheckpoints, "mm2Expected", &snapshot.UnknownReason{Code: "undetermined", Why: "no checkpoint; possible causes: the committed offset is older than the offset syncs that the task still holds (206), or the task does not write one (214): " + translation.Why})
	case ast == snapshot.Unknown:
		return unknownAt(finding.StageCheckpoints, "checkpoint", &snapshot.UnknownReason{Code: "undetermined", Why: "no checkpoint, and it is unknown whether the group is assigned to a checkpoint task (" + row.IsAssignedToCheckpointTask().Reason().String() + "); possible causes: not yet discovered (205), or no checkpoint although it should have one (214)"})
	}
	if p, st := row.SourcePartition().Get(); st == snapshot.Known && p.Start.Unknown() {
		return unknownAt(finding.StageCheckpoints, "source.start", p.Start.Reason())
	}
	if checkpoints.IsFirstCheckpointOverdue(row, false) {
		return unknownAt(finding.StageCheckpoints, "checkpoint", &snapshot.UnknownReason{Code: "one-look", Why: "the group is assigned to a checkpoint task and its committed offset is translatable, but it has no checkpoint; one snapshot cannot distinguish a very recent first commit from a task that writes no checkpoint (214)"})
	}
	return assessment{
		stage:       finding.StageCheckpoints,
		status:      statusPending,
		disposition: finding.DispositionExpected,
		note:        "the first checkpoint is pending",
	}
}

func assessCommit(row flow.GroupPartition, checkpoint snapshot.Checkpoint, translation flow.SimulatedTranslation, tst snapshot.FactState) assessment {
	f := row.Flow
	t := row.TargetOffset()
	targetOffset, ts := t.Get()
	if ts == snapshot.Unknown {
		return unknownAt(finding.StageCommit, "committed.target", t.Reason())
	}
	g := row.TargetGroup()
	if g.Unknown() {
		return unknownAt(finding.StageCommit, "targetGroup", g.Reason())
	}
	if ts == snapshot.Known && targetOffset > checkpoint.Downstream && tst == snapshot.Unknown {
		return unknownAt(finding.StageCommit, "sync", row.SyncSummary().Reason()) // only offset syncs show whether the target offset is too high
	}
	if end := row.TargetPartition(); ts == snapshot.Known {
		if st, reason := logEndState(end); st == snapshot.Unknown {
			return unknownAt(finding.StageAccuracy, "target.end", reason)
		}
		if p, st := end.Get(); st == snapshot.Known && p.Start.Unknown() && p.Start.Reason() != nil {
			return unknownAt(finding.StageAccuracy, "target.start", p.Start.Reason())
		}
	}
	if reason := commit.GroupTypeUnknownReason(f.Model, flow.CheckSubject{Flow: f, Group: row.Group, Row: row}); reason != nil {
		return unknownAt(finding.StageCommit, "targetGroup.type", reason) // with some group types, MirrorMaker 2's commit fails or rewinds the offset
	}
	if reason := commitFactsUnknown(row, checkpoint); reason != nil {
		return unknownAt(finding.StageCommit, "committed.target", reason)
	}
	if reason := accuracy.TargetOffsetAwaitsReplicationReason(row); reason != nil {
		return unknownAt(finding.StageAccuracy, "exact", reason)
	}
	switch {
	case f.IsGroupOffsetSyncOn() == tristate.No && (ts == snapshot.Absent || targetOffset < checkpoint.Downstream):
		return assessment{
			stage:       finding.StageCommit,
			status:      statusBlocked,
			disposition: finding.DispositionExpected,
			note:        "group offset sync is disabled",
		}
	case row.ActiveOnTarget():
		return assessment{
			stage:       finding.StageCommit,
			status:      statusOK,
			disposition: finding.DispositionExpected,
			note:        "active on " + f.Target,
		}
	case ts == snapshot.Absent, targetOffset < checkpoint.Downstream:
		if f.IsGroupOffsetSyncOn() == tristate.Unknown {
			return unknownAt(finding.StageCommit, "settings", f.Settings().UnknownReason)
		}
		if checkpoint.Time == 0 {
			why := fmt.Sprintf("checkpoint offset %d is not committed, and the pasted output does not show since when: either the next group offset sync is pending, or the commit fails (304, 306)", checkpoint.Downstream)
			return unknownAt(finding.StageCommit, "committed.target", &snapshot.UnknownReason{Code: snapshot.ReasonNotPasted, Why: why})
		}
		if row.IsCommitOverdue(checkpoint) {
			return unknownAt(finding.StageCommit, "committed.target", &snapshot.UnknownReason{Code: "one-look", Why: "a checkpoint has been pending for more than two sync intervals; one snapshot cannot distinguish a group that has just become empty on " + f.Target + " from a group offset sync that is not running (304)"})
		}
		return assessment{
			stage:       finding.StageCommit,
			status:      statusPending,
			disposition: finding.DispositionExpected,
			note:        fmt.Sprintf("checkpoint offset %d is waiting for the next group offset sync (every %d s)", checkpoint.Downstream, f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsInterval, 60)),
		}
	case tst == snapshot.Known && translation.Known && !translation.Untranslatable && translation.TargetOffset > checkpoint.Downstream:
		return assessment{
			stage:       finding.StageCheckpoints,
			status:      statusPending,
			disposition: finding.DispositionExpected,
			note:        fmt.Sprintf("translated offset %d is waiting for the next checkpoint (every %d s)", translation.TargetOffset, f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsInterval, 60)),
		}
	}
	return assessment{stage: finding.StageNone, status: statusOK, disposition: finding.DispositionExpected}
}

// commitFactsUnknown returns why the commit on the target cannot be assessed, or nil if it can.
func commitFactsUnknown(row flow.GroupPartition, c snapshot.Checkpoint) *snapshot.UnknownReason {
	s := flow.CheckSubject{Flow: row.Flow, Group: row.Group, Topic: row.Topic, Row: row}
	if p, st := row.TargetPartition().Get(); st == snapshot.Known && p.Start.Unknown() && p.Start.Reason() != nil && row.TargetOffset().ValueOr(0) > 0 {
		return p.Start.Reason()
	}
	if commit.HasTargetCommitWithLeaderEpoch(row.Flow.Model, s) {
		if reason := commit.LeaderEpochEndUnknownReason(row.Flow.Model, s); reason != nil {
			return reason
		}
	}
	if commit.MayMM2LowerTargetOffset(row.Flow.Model, s) && row.TargetOffset().ValueOr(0) > c.Downstream {
		return commit.OverwriteRiskUnknownReason(row.Flow.Model, s)
	}
	if commit.CommitMetadataLength(c) > commit.DefaultOffsetMetadataMaxBytes && commit.MayCommitExceedMetadataLimit(row.Flow.Model, s) {
		return commit.MetadataLimitUnknownReason(row.Flow.Model, s)
	}
	return nil
}

type assessedPartition struct {
	result    *finding.PartitionResult
	partition flow.GroupPartition
	stage     finding.Stage // the first pipeline stage that is not ok
}
