package report

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// doubts has the offsets whose records are worth comparing.
type doubts struct {
	offsets []finding.RecordDoubt
	// needsRecords and needsRead are as in finding.Summary.
	needsRecords, needsRead bool
}

func (d *doubts) addFlow(f causes.Flow) {
	if f.Model.IsFromPaste() || f.HasComparedAll() {
		return
	}
	add := func(rows []causes.Row, isUnknownWithoutRecords func(causes.Row) bool, doubtOf func(causes.Row) (finding.RecordDoubtKind, int64)) {
		for _, row := range rows {
			if row.Partition.Part < 0 || offsetbounds.RecordComparison(row.Partition) != nil || row.Partition.HasRecordsOfOldSource() {
				continue
			}
			doubt := finding.RecordDoubt{Flow: f.Name(), Group: row.Partition.Group, Topic: row.Partition.Topic, Partition: row.Partition.Part}
			if isUnknownWithoutRecords(row) {
				doubt.Kind = finding.DecisiveDoubt
				d.needsRecords = d.needsRecords || offsetbounds.MayBeSettled(row.Partition)
				d.needsRead = d.needsRead || offsetbounds.IsReadDenied(f.Flow)
			} else {
				doubt.Kind, doubt.Offsets = doubtOf(row)
			}
			if doubt.Kind != finding.NoRecordDoubt {
				d.offsets = append(d.offsets, doubt)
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
	// The fix would turn sync on, which may be off because the checkpoints skip records.
	if row.Result.Status.Code == codes.GroupOffsetSyncDisabled && offsetbounds.CheckpointAssumesRepeats(partition) {
		return max(kind, finding.PassedSurplus), offsets
	}
	if resume.TargetOffset == nil || offsetbounds.IsTargetOffsetProved(partition) {
		return kind, offsets
	}
	switch repeats := offsetbounds.PassedRepeats(partition, *resume.TargetOffset); {
	case resume.AssumesRepeats && partition.IsSourceCompacted() == tristate.Yes:
		// Compaction removes the origins of replicas, so more than a sample seldom shows whose records these are.
		return max(kind, finding.PassedRestart), max(offsets, repeats)
	case resume.AssumesRepeats && kind < finding.PassedSurplus:
		return finding.PassedSurplus, repeats
	case repeats > 0 && kind < finding.PassedRestart:
		return finding.PassedRestart, repeats
	}
	return kind, offsets
}

// nameUnreadDoubts warns of the groups that would resume unless their records show otherwise, if a live run has not compared those.
func nameUnreadDoubts(s *finding.Summary, model *flow.Model, b *body) {
	type key struct{ flow, group string }
	wouldResume := lists.SetOf(
		lists.Filter(b.Groups, func(g finding.GroupOutcome) bool {
			return outcome.Rank(g.Outcome) <= outcome.Rank(finding.OutcomeDuplicates)
		}),
		func(g finding.GroupOutcome) key { return key{g.Flow, g.Group} })
	var groups []string
	var stop snapshot.GapReadStop
	for _, f := range model.Flows {
		for _, doubt := range b.doubts.offsets {
			if f.DoubtReading != nil && doubt.Flow == f.Name() && wouldResume[key{doubt.Flow, doubt.Group}] {
				groups, stop = append(groups, doubt.Group), cmp.Or(stop, f.DoubtReading.Stop)
			}
		}
	}
	if len(groups) > 0 {
		unread := "records in doubt were not compared for " + flow.JoinTruncated(sorted.Set(groups), 2)
		s.Text, s.Reservations = s.Text+"; "+unread, append(s.Reservations, unread+" ("+whyUnread(stop)+")")
	}
}

func whyUnread(stop snapshot.GapReadStop) string {
	switch stop {
	case snapshot.GapReadForbidden:
		return "--records=false"
	case snapshot.GapReadDenied:
		return "that needs Read on the topics"
	case snapshot.GapReadFailed:
		return "a fetch has failed"
	}
	return "--records reads more, and for longer"
}
