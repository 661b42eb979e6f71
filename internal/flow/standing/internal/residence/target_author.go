package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// evidenceOf takes one of the group's commits on the target.
func evidenceOf(row flow.GroupPartition, commit snapshot.CommittedOffset) committer.Commit {
	evidence := flow.CommitEvidence(row.ListedOnTarget(), commit, row.Flow)
	evidence.FollowsOwnWrite = HasRecordedMove(row.Flow, row.Group)
	return evidence
}

// TargetAuthor says who may have committed the group's offset on the target.
func TargetAuthor(row flow.GroupPartition) committer.Author {
	commit, hasCommit := row.TargetCommit().Value()
	if !hasCommit {
		return 0
	}
	return committer.AuthorOf(evidenceOf(row, commit))
}

// StandbyAuthor is TargetAuthor for a commit that is known to be from a time when the group ran on the source, and had
// no members on the target. mm2doctor follow makes such commits.
func StandbyAuthor(row flow.GroupPartition) committer.Author {
	commit, hasCommit := row.TargetCommit().Value()
	if !hasCommit {
		return 0
	}
	evidence := evidenceOf(row, commit)
	evidence.Group.HadMembers = false
	if sourceOffset, ok := row.SourceOffset().Value(); ok {
		evidence.FitsTranslation = commit.Offset <= highestTranslation(row, sourceOffset) || offsetbounds.MayPassOnlyCompacted(row)
	}
	return committer.AuthorOf(evidence)
}

func highestTranslation(row flow.GroupPartition, sourceOffset int64) int64 {
	bounds := offsetbounds.Of(row, sourceOffset)
	for _, sync := range slices.Backward(bounds.Syncs) {
		// After this offset sync, the target gains at most as many offsets as the source, unless exactly-once adds
		// transaction markers.
		if sync.Upstream <= bounds.SourceOffset && !row.Flow.MayUseExactlyOnce() {
			return min(bounds.High, sync.Downstream+bounds.SourceOffset-sync.Upstream)
		}
	}
	return bounds.High
}

// consumesOnlyOwnTopic takes the group's commit in the target's own topic. It reports whether a consumer made that, and
// nothing shows that it also reads the remote topic. An unknown author is no evidence for either.
func consumesOnlyOwnTopic(row flow.GroupPartition, own snapshot.CommittedOffset) bool {
	isOfConsumer := func(commit snapshot.CommittedOffset) bool {
		evidence := evidenceOf(row, commit)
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
