package clues

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const (
	// errorRepeatMs is the time within which MirrorMaker 2 logs a lasting failure again: its longest default interval, plus a minute.
	errorRepeatMs = 11 * 60_000
	// maxZoneOffsetMs is how far log timestamps without a time zone may be behind UTC.
	maxZoneOffsetMs = 12 * 3_600_000
)

// fatalLogKinds are the log messages after which a MirrorMaker 2 component stays down and logs nothing more until it is restarted.
var fatalLogKinds = []string{mm2.LineTaskFailed, mm2.LineSyncStoreLoadFailed, mm2.LineConfigRejected, mm2.LineGroupLoadTimedOut, mm2.LineFollowerKeptOldConfig,
	mm2.LineNoGroups}

// IsLogMessageStale reports whether the problem that a log message describes appears to be over.
func IsLogMessageStale(f *flow.Flow, s snapshot.LogMessage) bool {
	age := f.Model.SnapshotEndMs - s.LastSeen
	switch {
	case s.LastSeen == 0:
		return false
	case slices.Contains(fatalLogKinds, s.Kind):
		return recoveredSince(f, s)
	case wouldHaveRecurred(f, logEndTime(f, s)-s.LastSeen), age > maxZoneOffsetMs+errorRepeatMs:
		return true
	case hasBurstEnded(f, s):
		return true
	case !standing.DeadlinesOf(f).Commit.IsExceededBy(age):
		return false
	case s.Group != "":
		return isGroupSynced(f, s.Group) || hasStoppedRecurring(f, s) && isGroupKeepingUp(f, s.Group, lastSeenInUTC(f, s))
	}
	return lastWriteTime(f, s.Topic) > lastSeenInUTC(f, s)
}

// hasBurstEnded reports whether a message that was logged again and again, as by a client that retries, has since been
// absent from the log for much longer than its usual interval.
func hasBurstEnded(f *flow.Flow, s snapshot.LogMessage) bool {
	const minCount, minSilenceMs, missedRepeats = 20, 60_000, 50
	if s.Count < minCount || s.FirstSeen == 0 {
		return false
	}
	intervalMs := (s.LastSeen - s.FirstSeen) / int64(s.Count-1)
	return logEndTime(f, s)-s.LastSeen > max(minSilenceMs, missedRepeats*intervalMs) && activity.ObservedConnector(f).IsReplicating
}

// IsLogErrorStale reports whether something newer shows that a logged error is over.
func IsLogErrorStale(f *flow.Flow, x snapshot.LogError) bool {
	if WasEndedBy(f, x) {
		return false
	}
	s := snapshot.LogMessage{
		Kind:       x.Kind,
		Topic:      x.Topic,
		Count:      x.Count,
		FirstSeen:  x.FirstSeen,
		LastSeen:   x.LastSeen,
		LogEndTime: x.LogEndTime,
	}
	if x.Stops != "" {
		s.Kind = mm2.LineTaskFailed
	}
	if ConnectorOfTask(f, x.Task) != flow.CheckpointConnectorClass {
		s.Codes = []int{112}
	} else if f.CheckpointSummary.Absent() { // newer offset syncs say nothing about this connector
		s.Topic = cmp.Or(s.Topic, f.CheckpointsTopic)
	}
	return IsLogMessageStale(f, s)
}

// MayExplainStall reports whether a logged message can be the reason why a step has not worked since a time (Unix ms).
// MirrorMaker 2's other steps may go on meanwhile, so their progress does not show that the message is outdated.
func MayExplainStall(f *flow.Flow, x snapshot.LogError, since int64) bool {
	if !IsLogErrorStale(f, x) {
		return true
	}
	line := snapshot.LogMessage{Count: x.Count, FirstSeen: x.FirstSeen, LastSeen: x.LastSeen, LogEndTime: x.LogEndTime}
	taskStart, _ := f.LastTaskStartTime(cmp.Or(ConnectorOfTask(f, x.Task), flow.SourceConnectorClass))
	isRecent := lastSeenInUTC(f, line) > max(since, taskStart, f.Model.SnapshotEndMs-errorRepeatMs)
	return since > 0 && x.Stops == "" && isRecent && !hasBurstEnded(f, line)
}

// WasEndedBy reports whether a logged error ended the process, and neither the log nor the clusters show work after its
// shutdown. The task states that it stored do not count, because they outlive it.
func WasEndedBy(f *flow.Flow, x snapshot.LogError) bool {
	if x.Stops != mm2.StoppedWorker || x.LastSeen == 0 || f.Model.IsFromPaste() {
		return false
	}
	const shutdownMs = 2 * 60_000 // each herder may take a minute to stop
	line := snapshot.LogMessage{LastSeen: x.LastSeen, LogEndTime: x.LogEndTime}
	runsNow := func(t snapshot.TaskStatus) bool { return t.IsCurrent() && t.State == snapshot.Running }
	if logEndTime(f, line)-x.LastSeen > shutdownMs || slices.ContainsFunc(f.Tasks.OrZero(), runsNow) {
		return false
	}
	last, _ := activity.LastActivity(f)
	return last.At <= lastSeenInUTC(f, line)+activity.SuspectAfterMs
}

// ConnectorOfTask returns the class of the flow's connector that a task or connector name in a log belongs to, or "".
func ConnectorOfTask(f *flow.Flow, task string) string {
	for _, class := range []string{flow.CheckpointConnectorClass, flow.HeartbeatConnectorClass, flow.SourceConnectorClass} {
		hasItsName := func(own *flow.Flow) bool {
			number, named := strings.CutPrefix(task, own.ConnectorName(class))
			return named && strings.Trim(number, "-0123456789") == ""
		}
		if strings.Contains(task, class) || hasItsName(f) || slices.ContainsFunc(f.PerConnector(class), hasItsName) {
			return class
		}
	}
	return ""
}

func logEndTime(f *flow.Flow, s snapshot.LogMessage) int64 {
	return cmp.Or(s.LogEndTime, f.Log.ValueOr(snapshot.LogSummary{}).LastTime)
}

// lastSeenInUTC converts s.LastSeen to UTC. It guesses the log's time zone by assuming that the log ends when the snapshot was taken.
func lastSeenInUTC(f *flow.Flow, s snapshot.LogMessage) int64 {
	const zoneStep = 30 * 60_000
	behind := min(max(0, f.Model.SnapshotEndMs-logEndTime(f, s)+flow.DeadlineMarginMs), maxZoneOffsetMs)
	return s.LastSeen + behind - behind%zoneStep
}

// recoveredSince reports whether the connector that a log message is about has restarted or made progress since.
func recoveredSince(f *flow.Flow, s snapshot.LogMessage) bool {
	connector, started, written := flow.CheckpointConnectorClass, mm2.LineGroupsFound, lastWriteTime(f, f.CheckpointsTopic)
	if slices.Contains(s.Codes, 112) {
		connector, started, written = flow.SourceConnectorClass, mm2.LineReplicating, lastWriteTime(f, f.SyncsTopic)
	}
	start, _ := f.LastTaskStartTime(connector)
	for _, e := range f.Log.ValueOr(snapshot.LogSummary{}).Events {
		if e.Kind == started && e.LastSeen > s.LastSeen+flow.DeadlineMarginMs {
			return true
		}
	}
	// A worker that has exited leaves RUNNING or UNASSIGNED in its status topic, and no FAILED.
	state := activity.StatusOf(f).Process
	hasNoFailure := f.Tasks.Known() && activity.ConnectorDownReason(f, connector) == "" && state < activity.LivenessSuspect
	runsNow := s.Kind == mm2.LineTaskFailed && !f.Model.IsFromPaste() && hasNoFailure
	isOld := standing.DeadlinesOf(f).Commit.IsExceededBy(f.Model.SnapshotEndMs - s.LastSeen)
	return max(start, written) > lastSeenInUTC(f, s)+flow.DeadlineMarginMs || runsNow && isOld
}

// isGroupSynced reports whether the group's checkpoints are up to date and committed on the target, for all topics that pass the filters.
func isGroupSynced(f *flow.Flow, group string) bool {
	rows := f.PartitionsOfGroup(group)
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(row flow.GroupPartition) bool {
		_, _, committed, behind := row.CompareTargetWithCheckpoint()
		_, waits := offsetbounds.PendingCheckpoint(row, row.SourceOffset().ValueOr(-1))
		return row.KnownToPassCheckpointFilters() && (!committed || behind || waits)
	})
}

// hasStoppedRecurring reports whether the log goes on without a message for longer than a checkpoint and its commit take.
func hasStoppedRecurring(f *flow.Flow, s snapshot.LogMessage) bool {
	d := standing.DeadlinesOf(f)
	return d.Checkpoint.Then(d.Commit).IsExceededBy(logEndTime(f, s) - s.LastSeen)
}

// isGroupKeepingUp reports whether the group has had a checkpoint since a time (Unix ms), and no commit on the target is
// overdue. A group that is consuming nearly always has a checkpoint or a commit pending.
func isGroupKeepingUp(f *flow.Flow, group string, since int64) bool {
	hasNewCheckpoint := false
	for _, row := range f.PartitionsOfGroup(group) {
		if !row.KnownToPassCheckpointFilters() {
			continue
		}
		checkpoint, _, isCommitted, isBehind := row.CompareTargetWithCheckpoint()
		if !isCommitted || isBehind && !standing.ChainOf(row).Commit.IsCurrent {
			return false
		}
		hasNewCheckpoint = hasNewCheckpoint || checkpoint.Time > since
	}
	return hasNewCheckpoint
}

// lastWriteTime returns when MirrorMaker 2 last wrote to the topic, in Unix ms. For a replicated topic, it uses the time of that topic's
// newest offset sync. An empty name means the offset-syncs topic.
func lastWriteTime(f *flow.Flow, topic string) (at int64) {
	switch topic {
	case "", f.SyncsTopic:
		return f.LastSyncTime()
	case f.CheckpointsTopic:
		return f.LastCheckpointTime()
	}
	syncs := f.Syncs.OrZero()
	for i := range syncs.Partitions {
		if p := &syncs.Partitions[i]; p.Topic == topic || f.TargetTopicName(p.Topic) == topic {
			at = max(at, f.Model.WriteTime(p.Newest.Time))
		}
	}
	return at
}

// wouldHaveRecurred reports whether every job that repeats an error has had its turn in the given time.
func wouldHaveRecurred(f *flow.Flow, quietMs int64) bool {
	d := standing.DeadlinesOf(f)
	return quietMs > errorRepeatMs && d.Commit.IsExceededBy(quietMs) && d.Checkpoint.IsExceededBy(quietMs)
}
