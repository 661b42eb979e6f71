package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// verification compares the committed offsets on the target with a plan.
type verification struct {
	*apply.Verification
	thirdClusterCommits map[groupPartition]thirdClusterCommit
}

// verify compares the committed offsets on the target with the plan, and fails if any cannot be read. If offsets have
// changed, it also reads MirrorMaker 2's checkpoints to find the cause. It skips that step if all changed groups are in
// known, the sorted list of those already reported.
func (r *runner) verify(ctx context.Context, p *plan.Plan, known []string) (v verification, err error) {
	v.Verification, err = r.readWrittenOffsets(ctx, p)
	if changed, _ := r.changedOffsets(p, v, known); len(changed) > 0 {
		v.Verification, err = r.readWrittenOffsetsWithCauses(ctx, p, r.move.GroupIDs())
	}
	switch {
	case err != nil:
		return v, r.to.wrapReadError(err)
	case v.Refusal != nil:
		return v, r.to.wrapReadError(errors.New(v.Refusal.Reason))
	}

	if v.thirdClusterCommits, err = r.findThirdClusterCommits(ctx, p, v.Verification); err != nil {
		return v, r.to.wrapReadError(err)
	}
	for _, g := range v.Groups {
		for _, partition := range g.Partitions {
			if partition.Verdict == apply.VerdictUnreadable {
				return v, r.to.wrapReadError(fmt.Errorf("group %s: %s", g.Group, partition.Reason))
			}
		}
	}
	return v, nil
}

// readWrittenOffsets compares the committed offsets on the target with a plan.
func (r *route) readWrittenOffsets(ctx context.Context, p *plan.Plan) (*apply.Verification, error) {
	return apply.Verify(ctx, p, apply.NewTarget(r.to.client), apply.Options{Now: r.Now})
}

// readWrittenOffsetsWithCauses also reads the groups' checkpoints, which alone show whether MirrorMaker 2 has changed an offset.
func (r *route) readWrittenOffsetsWithCauses(ctx context.Context, p *plan.Plan, groups []string) (*apply.Verification, error) {
	fork := r.sessionFor(groups)
	defer fork.Close()
	return (&operations.Executor{Session: fork}).Verify(ctx, p, 0)
}

// readAllFlows reads some groups along every selected flow of the input, also those of third clusters.
func (r *route) readAllFlows(ctx context.Context, groups []string) (*flow.Model, error) {
	fork := r.sessionFor(groups)
	defer fork.Close()
	snap, err := fork.TakeSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	return flow.NewModel(snap), nil
}

// appliedPlan returns the plan that the move has written.
func (r *runner) appliedPlan() *history.StoredPlan {
	return r.history.PlanOf(history.Entry{Move: r.move, Wave: r.wave, Number: len(r.wave.Moves)})
}

// changedSinceWrite returns the groups whose offsets an earlier run has written, and that were since rolled back or
// overwritten, and the reason for the first.
func (r *runner) changedSinceWrite(ctx context.Context) (groups []string, reason string, _ error) {
	stored := r.appliedPlan()
	if stored.Err != nil {
		return nil, "", stored.Err
	}
	v, err := r.verify(ctx, stored.Plan, nil)
	if err != nil {
		return nil, "", err
	}
	r.recordCommitting(v.Verification)
	groups, reason = r.changedOffsets(stored.Plan, v, nil)
	return sorted.Set(groups), reason, nil
}

func isBelowPlan(partition apply.PartitionVerification) bool {
	return partition.Found != nil && partition.Planned != nil && partition.Found.Offset < partition.Planned.Offset
}

func isAbovePlan(partition apply.PartitionVerification) bool {
	return partition.Found != nil && partition.Planned != nil && partition.Found.Offset > partition.Planned.Offset
}

// rewriteLowered applies the plan again to the groups whose offsets a group offset sync has lowered (see
// maySyncUndoWrite), and reports whether it tried. It tries once for each group, and only in the run that wrote the
// offsets. It returns no error: after a failure the offsets still differ from the plan, which is then recorded as an
// incident.
func (r *runner) rewriteLowered(ctx context.Context, p *plan.Plan, v verification, known []string) (hasTried bool) {
	changed, _ := r.changedOffsets(p, v, known)
	var lowered []string
	for _, g := range v.Groups {
		wasLowered := slices.ContainsFunc(g.Partitions, func(partition apply.PartitionVerification) bool {
			return partition.Verdict == apply.VerdictOverwrittenByMM2 && isBelowPlan(partition)
		})
		if wasLowered && sorted.Contains(changed, g.Group) && !sorted.Contains(r.rewritten, g.Group) {
			lowered = append(lowered, g.Group)
		}
	}

	if len(lowered) == 0 || !r.isWriter || r.move.IsDrill() {
		return false
	}
	r.rewritten = sorted.Set(append(r.rewritten, lowered...))
	result, _ := r.apply(ctx, p.OnlyGroups(lowered), func(string, plan.Cluster) error { return nil })
	if result == nil || result.Outcome == nil {
		return true
	}

	var written []string
	for _, g := range result.Outcome.Groups {
		if g.State == apply.StateWritten {
			written = append(written, g.Group)
		}
	}
	if len(written) > 0 {
		r.move.Notes = append(r.move.Notes, "MirrorMaker 2 lowered offsets just after the write; "+
			"they were written again while these groups had no members: "+strings.Join(written, ", "))
		r.report(Event{Kind: EventRewritten, Groups: written})
	}
	return true
}

// changedOffsets returns the groups whose target offsets differ from the plan, and the reason for the first. It skips
// groups that have resumed, and those in known, which were already reported. It also ignores an offset that MirrorMaker
// 2 has advanced, if the plan found that harmless.
func (r *runner) changedOffsets(p *plan.Plan, v verification, known []string) (groups []string, reason string) {
	if v.Verification == nil {
		return nil, ""
	}
	mayBeRaised := r.groupsThatSyncMayRaise(p)
	for _, g := range v.Groups {
		moved := r.move.Group(g.Group)
		if moved == nil || !r.awaits(moved) || sorted.Contains(known, g.Group) {
			continue
		}
		for _, partition := range g.Partitions {
			commit, isOfThirdCluster := v.thirdClusterCommits[verifiedAt(g.Group, partition)]
			switch {
			case commit.maySkip && !r.move.IsDrill():
				groups, reason = append(groups, g.Group), cmp.Or(reason, partition.Reason)
			case isUnexpectedChange(partition, mayBeRaised[g.Group] || isOfThirdCluster):
				groups, reason = append(groups, g.Group), cmp.Or(reason, r.explainChange(p, g.Group, partition))
			}
		}
	}
	return groups, reason
}

// explainChange says why an offset differs from the plan. A run that has written it itself knows that the plan was applied,
// and its lock has prevented a rollback.
func (r *runner) explainChange(p *plan.Plan, group string, partition apply.PartitionVerification) string {
	planned := slices.IndexFunc(p.Groups, func(g plan.Group) bool { return g.Group == group })
	isRestored := r.isWriter && isAbovePlan(partition) && planned >= 0 && wasCommittedBefore(&p.Groups[planned], partition)
	if !isRestored {
		return partition.Reason
	}
	return "it is back at its earlier offset: a test consumer or MirrorMaker 2 has committed that again, " +
		"or its own consumers, without members, have already caught up"
}

// isUnexpectedChange reports whether a partition's offset differs from the plan for a reason other than the group's own
// consumers. If maySyncRaise is set, an offset that MirrorMaker 2 has advanced is expected too. An unreadable offset
// does not count as changed.
func isUnexpectedChange(partition apply.PartitionVerification, maySyncRaise bool) bool {
	switch partition.Verdict {
	case apply.VerdictAsPlanned, apply.VerdictTakenOverByConsumers, apply.VerdictUnreadable:
		return false
	case apply.VerdictOverwrittenByMM2:
		return !maySyncRaise || !isAbovePlan(partition)
	}
	return true
}

// groupsThatSyncMayRaise reports, by group, whether the plan expects that group offset sync may advance its offsets,
// but only over records that the group has already consumed. In a drill, it goes on for all groups.
func (r *runner) groupsThatSyncMayRaise(p *plan.Plan) map[string]bool {
	mayBeRaised := map[string]bool{}
	for _, g := range p.Groups {
		mayBeRaised[g.Group] = g.Persistence.IsOnlyRaised() || r.move.IsDrill()
	}
	return mayBeRaised
}

// maySyncUndoWrite reports whether MirrorMaker 2's group offset sync may still overwrite an offset that was just
// written for an idle group. MirrorMaker 2 first reads the target offsets of all groups, and commits afterwards
// (KIP-545, 2.7). A sync that read them before the write would therefore commit its lower checkpoint.
func (r *runner) maySyncUndoWrite(p *plan.Plan) bool {
	isJustWritten := r.Now().Sub(cmp.Or(r.writtenAt, r.move.Times.Written)) < r.Quiet
	return isJustWritten && slices.ContainsFunc(p.Groups, func(g plan.Group) bool {
		moved := r.move.Group(g.Group)
		return moved != nil && !moved.HasRun() && g.Persistence.IsOnlyRaised()
	})
}

// narrowLateSync follows a verification, which has found whatever MirrorMaker 2 has lowered so far. The risk remains
// only for groups that have neither started nor been written again, and only while the round can still be under way.
func (r *runner) narrowLateSync(p *plan.Plan) {
	late := r.move.LateSync
	if late.IsZero() {
		return
	}
	hasRoundEnded := r.Now().Sub(cmp.Or(r.writtenAt, r.move.Times.Written)) >= late.Wait()
	wasAtRisk := lists.Set(late.Groups)
	late.LateSync = p.LateSync(func(g *plan.Group) int64 {
		moved := r.move.Group(g.Group)
		if hasRoundEnded || !wasAtRisk[g.TargetGroup] || moved == nil || !r.awaits(moved) || sorted.Contains(r.rewritten, g.Group) {
			return 0
		}
		return g.LateSyncDuplicates()
	})
	r.move.SetLateSync(late)
}
