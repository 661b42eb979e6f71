package residence

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// MayBeRealProgress reports whether stopping or rewinding the group in this partition of the target may hit production: the
// group may belong there, and has members or an offset that its consumers may have committed.
func MayBeRealProgress(row flow.GroupPartition) bool {
	return mayBeUsedOnTarget(row) && Of(row.Flow, row.Group).MayBelongOnTarget()
}

// mayBeUsedOnTarget needs neither commit times nor leader epochs.
func mayBeUsedOnTarget(row flow.GroupPartition) bool {
	if row.ActiveOnTarget() {
		return true
	}
	if !isWithinTargetLog(row) {
		return false
	}
	author := authorByClusters(row)
	if author.Is(committer.EpochWriter) {
		return true
	}
	return isSignOfConsumer(author) && (author.MayBe(committer.Member) || mayBeOfStandalone(row) || isConsumedWithoutMembers(row))
}

// mayBeOfStandalone reports whether the target offset fits a consumer that uses assign(): the group has had no members on the
// source either, and both commits have a leader epoch or neither has. An offset that a tool has set too high looks the same.
func mayBeOfStandalone(row flow.GroupPartition) bool {
	onSource := row.Flow.Src.CommittedOffset(row.Group, row.Topic, row.Part).OrZero()
	isSameClient := (onSource.LeaderEpoch >= 0) == (row.TargetCommit().OrZero().LeaderEpoch >= 0)
	return !row.Flow.Src.GroupHasRun(row.Group) && isSameClient && isBeyondAnyTranslation(row)
}

// isConsumedWithoutMembers reports whether the target offset has advanced between two snapshots, to where no translation leads.
func isConsumedWithoutMembers(row flow.GroupPartition) bool {
	earlier, exists := row.InPreviousSnapshot()
	if !exists || earlier.ActiveOnTarget() {
		return false
	}
	before, hadOffset := earlier.TargetOffset().Value()
	return hadOffset && before < row.TargetOffset().OrZero() && isBeyondAnyTranslation(row)
}

// isBeyondAnyTranslation reports whether neither group offset sync nor a correct translation explains the target offset.
func isBeyondAnyTranslation(row flow.GroupPartition) bool {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 || !isWithinTargetLog(row) || !isSignOfConsumer(authorByClusters(row)) {
		return false
	}
	return row.TargetOffset().OrZero() > highestTranslation(row, sourceOffset)
}

func isWithinTargetLog(row flow.GroupPartition) bool {
	offset := row.TargetOffset().ValueOr(-1)
	end, isKnown := row.TargetLogEndOffset()
	return isKnown && 0 <= offset && offset <= end
}

// authorByClusters is TargetAuthor without the history, which counts only once the group's home is known. The group must have
// an offset on the target.
func authorByClusters(row flow.GroupPartition) committer.Author {
	return committer.AuthorOf(flow.CommitEvidence(row.ListedOnTarget(), row.TargetCommit().OrZero(), row.Flow))
}
