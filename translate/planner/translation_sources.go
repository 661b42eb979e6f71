package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// noTranslation says why a row has no translated offset. Unless --fallback gives it one, the row is refused.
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

// hasSourceOffset is also true in a repartitioned topic, where the group's offsets in other partitions count.
func (x *rowDraft) hasSourceOffset() bool { return x.row.SourceCommit != nil || x.topicOffsets != nil }

// bestTranslation picks the target offset from the strongest evidence available. If there is none, it returns nil and why.
func (d *Draft) bestTranslation(x *rowDraft, t *TranslationResult) (*choice, noTranslation) {
	switch {
	case !x.hasSourceOffset():
		return nil, noTranslation{cause: noSourceCommit}
	case t.hasRecordMatch():
		return d.fromRecords(x, t), noTranslation{}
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

// fromStateOrSyncs prefers the state file, unless the offset syncs give a higher lower bound. It returns nil without either.
func (d *Draft) fromStateOrSyncs(x *rowDraft, t *TranslationResult) *choice {
	if stored := d.storedTranslation(x); stored != nil {
		isFinal := !x.isHeldInVain(stored) && isFinalTranslationOf(stored, x.row.SourceOffset(), t)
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

// refine applies all other bounds to a choice that does not come from records. Both c and the result may be nil.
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
	b := t.SyncBounds
	c := &choice{
		proposed:      b.Low,
		basis:         plan.BySyncs,
		verdict:       exactness.LowerBound,
		bound:         &[2]int64{b.Low, max(b.Low, b.High)},
		sync:          x.row.Sync,
		maxDuplicates: max(0, b.High-b.Low),
		evidence:      d.describeSyncBounds(b),
		notCompared:   t.Reason,
	}
	switch {
	case b.Low == b.High && b.SnapshotTime > 0: // MirrorMaker 2 may have added duplicates since the snapshot
		c.verdict = exactness.ExactMayRepeat
	case b.Low == b.High:
		c.verdict = exactness.Exact
	}
	if s := b.SyncBelow; s != nil {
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
