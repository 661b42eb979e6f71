package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// CommitEvidence returns what a snapshot knows about the author of one of a group's commits. syncing is the flow into
// the cluster that has the commit, or nil if there is none.
func CommitEvidence(group *snapshot.Group, commit snapshot.CommittedOffset, syncing *Flow) committer.Commit {
	evidence := committer.Commit{
		Offset:      commit.Offset,
		LeaderEpoch: commit.LeaderEpoch,
		Time:        commit.Time,
		Group: committer.Membership{
			HasMembers: group.State.OrZero().Active(),
			HadMembers: group.ProtocolType != "",
			Since:      group.StateSince,
		},
	}
	sync := &evidence.Sync
	if syncing == nil {
		sync.IsOff = true
		return evidence
	}
	sync.IsOff = syncing.IsGroupOffsetSyncOn() == tristate.No
	newest := syncing.CheckpointFor(group.ID, commit.Topic, commit.Partition)
	sync.IsRead = !entryFact(syncing.CheckpointSummary, newest).Unknown()
	if newest != nil {
		sync.Checkpoints = append(sync.Checkpoints, newest.Downstream)
	}
	if previous := syncing.InPreviousSnapshot(); previous != nil {
		if older := previous.CheckpointFor(group.ID, commit.Topic, commit.Partition); older != nil {
			sync.Checkpoints = append(sync.Checkpoints, older.Downstream)
		}
	}
	return evidence
}

// evidenceOf takes one of the group's commits on the target.
func (row GroupPartition) evidenceOf(commit snapshot.CommittedOffset) committer.Commit {
	evidence := CommitEvidence(row.ListedOnTarget(), commit, row.Flow)
	evidence.FollowsOwnWrite = row.Flow.HasRecordedMove(row.Group)
	return evidence
}

// TargetAuthor says who may have committed the group's offset on the target.
func (row GroupPartition) TargetAuthor() committer.Author {
	commit, hasCommit := row.TargetCommit().Value()
	if !hasCommit {
		return 0
	}
	return committer.AuthorOf(row.evidenceOf(commit))
}

// StandbyAuthor is TargetAuthor for a commit that is known to be from a time when the group ran on the source, and had
// no members on the target. mm2doctor follow makes such commits.
func (row GroupPartition) StandbyAuthor() committer.Author {
	commit, hasCommit := row.TargetCommit().Value()
	if !hasCommit {
		return 0
	}
	evidence := row.evidenceOf(commit)
	evidence.Group.HadMembers = false
	if sourceOffset, ok := row.SourceOffset().Value(); ok {
		evidence.FitsTranslation = commit.Offset <= row.highestTranslation(sourceOffset)
	}
	return committer.AuthorOf(evidence)
}

func (row GroupPartition) highestTranslation(sourceOffset int64) int64 {
	bounds := row.OffsetBounds(sourceOffset)
	for _, sync := range slices.Backward(bounds.syncs) {
		// After this offset sync, the target gains at most as many offsets as the source, unless exactly-once adds
		// transaction markers.
		if sync.Upstream <= bounds.sourceOffset && !row.Flow.MayUseExactlyOnce() {
			return min(bounds.High, sync.Downstream+bounds.sourceOffset-sync.Upstream)
		}
	}
	return bounds.High
}

// consumesOnlyOwnTopic takes the group's commit in the target's own topic. It reports whether a consumer made that, and
// nothing shows that it also reads the remote topic. An unknown author is no evidence for either.
func (row GroupPartition) consumesOnlyOwnTopic(own snapshot.CommittedOffset) bool {
	isOfConsumer := func(commit snapshot.CommittedOffset) bool {
		evidence := row.evidenceOf(commit)
		evidence.FollowsOwnWrite = true // only a move writes offsets in both topics, and it sets no leader epoch
		return committer.AuthorOf(evidence).Is(committer.Consumer)
	}
	if !isOfConsumer(own) {
		return false
	}
	remote, state := row.TargetCommit().Get()
	if state != snapshot.Known {
		return state == snapshot.Absent
	}
	isAsRecent := remote.Time > 0 && remote.Time >= own.Time
	return !isOfConsumer(remote) && !isAsRecent
}
