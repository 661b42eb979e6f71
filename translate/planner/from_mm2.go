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

// offsetOfCheckpoint returns a checkpoint's target offset, and adds to the evidence that nothing better was found.
func offsetOfCheckpoint(c *snapshot.Checkpoint, evidence string) mm2Offset {
	return mm2Offset{basis: plan.ByCheckpoint, offset: c.Downstream, time: c.Time, evidence: evidence + nothingBetter}
}

// fromMM2 returns a candidate for x's target offset from MirrorMaker 2's own translation of this or an earlier offset,
// or nil if there is none. It tries a simulation of MirrorMaker 2 on the offset syncs, then the group's checkpoint, and
// then the checkpoints of other groups.
func (d *Draft) fromMM2(x *rowDraft, t *TranslationResult) *choice {
	if !d.isOfGroupSyncFlow(x) {
		return nil
	}
	row := x.row

	// The simulation is invalid if the target topic was recreated, or the source may be truncated below the commit.
	areLogsIntact := !x.isMM2Outdated && row.ResumeAt == nil
	if row.MM2Offset != nil && areLogsIntact {
		simulated := mm2Offset{basis: plan.ByMM2, offset: *row.MM2Offset, time: d.now, evidence: describeSimulated(t)}
		return d.fromMM2Offset(x, t, simulated)
	}
	if own, isKnown := x.checkpoint.Value(); isKnown && d.isCheckpointUsable(row, own) {
		return d.fromMM2Offset(x, t, offsetOfCheckpoint(own, d.describeOwnCheckpoint(row, own)))
	}
	if borrowed := d.lowerBoundCheckpoint(x, t); borrowed != nil {
		return d.fromMM2Offset(x, t, offsetOfCheckpoint(borrowed, d.describeCheckpoint(borrowed)))
	}
	return nil
}

// isCheckpointUsable reports whether a checkpoint has a valid offset in the present target topic, for a source offset
// no higher than r's. A higher one, as after a rewind of the group, would skip records.
func (d *Draft) isCheckpointUsable(r *plan.Row, c *snapshot.Checkpoint) bool {
	return c.Upstream <= r.SourceOffset() && c.Downstream >= 0 && !d.isRecreatedSince(r, c.Time)
}

// fromMM2Offset turns an offset of MirrorMaker 2 into a candidate. The offset is only a lower bound, so every record
// from there to the log end may be a duplicate. If an old release may have extrapolated it past unconsumed records,
// fromExtrapolated decides instead, and the result may be nil.
func (d *Draft) fromMM2Offset(x *rowDraft, t *TranslationResult, own mm2Offset) *choice {
	row := x.row
	trust := d.checkpointEvidence(row).Trust(own.offset, own.time)
	if trust == checkpoint.MaySkip && own.offset > row.TargetLogStart {
		return d.fromExtrapolated(x, own.basis, own.offset, own.evidence)
	}

	c := d.withCheckedOffset(x, t, &choice{
		proposed:      own.offset,
		basis:         own.basis,
		verdict:       exactness.LowerBound,
		evidence:      own.evidence,
		sync:          row.Sync,
		bound:         &[2]int64{own.offset, max(own.offset, row.TargetLogEnd)},
		maxDuplicates: max(0, row.TargetLogEnd-own.offset),
	})
	if trust == checkpoint.Doubtful && c.offset.Value() > row.TargetLogStart {
		c.offset = c.offset.Assuming(proof.AssumeCheckpointRight)
	}
	return c
}
