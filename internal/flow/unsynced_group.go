package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// LivesOnSourceUnsynced takes a group that the group filter excludes. It reports whether the group had checkpoints and
// lives on the source alone, while no tool is seen to advance its offsets on the target. A failback leaves groups so.
func (f *Flow) LivesOnSourceUnsynced(group string) bool {
	rows := slices.DeleteFunc(f.sourceRowsOf(group), func(row GroupPartition) bool { return !row.Checkpoint().Known() })
	if len(rows) == 0 || f.Dst.GroupHasMembers(group) || f.ResidenceOf(group) != residence.OnSource {
		return false
	}
	if !f.Src.GroupHasMembers(group) && f.hasCommittedLastOnTarget(group) {
		return false // it has left again, and the traces of its failback have stayed
	}
	if f.HasReturnedToSource(group) || rows[0].HasRunOnTarget() {
		// The move has put its offsets above the checkpoints, so only a newer commit shows that a tool is at work.
		return !slices.ContainsFunc(rows, GroupPartition.isBeingSyncedByTool)
	}
	return !slices.ContainsFunc(rows, func(row GroupPartition) bool {
		return row.TargetOffset().Unknown() || row.TargetOffset().ValueOr(-1) > row.Checkpoint().OrZero().Downstream
	})
}

// hasCommittedLastOnTarget is false unless the times of the commits on both clusters are known.
func (f *Flow) hasCommittedLastOnTarget(group string) bool {
	var onSource, onTarget int64
	for _, o := range LookupGroup(f.Src, group).OrZero().Offsets.OrZero() {
		onSource = max(onSource, o.Time)
	}
	for _, o := range LookupGroup(f.Dst, group).OrZero().Offsets.OrZero() {
		onTarget = max(onTarget, o.Time)
	}
	return onSource > 0 && onTarget > onSource
}

// isBeingSyncedByTool reports whether a tool has committed on the target since the previous snapshot, or since the
// group's members joined on the source. A commit that may be a consumer's does not count.
func (row GroupPartition) isBeingSyncedByTool() bool {
	stored, state := row.TargetCommit().Get()
	if state != snapshot.Known || row.StandbyAuthor().MayBe(committer.Consumer) {
		return false
	}
	before, exists := row.InPreviousSnapshot()
	if exists && before.TargetOffset().ValueOr(stored.Offset) < stored.Offset {
		return true
	}
	joined := LookupGroup(row.Flow.Src, row.Group).OrZero().StateSince
	return joined > 0 && stored.Time > joined
}
