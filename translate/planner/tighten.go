package planner

import (
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// tighten narrows the bounds of a translation that is not based on compared records. Checkpoints of MirrorMaker 2 3.4.1 or later raise the
// lower bound; stored translations of later offsets reduce the upper bound.
func (d *Draft) tighten(x *rowDraft, t *TranslationResult, c *choice) *choice {
	r := x.row
	if c.bound[0] < c.bound[1] && c.verdict != exactness.Unverified && c.obstacle == nil {
		if high, ok := d.storedUpperBound(x); ok && high >= c.proposed {
			c.bound[1] = min(c.bound[1], high)
		}
		c = d.raisedByCheckpoint(x, t, c)
		c.maxDuplicates = min(c.maxDuplicates, c.bound[1]-c.proposed)
	}
	repeats := d.possibleRepeats(r, t, c)
	c.maxDuplicates += repeats
	low, high := r.ClampToTargetLog(c.bound[0]), r.ClampToTargetLog(c.bound[1])
	if impact := r.CurrentImpact; impact != nil && !impact.IsExact {
		now := r.ClampToTargetLog(impact.Offset)
		impact.Duplicates, impact.Skipped = min(max(0, high-now)+repeats, r.TargetLogEnd-now), max(0, now-low)
	}
	return c
}

// raisedByCheckpoint returns c with the offset of a checkpoint, if that is higher, within c's bounds and skips no
// record. A checkpoint that is only assumed to skip nothing is ignored in two cases: with --require-proof, and if it
// has advanced further beyond the state file's translation than the group has advanced on the source.
func (d *Draft) raisedByCheckpoint(x *rowDraft, t *TranslationResult, c *choice) *choice {
	checkpoint := d.lowerBoundCheckpoint(x, t)
	if checkpoint == nil || checkpoint.Downstream <= c.proposed || checkpoint.Downstream > c.bound[1] {
		return c
	}
	raised := *c
	raised.proposed, raised.basis, raised.bound = checkpoint.Downstream, plan.ByCheckpoint, &[2]int64{checkpoint.Downstream, c.bound[1]}
	d.withCheckedOffset(x, t, &raised)
	isDoubtful := !raised.assumesNothing() && d.advancesBeyondStored(x, raised.proposed)
	if raised.obstacle != nil || isDoubtful || d.sel.Options.LacksRequiredProof(raised.offset.Grade()) {
		return c
	}
	raised.evidence += "; " + d.describeCheckpoint(checkpoint) + ", gives a tighter bound"
	if checkpoint.Group == x.owner.group.Group {
		raised.sync = nil
	} else {
		raised.basis = c.basis
	}
	return &raised
}

// lowerBoundCheckpoint returns the checkpoint, of any group, that gives the highest lower bound for x's translated offset. It returns nil
// if records were compared, if the partition is being replicated again, or if no checkpoint can be trusted.
func (d *Draft) lowerBoundCheckpoint(x *rowDraft, t *TranslationResult) *snapshot.Checkpoint {
	r := x.row
	if !d.isOfGroupSyncFlow(x) || r.SourceCommit == nil || t.RecordMatch != nil || t.SyncBounds != nil && t.SyncBounds.IsReplicatedAgain {
		return nil
	}
	stairs := d.checkpointFloorsOf(x)
	if above := sort.Search(len(stairs), func(i int) bool { return stairs[i].from > r.SourceOffset() }); above > 0 {
		return stairs[above-1].best
	}
	return nil
}

// isOfGroupSyncFlow reports whether x's partition is replicated by the flow whose group offset sync commits to the target. Only then do that
// flow's checkpoints apply.
func (d *Draft) isOfGroupSyncFlow(x *rowDraft) bool {
	return d.groupSyncFlow != nil && !x.Syncs.IsFailback && x.Syncs.Flow == d.groupSyncFlow.Name()
}

// checkpoints returns all groups' checkpoints for a target partition, both live and from the saved snapshot.
func (d *Draft) checkpoints(tp kafka.TopicPartition) []*snapshot.Checkpoint {
	if d.checkpointsByPartition == nil {
		d.checkpointsByPartition = map[kafka.TopicPartition][]*snapshot.Checkpoint{}
		seen := []snapshot.Fact[snapshot.CheckpointSummary]{d.groupSyncFlow.CheckpointSummary}
		if b := d.sel.SavedSnapshot; b != nil {
			for i := range b.Flows {
				if b.Flows[i].Name() == d.groupSyncFlow.Name() {
					seen = append(seen, b.Flows[i].CheckpointSummary)
				}
			}
		}
		for _, f := range seen {
			newest := f.ValueOr(snapshot.CheckpointSummary{}).Newest
			for i := range newest {
				at := kafka.TopicPartition{Topic: newest[i].Topic, Partition: newest[i].Partition}
				d.checkpointsByPartition[at] = append(d.checkpointsByPartition[at], &newest[i])
			}
		}
	}
	return d.checkpointsByPartition[tp]
}

// storedUpperBound returns an upper bound for x's target offset: the state file's lowest exact translation of the same or a later offset.
func (d *Draft) storedUpperBound(x *rowDraft) (int64, bool) {
	r := x.row
	if d.sel.Reverse || r.SourceCommit == nil {
		return 0, false
	}
	l := d.storedOffsetsOf(x)
	first := l.firstAbove(r.SourceOffset() - 1)
	switch lowest := l.lowest[first]; {
	case lowest == nil || d.hasNoUsableEntry(l, r):
		return 0, false
	case !d.isNewerThanRow(lowest, r):
		return lowest.Target, true
	}
	high, ok := int64(0), false
	for _, s := range l.stored[first:] { // lowest was saved after r's source offset was read, so look for an entry saved before
		if s.IsExact() && s.Level != proof.Assumed && !d.isNewerThanRow(s, r) && (!ok || s.Target < high) {
			high, ok = s.Target, true
		}
	}
	return high, ok
}
