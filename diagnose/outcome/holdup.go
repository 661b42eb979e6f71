package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/links"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// Holdup returns what the partition waits for, or "" if nothing is late. It names a stop only where the outcome or the
// assessment is already open, so it raises no doubt of its own.
func (d Decision) Holdup() finding.Holdup {
	row, a := d.row, d.Assessment
	isOpen := d.Outcome == finding.OutcomePending || d.Outcome == finding.OutcomeUnknown
	if row.Part < 0 || row.Flow.Model.IsFromPaste() {
		return ""
	}
	if !isOpen && a.Status != finding.PartitionUnknown {
		if d.Outcome == finding.OutcomeResumes && a.Status == finding.PartitionPending && links.HasOutrunCheckpoint(row) && links.Checkpoint(row).State == links.Waiting {
			return finding.HoldupOwnCheckpoint
		}
		return ""
	}
	if stop := d.suspectedStop(); stop != "" || !isOpen {
		return stop
	}
	switch {
	case Predict(row).MissingField == "exact":
		return finding.HoldupComparison
	case row.TargetPartition().Absent():
		return finding.HoldupTopic
	case links.AwaitsDiscovery(row.Flow, row.Group):
		return finding.HoldupDiscovery
	case a.Link.IsOverdue(), a.Stage == finding.StageCheckpoints && a.Link.IsDelayed, row.Checkpoint().Absent():
		return finding.HoldupOwnCheckpoint
	}
	return ""
}

func (d Decision) suspectedStop() finding.Holdup {
	row, a, f := d.row, d.Assessment, d.row.Flow
	isStalled := d.Resume.Stalled
	switch {
	case !isStalled && a.Status != finding.PartitionUnknown:
		return ""
	case links.IsProcessSilent(f):
		return finding.HoldupProcess
	case activity.Progress(row).State == lag.Growing: // replication is too slow, but has not stopped
		return ""
	case isStalled && areRecordsHeldUp(row):
		return finding.HoldupReplication
	case a.Link.IsOverdue() && a.Stage == finding.StageOffsetSyncs:
		return finding.HoldupOffsetSyncs
	case row.Checkpoint().Known() && links.Checkpoint(row).IsOverdue() && links.IsIdle(f, finding.StageCheckpoints):
		return finding.HoldupCheckpoints
	case links.Commit(row).IsOverdue():
		return finding.HoldupCommits
	}
	return ""
}

// LacksNewRecords reports whether the partition's records do not arrive on the target, with or without a known cause.
func (d Decision) LacksNewRecords() bool {
	isSettled := d.Outcome == finding.OutcomeResumes || d.Outcome == finding.OutcomeExcluded
	if isSettled || d.Resume.Unreplicated == nil || d.Resume.Unreplicated.Min == 0 {
		return false
	}
	return d.Outcome == finding.OutcomeRecordsMissing && !d.Resume.LacksState || areRecordsHeldUp(d.row)
}
