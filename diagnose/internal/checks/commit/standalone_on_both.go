package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/links"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// standaloneOnBoth checks for a job that uses assign(), and so has no members, on both clusters. Its offset on the target
// is safe or too high, depending on which side has committed last.
var standaloneOnBoth = check.Check{
	Code:    codes.GroupActiveOnBoth,
	SplitBy: finding.PerGroup,
}.OnGroup(findStandaloneOnBoth)

// findStandaloneOnBoth looks for a commit on the target that is a consumer's, or was ahead of the source, as no translation ever is.
func findStandaloneOnBoth(f *flow.Flow, group string) check.Problem {
	if f.Src.GroupHasRun(group) || f.IsGroupOffsetSyncOn() == tristate.No {
		return nil
	}
	rows := f.PartitionsOfGroup(group)
	i := slices.IndexFunc(rows, func(row flow.GroupPartition) bool {
		return hasFreshCommitWithoutMembers(row) && (isCommittedByConsumersOfBoth(row) || wasJustOvertaken(row) || hasRisenFromAhead(row))
	})
	if i < 0 {
		return nil
	}
	return standaloneOnTarget{rows[i]}
}

// hasFreshCommitWithoutMembers reports whether a group that has never had members has just been committed on the target,
// and neither MirrorMaker 2 nor mm2doctor is known to have done that.
func hasFreshCommitWithoutMembers(row flow.GroupPartition) bool {
	f, commit := row.Flow, row.TargetCommit().OrZero()
	isFresh := commit.Time > 0 && f.Model.SnapshotStartMs-commit.Time <= links.MaxTransientStateMs
	if !isFresh || f.Src.GroupHasRun(row.Group) || f.Dst.GroupHasRun(row.Group) || !row.KnownToPassCheckpointFilters() {
		return false
	}
	author := residence.TargetAuthor(row)
	mayBeTranslation := author.MayBe(committer.MirrorMaker) || f.MayExtrapolate() || matchesOffsetSync(row, commit.Offset)
	mayBeSynced := mayBeTranslation && !author.Is(committer.EpochWriter)
	return !mayBeSynced && !offsetbounds.IsTargetOffsetProved(row) && !offsetbounds.IsTargetOffsetConfirmed(row)
}

// isCommittedByConsumersOfBoth goes by the leader epoch (KIP-320), which most consumers commit, and mm2doctor only with --stamp-epoch.
// A job that has just moved has a new checkpoint too, but is ahead of the source.
func isCommittedByConsumersOfBoth(row flow.GroupPartition) bool {
	f := row.Flow
	hasNewCheckpoint := f.Model.SnapshotStartMs-row.CheckpointTime() <= f.CheckpointDeadlineMs()
	isLedBySource := hasNewCheckpoint && !isAheadOf(row, row.SourceOffset().ValueOr(-1)) && !residence.HasMoved(row)
	return residence.TargetAuthor(row).Is(committer.EpochWriter) && isLedBySource
}

// wasJustOvertaken reports whether the target offset is safe now, but is past the source offset of a later checkpoint. One
// that is still too high may as well be left from a rewind, and has its own finding (MM2D-303).
func wasJustOvertaken(row flow.GroupPartition) bool {
	const marginMs = 10_000 // the task reads the source offset before it dates the checkpoint, by another clock than the broker's
	checkpoint := row.Checkpoint().OrZero()
	isLater := checkpoint.Time > row.TargetCommit().OrZero().Time+marginMs
	return isLater && isAheadOf(row, checkpoint.Upstream) && outcome.Predict(row).Outcome == finding.OutcomeResumes
}

// hasRisenFromAhead reports whether both offsets have advanced since a snapshot in which the target's was too high already.
func hasRisenFromAhead(row flow.GroupPartition) bool {
	before, hasAdvanced := row.PreviousSourceOffset()
	previous, _ := row.InPreviousSnapshot()
	return hasAdvanced && isAheadOf(previous, before) && row.TargetOffset().OrZero() > previous.TargetOffset().OrZero()
}

func isAheadOf(row flow.GroupPartition, sourceOffset int64) bool {
	offset := row.TargetOffset().ValueOr(-1)
	end, isEndKnown := row.TargetLogEndOffset()
	return isEndKnown && offset <= end && sourceOffset >= 0 && offset > offsetbounds.Of(row, sourceOffset).High && !offsetbounds.MayPassOnlyCompacted(row)
}

type standaloneOnTarget struct{ row flow.GroupPartition }

func (p standaloneOnTarget) Finding() *finding.Finding {
	row, f, commit := p.row, p.row.Flow, p.row.TargetCommit().OrZero()
	sign := "ahead of " + f.Source
	if isCommittedByConsumersOfBoth(row) {
		sign = "with a leader epoch, as consumers commit"
	}
	fd := &finding.Finding{
		Severity: finding.Warning,
		Cause: fmt.Sprintf("%s also runs on %s, with assign(), unless a tool set its offsets: offset %d for %s-%d was committed there %s, %s",
			row.Group, f.Target, commit.Offset, row.Topic, row.Part, flow.FormatTimeAgo(f.Model.SnapshotEndMs, commit.Time), sign),
		Consequence: "Both clusters process the same records. A failover skips records whenever " + f.Target + " has committed last.",
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	addCheckpointEvidence(fd, row)
	addTargetOffset(fd, row)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group))
	return fd
}

// Describe narrows the subject only for the report, since the finding explains those of all the group's partitions.
func (p standaloneOnTarget) Describe(fd *finding.Finding) { fd.Subject = p.row.FindingSubject() }

func (p standaloneOnTarget) Fixes(check.MergedFinding) []repair.Fix { return stopOneSideFixes(p.row) }
