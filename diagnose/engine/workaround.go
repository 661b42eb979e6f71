package engine

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// translateWorkaround returns a `translate` command that sets exact target offsets by comparing records, or nil if it would help no group.
func translateWorkaround(rows []assessedPartition) *finding.FixStep {
	var f *flow.Flow
	var groups []string
	others, lowers, mayUndoProgress := false, false, false
	if !slices.ContainsFunc(rows, func(j assessedPartition) bool { return translateHelps(&j) }) {
		return nil
	}
	needsRewind := groupsThatNeedRewind(rows)
	for i := range rows {
		j := &rows[i]
		helps := translateHelps(j) || needsRewind[j.result.Group] && targetOffsetTooHigh(j)
		lowers = lowers || targetOffsetTooHigh(j) && helps
		mayUndoProgress = mayUndoProgress || helps && residence.MayBeRealProgress(j.partition)
		switch {
		case !helps:
			others = others || j.result.Disposition != finding.DispositionIntended
		case len(groups) == 0 || groups[len(groups)-1] != j.result.Group: // rows are sorted by group
			f, groups = j.partition.Flow, append(groups, j.result.Group)
		}
	}
	maxFlags := maxGroupFlags
	if lowers && others && !mayUndoProgress {
		maxFlags = maxGroupFlagsOfRewind
	}
	who := flow.JoinTruncated(groups, 3)
	var args []string
	if others || len(groups) == 1 {
		for _, g := range groups[:min(len(groups), maxFlags)] {
			args = append(args, "--group", flow.QuotePattern(g))
		}
	}
	if len(groups) > maxFlags {
		args = nil // without --group, translate covers all groups; it leaves correct offsets unchanged
	}
	// Do not add --allow-rewind if the command would rewind groups that may have consumed on the target. Without that
	// flag, translate explains the choice to the user.
	if touchesOthers := others && args == nil; lowers && !touchesOthers && !mayUndoProgress {
		args = append(args, "--allow-rewind", "")
	}
	review := "Review the plan first:"
	if lowers {
		review = "Review the plan, which says whether to stop MirrorMaker 2 first:"
	}
	return &finding.FixStep{Text: fmt.Sprintf("Set the exact offsets of %s on %s. %s", who, f.Target, review),
		Command: repair.TranslateCommand(f, args...)}
}

// groupsThatNeedRewind returns the groups that are ahead of their checkpoints, and have no progress on the target to lose.
// Their own fix is a rewind, so they are no reason for a workaround, but a command to fail over must not leave them out.
func groupsThatNeedRewind(rows []assessedPartition) map[string]bool {
	groups := map[string]bool{}
	for i := range rows {
		if j := &rows[i]; j.result.Status == codes.TargetAheadOfCheckpoint.String() && targetOffsetTooHigh(j) {
			groups[j.result.Group] = true
		}
	}
	for i := range rows {
		if row := rows[i].partition; groups[row.Group] && (row.ActiveOnTarget() || residence.MayBeRealProgress(row)) {
			delete(groups, row.Group)
		}
	}
	return groups
}

func targetOffsetTooHigh(j *assessedPartition) bool {
	if j.result.Outcome != finding.OutcomeNoOffset {
		return j.result.Outcome == finding.OutcomeSkipsRecords
	}
	end, known := j.partition.TargetLogEndOffset()
	return known && j.partition.TargetOffset().ValueOr(-1) > end
}

const (
	maxGroupFlags         = 3
	maxGroupFlagsOfRewind = 8 // a command for all groups would lack --allow-rewind
)

// codesWithoutWorkaround lists findings for which `translate` is not suggested: their fix sets the offsets, or offsets are not the problem.
var codesWithoutWorkaround = []finding.Code{
	codes.GroupActiveOnTarget, codes.TargetAheadOfCheckpoint, codes.GroupTypeConflict, codes.GroupActiveOnBoth, codes.FailbackReinjects, codes.NoKnownCause,
}

// translateHelps reports whether the group would not resume correctly and translate can find the correct offset.
func translateHelps(j *assessedPartition) bool {
	sourceOffset, st := j.partition.SourceOffset().Get()
	if j.result.Outcome == finding.OutcomeResumes || j.partition.Part < 0 || st != snapshot.Known || sourceOffset < 0 || !j.partition.TargetPartition().Known() || j.partition.ActiveOnTarget() {
		return false
	}
	switch j.result.Outcome {
	case finding.OutcomeNoOffset, finding.OutcomeSkipsRecords, finding.OutcomeDuplicates:
	default:
		// A target offset above the checkpoint may already have been set by mm2doctor translate or follow. Running
		// translate again would not help; diagnose --records can confirm the offset.
		checkpoint := j.partition.Checkpoint().ValueOr(snapshot.Checkpoint{Downstream: -1})
		if !needsRecordComparison(*j) || j.partition.TargetOffset().ValueOr(-1) > checkpoint.Downstream {
			return false
		}
	}
	return !slices.ContainsFunc(codesWithoutWorkaround, func(c finding.Code) bool { return j.result.Status == c.String() })
}

// needsRecordComparison reports whether the offset syncs leave it open whether the target offset is correct, and comparing records would settle it.
func needsRecordComparison(j assessedPartition) bool {
	return j.result.Outcome == finding.OutcomeUnknown && outcome.Predict(j.partition).MissingField == "exact" && !j.partition.Flow.Model.IsFromPaste()
}
