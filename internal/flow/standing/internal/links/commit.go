package links

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Commit judges whether group offset sync commits the partition's checkpoint on the target. That job has a timer of its own, and
// can fail while checkpoints and heartbeats go on.
func Commit(row flow.GroupPartition) Link {
	f := row.Flow
	checkpoint, _, _, isBehind := row.CompareTargetWithCheckpoint()
	switch {
	case !row.PassesCheckpointFilters().ValueOr(true), f.IsGroupOffsetSyncOn() == tristate.No, row.ActiveOnTarget():
		return Link{State: Off}
	case f.SharingOf(row.Group) == flow.SharedAndRunning:
		return Link{State: Off}
	case row.Checkpoint().Unknown(), row.TargetOffset().Unknown():
		return unknown(cmp.Or(row.Checkpoint().Reason(), row.TargetOffset().Reason()))
	case !isBehind:
		return Link{State: Renewed}
	case f.IsGroupOffsetSyncOn() == tristate.Unknown:
		return judgeCommitWithoutSettings(row)
	case checkpoint.Time == 0:
		why := fmt.Sprintf("checkpoint offset %d is not committed, and the pasted output does not show since when: "+
			"either the next group offset sync is pending, or the commit fails (MM2D-304, MM2D-306)", checkpoint.Downstream)
		return unknown(&snapshot.UnknownReason{Code: snapshot.ReasonNotPasted, Why: why})
	}
	return judgeUncommittedCheckpoint(row)
}

func judgeUncommittedCheckpoint(row flow.GroupPartition) Link {
	f := row.Flow
	waitedMs, touched := msSince(f, UncommittedSince(row)), lastTouchOnTarget(row)
	_, isStartKnown := f.LastCheckpointTaskStartTime()
	wasRemoved := RemovalOf(row).Known() // since 3.4.1, a task may not commit an unchanged checkpoint again (KAFKA-12468)
	isUndisturbed := isStartKnown && touched.Known() && !wasRemoved
	isExcused := AwaitsFirstCommit(f) || touched.Known() && !IsCommitDueSince(f, touched.OrZero())
	switch {
	case IsLeftToRest(row) && !scope.Of(f.Model).IsForMove: // a move keeps the obstacle that operators accept by its ID
		return Link{State: Off}
	case mayOnlyBeRestarting(f) && waitedMs > commitDeadlineMs(f): // the stop has a deadline of its own
		return inDoubt("MirrorMaker 2 has shut down, and commits nothing until it is back")
	case awaitsTask(row): // a task commits only for its own groups, and their discovery has a deadline of its own
		return Link{State: Waiting, IsDelayed: true}
	case hasStayedUncommitted(row) && !AwaitsFirstCommit(f):
		return Link{State: Late}
	case hasJustReachedLoadedSync(row):
		return Link{State: Waiting}
	case waitedMs <= commitDeadlineMs(f), isExcused:
		return Link{State: Waiting, IsDelayed: waitedMs > commitDeadlineMs(f)+f.TaskStartupMs()}
	case isUndisturbed, isCheckpointForgotten(row) && row.TargetOffset().Absent():
		return Link{State: Late}
	}
	return inDoubt("MirrorMaker 2's commit is overdue; --observe 1m shows whether the group has just stopped on " + f.Target +
		", a task has just started, or group offset sync is not running, as in MM2D-304")
}

// mayOnlyBeRestarting is false beside groups that run on the target: the stop may then be part of a failover.
func mayOnlyBeRestarting(f *flow.Flow) bool {
	return activity.MayBeInCleanRestart(f) && residence.DepartureOf(f).Move == nil
}

// judgeCommitWithoutSettings allows for the default, by which group offset sync is off. So one round without any commit is already
// a reason for doubt.
func judgeCommitWithoutSettings(row flow.GroupPartition) Link {
	f := row.Flow
	reason, waitedMs := f.Settings().UnknownReason, msSince(f, UncommittedSince(row))
	isOneCheckpoint := UncommittedSince(row) >= row.CheckpointTime() // if several wait, the intervals may be shorter than by default
	switch hasMissedRound := waitedMs > oneSyncRoundMs(f); {
	case row.Checkpoint().OrZero().Time == 0:
	case hasMissedRound && !IsCommitting(f), waitedMs > commitDeadlineMs(f):
		return inDoubt(reason.String())
	case !hasMissedRound && isOneCheckpoint && IsCommitting(f) && !reason.IsRequestFailure():
		return Link{State: Waiting}
	}
	return unknown(reason)
}

// UncommittedSince returns when (Unix ms) the group's checkpoints got ahead of its offset on the target. If that is unknown, it
// returns the time of the newest checkpoint, which can be much later.
func UncommittedSince(row flow.GroupPartition) int64 {
	c := row.Checkpoint().OrZero()
	return row.Flow.Model.WriteTime(cmp.Or(c.AheadOfTargetSince, c.Time))
}

// commitDeadlineMs allows for a task with many groups, which dates each checkpoint before it writes the whole round.
func commitDeadlineMs(f *flow.Flow) int64 {
	const leastMs = 15_000 // however short the interval, a task may have to look for a coordinator
	return max(leastMs, f.GroupSyncDeadlineMs()+f.CheckpointRound().WorkMs)
}

func oneSyncRoundMs(f *flow.Flow) int64 { return f.GroupSyncDeadlineMs()/2 + flow.DeadlineMarginMs }

// AwaitsFirstCommit reports whether the checkpoint tasks are known to be too new for a commit, and have made none. Before 3.7.1,
// a task has to write a round of checkpoints first (KAFKA-15905).
func AwaitsFirstCommit(f *flow.Flow) bool {
	start, isKnown := lastStart(f).Value()
	return isKnown && msSince(f, start) < f.TaskStartupMs()+f.CheckpointRound().Ms()+commitDeadlineMs(f) && lastCommitTime(f) <= start
}

// lastTouchOnTarget returns when the group last had members on the target, or its offset there was last committed or removed. Each
// of these can have blocked or undone a commit. Only __consumer_offsets has these times.
func lastTouchOnTarget(row flow.GroupPartition) snapshot.Fact[int64] {
	group, commit := row.Flow.Dst.Group(row.Group), row.TargetCommit() // the group may have left only tombstones
	if group == nil || !group.RemovedOffsets.Known() || group.StateSince == 0 && row.HasRunOnTarget() || commit.Known() && commit.OrZero().Time == 0 {
		return snapshot.UnknownFact[int64](nil)
	}
	removedAt := RemovalOf(row).OrZero()
	return snapshot.KnownFact(max(group.StateSince, commit.OrZero().Time, removedAt))
}

// RemovalOf returns when (Unix ms) the group's offset on the target expired or was deleted, if __consumer_offsets shows that.
func RemovalOf(row flow.GroupPartition) snapshot.Fact[int64] {
	at, wasRemoved := removalsCache.PerGroup(row.Flow, row.Group, removalsOf)[kafka.TopicPartition{Topic: row.TargetTopicName, Partition: row.Part}]
	if !wasRemoved {
		return snapshot.AbsentFact[int64]()
	}
	return snapshot.KnownFact(at)
}

var removalsCache flow.Cache[map[kafka.TopicPartition]int64]

func removalsOf(f *flow.Flow, id string) map[kafka.TopicPartition]int64 {
	removedAt := map[kafka.TopicPartition]int64{}
	if group := f.Dst.Group(id); group != nil {
		for _, tombstone := range group.RemovedOffsets.OrZero() {
			removedAt[kafka.TopicPartition{Topic: tombstone.Topic, Partition: tombstone.Partition}] = tombstone.Time
		}
	}
	return removedAt
}

// hasStayedUncommitted reports whether the group had no members and the same offset in a snapshot since which a commit was due.
func hasStayedUncommitted(row flow.GroupPartition) bool {
	previous, exists := row.InPreviousSnapshot()
	if !exists || row.Flow.MsSincePreviousSnapshot() < row.Flow.GroupSyncDeadlineMs() || previous.ActiveOnTarget() {
		return false
	}
	checkpoint, offset, hasOffset, _ := row.CompareTargetWithCheckpoint()
	oldCheckpoint, oldOffset, hadOffset, wasBehind := previous.CompareTargetWithCheckpoint()
	isUnchanged := offset == oldOffset && hasOffset == hadOffset
	return wasBehind && isUnchanged && oldCheckpoint.Downstream <= checkpoint.Downstream
}

// HasCurrentOffset reports whether the group's offset on the target follows its checkpoints in time, whoever commits it.
func HasCurrentOffset(row flow.GroupPartition) bool {
	f := row.Flow
	checkpoint, _, hasOffset, isBehind := row.CompareTargetWithCheckpoint()
	if isBehind {
		return hasOffset && msSince(f, UncommittedSince(row)) <= commitDeadlineMs(f)
	}
	return row.TargetOffset().Known() && msSince(f, cmp.Or(f.Model.WriteTime(checkpoint.Time), f.LastCheckpointTime())) <= f.CheckpointDeadlineMs()
}

// IsCommitDueSince reports whether group offset sync has had the time to undo what happened to an offset at the given time (Unix ms).
func IsCommitDueSince(f *flow.Flow, at int64) bool {
	return msSince(f, at) > commitDeadlineMs(f) && !AwaitsFirstCommit(f)
}

// IsCommitting reports whether the latest group offset sync has committed an offset of any group, selected or not.
func IsCommitting(f *flow.Flow) bool { return msSince(f, lastCommitTime(f)) <= oneSyncRoundMs(f) }

// MsUntilNextCommit returns when the next group offset sync will be over, or 0 if that job is not seen at work.
func MsUntilNextCommit(f *flow.Flow) int64 {
	if !IsCommitting(f) {
		return 0
	}
	return lastCommitTime(f) + oneSyncRoundMs(f) - f.Model.SnapshotEndMs
}

var lastCommitCache flow.Cache[int64]

// lastCommitTime returns the time (Unix ms) of the newest commit that may be MirrorMaker 2's, or 0.
func lastCommitTime(f *flow.Flow) int64 {
	return lastCommitCache.PerFlow(f, func(f *flow.Flow) (last int64) {
		if f.IsGroupOffsetSyncOn() == tristate.No {
			return 0
		}
		for _, c := range f.CheckpointSummary.OrZero().Newest {
			commit, exists := f.Dst.CommittedOffset(c.Group, c.Topic, c.Partition).Value()
			at := earliestTimeOf(f, commit, c)
			isNewer := exists && at > last && !f.Dst.GroupHasMembers(c.Group)
			if isNewer && committer.AuthorOf(flow.CommitEvidence(f.Dst.Group(c.Group), commit, f)).MayBe(committer.MirrorMaker) {
				last = at
			}
		}
		return last
	})
}

// earliestTimeOf dates a commit by its checkpoint if it has no time of its own. It follows that, unless checkpoints are repeated.
func earliestTimeOf(f *flow.Flow, commit snapshot.CommittedOffset, c snapshot.Checkpoint) int64 {
	mayBeRepeated := msSince(f, f.CheckpointSummary.OrZero().UnchangedLast) <= oneSyncRoundMs(f)
	if commit.Time == 0 && commit.Offset == c.Downstream && c.Downstream > 0 && !mayBeRepeated {
		return f.Model.WriteTime(c.Time)
	}
	return commit.Time
}
