package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// StoppedStage returns the earliest link whose job appears to have stopped. StageNone stands for the process. It names a stop only
// where the outcome or the assessment is already open, so it raises no doubt of its own.
func (d Decision) StoppedStage() (_ finding.Stage, isStop bool) {
	row, a, f := d.row, d.Assessment, d.row.Flow
	isStalled := d.Resume.Stalled
	isInDoubt := a.Status == finding.PartitionUnknown || isStalled && d.isOpen()
	switch {
	case !isInDoubt || !d.canShowProgress():
	case standing.JobsOf(f).Process.IsIdle:
		return finding.StageNone, true
	case activity.Progress(row).State == lag.Growing: // replication is too slow, but has not stopped
	case isStalled && areRecordsHeldUp(row):
		return finding.StageReplication, true
	case a.Link.IsOverdue() && a.Stage == finding.StageOffsetSyncs:
		return finding.StageOffsetSyncs, true
	case row.Checkpoint().Known() && standing.ChainOf(row).Checkpoint.IsOverdue() && standing.JobsOf(f).Checkpoints.IsIdle:
		return finding.StageCheckpoints, true
	case standing.ChainOf(row).Commit.IsOverdue():
		return finding.StageCommit, true
	}
	return 0, false
}

// OpenLink returns the link at which the partition waits, or the zero value if nothing is late.
func (d Decision) OpenLink() (none finding.OpenLink) {
	if stage, isStop := d.StoppedStage(); isStop {
		return finding.StopAt(stage)
	}
	row, a := d.row, d.Assessment
	ownCheckpoint := finding.OpenLink{Stage: finding.StageCheckpoints, Wait: finding.ForOwnTurn}
	switch {
	case !d.canShowProgress():
		return none
	case d.resumesBeforeItsCheckpoint():
		return ownCheckpoint
	case !d.isOpen():
		return none
	case Predict(row).MissingField == "exact":
		return finding.OpenLink{Stage: finding.StageAccuracy, Wait: finding.ForComparison}
	case row.TargetPartition().Absent():
		return finding.OpenLink{Stage: finding.StageReplication, Wait: finding.ForDiscovery}
	case standing.DiscoveryOf(row.Flow, row.Group) != standing.NotAwaited:
		return finding.OpenLink{Stage: finding.StageCheckpoints, Wait: finding.ForDiscovery}
	case a.Link.IsOverdue(), a.Stage == finding.StageCheckpoints && a.Link.IsDelayed, row.Checkpoint().Absent():
		return ownCheckpoint
	}
	return none
}

func (d Decision) isOpen() bool {
	return d.Outcome == finding.OutcomePending || d.Outcome == finding.OutcomeUnknown
}

// canShowProgress is false for pasted output, which has no times, and for the row of a group whose offsets are unknown.
func (d Decision) canShowProgress() bool { return d.row.Part >= 0 && !d.row.Flow.Model.IsFromPaste() }

// resumesBeforeItsCheckpoint reports whether the offset is safe, while a newer checkpoint is due and still in time.
func (d Decision) resumesBeforeItsCheckpoint() bool {
	isUnderWay := d.Outcome == finding.OutcomeResumes && d.Assessment.Status == finding.PartitionPending
	return isUnderWay && standing.ChainOf(d.row).Checkpoint.IsOutrun && standing.ChainOf(d.row).Checkpoint.State == standing.Waiting
}
