package outcome

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var returnedCache flow.Cache[Decision]

// DecideReturned returns the outcome in a topic that came from the target. MirrorMaker 2 does nothing for it, so the group
// needs a current offset in the origin, as follow writes it, or a fresh state file and cutover.
func DecideReturned(r flow.ReturnedPartition) Decision {
	return returnedCache.PerGroupPartition(r.Row, func(flow.GroupPartition) Decision { return decideReturned(r) })
}

func decideReturned(r flow.ReturnedPartition) Decision {
	row := r.Row
	d := Decision{Assessment: okAt(finding.StageNone, ""), row: row}
	origin := row.TargetPartition()
	switch {
	case row.SourcePartition().Absent():
		return d.with(finding.OutcomeExcluded, &finding.ResumePoint{Why: "the topic or partition is no longer on " + row.Flow.Source})
	case origin.Absent():
		why := fmt.Sprintf("partition %d of topic %s does not exist on %s", row.Part, row.TargetTopicName, row.Flow.Target)
		return d.with(finding.OutcomeRecordsMissing, &finding.ResumePoint{Why: why})
	case row.TargetOffset().Unknown():
		return d.lacking("committed.target", row.TargetOffset().Reason())
	case !origin.OrZero().End.Known() || !origin.OrZero().Start.Known():
		return d.lacking("target.end", snapshot.OrNotRequested(cmp.Or(origin.Reason(), origin.OrZero().End.Reason())))
	}
	bounds := offsetbounds.OfReturned(r)
	d = d.decideInOrigin(r, bounds)
	if d.Outcome == finding.OutcomeResumes || d.Outcome == finding.OutcomeSkipsRecords || d.Outcome == finding.OutcomeRecordsMissing {
		return d
	}
	if resume := resumeThroughCutover(r, bounds); resume != nil {
		if suspect := resume.Assumptions & proof.Suspect; suspect != 0 {
			why := "the offset in the state file is safe only if " + strings.Join(suspect.Descriptions(), ", and ")
			d.Assessment = unknownAt(finding.StageAccuracy, "exact", snapshot.Undetermined(why))
			return d.with(finding.OutcomeUnknown, &finding.ResumePoint{Why: why})
		}
		d.Assessment = okAt(finding.StageNone, "the state file has its offset")
		return d.with(finding.OutcomeResumes, resume)
	}
	if d.Outcome == finding.OutcomeNoOffset && offsetbounds.HasFreshState(row.Flow) && isNewCommit(row) {
		d.Assessment = pendingAt(finding.StageCommit, "its first commit is not in the state file yet")
		d.Outcome, d.Resume.Why = finding.OutcomePending, d.Assessment.Note
	}
	return d
}

func (d Decision) lacking(key string, reason *snapshot.UnknownReason) Decision {
	d.Assessment = unknownAt(finding.StageCommit, key, reason)
	return d.with(finding.OutcomeUnknown, &finding.ResumePoint{Why: d.Assessment.Note})
}

// decideInOrigin decides for a consumer that simply starts on the target.
func (d Decision) decideInOrigin(r flow.ReturnedPartition, bounds *offsetbounds.Bounds) Decision {
	row, origin := d.row, d.row.TargetPartition().OrZero()
	start, end, offset := origin.Start.OrZero(), origin.End.OrZero(), row.TargetOffset().ValueOr(-1)
	resume := &finding.ResumePoint{Loss: finding.Loss{Unreplicated: finding.CountBetween(0, 0)}, Why: bounds.DescribeEvidence()}
	if bounds.ProvenHigh < start && !offsetbounds.HasConsumedAll(row, row.SourceOffset().OrZero()) {
		resume.Missing = finding.CountBetween(1, start-bounds.Low)
		resume.Why = fmt.Sprintf("%s-%d on %s begins at offset %d, after the group's next record", row.TargetTopicName, row.Part, row.Flow.Target, start)
		return d.with(finding.OutcomeRecordsMissing, resume)
	}
	if offset < 0 && start == end { // as in a replicated partition that is empty, no offset is needed as long as that lasts
		resume.IsEmptyWithoutOffset, resume.Duplicates, resume.Skipped = true, finding.CountBetween(0, 0), finding.CountBetween(0, 0)
		return d.with(finding.OutcomeResumes, resume)
	}
	if offset < start || offset > end {
		resume.SkippedIfLatest, resume.DuplicatesIfEarliest = bounds.UnconsumedCountRange(end), bounds.DuplicatesIfResumedAt(start)
		return d.with(finding.OutcomeNoOffset, resume)
	}
	resume.TargetOffset, resume.Duplicates, resume.Skipped = &offset, bounds.DuplicatesIfResumedAt(offset), bounds.SkippedIfResumedAt(offset)
	if resume.Skipped.IsZeroCount() {
		if grade, isAccepted := offsetbounds.GradeReturned(r, offset); isAccepted {
			resume.EvidenceLevel, resume.Assumptions = grade.Level, grade.Assumptions
		} else {
			resume.Skipped = finding.CountBetween(0, offset-start)
		}
	}
	isOpen := resume.Skipped.Min == 0 && !resume.Skipped.IsZeroCount()
	if saved := offsetbounds.SavedReturned(r); isOpen && saved != nil && saved.SourceOffset <= row.SourceOffset().OrZero() && offset <= saved.TargetOffset {
		if grade := offsetbounds.GradeOfSaved(saved); grade.Assumptions&proof.Suspect == 0 {
			resume.Skipped, resume.Why = finding.CountBetween(0, 0), "the state file"
			resume.EvidenceLevel, resume.Assumptions = grade.Level, grade.Assumptions
		}
	}
	switch {
	case resume.Skipped.Min > 0:
		return d.with(finding.OutcomeSkipsRecords, resume)
	case !resume.Skipped.IsZeroCount():
		resume.Why = fmt.Sprintf("only the records or the state file of follow show whether offset %d in %s-%d on %s skips any",
			offset, row.TargetTopicName, row.Part, row.Flow.Target) + offsetbounds.AdviceToSettle(row)
		d.Assessment = unknownAt(finding.StageAccuracy, "exact", snapshot.Undetermined(resume.Why))
		return d.with(finding.OutcomeUnknown, resume)
	case !resume.Duplicates.IsAtMost(row.Flow.Model.MaxDuplicates()) && !isKeptCurrent(row):
		return d.withTooManyDuplicates(*resume)
	}
	return d.with(finding.OutcomeResumes, resume)
}

// followedMs is how old a commit of follow may be. A busy group consumes more than --max-duplicates between two rounds.
const followedMs = 30_000

func isKeptCurrent(row flow.GroupPartition) bool {
	commit := row.TargetCommit().OrZero()
	isRecent := commit.Time > 0 && row.Flow.Model.SnapshotStartMs-commit.Time <= followedMs
	return isRecent && !standing.RowOf(row).WasConsumedOnTarget()
}

// resumeThroughCutover returns where the state file would start the group, or nil if that does not protect it.
func resumeThroughCutover(r flow.ReturnedPartition, bounds *offsetbounds.Bounds) *finding.ResumePoint {
	saved := offsetbounds.SavedReturned(r)
	if saved == nil {
		return nil
	}
	grade := offsetbounds.GradeOfSaved(saved)
	resume := &finding.ResumePoint{
		NeedsCutover:  true,
		TargetOffset:  new(saved.TargetOffset),
		Duplicates:    bounds.DuplicatesIfResumedAt(saved.TargetOffset),
		Loss:          finding.Loss{Skipped: finding.CountBetween(0, 0), Unreplicated: finding.CountBetween(0, 0)},
		EvidenceLevel: grade.Level,
		Assumptions:   grade.Assumptions,
		Why:           "the state file",
	}
	if saved.IsExact {
		consumedSince := max(0, r.Row.SourceOffset().OrZero()-saved.SourceOffset)
		resume.Duplicates = finding.CountBetween(min(resume.Duplicates.Min, consumedSince), consumedSince)
	}
	isTooLow := !saved.IsExact && !resume.Duplicates.IsAtMost(r.Row.Flow.Model.MaxDuplicates())
	isRefuted := saved.SourceOffset <= r.Row.SourceOffset().OrZero() && bounds.IsExceededBy(saved.TargetOffset)
	if isTooLow || isRefuted {
		return nil
	}
	return resume
}

func isNewCommit(row flow.GroupPartition) bool {
	before, exists := row.InPreviousSnapshot()
	return exists && before.SourceOffset().Absent()
}

// IsFault reports whether the outcome is known to be bad.
func (d Decision) IsFault() bool {
	return d.Outcome == finding.OutcomeDuplicates || Rank(d.Outcome) >= Rank(finding.OutcomeNoOffset)
}
