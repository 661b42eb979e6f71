package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// LivesOnSourceUnsynced takes a group that the group filter excludes. It reports whether the group had checkpoints and
// lives on the source alone, while no tool is seen to advance its offsets on the target. A failback leaves groups so.
func LivesOnSourceUnsynced(f *flow.Flow, group string) bool {
	rows := slices.DeleteFunc(f.SourceRowsOf(group), func(row flow.GroupPartition) bool { return !row.Checkpoint().Known() })
	if len(rows) == 0 || f.Dst.GroupHasMembers(group) || Of(f, group).Home != OnSource {
		return false
	}
	if !f.Src.GroupHasMembers(group) && hasCommittedLastOnTarget(f, group) {
		return false // it has left again, and the traces of its failback have stayed
	}
	if HasReturnedToSource(f, group) || rows[0].HasRunOnTarget() {
		// The move has put its offsets above the checkpoints, so only a newer commit shows that a tool is at work.
		return !slices.ContainsFunc(rows, isBeingSyncedByTool)
	}
	return !slices.ContainsFunc(rows, func(row flow.GroupPartition) bool {
		return row.TargetOffset().Unknown() || row.TargetOffset().ValueOr(-1) > row.Checkpoint().OrZero().Downstream
	})
}

// hasCommittedLastOnTarget is false unless the times of the commits on both clusters are known.
func hasCommittedLastOnTarget(f *flow.Flow, group string) bool {
	lastCommitOn := func(c *flow.Cluster) int64 {
		return lists.Max(flow.LookupGroup(c, group).OrZero().Offsets.OrZero(), func(o snapshot.CommittedOffset) int64 { return o.Time })
	}
	onSource, onTarget := lastCommitOn(f.Src), lastCommitOn(f.Dst)
	return onSource > 0 && onTarget > onSource
}

// isBeingSyncedByTool reports whether a tool has committed on the target since the previous snapshot, or since the
// group's members joined on the source. A commit that may be a consumer's does not count.
func isBeingSyncedByTool(row flow.GroupPartition) bool {
	stored, state := row.TargetCommit().Get()
	if state != snapshot.Known || StandbyAuthor(row).MayBe(committer.Consumer) {
		return false
	}
	before, exists := row.InPreviousSnapshot()
	if exists && before.TargetOffset().ValueOr(stored.Offset) < stored.Offset {
		return true
	}
	joined := flow.LookupGroup(row.Flow.Src, row.Group).OrZero().StateSince
	return joined > 0 && stored.Time > joined
}
