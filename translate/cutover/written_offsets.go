package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// verify compares the committed offsets on the target with the plan. known lists the groups whose changed offsets have
// already been reported, and need no explanation.
func (r *runner) verify(ctx context.Context, p *plan.Plan, known []string) (*apply.Verification, error) {
	v, err := apply.Verify(ctx, p, apply.NewTarget(r.to.client), apply.Options{Now: r.Now})
	if changed, _ := r.changedOffsets(p, v, known); len(changed) > 0 { // only the checkpoints show whether MirrorMaker 2 did it
		s := r.sessionFor(r.move.GroupIDs())
		defer s.Close()
		v, err = (&operations.Executor{Session: s}).Verify(ctx, p, 0)
	}
	switch {
	case err != nil:
		return nil, r.to.wrapReadError(err)
	case v.Refusal != nil:
		return nil, r.to.wrapReadError(errors.New(v.Refusal.Reason))
	}
	for _, g := range v.Groups {
		for _, x := range g.Partitions {
			if x.Verdict == apply.VerdictUnreadable {
				return nil, r.to.wrapReadError(fmt.Errorf("group %s: %s", g.Group, x.Reason))
			}
		}
	}
	return v, nil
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
	r.recordCommitting(v)
	groups, reason = r.changedOffsets(stored.Plan, v, nil)
	return sortedSet(groups), reason, nil
}

// awaits reports whether the group has yet to be seen on the target, and no later move has taken it elsewhere.
func (r *runner) awaits(g *history.GroupMove) bool { return !g.HasRun() && !r.hasMovedOn(g) }

// lacksProgress is like awaits, but holds until the group has consumed something.
func (r *runner) lacksProgress(g *history.GroupMove) bool {
	return (g.Resumed.IsZero() || g.HadNoRecords) && !r.hasMovedOn(g)
}

func (r *runner) hasMovedOn(g *history.GroupMove) bool {
	last, hasMoved := r.history.LastArrival(g.ID)
	return hasMoved && r.move.IsWritten() && last.Times.Written.After(r.move.Times.Written)
}

func (r *runner) markJoined(g *history.GroupMove) {
	if !g.HasRun() {
		r.resumedAt = r.Now()
		g.Joined = r.resumedAt.UTC()
	}
}

func (r *runner) markResumed(g *history.GroupMove) {
	r.markJoined(g)
	g.Resumed, g.HadNoRecords = g.Joined, false
}

// recordCommitting records the groups that have resumed without members, as consumers that use assign() do. Older
// clients commit no leader epoch either. All that shows of them is an offset that has advanced, and not by MirrorMaker 2.
func (r *runner) recordCommitting(v *apply.Verification) {
	for _, g := range v.Groups {
		moved := r.move.Group(g.Group)
		if moved == nil || !r.lacksProgress(moved) || len(g.Members) > 0 {
			continue
		}
		hasAdvanced := func(x apply.PartitionVerification) bool {
			return x.Verdict == apply.VerdictChangedByOtherClient && x.Found != nil && x.Planned != nil &&
				x.Found.Offset > x.Planned.Offset && !r.wasCommittedBefore(g.Group, x)
		}
		isAmiss := func(x apply.PartitionVerification) bool { return x.Found == nil || isBelowPlan(x) }
		if slices.ContainsFunc(g.Partitions, hasAdvanced) && !slices.ContainsFunc(g.Partitions, isAmiss) {
			r.markResumed(moved)
		}
	}
}

// wasCommittedBefore reports whether an offset is the one that the group had before the write, as after a rollback.
func (r *runner) wasCommittedBefore(group string, x apply.PartitionVerification) bool {
	return slices.ContainsFunc(r.appliedPlan().Group(group).Rows, func(row plan.Row) bool {
		return row.TargetTopic == x.Topic && row.Partition == x.Partition && row.CurrentCommit != nil &&
			row.CurrentCommit.Offset == x.Found.Offset
	})
}

// recordCommitsToNewTopics records the groups that have committed to a producers' topic which was created after the
// write, and so is not in the plan.
func (r *runner) recordCommitsToNewTopics(ctx context.Context) error {
	var ids []string
	for i := range r.move.Groups {
		if g := &r.move.Groups[i]; len(g.MissingTopics) > 0 && r.lacksProgress(g) {
			ids = append(ids, g.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	groups, err := r.to.groups(ctx, ids)
	for id, live := range groups {
		g := r.move.Group(id)
		for tp, commit := range live.Offsets {
			// A member commits offset 0 without having consumed anything. Of one that uses assign(), that is the only sign.
			if slices.Contains(g.MissingTopics, tp.Topic) && (commit.Offset > 0 || commit.Offset == 0 && !g.HasRun()) {
				r.markResumed(g)
			}
		}
	}
	return err
}

// watchTarget records which groups have resumed on the target. It also records an incident if another client has
// changed a group's offsets there before the group resumed.
func (r *runner) watchTarget(ctx, waiting context.Context, p *plan.Plan, watch *progressWatch) error {
	known := r.move.NamesIn(history.ChangedOffsets)
	v, err := r.verify(waiting, p, known)
	if err == nil && r.rewriteLowered(ctx, p, v, known) {
		v, err = r.verify(waiting, p, known)
	}
	if err != nil {
		return err
	}
	r.recordCommitting(v)
	changed, reason := r.changedOffsets(p, v, known)
	r.recordIncident(history.ChangedOffsets, changed, reason)
	r.recordJoined(v)
	return cmp.Or(r.recordCommitsToNewTopics(waiting), r.recordProgress(waiting, v, watch))
}

// recordJoined records when each group was first seen with members, or with commits of its consumers, on the target.
// It records an incident for those whose offsets are below the planned ones.
func (r *runner) recordJoined(v *apply.Verification) {
	var below []string
	var distance int64
	for _, g := range v.Groups {
		moved := r.move.Group(g.Group)
		if moved == nil || !r.awaits(moved) || len(g.Members) == 0 && !slices.ContainsFunc(g.Partitions, isTakenOver) {
			continue
		}
		r.markJoined(moved)
		for _, x := range g.Partitions {
			if isBelowPlan(x) {
				again := &history.Offsets{Duplicates: x.Planned.Offset - x.Found.Offset, MaxDuplicates: x.Planned.Offset - x.Found.Offset}
				below, distance = append(below, g.Group), distance+again.Duplicates
				r.move.Offsets.Add(again)
				moved.Offsets.Add(again)
			}
		}
	}
	r.recordIncident(history.ResumedBelow, below, fmt.Sprintf("by at least %d in total", distance))
}

func isBelowPlan(x apply.PartitionVerification) bool {
	return x.Found != nil && x.Planned != nil && x.Found.Offset < x.Planned.Offset
}

// rewriteLowered applies the plan again to the groups whose offsets a group offset sync has lowered (see maySyncUndoWrite), and reports
// whether there were any. It tries only once for each group. A failure needs no report of its own: the offsets then still differ from
// the plan, which becomes an incident.
func (r *runner) rewriteLowered(ctx context.Context, p *plan.Plan, v *apply.Verification, known []string) (hasTried bool) {
	changed, _ := r.changedOffsets(p, v, known)
	var lowered []string
	for _, g := range v.Groups {
		wasLowered := slices.ContainsFunc(g.Partitions, func(x apply.PartitionVerification) bool {
			return x.Verdict == apply.VerdictOverwrittenByMM2 && isBelowPlan(x)
		})
		if wasLowered && sortedContains(changed, g.Group) && !sortedContains(r.rewritten, g.Group) {
			lowered = append(lowered, g.Group)
		}
	}
	if len(lowered) == 0 || !r.isWriter {
		return false
	}
	r.rewritten = sortedSet(append(r.rewritten, lowered...))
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
		r.move.Notes = append(r.move.Notes, "MirrorMaker 2 lowered offsets just after the write; they were written again while these "+
			"groups had no members: "+strings.Join(written, ", "))
		r.report(Event{Kind: EventRewritten, Groups: written})
	}
	return true
}

// changedOffsets returns the groups whose target offsets differ from the plan, and the reason for the first. It skips
// groups that have resumed, and those in known, which were already reported. It also ignores an offset that MirrorMaker
// 2 has advanced, if the plan found that harmless.
func (r *runner) changedOffsets(p *plan.Plan, v *apply.Verification, known []string) (groups []string, reason string) {
	if v == nil {
		return nil, ""
	}
	mayBeRaised := groupsThatSyncMayRaise(p)
	for _, g := range v.Groups {
		moved := r.move.Group(g.Group)
		if moved == nil || !r.awaits(moved) || sortedContains(known, g.Group) {
			continue
		}
		for _, x := range g.Partitions {
			switch x.Verdict {
			case apply.VerdictAsPlanned, apply.VerdictTakenOverByConsumers, apply.VerdictUnreadable:
			default:
				if isRaised := x.Verdict == apply.VerdictOverwrittenByMM2 && x.Found.Offset > x.Planned.Offset; !isRaised || !mayBeRaised[g.Group] {
					groups, reason = append(groups, g.Group), cmp.Or(reason, x.Reason)
				}
			}
		}
	}
	return groups, reason
}

func groupsThatSyncMayRaise(p *plan.Plan) map[string]bool {
	mayBeRaised := map[string]bool{}
	for _, g := range p.Groups {
		mayBeRaised[g.Group] = g.Persistence.IsOnlyRaised()
	}
	return mayBeRaised
}

// maySyncUndoWrite reports whether MirrorMaker 2's group offset sync may still overwrite an offset that was just
// written for an idle group. MirrorMaker 2 first reads the target offsets of all groups, and commits afterwards
// (KIP-545, 2.7). A sync that read them before the write would therefore commit its lower checkpoint.
func (r *runner) maySyncUndoWrite(p *plan.Plan) bool {
	return r.Now().Sub(cmp.Or(r.writtenAt, r.move.Times.Written)) < r.Quiet && slices.ContainsFunc(p.Groups, func(g plan.Group) bool {
		moved := r.move.Group(g.Group)
		return moved != nil && !moved.HasRun() && g.Persistence.IsOnlyRaised()
	})
}
