package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// noTranslation says why a row (one group in one partition) has no translated offset. Unless --fallback says what to do
// instead, the row is refused.
type noTranslation struct {
	cause    noTranslationCause
	lookup   *TranslationResult // for noEvidence, refutedSyncs, staleSyncs and unmatchedRecords
	unproved proof.Offset       // for lackOfProof
}

type noTranslationCause int

const (
	noEvidence noTranslationCause = iota
	noSourceCommit
	refutedSyncs // by the records
	staleSyncs   // of a log that was truncated or recreated
	unmatchedRecords
	rewoundSinceSaved
	recreatedSinceSaved // the target topic
	lackOfProof         // under --require-proof
)

// hasSourceOffset reports whether the row has something to translate: a committed offset or, in a repartitioned topic,
// the group's offsets in all source partitions.
func (x *rowDraft) hasSourceOffset() bool { return x.row.SourceCommit != nil || x.topicOffsets != nil }

// bestTranslation picks the target offset from the strongest evidence available: compared records, then the state file
// or the offset syncs, then MirrorMaker 2's own translation. Without any, it returns nil. The second result gives the
// reason, and is meaningful only in that case.
func (d *Draft) bestTranslation(x *rowDraft, t *TranslationResult) (*choice, noTranslation) {
	switch {
	case !x.hasSourceOffset():
		return nil, noTranslation{cause: noSourceCommit}
	case t.hasRecordMatch():
		return d.raisedForDeletedCommit(x, t, d.fromRecords(x, t)), noTranslation{}
	case d.sel.pairsByContent(): // compared records are then the only evidence
		return d.fromUnmatchedRecords(x, t), noTranslation{cause: unmatchedRecords, lookup: t}
	}

	c := d.fromStateOrSyncs(x, t)
	switch {
	case c != nil:
	// MirrorMaker 2's own translation rests on the same offset syncs.
	case t.refutesSyncs():
		return nil, noTranslation{cause: refutedSyncs, lookup: t}
	case t.HasStaleSyncs && !x.Syncs.IsFailback:
		return nil, noTranslation{cause: staleSyncs, lookup: t}
	default:
		c = d.fromMM2(x, t)
	}
	return d.refine(x, t, c), noTranslation{cause: noEvidence, lookup: t}
}

// fromStateOrSyncs returns the target offset from the state file or from the offset syncs, or nil if neither gives one.
// The state file is preferred, unless its entry is only a lower bound and the offset syncs safely give a higher one.
func (d *Draft) fromStateOrSyncs(x *rowDraft, t *TranslationResult) *choice {
	if stored := d.storedTranslation(x); stored != nil {
		isFinal := !x.isHeldInVain(t, stored) && isFinalTranslationOf(stored, x.row.SourceOffset(), t)
		switch {
		case isFinal:
			return d.fromStoredOffset(x, t, stored)
		case isAtLeastSyncBound(t, stored.Target):
			return d.fromStoredLowerBound(x, t, stored)
		}
	}
	if t.SyncBounds == nil {
		return nil
	}
	bySyncs := d.fromSyncBounds(x, t)
	return d.preferStoredIfSafer(x, t, bySyncs)
}

// refine improves a target offset c that does not come from compared records. It narrows c's bounds by the state file
// and the checkpoints, and then lowers c if it would skip known target-only records. Both c and the result may be nil.
func (d *Draft) refine(x *rowDraft, t *TranslationResult, c *choice) *choice {
	c = d.atLeastSavedBound(x, t, c)
	if c == nil || c.problem != nil {
		return c
	}
	c = d.tighten(x, t, c)
	return d.belowStoredObstacle(x, t, c)
}

// fromSyncBounds returns the choice for the lower bound that the offset syncs give.
func (d *Draft) fromSyncBounds(x *rowDraft, t *TranslationResult) *choice {
	bounds := t.SyncBounds
	c := &choice{
		proposed:      bounds.Low,
		basis:         plan.BySyncs,
		verdict:       exactness.LowerBound,
		bound:         &[2]int64{bounds.Low, max(bounds.Low, bounds.High)},
		sync:          x.row.Sync,
		maxDuplicates: max(0, bounds.High-bounds.Low),
		evidence:      d.describeSyncBounds(bounds),
		notCompared:   t.Reason,
	}

	switch {
	case bounds.Low == bounds.High && bounds.SnapshotTime > 0: // MirrorMaker 2 may have added duplicates since the snapshot
		c.verdict = exactness.ExactMayRepeat
	case bounds.Low == bounds.High:
		c.verdict = exactness.Exact
	}
	if s := bounds.SyncBelow; s != nil {
		c.sync = &plan.SyncRef{Upstream: s.Upstream, Downstream: s.Downstream, Offset: s.Offset}
	}
	if t.RecordMatch != nil {
		c.notCompared = t.RecordMatch.Reason
	}
	return d.withCheckedOffset(x, t, c)
}

// withCheckedOffset sets c.offset to c.proposed with its evidence level, or to a lower offset if c.proposed might skip
// records. It reads no records itself.
func (d *Draft) withCheckedOffset(x *rowDraft, t *TranslationResult, c *choice) *choice {
	earlier := d.storedProof(x, d.storedTranslation(x))
	settled := t.settle(x.row.TargetLog(), x.row.SourceOffset(), c.proposed, earlier)
	c.offset = settled.Safe
	if c.basis != plan.BySyncs {
		c.offset = c.offset.FromCheckpoint()
	}
	if o := settled.Obstacle; o != nil {
		c.lowerTo(c.offset, o)
	}
	return c
}
