package links

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// roundDeadlineMs is the longest time between two checkpoints of a task that runs on, and has something to write.
func roundDeadlineMs(f *flow.Flow) int64 {
	round := f.CheckpointRound().Ms()
	return round + max(round/4, flow.DeadlineMarginMs)
}

// IsWritingCheckpoints reports whether some group got a checkpoint in the latest round. A task that has just started has had no
// round, so the last one of its predecessor counts.
func IsWritingCheckpoints(f *flow.Flow) bool {
	ageMs := msSince(f, f.LastCheckpointTime())
	if AwaitsFirstRound(f) {
		ageMs = min(ageMs, lastStart(f).OrZero()-f.LastCheckpointTime()-f.TaskStartupMs())
	}
	return ageMs <= roundDeadlineMs(f)
}

// hasMissedRound reports whether no group got a checkpoint in the latest round, and nothing else shows that the task
// runs. Heartbeats come from another connector. A task that is known to run may have been restarted for a new group, and
// then sleeps for an interval first.
func hasMissedRound(f *flow.Flow) bool {
	return !scope.Of(f.Model).IsForMove && !IsWritingCheckpoints(f) && !hasRunningCheckpointTask(f) && !AwaitsFirstRound(f)
}

func hasRunningCheckpointTask(f *flow.Flow) bool {
	return slices.ContainsFunc(f.Tasks.OrZero(), func(t snapshot.TaskStatus) bool {
		return t.Connector == flow.CheckpointConnectorClass && t.Task >= 0 && t.State == snapshot.Running
	})
}

// mayAwaitNextRound reports whether a group's old checkpoint is no reason for doubt, because its task has just written
// those of other groups. A batch job, or a group that lags, passes an offset sync only every few minutes.
func mayAwaitNextRound(row flow.GroupPartition) bool {
	const mostRounds = 10
	f := row.Flow
	isRecent := msSince(f, row.CheckpointTime()) <= mostRounds*f.CheckpointRound().Ms()
	return !scope.Of(f.Model).IsForMove && (isRecent || hasJustPassedSync(row)) && isTaskAtWork(row)
}

// hasJustPassedSync reports whether a running group, at its average pace since its checkpoint, has reached the next offset sync
// too recently for another one.
func hasJustPassedSync(row flow.GroupPartition) bool {
	f, commit, passed := row.Flow, row.SourceOffset().OrZero(), syncsPassedSinceCheckpoint(row)
	if len(passed) == 0 || !row.IsRunningOnSource() {
		return false
	}
	share := float64(commit-passed[len(passed)-1].Upstream) / float64(commit-row.Checkpoint().OrZero().Upstream)
	return share*float64(msSince(f, row.CheckpointTime())) <= float64(f.CheckpointDeadlineMs()) && !hasLittleLag(row)
}

// isTaskAtWork reports whether the latest checkpoints appear to come from the group's own task. They do not name their
// task, so one of several that hangs shows only in that its groups have stopped together.
func isTaskAtWork(row flow.GroupPartition) bool {
	f := row.Flow
	if !IsWritingCheckpoints(f) || !row.IsAssignedToCheckpointTask().ValueOr(true) || f.Settings().UnknownReason != nil {
		return false
	}
	seesAllGroups := f.Tasks.Known() && !f.SelectedByFlag.Groups
	isOfLastRound := wasInLastRound(row)
	return isOfLastRound || (checkpointTasks(f) == 1 || seesAllGroups) && !stoppedTogetherCache.PerFlow(f, groupsThatStoppedTogether)[row.Group]
}

func wasInLastRound(row flow.GroupPartition) bool {
	round := row.Flow.CheckpointRound()
	return row.Flow.LastCheckpointTime()-row.CheckpointTime() < round.WorkMs+round.IntervalMs/2
}

var stoppedTogetherCache flow.Cache[map[string]bool]

// groupsThatStoppedTogether returns the groups whose old checkpoint is from the same round as that of another group.
// If the only task is seen at work, that is chance for groups that lag, and so only those that keep up count.
func groupsThatStoppedTogether(f *flow.Flow) map[string]bool {
	writtenAt := map[string]int64{}
	hasOneTask := checkpointTasks(f) == 1
	for _, row := range f.GroupPartitions {
		if row.Part >= 0 && HasOutrunCheckpoint(row) && (!hasOneTask || hasLittleLag(row)) {
			writtenAt[row.Group] = max(writtenAt[row.Group], row.CheckpointTime())
		}
	}
	groups := slices.SortedFunc(maps.Keys(writtenAt), func(a, b string) int { return cmp.Compare(writtenAt[a], writtenAt[b]) })
	together := map[string]bool{}
	for i := 1; i < len(groups); i++ {
		if writtenAt[groups[i]]-writtenAt[groups[i-1]] < f.CheckpointRound().IntervalMs/2 {
			together[groups[i-1]], together[groups[i]] = true, true
		}
	}
	return together
}

// hasLittleLag reports whether a running group's lag is small beside what it has consumed since its checkpoint.
func hasLittleLag(row flow.GroupPartition) bool {
	commit := row.SourceOffset().OrZero()
	consumed, lag := commit-row.Checkpoint().OrZero().Upstream, row.SourcePartition().OrZero().End.OrZero()-commit
	return row.IsRunningOnSource() && lag < consumed/4
}

func checkpointTasks(f *flow.Flow) int64 {
	return cmp.Or(int64(f.AssignedGroups.OrZero().Tasks), f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeyTasksMax, 1))
}

// isCheckpointCurrent reports whether a task that has something to write may have written no checkpoint since a time (Unix ms).
func isCheckpointCurrent(f *flow.Flow, at int64) bool {
	return msSince(f, at) <= f.CheckpointDeadlineMs()
}
