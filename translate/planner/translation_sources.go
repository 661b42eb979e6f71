package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// bestTranslation picks the target offset from the strongest evidence available: compared records, the state file, offset syncs, and
// finally MirrorMaker 2's own translation. If there is none, it returns nil and the reason.
func (d *Draft) bestTranslation(x *rowDraft, t *TranslationResult) (_ *choice, whyNot string) {
	switch {
	case x.row.SourceCommit == nil && x.topicOffsets == nil:
		return nil, t.Reason
	case t.hasRecordMatch():
		return d.fromRecords(x, t), ""
	// With --by-content, compared records are the only evidence.
	case d.sel.TargetCandidates != nil:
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
		return nil, cmp.Or(t.Reason, "records contradict this partition's offset syncs, on which MirrorMaker 2's own translation is also based: "+t.RecordMatch.Reason)
	case t.HasStaleSyncs && !x.Syncs.IsFailback:
		return nil, t.Reason + ", and MirrorMaker 2's own offset may come from offset syncs of a log that was truncated or recreated"
	default:
		c = d.fromMM2(x, t)
	}
	if c = d.atLeastSavedBound(x, t, c); c == nil {
		return nil, t.Reason
	}
	if c.refusal == nil {
		c = d.belowStoredObstacle(x, t, d.tighten(x, t, c))
	}
	return c, ""
}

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
	switch found.Verdict {
	case search.NotReplicated:
		c.basis, c.unreplicated = plan.ByLogEnd, found.Unreplicated
		if d.sel.Reverse && (d.sel.Move == nil || !d.sel.Move.AcceptsLag) {
			c.refusal = d.notReplicatedBackRefusal(x, found)
		}
	case search.Exact, search.ExactMayRepeat:
		const content = search.FieldKey | search.FieldValue
		if keeps := x.Syncs.Replication.PreservedFields; keeps != 0 && keeps&content != content {
			c.verdict, c.evidence = exactness.ExactOnComparedFields, found.Reason+"; only "+keeps.String()+" compared"
		}
		if r.SourceCommit != nil && t.missingOnBoth(r.SourceOffset()) > 0 {
			c.basis, c.verdict, c.deletedOnTarget = plan.ByLogStart, exactness.DeletedOnTarget, t.missingOnBoth(r.SourceOffset())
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
	if x.isRemapped && c.basis == plan.ByRecords && !d.confirmedMaps[r.Topic] && found.Offset > r.TargetLogStart {
		c.offset = proof.Unchecked(found.Offset) // --topic-map may be wrong: unrelated topics can share a few records
	}
	c.keepEquivalentOffset(r)
	return c
}

// deletedOnBoth bounds the unconsumed records that neither cluster has, for a group that starts at the target's log
// start. If it committed 1,000, the source starts at 5,100, and the target has 100 older records, some are lost. It is
// at most 4,100, since those 100 may be duplicates.
func deletedOnBoth(r *plan.Row, t *TranslationResult) int64 {
	found := t.RecordMatch
	if t.Source == nil || r.SourceCommit == nil || found.Obstacle != nil || found.Offset > r.TargetLogStart {
		return 0
	}
	deletedOnSource, keptOnTarget := t.Source.Start-r.SourceOffset(), found.High-r.TargetLogStart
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
	if now == nil || now.Safe == nil || c.basis != plan.ByRecords || c.obstacle != nil || c.offset.Grade().Level == proof.Unverified {
		return
	}
	if now.Skipped == 0 && now.Offset > c.offset.Value() {
		c.offset, c.bound = *now.Safe, &[2]int64{now.Offset, max(now.Offset, c.bound[1])}
	}
}

func (d *Draft) notReplicatedBackRefusal(x *rowDraft, found *search.Translation) *plan.Refusal {
	r, group := x.row, x.owner.group.Group
	records := fmt.Sprintf("%s of %s-%d on %s", finding.CountWithNoun(int(found.Unreplicated), "record"), r.Topic, r.Partition, d.from.Alias)
	reason := fmt.Sprintf("group %s has consumed %s that are not on %s: %s", group, records, d.to.Alias, found.Reason)
	if x.Syncs.IsFailback {
		reason = fmt.Sprintf("%s, whether or not group %s has consumed them, are not on %s: %s", records, group, d.to.Alias, found.Reason)
	}
	return &plan.Refusal{
		Code:   codes.Untranslatable,
		Slug:   slugs.NotReplicatedBack,
		Reason: reason,
		Fix:    fmt.Sprintf("wait until they are replicated back, then plan again; records produced on %s to a topic that no flow replicates back will never arrive", d.from.Alias),
	}
}

// fromUnmatchedRecords handles an offset for which comparing records gave no verified result, and no other evidence may
// be used. It returns a choice only if records may have moved to another partition.
func (d *Draft) fromUnmatchedRecords(x *rowDraft, t *TranslationResult) (_ *choice, whyNot string) {
	switch found := t.RecordMatch; {
	case found == nil:
		return nil, cmp.Or(d.unmatchedReasons[x.row.Topic], t.Reason)
	case found.Misplaced == search.MaybeInOtherPartition:
		return d.fromPossiblyMoved(x, t), found.Reason
	default:
		return nil, found.Reason
	}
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
		evidence:      "bounded by " + finding.CountWithNoun(b.SyncCount, "offset sync"),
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

// fromMM2 falls back to MirrorMaker 2's own translation of this or an earlier offset. It returns nil if there is none.
func (d *Draft) fromMM2(x *rowDraft, t *TranslationResult) *choice {
	r := x.row
	if !d.isOfGroupSyncFlow(x) {
		return nil
	}
	if r.MM2Offset != nil && !x.isMM2Outdated && r.ResumeAt == nil {
		return d.fromMM2Offset(x, t, plan.ByMM2, *r.MM2Offset, d.now, "MirrorMaker 2's own translation: "+cmp.Or(t.Reason, "nothing better was found"))
	}
	const nothingBetter = ": nothing better is available"
	if c, st := x.checkpoint.Get(); st == snapshot.Known && c.Upstream <= r.SourceOffset() && c.Downstream >= 0 && !d.isRecreatedSince(r, c.Time) {
		what := fmt.Sprintf("equal to MirrorMaker 2's last checkpoint, %s old", d.ageOf(c.Time))
		if c.Upstream < r.SourceCommit.Offset {
			what = fmt.Sprintf("MirrorMaker 2's last checkpoint, %s old, for an earlier source offset (%d)", d.ageOf(c.Time), c.Upstream)
		}
		return d.fromMM2Offset(x, t, plan.ByCheckpoint, c.Downstream, c.Time, what+nothingBetter)
	}
	if c := d.lowerBoundCheckpoint(x, t); c != nil {
		return d.fromMM2Offset(x, t, plan.ByCheckpoint, c.Downstream, c.Time, d.describeCheckpoint(c)+nothingBetter)
	}
	return nil
}

// fromMM2Offset returns the choice for an offset that MirrorMaker 2 translated at the given time (ms).
func (d *Draft) fromMM2Offset(x *rowDraft, t *TranslationResult, basis plan.TranslationMethod, offset, written int64, evidence string) *choice {
	r := x.row
	trust := d.checkpointEvidence(r).Trust(offset, written)
	if trust == checkpoint.MaySkip && offset > r.TargetLogStart {
		return d.fromExtrapolated(x, basis, offset, evidence)
	}
	c := d.withCheckedOffset(x, t, &choice{proposed: offset, basis: basis, verdict: exactness.LowerBound, evidence: evidence, sync: r.Sync,
		bound: &[2]int64{offset, max(offset, r.TargetLogEnd)}, maxDuplicates: max(0, r.TargetLogEnd-offset)})
	if trust == checkpoint.Doubtful && c.offset.Value() > r.TargetLogStart {
		c.offset = c.offset.Assuming(proof.AssumeCheckpointRight)
	}
	return c
}

func (d *Draft) describeCheckpoint(c *snapshot.Checkpoint) string {
	return fmt.Sprintf("MirrorMaker 2's checkpoint %d -> %d of group %s, %s old", c.Upstream, c.Downstream, c.Group, d.ageOf(c.Time))
}

func (d *Draft) ageOf(ms int64) string { return finding.FormatAge(max(0, d.now-ms)) }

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
