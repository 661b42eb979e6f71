package outcome

import (
	"cmp"
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// pendingOutcome returns the outcome of a group partition that waits for MirrorMaker 2. It is pending only until a
// deadline, and counts as stalled unless there is visible work on it. why says what it waits for, and
// hasFault that a fault is known to hold it up.
func pendingOutcome(row flow.GroupPartition, why string, hasFault bool) (finding.FailoverOutcome, *finding.ResumePoint) {
	f, prediction := row.Flow, Predict(row)
	start := prediction.ResumePoint
	start.Why = cmp.Or(why, start.Why)
	offsetIsDue := prediction.Outcome != finding.OutcomeResumes || awaitsFewerDuplicates(row)
	if offsetIsDue {
		start.DueSeconds = offsetDueSeconds(row)
	}
	isOffsetStuck := offsetIsDue && (!isOffsetUnderWay(row) || start.DueSeconds*1000 > lag.MaxPendingMs)
	isActive := activity.IsMM2Active(f, HasReplicationLag(row) && !awaitsTopicOnConnect(row)) == tristate.Yes
	progress := activity.Progress(row)
	hasNotBegun := progress.WasNeverReplicated && progress.Records > 0
	lacksSignOfWork := start.Unreplicated == nil || hasNotBegun || IsReplicationStalled(row)
	start.Stalled = hasFault || isOffsetStuck || lacksSignOfWork || !isActive

	if !start.Stalled && progress.CatchUp.Length == lag.MayBeLong {
		start.Why, start.DueSeconds = describeUndatedBacklog(row), 0
		return finding.OutcomeUnknown, &start
	}
	if start.Stalled && activity.StatusOf(f).IsProcessMissing() {
		start.Why += "; MirrorMaker 2 may be stopped, frozen or restarting"
	}

	lastWork := lastSignOfWork(row)
	idleMs := f.Model.SnapshotStartMs - lastWork
	if !standing.DeadlinesOf(f).WholeChain().IsExceededBy(idleMs) || f.Model.IsFromPaste() { // pasted output shows no times, and is never healthy
		return finding.OutcomePending, &start
	}
	start.Stalled, start.DueSeconds = true, 0
	start.Why += fmt.Sprintf(". MirrorMaker 2 has made no visible progress on %s-%d", row.Topic, row.Part)
	if lastWork > 0 {
		start.Why += " in the last " + finding.FormatAge(idleMs)
	}
	if hasFault && IsReplicationStalled(row) {
		return finding.OutcomeRecordsMissing, &start
	}
	return finding.OutcomeUnknown, &start
}

// isOffsetUnderWay reports whether there is evidence that the next checkpoint and its commit will come.
func isOffsetUnderWay(row flow.GroupPartition) bool {
	f, checkpoint := row.Flow, standing.ChainOf(row).Checkpoint.Link
	mayCommit := row.TargetOffset().Known() || f.HasSyncedAnyGroup() || standing.JobsOf(f).Commits.IsStarting
	return mayCommit && checkpoint.State != standing.Late && checkpoint.State != standing.Unknown && !standing.ChainOf(row).Commit.IsOverdue()
}

// awaitsTopicOnConnect reports whether a running connector has yet to create the target partition. Without heartbeats, the
// only sign of replication is a growing partition, and --group may select none that could grow.
func awaitsTopicOnConnect(row flow.GroupPartition) bool {
	return row.TargetPartition().Absent() && activity.IsRunningOnConnect(row.Flow)
}

// ConnectorOfInterval has the intervals of the jobs that a failover depends on, and the connector that runs each.
var ConnectorOfInterval = map[string]string{
	"refresh.topics.interval.seconds": flow.SourceConnectorClass,
	"refresh.groups.interval.seconds": flow.CheckpointConnectorClass,
	mm2.KeyEmitCheckpointsInterval:    flow.CheckpointConnectorClass,
	mm2.KeySyncGroupOffsetsInterval:   flow.CheckpointConnectorClass,
}

// offsetDueSeconds returns the time within which a working MirrorMaker 2 commits the group's offset on the target: the sum of the
// deadlines of the steps that remain. It returns 0 if the intervals are unknown.
func offsetDueSeconds(row flow.GroupPartition) int64 {
	f := row.Flow
	if f.Settings().UnknownReason != nil {
		return 0
	}
	ms := f.GroupSyncDeadlineMs()
	if _, _, _, awaitsCommit := row.CompareTargetWithCheckpoint(); awaitsCommit {
		return ms / 1000
	}
	checkpointMs := f.CheckpointDeadlineMs()
	if standing.ChainOf(row).OffsetSync.State != standing.Renewed && !row.SyncSummary().Unknown() {
		checkpointMs += f.OffsetFlushDeadlineMs()
	}
	if row.TargetPartition().Absent() {
		checkpointMs += f.TopicDiscoveryDeadlineMs()
	}
	if !row.IsAssignedToCheckpointTask().ValueOr(row.Checkpoint().Known()) {
		checkpointMs = max(checkpointMs, f.GroupDiscoveryDeadlineMs()) // groups and topics are discovered at the same time
	}
	return (ms + checkpointMs) / 1000
}

func describeUndatedBacklog(row flow.GroupPartition) string {
	p := activity.Progress(row)
	text := fmt.Sprintf("%s-%d has a replication lag of %s, of unknown age", row.Topic, row.Part, activity.FormatBacklog(p))
	if p.CatchUp.Ms > 0 {
		text += ". At its recent throughput, MirrorMaker 2 needs " + finding.FormatAge(p.CatchUp.Ms) + " for them"
	}
	wait := time.Duration(activity.ReplicationDeadlines(row.Flow).FaultMs) * time.Millisecond
	return fmt.Sprintf("%s. Run again with --observe %s to see whether it catches up", text, wait)
}

// lastSignOfWork returns the newest time (Unix ms) at which MirrorMaker 2 worked on this group partition, or got a reason
// to: a task started, or the oldest unreplicated record arrived. It returns 0 if there is no such sign.
func lastSignOfWork(row flow.GroupPartition) int64 {
	f, p := row.Flow, activity.Progress(row)
	if areOnTheirWay := p.Records > 0 && p.State != lag.Stalled; areOnTheirWay || p.HasAdvanced || activity.IsInFirstStart(f) {
		return f.Model.SnapshotStartMs
	}
	at := max(p.LastProgressMs, p.OldestTimestampMs, activity.LastStartTime(f))
	if p.State == lag.Stalled || p.HasUnconfirmedGrowth {
		return at // the group's checkpoints say nothing about its records
	}
	return max(at, row.CheckpointTime(), f.AssignedGroups.OrZero().Time)
}

// describeLag words the replication lag, with the age of the oldest unreplicated record if that is known.
func describeLag(row flow.GroupPartition) string {
	amount := Predict(row).Unreplicated.WithNoun("record")
	if p := activity.Progress(row); p.HasDatedBacklog() {
		amount += " and " + finding.FormatAge(p.AgeMs.OrZero())
	}
	return fmt.Sprintf("replication lag of %s in %s-%d", amount, row.Topic, row.Part)
}

// awaitsRecords reports whether there is replication lag. Pasted output has to show at least one unreplicated record.
func awaitsRecords(row flow.GroupPartition) bool {
	return HasReplicationLag(row) && (Predict(row).Unreplicated.Min != 0 || !row.Flow.Model.IsFromPaste())
}

// HasReplicationLag reports whether records wait, or may do so unseen: other producers may hide the lag, or neither the
// source connector's progress is known nor whether MirrorMaker 2 runs.
func HasReplicationLag(row flow.GroupPartition) bool {
	if Predict(row).Unreplicated == nil {
		return false
	}
	p := activity.Progress(row)
	liveness := activity.StatusOf(row.Flow).Process
	mayBeUnseen := liveness == activity.LivenessUnknown && p.NextUnknown != nil && !p.Waiting.IsAtMost(p.Allowance.ForFault)
	return p.Records > 0 || p.HasUnconfirmedGrowth || mayBeUnseen
}

// IsReplicationStalled reports whether the group waits for records that do not arrive.
func IsReplicationStalled(row flow.GroupPartition) bool {
	return Predict(row).Unreplicated != nil && standing.ChainOf(row).Records.State == standing.Late
}

// AreRecordsFailing reports whether the group depends on records that are late, or that the target would refuse. That is so even
// if its offset is up to date.
func AreRecordsFailing(row flow.GroupPartition) bool {
	return IsReplicationStalled(row) || Predict(row).Unreplicated != nil && standing.ChainOf(row).Records.State == standing.Off
}

// areRecordsHeldUp is the doubt before IsReplicationStalled is certain: records wait longer than under ordinary traffic.
func areRecordsHeldUp(row flow.GroupPartition) bool {
	return standing.ChainOf(row).Records.IsOverdue() && activity.Progress(row).Records > 0 && row.TargetPartition().Known()
}
