package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// DoubtAboutRecords returns what the offsets leave open about the records that a group has yet to consume, with its size in
// offsets. Only the exact translation of the group's offset decides that. The holes above it are counted without one.
func DoubtAboutRecords(row flow.GroupPartition) (_ finding.RecordDoubtKind, offsets int64) {
	commit := row.SourceOffset().ValueOr(-1)
	if commit < 0 || !sourceStillHasOffset(row, commit) || !row.HoleExcuse().ExpectsEveryRecord() {
		return finding.NoRecordDoubt, 0
	}
	holes := HolesOf(row)
	if holes.HasUnplacedLoss(commit) {
		return finding.DecisiveDoubt, holes.MissingFrom(commit).Max
	}
	before, exists := rangeBeforeSyncs(row, commit)
	if !exists {
		return finding.NoRecordDoubt, 0
	}
	// A coarse checkpoint, duplicates or markers can each make up for them.
	mayHideDroppedRecords := row.SourceConnector().ToleratesErrors() && row.IsSourceCompacted() == tristate.No
	switch fits := losesOffsetsHarmlessly(row); {
	case droppedBeforeSyncs(row, commit).Min > 0, before.ExceedsMarkers() && !fits:
		return finding.DecisiveDoubt, before.Size()
	case before.Size() > 0 && !fits, mayHideDroppedRecords:
		return finding.DeficitAhead, before.Size()
	}
	return finding.UnvouchedOffset, before.Source.Len()
}

// PassedRepeats returns the surplus of the partition if a target offset may have passed some of it, and otherwise 0. A restart
// of MirrorMaker 2 explains it, but hides what other producers wrote while it was down.
func PassedRepeats(row flow.GroupPartition, offset int64) int64 {
	repeats := duplicateStatsOf(row)
	isInLog := repeats.last.After.Downstream > row.TargetPartition().OrZero().Start.OrZero()
	isPassed := repeats.times > 1 || repeats.times == 1 && offset > repeats.last.Before.Downstream+1
	if !isInLog || !isPassed {
		return 0
	}
	return repeats.records
}

// CheckpointAssumesRepeats reports whether the checkpoint that group offset sync would commit is safe only if a surplus below it
// consists of duplicates.
func CheckpointAssumesRepeats(row flow.GroupPartition) bool {
	commit := row.SourceOffset().ValueOr(-1)
	if commit < 0 || !row.Checkpoint().Known() {
		return false
	}
	return PassedRepeats(row, row.PendingCommit(commit)) > 0 || assessCheckpoint(row).Grade.Assumptions&proof.AssumeSurplusIsRepeat != 0
}

// MayBeSettled reports whether more reading could settle a doubt about the row: its records were not compared, and nothing has
// shown that they cannot be.
func MayBeSettled(row flow.GroupPartition) bool {
	f := row.Flow
	isDenied := wasComparisonDenied(f) || GapReadOf(row).Stop == snapshot.GapReadDenied
	return !f.Model.IsFromPaste() && RecordComparison(row) == nil && !f.HasComparedAll() && !isDenied
}

func wasComparisonDenied(f *flow.Flow) bool {
	return f.DoubtReading != nil && f.DoubtReading.Stop == snapshot.GapReadDenied
}

var isReadDeniedCache flow.Cache[bool]

// IsReadDenied reports whether a doubt of the flow is open because mm2doctor may not read the replicated topics.
func IsReadDenied(f *flow.Flow) bool {
	isDenied := func(read snapshot.GapRead) bool { return read.Stop == snapshot.GapReadDenied }
	return isReadDeniedCache.PerFlow(f, func(f *flow.Flow) bool {
		return wasComparisonDenied(f) || slices.ContainsFunc(f.GapReads, isDenied)
	})
}

// AdviceToSettle returns the end of a sentence about a doubt, or "" if --records would not help.
func AdviceToSettle(row flow.GroupPartition) string {
	if MayBeSettled(row) {
		return "; use --records to find out"
	}
	return ""
}
