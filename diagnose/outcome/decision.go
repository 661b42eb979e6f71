package outcome

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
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
	if kind := LeftoverOf(row); kind != NoLeftover {
		return decideLeftover(row, kind)
	}
	if AwaitsFollow(row) {
		return decideAwaitingFollow(row)
	}
	d := Decision{Assessment: assess(row), row: row}
	switch prediction := Predict(row); {
	case isJudgedByRecords(row):
		return d.with(returnFlowOutcome(row))
	case prediction.Outcome == finding.OutcomeSkipsRecords && standing.Of(row.Flow).MayBeForFailback:
		return d.unknown("its offset would skip records, but " + row.Flow.Name() + " may only serve a failback, which sets the offsets")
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
	case a.Status == finding.PartitionOK: // the target lacks an offset only because the source has no usable one either
		resume := Predict(row).ResumePoint
		resume.Why = a.Note
		return d.with(finding.OutcomeResumes, &resume)
	case a.Status == finding.PartitionPending, d.isNewToMM2():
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
	isMeantToSyncOffsets := standing.Of(f).Departure.Stop != standing.Retired && standing.Of(f).Judged == standing.ByOffsets
	return isMeantToSyncOffsets && standing.DiscoveryOf(f, d.row.Group) != standing.NotAwaited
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
	isOverFixedLimit := ExceedsDuplicatesLimit(row) && !IsJudgedByDesign(row)
	switch {
	case d.Assessment.Link.IsDelayed && row.Checkpoint().Absent(): // its duplicates would only be a warning
		return d.awaitingOffset()
	case ExcessOf(row) != NoExcess:
		return d.withTooManyDuplicates(prediction.ResumePoint)
	case d.Assessment.Link.IsOverdue() && !IsReplicationStalled(row) && !isOverFixedLimit:
		return d.awaitingCheckpoint()
	case d.Assessment.Link.IsDelayed:
		return d.awaitingOffset()
	case awaitsRecords(row):
		return d.resumingIfUnderWay(describeLag(row))
	case HasReplicationLag(row):
		return d.unknown("no records are skipped, but the pasted output does not show whether the newest records are " +
			"replicated; from 3.4.1 on, offset syncs show that (--mm2-version)")
	case awaitsFewerDuplicates(row):
		return d.resumingIfUnderWay(d.Assessment.Note)
	}
	return d.with(finding.OutcomeResumes, &prediction.ResumePoint)
}

// resumingIfUnderWay decides for a group with a safe offset, for which MirrorMaker 2 has more to do. why says what.
func (d Decision) resumingIfUnderWay(why string) Decision {
	outcome, resume := pendingOutcome(d.row, why, false)
	if outcome == finding.OutcomePending && !resume.Stalled && isOrdinaryWait(d.row) {
		return d.with(finding.OutcomeResumes, &Predict(d.row).ResumePoint)
	}
	return d.with(outcome, resume)
}

func (d Decision) with(outcome finding.FailoverOutcome, resume *finding.ResumePoint) Decision {
	d.Outcome, d.Resume = outcome, resume
	return d
}

func (d Decision) withTooManyDuplicates(resume finding.ResumePoint) Decision {
	resume.MayFitLimit = resume.Duplicates == nil || resume.Duplicates.Min <= d.row.Flow.Model.MaxDuplicates()
	resume.CanBeCounted = resume.MayFitLimit && offsetbounds.MayBeSettled(d.row)
	resume.ExceedsDesign = IsJudgedByDesign(d.row)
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
	if areRecordsHeldUp(d.row) {
		resume.Why = describeLag(d.row) + "; " + resume.Why
	}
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

// LacksNewRecords reports whether the partition's records do not arrive on the target, with or without a known cause.
func (d Decision) LacksNewRecords() bool {
	isSettled := d.Outcome == finding.OutcomeResumes || d.Outcome == finding.OutcomeExcluded
	if isSettled || d.Resume.Unreplicated == nil || d.Resume.Unreplicated.Min == 0 {
		return false
	}
	return d.Outcome == finding.OutcomeRecordsMissing && !d.Resume.LacksState || areRecordsHeldUp(d.row)
}
