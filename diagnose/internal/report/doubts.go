package report

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// addDoubts lists the offsets of a flow whose records are worth comparing.
func addDoubts(r *finding.Report, f causes.Flow) {
	if f.Model.IsFromPaste() || f.HasComparedAll() {
		return
	}
	add := func(rows []causes.Row, isUnknownWithoutRecords func(causes.Row) bool, doubtOf func(causes.Row) (finding.RecordDoubtKind, int64)) {
		for _, row := range rows {
			if row.Partition.Part < 0 || offsetbounds.RecordComparison(row.Partition) != nil {
				continue
			}
			doubt := finding.RecordDoubt{Flow: f.Name(), Group: row.Partition.Group, Topic: row.Partition.Topic, Partition: row.Partition.Part}
			if isUnknownWithoutRecords(row) {
				doubt.Kind = finding.DecisiveDoubt
				r.Summary.NeedsRecords = r.Summary.NeedsRecords || offsetbounds.MayBeSettled(row.Partition)
				r.Summary.NeedsRead = r.Summary.NeedsRead || offsetbounds.IsReadDenied(f.Flow)
			} else {
				doubt.Kind, doubt.Offsets = doubtOf(row)
			}
			if doubt.Kind != finding.NoRecordDoubt {
				r.Doubts = append(r.Doubts, doubt)
			}
		}
	}
	add(f.Rows, needsRecordComparison, doubtOfReplicated)
	add(f.ReturnedRows, isOpenAtAccuracy, doubtAboutDuplicates)
	add(f.StaleRows, isUnknownWithoutFinding, doubtAboutDuplicates)
}

func isOpenAtAccuracy(row causes.Row) bool { return row.Stage == finding.StageAccuracy }

func isUnknownWithoutFinding(row causes.Row) bool {
	hasFinding := row.Result.Disposition != finding.DispositionUnknown // no record shows whether a commit has expired
	return row.Result.Outcome == finding.OutcomeUnknown && !hasFinding && isOpenAtAccuracy(row)
}

// doubtAboutDuplicates is for a group that exceeds the limit only by the upper end of a range.
func doubtAboutDuplicates(row causes.Row) (finding.RecordDoubtKind, int64) {
	if resume := row.Result.Resume; resume != nil && resume.CanBeCounted && !resume.ExceedsDesign {
		return finding.DecisiveDoubt, 0
	}
	return finding.NoRecordDoubt, 0
}

// doubtOfReplicated returns the most unusual doubt of a group that would start from a translated offset.
func doubtOfReplicated(row causes.Row) (kind finding.RecordDoubtKind, offsets int64) {
	partition, resume := row.Partition, row.Result.Resume
	if row.Result.Outcome == finding.OutcomeExcluded || resume.Moved || partition.ActiveOnTarget() {
		return finding.NoRecordDoubt, 0
	}
	if kind, _ = doubtAboutDuplicates(row); kind == finding.NoRecordDoubt {
		kind, offsets = offsetbounds.DoubtAboutRecords(partition)
	}
	if kind == finding.NoRecordDoubt && resume.HasOpenDoubt() && offsetbounds.AbsentRecords(partition).Deleted.Max > 0 {
		kind = finding.UnvouchedOffset // the target may have deleted its next records
	}
	if resume.TargetOffset == nil || offsetbounds.IsTargetOffsetProved(partition) {
		return kind, offsets
	}
	switch repeats := offsetbounds.PassedRepeats(partition, *resume.TargetOffset); {
	case resume.AssumesRepeats && kind < finding.PassedSurplus:
		return finding.PassedSurplus, repeats
	case repeats > 0 && kind < finding.PassedRestart:
		return finding.PassedRestart, repeats
	}
	return kind, offsets
}

// describeUnreadDoubts names the groups whose records a live run has not compared. A surplus has a caution of its own.
func describeUnreadDoubts(model *flow.Model, r *finding.Report) []string {
	wasLive := map[string]bool{}
	for _, f := range model.Flows {
		wasLive[f.Name()] = f.DoubtReading != nil
	}
	var groups []string
	for _, doubt := range r.Doubts {
		if doubt.Kind != finding.PassedSurplus && wasLive[doubt.Flow] {
			groups = append(groups, doubt.Group)
		}
	}
	if len(groups) == 0 {
		return nil
	}
	return []string{"records in doubt for " + flow.JoinTruncated(sorted.Set(groups), 2)}
}
