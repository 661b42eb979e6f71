package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// HasTargetCommitWithLeaderEpoch reports whether a group without members on the target has an offset there that was
// committed with a leader epoch. MirrorMaker 2 commits without one, which is always safe.
func HasTargetCommitWithLeaderEpoch(model *flow.Model, s flow.CheckSubject) bool {
	commit, ok := s.Row.TargetCommit().Value()
	return ok && commit.LeaderEpoch >= 0 && IsIdleWithOffset(model, s)
}

// IsIdleWithOffset reports whether the group has a committed offset for the partition on the target, but no members there.
func IsIdleWithOffset(model *flow.Model, s flow.CheckSubject) bool {
	row := s.Row
	return flow.MayPassCheckpointFilters(model, s) && row.TargetOffset().ValueOr(-1) >= 0 &&
		!row.ActiveOnTarget() && !row.TargetPartition().Absent()
}

// LeaderEpochEndUnknownReason returns why it is unknown at which offset the leader epoch of the group's commit on the
// target ends, or nil if that is known.
func LeaderEpochEndUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, reason := LookUpCommittedEpoch(s.Row)
	return reason
}

// CommittedEpoch is the leader epoch of a commit on the target, and what the broker knows about it.
type CommittedEpoch struct {
	Commit  snapshot.CommittedOffset
	Current int32 // the partition's leader epoch
	End     int64 // the committed epoch's end offset, from OffsetForLeaderEpoch; negative if the broker has none
}

// IsInFuture reports whether the partition has yet to reach the committed epoch.
func (p CommittedEpoch) IsInFuture() bool { return p.End < 0 && p.Commit.LeaderEpoch > p.Current }

// LookUpCommittedEpoch returns the leader epoch of the group's commit on the target, and a reason if its end is unknown.
func LookUpCommittedEpoch(row flow.GroupPartition) (CommittedEpoch, *snapshot.UnknownReason) {
	partition, hasPartition := row.TargetPartition().Value()
	commit, hasCommit := row.TargetCommit().Value()
	epoch := CommittedEpoch{Commit: commit, Current: partition.LeaderEpoch.OrZero()}
	switch {
	case !hasPartition || !hasCommit:
		return epoch, nil
	case !partition.LeaderEpoch.Known():
		return epoch, snapshot.OrNotRequested(partition.LeaderEpoch.Reason())
	case !partition.EpochEnds.Known():
		return epoch, snapshot.OrNotRequested(partition.EpochEnds.Reason())
	}

	reason := snapshot.NotAsked(fmt.Sprintf("the end offset of epoch %d was not requested", commit.LeaderEpoch))
	for _, answer := range partition.EpochEnds.OrZero() {
		if answer.RequestedEpoch != commit.LeaderEpoch {
			continue
		}
		if epoch.End = answer.End; epoch.End >= 0 || epoch.IsInFuture() {
			return epoch, nil
		}
		reason = snapshot.Undetermined(fmt.Sprintf("the broker does not know the end offset of epoch %d, although "+
			"the partition is at epoch %d", commit.LeaderEpoch, epoch.Current))
		break
	}
	reason.Cluster, reason.API = row.Flow.Target, "OffsetForLeaderEpoch"
	return epoch, reason
}
