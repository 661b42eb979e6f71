package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// mm2Offset is a target offset that MirrorMaker 2 has translated.
type mm2Offset struct {
	basis    plan.TranslationMethod
	offset   int64
	time     int64 // ms
	evidence string
}

func offsetOfCheckpoint(c *snapshot.Checkpoint, evidence string) mm2Offset {
	return mm2Offset{basis: plan.ByCheckpoint, offset: c.Downstream, time: c.Time, evidence: evidence + nothingBetter}
}

// fromMM2 falls back to MirrorMaker 2's own translation of this or an earlier offset. It returns nil if there is none.
func (d *Draft) fromMM2(x *rowDraft, t *TranslationResult) *choice {
	if !d.isOfGroupSyncFlow(x) {
		return nil
	}
	r := x.row
	areLogsIntact := !x.isMM2Outdated && r.ResumeAt == nil
	if r.MM2Offset != nil && areLogsIntact {
		simulated := mm2Offset{basis: plan.ByMM2, offset: *r.MM2Offset, time: d.now, evidence: describeSimulated(t)}
		return d.fromMM2Offset(x, t, simulated)
	}
	if own, isKnown := x.checkpoint.Value(); isKnown && d.isCheckpointUsable(r, own) {
		return d.fromMM2Offset(x, t, offsetOfCheckpoint(own, d.describeOwnCheckpoint(r, own)))
	}
	if borrowed := d.lowerBoundCheckpoint(x, t); borrowed != nil {
		return d.fromMM2Offset(x, t, offsetOfCheckpoint(borrowed, d.describeCheckpoint(borrowed)))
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
