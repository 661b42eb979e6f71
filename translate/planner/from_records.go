package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// fromRecords returns the choice for an offset that was found by comparing source and target records.
func (d *Draft) fromRecords(x *rowDraft, t *TranslationResult) *choice {
	r, found := x.row, t.RecordMatch
	c := &choice{
		offset:        found.Safe,
		proposed:      found.Offset,
		obstacle:      found.Obstacle,
		basis:         plan.ByRecords,
		verdict:       verdictsOfRecords[found.Verdict],
		evidence:      found.Reason,
		bound:         &[2]int64{found.Low, found.High},
		sync:          r.Sync,
		maxDuplicates: found.MaxDuplicates,
	}
	if s := found.AnchorSync; s != nil {
		c.sync = &plan.SyncRef{Upstream: s.Upstream, Downstream: s.Downstream, Offset: s.Offset}
	}
	if found.Obstacle != nil {
		c.duplicates = found.Obstacle.Duplicates.Min
		// The source log may have been truncated. The group may then have consumed the records that caused the lower
		// offset, before the source lost them.
		if t.EpochUnchecked {
			c.bound[1] = max(found.High, found.Obstacle.Proposed)
		}
	}
	d.applyVerdict(x, t, c)
	if d.hasUnprovedMap(x) && c.basis == plan.ByRecords && found.Offset > r.TargetLogStart {
		c.offset = proof.Unchecked(found.Offset) // --topic-map may be wrong: unrelated topics can share a few records
	}
	c.keepEquivalentOffset(r)
	return c
}

// applyVerdict adds to c what only some results of a search have, such as unreplicated or deleted records.
func (d *Draft) applyVerdict(x *rowDraft, t *TranslationResult, c *choice) {
	r, found := x.row, t.RecordMatch
	switch found.Verdict {
	case search.NotReplicated:
		c.basis, c.unreplicated = plan.ByLogEnd, found.Unreplicated
		acceptsLag := d.sel.Move != nil && d.sel.Move.AcceptsLag
		if d.sel.Reverse && !acceptsLag {
			c.problem = notReplicatedBack{x, found}
		}
	case search.Exact, search.ExactMayRepeat:
		const content = search.FieldKey | search.FieldValue
		compared := x.Syncs.Replication.PreservedFields // 0 stands for all
		if compared != 0 && compared&content != content {
			c.verdict = exactness.ExactOnComparedFields
			c.evidence = found.Reason + "; only " + compared.String() + " compared"
		}
		if r.SourceCommit != nil && t.missingOnBoth(r.SourceOffset()) > 0 {
			c.basis = plan.ByLogStart
			c.verdict = exactness.DeletedOnTarget
			c.deletedOnTarget = t.missingOnBoth(r.SourceOffset())
		}
	case search.AtOffsetSync:
		c.unreplicated = found.Unreplicated
	case search.Ambiguous:
		c.deletedOnTarget = deletedOnBoth(r, t)
	case search.DeletedOnTarget:
		c.basis, c.deletedOnTarget = plan.ByLogStart, found.DeletedOnTarget
		if c.deletedOnTarget == 0 && t.SyncBounds != nil {
			c.deletedOnTarget = max(0, r.TargetLogStart-t.SyncBounds.Low)
		}
	}
}

// deletedOnBoth bounds the unconsumed records that neither cluster has, for a group that starts at the target's log
// start. If it committed 1,000, the source starts at 5,100, and the target has 100 older records, some are lost. It is
// at most 4,100, since those 100 may be duplicates.
func deletedOnBoth(r *plan.Row, t *TranslationResult) int64 {
	found := t.RecordMatch
	isFoundAtLogStart := found.Obstacle == nil && found.Offset <= r.TargetLogStart
	if t.Source == nil || r.SourceCommit == nil || !isFoundAtLogStart {
		return 0
	}
	deletedOnSource := t.deletedOnSource(r.SourceOffset())
	keptOnTarget := found.High - r.TargetLogStart
	if deletedOnSource <= keptOnTarget+found.Missing {
		return 0
	}
	return min(deletedOnSource, r.TargetLogStart)
}

// keepEquivalentOffset takes the group's current target offset instead of a lower one that leads to the same record, as
// when a consumer has committed past a transaction marker, or compaction has emptied the offsets in between. The lower
// offset would be refused as a rewind.
func (c *choice) keepEquivalentOffset(r *plan.Row) {
	now := r.CurrentImpact
	isLocated := c.basis == plan.ByRecords && c.obstacle == nil && c.offset.Grade().Level != proof.Unverified
	if now == nil || now.Safe == nil || !isLocated {
		return
	}
	if now.Skipped == 0 && now.Offset > c.offset.Value() {
		c.offset, c.bound = *now.Safe, &[2]int64{now.Offset, max(now.Offset, c.bound[1])}
	}
}

// notReplicatedBack is the problem that a failback would leave records behind.
type notReplicatedBack struct {
	*rowDraft
	found *search.Translation
}

// fromUnmatchedRecords handles an offset for which comparing records gave no verified result, and no other evidence may
// be used. It returns a choice only if records may have moved to another partition.
func (d *Draft) fromUnmatchedRecords(x *rowDraft, t *TranslationResult) *choice {
	if found := t.RecordMatch; found != nil && found.Misplaced == search.MaybeInOtherPartition {
		return d.fromPossiblyMoved(x, t)
	}
	return nil
}

// verdictsOfRecords maps the result of comparing records to the verdict that is stored in a plan.
var verdictsOfRecords = map[search.Verdict]exactness.Verdict{
	search.Exact:           exactness.Exact,
	search.ExactMayRepeat:  exactness.ExactMayRepeat,
	search.AtOffsetSync:    exactness.AtOffsetSync,
	search.Ambiguous:       exactness.Ambiguous,
	search.NotReplicated:   exactness.Unreplicated,
	search.DeletedOnTarget: exactness.DeletedOnTarget,
	search.Unverified:      exactness.Unverified,
}
