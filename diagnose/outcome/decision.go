package outcome

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// Decision is what a failover now would mean for a group in one partition.
type Decision struct {
	Outcome    finding.FailoverOutcome
	Resume     *finding.ResumePoint // never nil; it may be shared, and must not be modified
	Assessment Assessment

	row flow.GroupPartition
}

// Decide returns the outcome that follows from the facts. Unlike Predict, it allows for what MirrorMaker 2 is about to do.
func Decide(row flow.GroupPartition) Decision {
	d := Decision{Assessment: assess(row), row: row}
	switch prediction := Predict(row); {
	case isJudgedByRecords(row):
		return d.with(returnFlowOutcome(row))
	case prediction.lacksOffsetOrRecords() && !prediction.LacksRecords():
		return d.decideWithoutOffset()
	case prediction.Outcome == finding.OutcomeResumes:
		return d.decideWithSafeOffset()
	default:
		return d.with(prediction.Outcome, &prediction.ResumePoint)
	}
}

// decideWithoutOffset decides for a group that has nowhere to resume yet, but has lost no records.
func (d Decision) decideWithoutOffset() Decision {
	row, a := d.row, d.Assessment
	switch {
	case a.Status == StatusOK: // the target lacks an offset only because the source has no usable one either
		resume := Predict(row).ResumePoint
		resume.Why = a.Note
		return d.with(finding.OutcomeResumes, &resume)
	case a.Status == StatusPending, d.isNewToMM2():
		return d.awaitingOffset()
	}
	return d.unknownWithoutOffset()
}

// isNewToMM2 reports whether MirrorMaker 2 may simply not have got to the partition or the group yet.
func (d Decision) isNewToMM2() bool {
	f := d.row.Flow
	if d.Assessment.MayBeStarting() && StartupUnknownReason(f) == nil {
		return true
	}
	isMeantToSyncOffsets := f.Retirement == nil && !residence.MayBeReturnFlow(f)
	return isMeantToSyncOffsets && AwaitsDiscovery(f, d.row.Group)
}

func (d Decision) unknownWithoutOffset() Decision {
	row := d.row
	if row.Flow.Model.IsFromPaste() && row.TargetOffset().Absent() {
		return d.unknown(fmt.Sprintf("it has no offset for %s-%d on %s, and the pasted output does not show why",
			row.TargetTopicName, row.Part, row.Flow.Target))
	}
	return d.unknown(d.Assessment.Note)
}

// decideWithSafeOffset decides for a group that would skip no records, but may receive duplicates or wait for records.
func (d Decision) decideWithSafeOffset() Decision {
	row, prediction := d.row, Predict(d.row)
	waits, exceedsLimit := HasReplicationLag(row), hasTooManyDuplicates(row)
	switch {
	case exceedsLimit && !willDuplicatesFitLimit(prediction.DuplicatesAfterSync, waits, row.Flow.Model.MaxDuplicates()):
		return d.withTooManyDuplicates(prediction.ResumePoint)
	case d.Assessment.IsLate && !IsReplicationStalled(row) && !exceedsLimit:
		return d.awaitingCheckpoint()
	case awaitsRecords(row):
		return d.with(pendingOutcome(row, describeLag(row), false))
	case waits:
		return d.unknown("no records are skipped, but the pasted output does not show whether the newest records are " +
			"replicated; from 3.4.1 on, offset syncs show that (--mm2-version)")
	case exceedsLimit:
		return d.awaitingOffset()
	}
	return d.with(finding.OutcomeResumes, &prediction.ResumePoint)
}

func (d Decision) with(outcome finding.FailoverOutcome, resume *finding.ResumePoint) Decision {
	d.Outcome, d.Resume = outcome, resume
	return d
}

func (d Decision) withTooManyDuplicates(resume finding.ResumePoint) Decision {
	resume.MayFitLimit = resume.Duplicates == nil || resume.Duplicates.Min <= d.row.Flow.Model.MaxDuplicates()
	resume.CanBeCounted = resume.MayFitLimit && offsetbounds.RecordComparison(d.row) == nil
	return d.with(finding.OutcomeDuplicates, &resume)
}

func (d Decision) awaitingOffset() Decision {
	return d.with(pendingOutcome(d.row, d.Assessment.Note, false))
}

// awaitingCheckpoint counts as stalled, because only a new checkpoint tells a group that has just resumed from a task
// that has stopped.
func (d Decision) awaitingCheckpoint() Decision {
	resume := Predict(d.row).ResumePoint
	resume.Why, resume.DueSeconds = d.Assessment.Note, offsetDueSeconds(d.row)
	resume.Stalled, resume.AwaitsCheckpoint = true, true
	if d.row.Flow.Model.SnapshotStartMs-d.row.CheckpointTime() > lag.MaxPendingMs {
		return d.with(finding.OutcomeUnknown, &resume)
	}
	return d.with(finding.OutcomePending, &resume)
}

func (d Decision) unknown(why string) Decision {
	resume := Predict(d.row).ResumePoint
	resume.Why = cmp.Or(why, resume.Why)
	return d.with(finding.OutcomeUnknown, &resume)
}

func hasTooManyDuplicates(row flow.GroupPartition) bool {
	duplicates := Predict(row).Duplicates
	return duplicates != nil && !duplicates.IsAtMost(row.Flow.Model.MaxDuplicates()) && !offsetbounds.KeepsUpWithinLimit(row)
}

// willDuplicatesFitLimit reports whether the number of duplicates will be at most budget (--max-duplicates) once the
// pending checkpoints are committed. later is the range of duplicates at that point. While replication lags (waits is
// true), only the minimum of that range counts, because new offset syncs will narrow it.
func willDuplicatesFitLimit(later *finding.CountRange, waits bool, budget int64) bool {
	return later.IsAtMost(budget) || waits && later != nil && later.Min <= budget
}
