package commit

import (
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
		return !g.Absent() && g.OrZero().Offsets.Unknown()
	})
	return found
}

// SyncFixNeedsAllGroups reports whether a checkpoint outside the selection could be found to skip records. Only a
// state file, a comparison of records or a rewind in the offset syncs shows such a checkpoint.
func SyncFixNeedsAllGroups(f *flow.Flow) bool {
	hasRewind := slices.ContainsFunc(f.Syncs.OrZero().Partitions, func(p snapshot.PartitionSyncs) bool { return p.Rewinds > 0 })
	mayShowOne := hasRewind || f.StateWrittenAt > 0 || len(f.StoredObstacles)+len(f.RecordComparisons) > 0
	isLeftOut := func(c snapshot.Checkpoint) bool { return f.SelectedByFlag.Topics || !f.IsGroupSelected(c.Group) }
	return mayShowOne && slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, isLeftOut)
}
