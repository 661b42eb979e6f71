package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// bestTranslation picks the target offset from the strongest evidence available: compared records, the state file,
// offset syncs, and finally MirrorMaker 2's own translation. If there is none, it returns nil and the reason.
func (d *Draft) bestTranslation(x *rowDraft, t *TranslationResult) (_ *choice, whyNot string) {
	switch {
	case x.row.SourceCommit == nil && x.topicOffsets == nil:
		return nil, t.Reason
	case t.hasRecordMatch():
		return d.fromRecords(x, t), ""
	// With --by-content, compared records are the only evidence.
	case d.sel.pairsByContent():
		return d.fromUnmatchedRecords(x, t)
	}
	var c *choice
	switch stored := d.storedTranslation(x); {
	case stored != nil && !x.isHeldInVain(stored) && isFinalTranslationOf(stored, x.row.SourceOffset(), t):
		c = d.fromStoredOffset(x, t, stored)
	case stored != nil && isAtLeastSyncBound(t, stored.Target):
		c = d.fromStoredLowerBound(x, t, stored)
	case t.SyncBounds != nil:
		c = d.preferStoredIfSafer(x, t, d.fromSyncBounds(x, t))
	case t.refutesSyncs():
		const refuted = "records contradict this partition's offset syncs, on which MirrorMaker 2's own translation is also based: "
		return nil, cmp.Or(t.Reason, refuted+t.RecordMatch.Reason)
	case t.HasStaleSyncs && !x.Syncs.IsFailback:
		return nil, t.Reason + ", and MirrorMaker 2's own offset may come from offset syncs of a log that was truncated or recreated"
	default:
		c = d.fromMM2(x, t)
	}
	if c = d.atLeastSavedBound(x, t, c); c == nil {
		return nil, t.Reason
	}
	if c.problem == nil {
		c = d.belowStoredObstacle(x, t, d.tighten(x, t, c))
	}
	return c, ""
}

// fromSyncBounds returns the choice for the lower bound that the offset syncs give.
func (d *Draft) fromSyncBounds(x *rowDraft, t *TranslationResult) *choice {
	b := t.SyncBounds
	c := &choice{
		proposed:      b.Low,
		basis:         plan.BySyncs,
		verdict:       exactness.LowerBound,
		bound:         &[2]int64{b.Low, max(b.Low, b.High)},
		sync:          x.row.Sync,
		maxDuplicates: max(0, b.High-b.Low),
		evidence:      "bounded by " + count(b.SyncCount, "offset sync"),
		notCompared:   t.Reason,
	}
	switch {
	case b.Low == b.High && b.SnapshotTime > 0: // MirrorMaker 2 may have added duplicates since the snapshot
		c.verdict = exactness.ExactMayRepeat
	case b.Low == b.High:
		c.verdict = exactness.Exact
	}
	if b.SnapshotTime > 0 {
		c.evidence += fmt.Sprintf(" from the snapshot, %s old", d.ageOf(b.SnapshotTime))
	}
	if b.IsNarrowedByCount {
		c.evidence += " and the target's records between them"
	}
	if s := b.SyncBelow; s != nil {
		c.sync = &plan.SyncRef{Upstream: s.Upstream, Downstream: s.Downstream, Offset: s.Offset}
	}
	if t.RecordMatch != nil {
		c.notCompared = t.RecordMatch.Reason
	}
	return d.withCheckedOffset(x, t, c)
}

// mm2Offset is a target offset that MirrorMaker 2 has translated.
type mm2Offset struct {
	basis    plan.TranslationMethod
	offset   int64
	time     int64 // ms
	evidence string
}

// fromMM2 falls back to MirrorMaker 2's own translation of this or an earlier offset. It returns nil if there is none.
func (d *Draft) fromMM2(x *rowDraft, t *TranslationResult) *choice {
	r := x.row
	if !d.isOfGroupSyncFlow(x) {
		return nil
	}
	if r.MM2Offset != nil && !x.isMM2Outdated && r.ResumeAt == nil {
		evidence := "MirrorMaker 2's own translation: " + cmp.Or(t.Reason, "nothing better was found")
		return d.fromMM2Offset(x, t, mm2Offset{plan.ByMM2, *r.MM2Offset, d.now, evidence})
	}
	const nothingBetter = ": nothing better is available"
	if c, isKnown := x.checkpoint.Value(); isKnown && d.isCheckpointUsable(r, c) {
		return d.fromMM2Offset(x, t, mm2Offset{plan.ByCheckpoint, c.Downstream, c.Time, d.describeOwnCheckpoint(r, c) + nothingBetter})
	}
	if c := d.lowerBoundCheckpoint(x, t); c != nil {
		return d.fromMM2Offset(x, t, mm2Offset{plan.ByCheckpoint, c.Downstream, c.Time, d.describeCheckpoint(c) + nothingBetter})
	}
	return nil
}

func (d *Draft) isCheckpointUsable(r *plan.Row, c *snapshot.Checkpoint) bool {
	return c.Upstream <= r.SourceOffset() && c.Downstream >= 0 && !d.isRecreatedSince(r, c.Time)
}

func (d *Draft) fromMM2Offset(x *rowDraft, t *TranslationResult, own mm2Offset) *choice {
	r := x.row
	trust := d.checkpointEvidence(r).Trust(own.offset, own.time)
	if trust == checkpoint.MaySkip && own.offset > r.TargetLogStart {
		return d.fromExtrapolated(x, own.basis, own.offset, own.evidence)
	}
	c := d.withCheckedOffset(x, t, &choice{
		proposed:      own.offset,
		basis:         own.basis,
		verdict:       exactness.LowerBound,
		evidence:      own.evidence,
		sync:          r.Sync,
		bound:         &[2]int64{own.offset, max(own.offset, r.TargetLogEnd)},
		maxDuplicates: max(0, r.TargetLogEnd-own.offset),
	})
	if trust == checkpoint.Doubtful && c.offset.Value() > r.TargetLogStart {
		c.offset = c.offset.Assuming(proof.AssumeCheckpointRight)
	}
	return c
}

// withCheckedOffset sets c.offset to c.proposed with its evidence level, or to a lower offset if c.proposed might skip
// records. It reads no records itself.
func (d *Draft) withCheckedOffset(x *rowDraft, t *TranslationResult, c *choice) *choice {
	settled := t.settle(x.row.TargetLog(), x.row.SourceOffset(), c.proposed, d.storedProof(x, d.storedTranslation(x)))
	if c.offset = settled.Safe; c.basis != plan.BySyncs {
		c.offset = c.offset.FromCheckpoint()
	}
	if o := settled.Obstacle; o != nil {
		c.lowerTo(c.offset, o)
	}
	return c
}
