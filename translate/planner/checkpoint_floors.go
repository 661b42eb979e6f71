package planner

import (
	"cmp"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// checkpointFloor is a lower bound taken from a checkpoint: any source offset >= from translates to best.Downstream or
// higher.
type checkpointFloor struct {
	from int64
	best *snapshot.Checkpoint
}

// checkpointFloorsOf returns the lower bounds that all groups' checkpoints give for x's partition, in ascending order
// of both offsets. The result is cached per partition.
//
// For example, the checkpoints 100->90, 150->80 and 200->170 (source->target) give the floors 100->90 and 200->170. The
// second checkpoint is dropped, because the first already gives a higher bound.
func (d *Draft) checkpointFloorsOf(x *rowDraft) []checkpointFloor {
	if x.floors != nil {
		return x.floors
	}

	all := d.checkpoints(x.To.TopicPartition)
	evidence := d.checkpointEvidence(x.row)
	var trusted []int // indexes in all
	for i, candidate := range all {
		isLowerBound := evidence.Trust(candidate.Downstream, candidate.Time) == checkpoint.LowerBound
		if isLowerBound && !d.isRecreatedSince(x.row, candidate.Time) {
			trusted = append(trusted, i)
		}
	}
	slices.SortFunc(trusted, func(a, b int) int { return cmp.Compare(all[a].Upstream, all[b].Upstream) })

	// Keep each checkpoint that improves on all those before it.
	isBetter := func(a, b int) bool {
		if all[a].Downstream == all[b].Downstream {
			return a < b // of equals, the first listed
		}
		return all[a].Downstream > all[b].Downstream
	}
	x.floors = []checkpointFloor{} // not nil, so that an empty result is cached too
	best := -1
	for _, i := range trusted {
		if best < 0 || isBetter(i, best) {
			best = i
			x.floors = append(x.floors, checkpointFloor{from: all[i].Upstream, best: all[i]})
		}
	}
	return x.floors
}

// lowerBoundCheckpoint returns the checkpoint, of any group, that gives the highest lower bound for x's translated
// offset. It returns nil if records were compared in vain although the source has the one at the commit, if the
// partition is being replicated again, or if no checkpoint can be trusted.
func (d *Draft) lowerBoundCheckpoint(x *rowDraft, t *TranslationResult) *snapshot.Checkpoint {
	row := x.row
	hasCheckpoints := d.isOfGroupSyncFlow(x) && row.SourceCommit != nil
	isReplicatedAgain := t.SyncBounds != nil && t.SyncBounds.IsReplicatedAgain
	if !hasCheckpoints || isReplicatedAgain || t.RecordMatch != nil && !t.isUnlocatable(row.SourceOffset()) {
		return nil
	}

	floors := d.checkpointFloorsOf(x)
	above := sort.Search(len(floors), func(i int) bool { return floors[i].from > row.SourceOffset() })
	if above > 0 {
		return floors[above-1].best
	}
	return nil
}

// isOfGroupSyncFlow reports whether x's partition is replicated by the flow whose group offset sync commits to the
// target. Only then do that flow's checkpoints apply.
func (d *Draft) isOfGroupSyncFlow(x *rowDraft) bool {
	return d.groupSyncFlow != nil && !x.Syncs.IsFailback && x.Syncs.Flow == d.groupSyncFlow.Name()
}

// checkpoints returns all groups' checkpoints for a target partition, both live and from the saved snapshot.
func (d *Draft) checkpoints(tp kafka.TopicPartition) []*snapshot.Checkpoint {
	if d.checkpointsByPartition == nil {
		d.checkpointsByPartition = map[kafka.TopicPartition][]*snapshot.Checkpoint{}
		d.indexCheckpoints(d.groupSyncFlow.CheckpointSummary.OrZero().Newest)
		if saved := flowIn(d.sel.SavedSnapshot, d.groupSyncFlow.Name()); saved != nil {
			d.indexCheckpoints(saved.CheckpointSummary.OrZero().Newest)
		}
	}
	return d.checkpointsByPartition[tp]
}

// indexCheckpoints adds checkpoints to checkpointsByPartition, under their target partitions.
func (d *Draft) indexCheckpoints(checkpoints []snapshot.Checkpoint) {
	for i, c := range checkpoints {
		at := kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}
		d.checkpointsByPartition[at] = append(d.checkpointsByPartition[at], &checkpoints[i])
	}
}
