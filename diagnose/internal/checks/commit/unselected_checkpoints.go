package commit

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// unselectedCheckpoints is what is known of the checkpoints that --group and --topic leave out. Group offset sync is
// enabled for the whole flow, so it would commit them too.
type unselectedCheckpoints struct {
	skipping       []string // the groups that would skip records
	hasUnreadGroup bool     // the snapshot lacks the offsets of a group that has a checkpoint
}

func judgeUnselectedCheckpoints(f *flow.Flow) (found unselectedCheckpoints) {
	if !SyncFixNeedsAllGroups(f) {
		return found
	}
	for _, g := range f.Src.Groups().OrZero() {
		if f.IsGroupSelected(g.ID) && !f.SelectedByFlag.Topics {
			continue
		}
		wouldSkip := func(o snapshot.CommittedOffset) bool {
			row := f.ResolveGroupPartition(g.ID, o.Topic, o.Partition)
			isSynced := row.PassesCheckpointFilters().ValueOr(true) && !f.IsReplicatedFromTarget(o.Topic)
			return isSynced && findUnsyncedOffset(row) != nil && offsetbounds.CheckpointSkipsRecords(row)
		}
		if slices.ContainsFunc(g.Offsets.OrZero(), wouldSkip) {
			found.skipping = append(found.skipping, g.ID)
		}
	}
	found.hasUnreadGroup = slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) bool {
		if f.IsGroupSelected(c.Group) {
			return false
		}
		g := flow.LookupGroup(f.Src, c.Group)
		isHidden := cmp.Or(g.Reason(), g.OrZero().Offsets.Reason()).HasCode(snapshot.ReasonDenied) // also from a run without --group
		return !g.Absent() && g.OrZero().Offsets.Unknown() && !isHidden
	})
	return found
}

// SyncFixNeedsAllGroups reports whether a checkpoint outside the selection could be found to skip records. Only a
// state file, records that only the target has, or a rewind in the offset syncs shows such a checkpoint.
func SyncFixNeedsAllGroups(f *flow.Flow) bool {
	hasRewind := slices.ContainsFunc(f.Syncs.OrZero().Partitions, func(p snapshot.PartitionSyncs) bool { return p.Rewinds > 0 })
	hasTargetOnlyRecords := slices.ContainsFunc(f.RecordComparisons, func(c snapshot.RecordComparison) bool { return c.TargetOnly != nil })
	mayShowOne := hasRewind || f.StateWrittenAt > 0 || len(f.StoredObstacles) > 0 || hasTargetOnlyRecords
	isLeftOut := func(c snapshot.Checkpoint) bool { return f.SelectedByFlag.Topics || !f.IsGroupSelected(c.Group) }
	return mayShowOne && slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, isLeftOut)
}
