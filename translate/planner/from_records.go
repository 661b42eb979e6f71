package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// fromRecords returns the choice (a candidate target offset with its evidence) that results from comparing source and
// target records.
func (d *Draft) fromRecords(x *rowDraft, t *TranslationResult) *choice {
	row, found := x.row, t.RecordMatch
	c := &choice{
		offset:        found.Safe,
		proposed:      found.Offset,
		obstacle:      found.Obstacle,
		basis:         plan.ByRecords,
		verdict:       verdictsOfRecords[found.Verdict],
		evidence:      found.Reason,
		bound:         &[2]int64{found.Low, found.High},
		sync:          row.Sync,
		maxDuplicates: found.MaxDuplicates,
	}
	if s := found.AnchorSync; s != nil {
		c.sync = &plan.SyncRef{Upstream: s.Upstream, Downstream: s.Downstream, Offset: s.Offset}
	}

	// An obstacle means that the offset was lowered, because records below the matching one might be skipped.
	if found.Obstacle != nil {
		c.duplicates = found.Obstacle.Duplicates.Min
		// The source log may have been truncated. The group may then have consumed the records that caused the lower
		// offset, before the source lost them.
		if t.EpochUnchecked {
			c.bound[1] = max(found.High, found.Obstacle.Proposed)
		}
	}

	d.applyVerdict(x, t, c)
	if d.hasUnprovedMap(x) && c.basis == plan.ByRecords && found.Offset > row.TargetLogStart {
		c.offset = proof.Unchecked(found.Offset) // --topic-map may be wrong: unrelated topics can share a few records
	}
	c.keepEquivalentOffset(row)
	return c
}

// applyVerdict adjusts c to the outcome of the record search. It counts unreplicated and deleted records, weakens an
// exact match for which the key or the value was not compared, and refuses a failback that would leave records behind.
func (d *Draft) applyVerdict(x *rowDraft, t *TranslationResult, c *choice) {
	row, found := x.row, t.RecordMatch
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
		// The group's next records were deleted on the source before replication began.
		if row.SourceCommit != nil && t.missingOnBoth(row.SourceOffset()) > 0 {
			c.basis = plan.ByLogStart
			c.verdict = exactness.DeletedOnTarget
			c.deletedOnTarget = t.missingOnBoth(row.SourceOffset())
		}
	case search.AtOffsetSync:
		c.unreplicated = found.Unreplicated
	case search.Ambiguous:
		c.deletedOnTarget = deletedOnBoth(row, t)
	case search.DeletedOnTarget:
		c.basis, c.deletedOnTarget = plan.ByLogStart, found.DeletedOnTarget
		if c.deletedOnTarget == 0 && t.SyncBounds != nil {
			c.deletedOnTarget = max(0, row.TargetLogStart-t.SyncBounds.Low)
		}
	}
}

// deletedOnBoth returns an upper bound for the unconsumed records that neither cluster has, for a group that starts at
// the target's log start offset.
//
// For example, the group committed 1,000 and the source log starts at 5,100. If the target has only 100 records from
// before 5,100, some are lost. The bound is 4,100, not 4,000, since those 100 may be duplicates. It never exceeds the
// number of offsets that the target has deleted.
func deletedOnBoth(row *plan.Row, t *TranslationResult) int64 {
	found := t.RecordMatch
	isFoundAtLogStart := found.Obstacle == nil && found.Offset <= row.TargetLogStart
	if t.Source == nil || row.SourceCommit == nil || !isFoundAtLogStart {
		return 0
	}

	deletedOnSource := t.deletedOnSource(row.SourceOffset())
	keptOnTarget := found.High - row.TargetLogStart
	if deletedOnSource <= keptOnTarget+found.Missing {
		return 0
	}
	return min(deletedOnSource, row.TargetLogStart)
}

// keepEquivalentOffset takes the group's current target offset instead of a lower one that leads to the same record, as
// when a consumer has committed past a transaction marker, or compaction has emptied the offsets in between. The lower
// offset would be refused as a rewind.
func (c *choice) keepEquivalentOffset(row *plan.Row) {
	current := row.CurrentImpact
	isLocated := c.basis == plan.ByRecords && c.obstacle == nil && c.offset.Grade().Level != proof.Unverified
	if current == nil || current.Safe == nil || !isLocated {
		return
	}
	if current.Skipped == 0 && current.Offset > c.offset.Value() {
		c.offset = *current.Safe
		c.bound = &[2]int64{current.Offset, max(current.Offset, c.bound[1])}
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
