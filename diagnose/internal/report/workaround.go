package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func firstWorkaround(d *causes.Diagnosis) *finding.FixStep {
	for _, f := range d.Flows {
		if step := translateWorkaround(f.Rows); step != nil {
			return step
		}
	}
	return nil
}

// translateWorkaround returns a `translate` command that sets exact target offsets by comparing records, or nil if it would help no
// group. It covers every group of the run: one whose offset is right today would otherwise stay behind, should the flow have stopped.
func translateWorkaround(rows []causes.Row) *finding.FixStep {
	if !slices.ContainsFunc(rows, func(j causes.Row) bool { return translateHelps(&j) }) {
		return nil
	}
	f, needsRewind := rows[0].Partition.Flow, groupsThatNeedRewind(rows)
	if standing.LaterAliasOf(f) != "" { // its replicas stand still
		return nil
	}
	var helped []string
	lowers := false
	for i := range rows {
		if j := &rows[i]; translateHelps(j) || needsRewind[j.Result.Group] && targetOffsetTooHigh(j) {
			helped, lowers = append(helped, j.Result.Group), lowers || targetOffsetTooHigh(j)
		}
	}
	helped = slices.Compact(helped) // rows are sorted by group
	command := strings.TrimSpace(repair.TranslateCommand(f) + " " + repair.SelectionFlags(f.Model.Snap.Scope))
	review := "Review the plan first:"
	if lowers {
		review = "Review the plan, which says whether to stop MirrorMaker 2 first:"
	}
	// Without --allow-rewind, translate explains the choice for a group that may have consumed on the target.
	if lowers && !slices.ContainsFunc(rows, func(j causes.Row) bool { return standing.RowOf(j.Partition).MayBeRealProgress }) {
		command += " --allow-rewind"
	}
	return &finding.FixStep{
		Text:    fmt.Sprintf("Set the exact offsets of %s on %s. %s", flow.JoinTruncated(helped, 3), f.Target, review),
		Command: command,
		Effects: repair.OnGroups(gate.Set, f.Target, helped...),
	}
}

// groupsThatNeedRewind returns the groups that are ahead of their checkpoints, and have no progress on the target to lose.
// Their own fix is a rewind, so they are no reason for a workaround, but a command to fail over must not leave them out.
func groupsThatNeedRewind(rows []causes.Row) map[string]bool {
	groups := map[string]bool{}
	for i := range rows {
		if j := &rows[i]; j.Result.Status.Code == codes.TargetAheadOfCheckpoint && targetOffsetTooHigh(j) {
			groups[j.Result.Group] = true
		}
	}
	for i := range rows {
		if row := rows[i].Partition; groups[row.Group] && (row.ActiveOnTarget() || standing.RowOf(row).MayBeRealProgress) {
			delete(groups, row.Group)
		}
	}
	return groups
}

func targetOffsetTooHigh(j *causes.Row) bool {
	if j.Result.Outcome != finding.OutcomeNoOffset {
		return j.Result.Outcome == finding.OutcomeSkipsRecords
	}
	end, known := j.Partition.TargetLogEndOffset()
	return known && j.Partition.TargetOffset().ValueOr(-1) > end
}

// codesWithoutWorkaround lists findings for which `translate` is not suggested: their fix sets the offsets, or offsets are not the problem.
var codesWithoutWorkaround = []finding.Code{
	codes.GroupActiveOnTarget, codes.TargetAheadOfCheckpoint, codes.GroupTypeConflict, codes.GroupActiveOnBoth, codes.FailbackReinjects, codes.NoKnownCause,
}

// translateHelps reports whether the group would not resume correctly and translate can find the correct offset.
func translateHelps(j *causes.Row) bool {
	sourceOffset, st := j.Partition.SourceOffset().Get()
	if j.Result.Outcome == finding.OutcomeResumes || j.Partition.Part < 0 || st != snapshot.Known || sourceOffset < 0 || !j.Partition.TargetPartition().Known() || j.Partition.ActiveOnTarget() {
		return false
	}
	switch j.Result.Outcome {
	case finding.OutcomeNoOffset, finding.OutcomeSkipsRecords, finding.OutcomeDuplicates:
	default:
		// A target offset above the checkpoint may already have been set by mm2doctor translate or follow. Running
		// translate again would not help; diagnose --records can confirm the offset.
		checkpoint := j.Partition.Checkpoint().ValueOr(snapshot.Checkpoint{Downstream: -1})
		if !needsRecordComparison(*j) || j.Partition.TargetOffset().ValueOr(-1) > checkpoint.Downstream {
			return false
		}
	}
	return !slices.Contains(codesWithoutWorkaround, j.Result.Status.Code)
}

// needsRecordComparison reports whether the offset syncs leave it open whether the target offset is correct, and comparing records would settle it.
func needsRecordComparison(j causes.Row) bool {
	return j.Result.Outcome == finding.OutcomeUnknown && outcome.Predict(j.Partition).MissingField == "exact" && !j.Partition.Flow.Model.IsFromPaste()
}
