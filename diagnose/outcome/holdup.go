package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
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
	if !isOpen && a.Status != StatusUnknown {
		if d.Outcome == finding.OutcomeResumes && a.Status == StatusPending && offsetbounds.IsCheckpointLate(row) && mayAwaitNextRound(row) {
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
	case AwaitsDiscovery(row.Flow, row.Group):
		return finding.HoldupDiscovery
	case a.IsLate, row.Checkpoint().Absent():
		return finding.HoldupOwnCheckpoint
	}
	return ""
}

func (d Decision) suspectedStop() finding.Holdup {
	row, a, f := d.row, d.Assessment, d.row.Flow
	isStalled := d.Resume.Stalled
	switch {
	case !isStalled && a.Status != StatusUnknown:
		return ""
	case isMM2Silent(f):
		return finding.HoldupProcess
	case isStalled && areRecordsHeldUp(row):
		return finding.HoldupReplication
	case a.IsLate && a.Stage == finding.StageOffsetSyncs:
		return finding.HoldupOffsetSyncs
	case offsetbounds.IsCheckpointLate(row) && !offsetbounds.HasRecentRound(f):
		return finding.HoldupCheckpoints
	case isCommitLate(row):
		return finding.HoldupCommits
	}
	return ""
}

func isMM2Silent(f *flow.Flow) bool {
	return activity.StatusOf(f).SignOfStop() != "" || activity.MM2DownReason(f) != nil
}

// LacksNewRecords reports whether the partition's records do not arrive on the target, with or without a known cause.
func (d Decision) LacksNewRecords() bool {
	isSettled := d.Outcome == finding.OutcomeResumes || d.Outcome == finding.OutcomeExcluded
	if isSettled || d.Resume.Unreplicated == nil || d.Resume.Unreplicated.Min == 0 {
		return false
	}
	return d.Outcome == finding.OutcomeRecordsMissing && !d.Resume.LacksState || areRecordsHeldUp(d.row)
}

// areRecordsHeldUp reports whether records wait longer than they do under ordinary traffic.
func areRecordsHeldUp(row flow.GroupPartition) bool {
	p := activity.Progress(row)
	if p.Records == 0 || p.HasAdvanced || !row.TargetPartition().Known() {
		return false
	}
	return p.State == lag.Stalled || p.AgeMs.OrZero() > activity.ReplicationDeadlines(row.Flow).StandstillMs
}

func isCommitLate(row flow.GroupPartition) bool {
	f := row.Flow
	if !flow.AwaitsGroupOffsetSync(f.Model, flow.CheckSubject{Flow: f, Row: row}) || f.CheckpointTaskJustStarted() {
		return false
	}
	since := f.Model.WriteTime(offsetbounds.CheckpointUncommittedSince(row.Checkpoint().OrZero()))
	return f.Model.SnapshotStartMs-since > f.GroupSyncDeadlineMs()
}
