package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// standaloneOnBoth checks for a job that uses assign(), and so has no members, on both clusters. Its offset on the target
// is safe or too high, depending on which side has committed last.
var standaloneOnBoth = check.Check{
	Code:    codes.GroupActiveOnBoth,
	SplitBy: finding.PerGroup,
}.OnGroup(findStandaloneOnBoth)

// findStandaloneOnBoth looks for a consumer's series of commits on the target. Without one, it goes by the newest commit, if that
// is a consumer's, or was ahead of the source, as no translation ever is.
func findStandaloneOnBoth(f *flow.Flow, group string) check.Problem {
	if f.Src.GroupHasRun(group) || f.Dst.GroupHasRun(group) {
		return nil
	}
	for _, row := range lists.Filter(f.PartitionsOfGroup(group), isMeantToFailOver) {
		commit := row.TargetCommit().OrZero()
		switch series := commit.Series; {
		case series.IsOfConsumer() && isRunningOnTarget(row, series) && isRunningOnSource(row, series):
			return standaloneOnTarget{row, series.Offset, series.Last, signOf(series)}
		case series.IsOfConsumer() && series.HasEpoch: // the job has stopped on one of the clusters
		case f.IsGroupOffsetSyncOn() == tristate.No, !hasFreshCommitWithoutMembers(row): // without the sync, a tool is expected to commit
		case standing.RowOf(row).Author.Is(committer.EpochWriter) && isLedBySource(row):
			return standaloneOnTarget{row, commit.Offset, commit.Time, signOfEpoch}
		case wasJustOvertaken(row), hasRisenFromAhead(row):
			return standaloneOnTarget{row, commit.Offset, commit.Time, "ahead of " + f.Source}
		}
	}
	return nil
}

// isMeantToFailOver includes a topic that the filters have lost since its last checkpoint.
func isMeantToFailOver(row flow.GroupPartition) bool {
	return row.KnownToPassCheckpointFilters() || row.Checkpoint().Known() && row.GroupFilterDecision().Passes
}

// isRunningOnTarget reports whether the series goes on, whoever has committed last.
func isRunningOnTarget(row flow.GroupPartition, series *snapshot.CommitSeries) bool {
	f := row.Flow
	drill := f.Drills.On(f.Target, row.Group)
	isOfEndedDrill := drill != nil && drill.HasEnded && drill.WrittenAt >= series.Last
	mayBeTranslation := !series.HasEpoch && (f.MayExtrapolate() || matchesOffsetSync(row, series.Offset)) // KAFKA-19794
	return isWithinPause(f, series, series.Last) && !isOfEndedDrill && !mayBeTranslation
}

// isRunningOnSource reports whether the job has gone on committing on the source, as one that has moved has not. A commit without
// the job's leader epoch may be that of the opposite flow.
func isRunningOnSource(row flow.GroupPartition, onTarget *snapshot.CommitSeries) bool {
	commit := row.Flow.Src.CommittedOffset(row.Group, row.Topic, row.Part).OrZero()
	if commit.Time == 0 || onTarget.HasEpoch && commit.LeaderEpoch < 0 {
		return isLedBySource(row)
	}
	return commit.Time > onTarget.First && isWithinPause(row.Flow, onTarget, commit.Time)
}

// isWithinPause reports whether a job that commits at the pace of the series may still run, if it last committed at the given time.
func isWithinPause(f *flow.Flow, series *snapshot.CommitSeries, at int64) bool {
	return f.Model.SnapshotStartMs-at <= max(activity.MaxTransientStateMs, series.IntervalMs()*3/2)
}

// hasFreshCommitWithoutMembers reports whether a group that has never had members has just been committed on the target,
// and neither MirrorMaker 2 nor mm2doctor is known to have done that.
func hasFreshCommitWithoutMembers(row flow.GroupPartition) bool {
	f, commit := row.Flow, row.TargetCommit().OrZero()
	isFresh := commit.Time > 0 && f.Model.SnapshotStartMs-commit.Time <= activity.MaxTransientStateMs
	if !isFresh || f.Src.GroupHasRun(row.Group) || f.Dst.GroupHasRun(row.Group) || !row.KnownToPassCheckpointFilters() {
		return false
	}
	author := standing.RowOf(row).Author
	mayBeTranslation := author.MayBe(committer.MirrorMaker) || f.MayExtrapolate() || matchesOffsetSync(row, commit.Offset)
	mayBeSynced := mayBeTranslation && !author.Is(committer.EpochWriter)
	return !mayBeSynced && !offsetbounds.IsTargetOffsetProved(row) && !offsetbounds.IsTargetOffsetConfirmed(row)
}

// isLedBySource goes by the checkpoint. A job that has just moved has a new one too, but is ahead of the source.
func isLedBySource(row flow.GroupPartition) bool {
	f := row.Flow
	hasNewCheckpoint := standing.DeadlinesOf(f).Checkpoint.Covers(row.CheckpointTime())
	return hasNewCheckpoint && !isAheadOf(row, row.SourceOffset().ValueOr(-1)) && standing.RowOf(row).Progress != standing.Moved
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

const signOfEpoch = "with a leader epoch, as consumers commit"

func signOf(series *snapshot.CommitSeries) string {
	if series.HasEpoch {
		return signOfEpoch
	}
	return fmt.Sprintf("the last of %d commits that lowered it", series.Count)
}

// standaloneOnTarget has the job's last commit on the target, which MirrorMaker 2 may have replaced.
type standaloneOnTarget struct {
	row          flow.GroupPartition
	offset, time int64
	sign         string // what shows that it is the job's
}

func (p standaloneOnTarget) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Severity: finding.Warning,
		Cause: fmt.Sprintf("%s also runs on %s, with assign(), unless a tool set its offsets: offset %d for %s-%d was committed there %s, %s",
			row.Group, f.Target, p.offset, row.Topic, row.Part, flow.FormatTimeAgo(f.Model.SnapshotEndMs, p.time), p.sign),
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
