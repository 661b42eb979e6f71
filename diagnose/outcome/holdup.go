package outcome

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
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
	case flow.AwaitsGroupOffsetSync(f.Model, flow.CheckSubject{Flow: f, Row: row}) && IsCommitInDoubt(row):
		return finding.HoldupCommits
	}
	return ""
}

// IsCommitInDoubt takes a partition with an uncommitted checkpoint. If the setting is unknown, one round without any commit is
// already a sign that group offset sync is off, as it is by default.
func IsCommitInDoubt(row flow.GroupPartition) bool {
	f := row.Flow
	if offsetbounds.IsCommitLate(row) {
		return true
	}
	return f.IsGroupOffsetSyncOn() == tristate.Unknown && offsetbounds.UncommittedForMs(row) > oneSyncRoundMs(f) && IsJobIdle(f, finding.HoldupCommits)
}

func oneSyncRoundMs(f *flow.Flow) int64 { return f.GroupSyncDeadlineMs()/2 + flow.DeadlineMarginMs }

// IsJobIdle reports whether nothing in the whole flow shows the job at work that one of finding.Stops names. The job may have
// nothing to do, so it takes a partition that waits for it to make that a stop.
func IsJobIdle(f *flow.Flow, stop finding.Holdup) bool {
	switch stop {
	case finding.HoldupReplication:
		return !activity.ObservedConnector(f).IsReplicating
	case finding.HoldupOffsetSyncs:
		return f.Model.SnapshotStartMs-f.LastSyncTime() > f.OffsetFlushDeadlineMs()
	case finding.HoldupCheckpoints:
		return !offsetbounds.HasRecentRound(f)
	case finding.HoldupCommits:
		return !justCommittedCache.PerFlow(f, hasJustCommitted)
	}
	return isMM2Silent(f)
}

// HasIdleJob is false if the flow is seen at work in every step, which rules out a stop whichever groups were not looked at.
func HasIdleJob(f *flow.Flow) bool {
	return slices.ContainsFunc(finding.Stops, func(stop finding.Holdup) bool { return IsJobIdle(f, stop) })
}

var justCommittedCache flow.Cache[bool]

// hasJustCommitted reports whether the latest group offset sync has committed an offset of any group, selected or not.
func hasJustCommitted(f *flow.Flow) bool {
	since := f.Model.SnapshotStartMs - oneSyncRoundMs(f)
	return f.IsGroupOffsetSyncOn() != tristate.No && slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) bool {
		commit, exists := f.Dst.CommittedOffset(c.Group, c.Topic, c.Partition).Value()
		at := commit.Time
		if at == 0 && commit.Offset == c.Downstream && c.Downstream > 0 && f.CheckpointSummary.OrZero().UnchangedLast < since {
			at = f.Model.WriteTime(c.Time) // a commit follows its checkpoint, unless checkpoints are repeated
		}
		if !exists || at < since || f.Dst.GroupHasMembers(c.Group) {
			return false
		}
		return committer.AuthorOf(flow.CommitEvidence(f.Dst.Group(c.Group), commit, f)).MayBe(committer.MirrorMaker)
	})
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
