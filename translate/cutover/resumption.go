package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// watchTarget records which groups have resumed on the target. It also records an incident if another client has
// changed a group's offsets there before the group resumed. Offsets that MirrorMaker 2 has lowered may first be
// written again.
func (r *runner) watchTarget(ctx, waiting context.Context, p *plan.Plan, watch *progressWatch) error {
	known := r.move.NamesIn(history.ChangedOffsets)
	v, err := r.verify(waiting, p, known)
	if err == nil && r.rewriteLowered(ctx, p, v, known) {
		v, err = r.verify(waiting, p, known)
	}
	if err != nil {
		return err
	}

	r.recordCommitting(v.Verification)
	changed, reason := r.changedOffsets(p, v, known)
	r.recordIncident(history.ChangedOffsets, changed, reason)
	r.recordJoined(v.Verification)
	r.narrowLateSync(p)
	return cmp.Or(r.recordCommitsToNewTopics(waiting), r.recordProgress(waiting, v.Verification, watch))
}

// awaits reports whether the group has yet to be seen on the target, and no later move has taken it elsewhere.
func (r *runner) awaits(g *history.GroupMove) bool { return !g.HasRun() && !r.hasMovedOn(g) }

// lacksProgress reports whether the group has yet to consume a record on the target, and no later move has taken it
// elsewhere.
func (r *runner) lacksProgress(g *history.GroupMove) bool {
	return (g.Resumed.IsZero() || g.HadNoRecords) && !r.hasMovedOn(g)
}

// hasMovedOn reports whether a later move than r.move has written offsets for the group.
func (r *runner) hasMovedOn(g *history.GroupMove) bool {
	last, hasMoved := r.history.LastArrival(g.ID)
	return hasMoved && r.move.IsWritten() && last.Times.Written.After(r.move.Times.Written)
}

// markJoined records the current time as when the group was first seen on the target, unless it was seen before.
func (r *runner) markJoined(g *history.GroupMove) {
	if !g.HasRun() {
		r.resumedAt = r.Now()
		g.Joined = r.resumedAt.UTC()
	}
}

// markResumed records that the group has consumed on the target. It counts as resumed from the time it joined.
func (r *runner) markResumed(g *history.GroupMove) {
	r.markJoined(g)
	g.Resumed, g.HadNoRecords = g.Joined, false
}

// recordCommitting marks groups as resumed that consume without members, as consumers that use assign() do. Older
// clients commit no leader epoch either, so the only sign is an offset that a client other than MirrorMaker 2 has
// advanced. A group is not marked if any of its offsets is missing or below the planned one.
func (r *runner) recordCommitting(v *apply.Verification) {
	for _, g := range v.Groups {
		moved := r.move.Group(g.Group)
		if moved == nil || !r.lacksProgress(moved) || len(g.Members) > 0 {
			continue
		}
		if r.hasAdvancedByItself(g) && !slices.ContainsFunc(g.Partitions, isMissingOrBelowPlan) {
			r.markResumed(moved)
		}
	}
}

// hasAdvancedByItself reports whether a client other than MirrorMaker 2 has committed a new offset above the plan.
func (r *runner) hasAdvancedByItself(g apply.GroupVerification) bool {
	for _, partition := range g.Partitions {
		isByOtherClient := partition.Verdict == apply.VerdictChangedByOtherClient
		if isByOtherClient && isAbovePlan(partition) && !wasCommittedBefore(r.appliedPlan().Group(g.Group), partition) {
			return true
		}
	}
	return false
}

func isMissingOrBelowPlan(partition apply.PartitionVerification) bool {
	return partition.Found == nil || isBelowPlan(partition)
}

// wasCommittedBefore reports whether an offset is the one that the group had before the write, as after a rollback.
func wasCommittedBefore(planned *plan.Group, partition apply.PartitionVerification) bool {
	return slices.ContainsFunc(planned.Rows, func(row plan.Row) bool {
		isSamePartition := row.TargetTopic == partition.Topic && row.Partition == partition.Partition
		return isSamePartition && row.CurrentCommit != nil && row.CurrentCommit.Offset == partition.Found.Offset
	})
}

// recordCommitsToNewTopics marks groups as resumed that have committed in a topic which was missing on the target when
// the offsets were written. Such a topic is not in the plan, so verifying the plan does not show these commits.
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
			// A member commits offset 0 without having consumed anything. But for a consumer that uses assign(), and so
			// was never seen to join, that commit is the only sign that it runs.
			showsProgress := commit.Offset > 0 || commit.Offset == 0 && !g.HasRun()
			if showsProgress && slices.Contains(g.MissingTopics, tp.Topic) {
				r.markResumed(g)
			}
		}
	}
	return err
}

// recordJoined records when each group was first seen with members, or with commits of its consumers, on the target.
// It records an incident for those whose offsets are below the planned ones, and counts the difference as duplicates.
func (r *runner) recordJoined(v *apply.Verification) {
	var below []string
	var distance int64
	for _, g := range v.Groups {
		moved := r.move.Group(g.Group)
		if moved == nil || !r.awaits(moved) || !showsConsumers(g) {
			continue
		}
		r.markJoined(moved)
		for _, partition := range g.Partitions {
			if isBelowPlan(partition) {
				duplicates := partition.Planned.Offset - partition.Found.Offset
				below = append(below, g.Group)
				distance += duplicates
				again := &history.Offsets{Duplicates: duplicates, MaxDuplicates: duplicates}
				r.move.Offsets.Add(again)
				moved.Offsets.Add(again)
			}
		}
	}
	r.recordIncident(history.ResumedBelow, below, fmt.Sprintf("by at least %s in total", finding.FormatCount(distance)))
}
