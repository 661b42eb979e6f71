package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// If retention on the source has passed a commit, there is no record to compare. MirrorMaker 2 may have written the group's
// checkpoint while it still had offset syncs near the commit, and the checkpoint is then the best lower bound.

// checkpointOfDeletedCommit returns the value for TranslationRequest.Checkpoint. x must have a source commit.
func (p *drafter) checkpointOfDeletedCommit(x *rowDraft) int64 {
	own, hasCheckpoint := x.checkpoint.Value()
	if !hasCheckpoint || !p.draft.isOfGroupSyncFlow(x) || !p.draft.isCheckpointUsable(x.row, own) {
		return 0
	}
	if log := p.sourceLog(x.row.SourcePartition()); log == nil || x.row.SourceOffset() >= log.Start {
		return 0
	}
	return own.Downstream
}

// isUnlocatable reports whether the source has deleted the record at a commit, and the compared records show nothing against
// the offset syncs from which MirrorMaker 2 makes its checkpoints.
func (t *TranslationResult) isUnlocatable(commit int64) bool {
	return t.deletedOnSource(commit) > 0 && t.ResumeAt == nil && !t.refutesSyncs() && !t.HasStaleSyncs
}

// raisedForDeletedCommit replaces c, which comes from compared records, by the group's checkpoint if the checker has accepted
// that, and its release and topic can be trusted.
func (d *Draft) raisedForDeletedCommit(x *rowDraft, t *TranslationResult, c *choice) *choice {
	row, safe := x.row, t.RecordMatch.AtCheckpoint
	own, hasCheckpoint := x.checkpoint.Value()
	if safe == nil || !hasCheckpoint || safe.Value() != own.Downstream || !c.mayBeRaisedTo(own.Downstream) {
		return c
	}
	isTrusted := d.isCheckpointUsable(row, own) && d.checkpointEvidence(row).Trust(own.Downstream, own.Time) == checkpoint.LowerBound
	isReplicatedAgain := t.SyncBounds != nil && t.SyncBounds.IsReplicatedAgain
	isAccepted := !d.sel.Options.LacksRequiredProof(safe.Grade()) && !d.hasUnprovedMap(x)
	if !isTrusted || isReplicatedAgain || !isAccepted || !t.isUnlocatable(row.SourceOffset()) {
		return c
	}

	endOfDuplicates := max(c.bound[1], c.offset.Value()+c.maxDuplicates)
	raised := &choice{
		offset:        *safe,
		proposed:      own.Downstream,
		basis:         plan.ByCheckpoint,
		verdict:       exactness.LowerBound,
		evidence:      "the source has deleted the record at the committed offset; " + d.describeCheckpoint(own),
		bound:         &[2]int64{own.Downstream, c.bound[1]},
		maxDuplicates: min(c.maxDuplicates, endOfDuplicates-own.Downstream),
	}
	// What the current commit skips was counted from the lower offset.
	if now := row.CurrentImpact; now != nil && now.Skipped > 0 {
		now.Skipped = min(now.Skipped, max(0, now.Offset-own.Downstream))
		now.Duplicates = min(now.Duplicates, max(0, endOfDuplicates-now.Offset))
	}
	return raised
}
