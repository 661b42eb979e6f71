package verify

import (
	"context"
	"errors"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Result says how the committed offsets on the target differ from a plan.
type Result struct {
	*apply.Verification
	thirdClusterCommits map[ofplan.GroupPartition]thirdClusterCommit
}

// Offsets compares the committed offsets on the target with the plan, and fails if any cannot be read. If offsets have
// changed, it also reads MirrorMaker 2's checkpoints to find the cause. It skips that step if all changed groups are in
// known, the sorted list of those already reported.
func Offsets(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, p *plan.Plan, known []string,
) (v Result, err error) {
	v.Verification, err = in.WrittenOffsets(ctx, p)
	if changed, _ := ChangedOffsets(s, rec, p, v, known); len(changed) > 0 {
		v.Verification, err = in.WrittenOffsetsWithCauses(ctx, p, rec.Move.GroupIDs())
	}
	switch {
	case err != nil:
		return v, in.Target.WrapReadError(err)
	case v.Refusal != nil:
		return v, in.Target.WrapReadError(errors.New(v.Refusal.Reason))
	}

	if v.thirdClusterCommits, err = findThirdClusterCommits(ctx, in, s, rec, p, v.Verification); err != nil {
		return v, in.Target.WrapReadError(err)
	}
	for _, g := range v.Groups {
		for _, partition := range g.Partitions {
			if partition.Verdict == apply.VerdictUnreadable {
				return v, in.Target.WrapReadError(fmt.Errorf("group %s: %s", g.Group, partition.Reason))
			}
		}
	}
	return v, nil
}

// AppliedPlan returns the plan that the move has written.
func AppliedPlan(s *situation.Situation, rec *record.Recorder) *history.StoredPlan {
	return s.History.PlanOf(history.Entry{Move: rec.Move, Wave: s.Wave, Number: len(s.Wave.Moves)})
}

// ChangedSinceWrite returns the groups whose offsets an earlier run has written, and that were since rolled back or
// overwritten, and the reason for the first.
func ChangedSinceWrite(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder,
) (groups []string, reason string, _ error) {
	stored := AppliedPlan(s, rec)
	if stored.Err != nil {
		return nil, "", stored.Err
	}
	v, err := Offsets(ctx, in, s, rec, stored.Plan, nil)
	if err != nil {
		return nil, "", err
	}
	RecordCommitting(s, rec, v.Verification)
	groups, reason = ChangedOffsets(s, rec, stored.Plan, v, nil)
	return sorted.Set(groups), reason, nil
}

// IsBelowPlan reports whether the committed offset is lower than the planned one.
func IsBelowPlan(partition apply.PartitionVerification) bool {
	return partition.Found != nil && partition.Planned != nil && partition.Found.Offset < partition.Planned.Offset
}

func isAbovePlan(partition apply.PartitionVerification) bool {
	return partition.Found != nil && partition.Planned != nil && partition.Found.Offset > partition.Planned.Offset
}
