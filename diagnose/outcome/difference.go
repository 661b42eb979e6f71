package outcome

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SplitDifference returns the reasons for which the target commit differs from the source commit. They count offsets,
// which include transaction markers, so that they always add up.
func SplitDifference(row flow.GroupPartition) []finding.DifferencePart {
	source, target := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	if source < 0 || target < 0 {
		return nil
	}
	parts := splitOtherCommit(row, source, target)
	if followsCheckpoints(row) {
		parts = splitAlongCheckpoint(row, source, target)
	}
	return slices.DeleteFunc(parts, func(p finding.DifferencePart) bool { return p.Offsets == 0 })
}

// followsCheckpoints reports whether the target commit may be the checkpoint, or an earlier one.
func followsCheckpoints(row flow.GroupPartition) bool {
	checkpoint, exists := row.Checkpoint().Value()
	return exists && row.TargetOffset().OrZero() <= checkpoint.Downstream && !standing.RowOf(row).WasConsumedOnTarget()
}

func splitOtherCommit(row flow.GroupPartition, source, target int64) []finding.DifferencePart {
	shift, isSteady := shiftAt(row, source)
	rest := finding.DifferencePart{Reason: finding.ReasonUnsplit, Offsets: source - shift - target}
	if isSteady && !row.Checkpoint().Unknown() {
		rest.Reason = finding.ReasonOtherCommit
	}
	return []finding.DifferencePart{{Reason: finding.ReasonNumbering, Offsets: shift}, rest}
}

func splitAlongCheckpoint(row flow.GroupPartition, source, target int64) []finding.DifferencePart {
	checkpoint := row.Checkpoint().OrZero()
	// A task writes no checkpoint while the translation stays the same, so waiting would not make up for that progress.
	translated := checkpoint.Upstream
	if hasSameTranslation(row, source, checkpoint) {
		translated = max(translated, source)
	}
	shift, isSteady := shiftAt(row, checkpoint.Upstream)
	if sync, isFound := SyncBehindCheckpoint(row); isFound {
		shift, isSteady = shiftOf(sync), true
	}
	if isAtEndOfBothLogs(row, checkpoint) { // no record is left to round away, so any rest is transaction markers
		shift = translated - checkpoint.Downstream
	}
	rest := finding.DifferencePart{Reason: finding.ReasonTranslation, Offsets: translated - shift - checkpoint.Downstream}
	if isSteady && rest.Offsets >= 0 {
		rest.Reason = finding.ReasonRounding
	}
	return []finding.DifferencePart{
		{Reason: finding.ReasonNumbering, Offsets: shift},
		rest,
		{Reason: finding.ReasonSinceCheckpoint, Offsets: source - translated},
		{Reason: finding.ReasonUncommitted, Offsets: checkpoint.Downstream - target},
	}
}

// hasSameTranslation reports whether no offset sync would give the source offset a higher translation than the checkpoint's.
func hasSameTranslation(row flow.GroupPartition, source int64, checkpoint snapshot.Checkpoint) bool {
	if next, isKnown := row.NextTranslation(source); isKnown {
		return next <= checkpoint.Downstream
	}
	below, _ := syncsAround(row, source)
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	return below != nil && below.Downstream+1 == checkpoint.Downstream && source-below.Upstream <= lagMax
}

func isAtEndOfBothLogs(row flow.GroupPartition, checkpoint snapshot.Checkpoint) bool {
	isCaughtUp := activity.Progress(row).NextUnknown == nil && activity.Progress(row).Records == 0
	return isCaughtUp && checkpoint.Downstream == row.TargetEnd().ValueOr(-1) && checkpoint.Upstream == offsetbounds.SourceEndOrUnbounded(row)
}
