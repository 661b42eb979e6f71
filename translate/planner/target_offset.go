package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// updateLogBounds stores the log start, last stable and end offsets that were read while translating. It also stores
// ResumeAt, which is set if the source log was truncated below the committed offset.
func updateLogBounds(r *plan.Row, t *TranslationResult) {
	if t.Target != nil {
		r.TargetLogStart = t.Target.Start
		r.TargetLastStable = t.Target.LastStable
		r.TargetLogEnd = t.Target.End
	}
	if t.Source != nil && r.SourceOrigin != plan.FromNowhere {
		r.SourceEnd = t.Source.End
	}
	r.ResumeAt, r.HasStaleEpoch = cmp.Or(t.ResumeAt, r.ResumeAt), t.HasStaleEpoch
}

// resolveRow sets the offset to commit for a row (one group in one partition), or the problem that refuses the row. t
// is the result of translating the row's source offset.
func (d *Draft) resolveRow(g *groupDraft, x *rowDraft, t *TranslationResult) {
	if x.problem == nil {
		x.problem = d.checkLogBounds(x, t)
	}
	if x.problem != nil {
		return
	}

	d.dropInapplicableSyncs(x, t)
	x.isOverBudget, x.counts = t.OverBudget, t.Impacts
	if current := x.row.CurrentCommit; current != nil {
		x.row.CurrentImpact = t.impactAt(current.Offset)
	}

	c := d.chooseOrFallBack(x, t)
	if c == nil {
		return
	}

	// Adjust the offset and its counts for what has already happened on the target.
	d.addStoredDeletions(x, c)
	c = d.aboveConsumed(x, t, c)
	if g.mayLiveOnTarget {
		c = d.withoutAdvance(g, x, c)
	}
	if x.isUncommitted {
		c = x.heldAtCurrentCommit(c, "the group has not consumed the records that only the target still has")
	}

	fillRow(x.row, c)
	x.countReplay()
	d.doubtCurrentSkips(x)
	d.countAbsent(x, t, c)
	x.problem = d.acceptOffset(x, c)
}

// chooseOrFallBack returns the row's target offset with its evidence. Without a translation, that is the log start
// where mayStartAtLogStart allows it, or else the offset that --fallback selects. It returns nil if the row gets no
// offset, and has then marked the row as refused or as left unchanged.
func (d *Draft) chooseOrFallBack(x *rowDraft, t *TranslationResult) *choice {
	c, whyNot := d.choose(x, t)
	switch {
	case c != nil:
		return c
	case x.isParallel && d.sel.Move != nil && d.sel.SourceLost:
		return d.fromOrigin(x, t)
	case x.mayStartAtLogStart(d.sel.SourceLost):
		return d.fromLogStart(x)
	}

	x.problem = d.checkFallback(x, t, whyNot)
	if x.problem != nil {
		return nil
	}
	if d.sel.Options.Fallback == plan.FallbackLeave {
		x.row.Action, x.row.Reason = plan.ActionLeaveUnchanged, d.describeNoTranslation(x, whyNot).text
		return nil
	}
	return d.fromFallback(x, t, whyNot)
}

// mayStartAtLogStart reports whether a row needs no translation when its group moves to the target. Either the group
// has no commit in the partition, or the source is lost and the group has consumed on the target before. In the second
// case, resolveRow then raises the offset to where the group left off.
func (x *rowDraft) mayStartAtLogStart(isSourceLost bool) bool {
	hasNoCommit := x.row.SourceOrigin == plan.FromNowhere || x.row.SourceOrigin == plan.FromLogStart
	return hasNoCommit || isSourceLost && x.consumedOnTarget > 0
}

// choose returns the translation, or the offset that the operator has chosen instead. If there is neither, it says why.
func (d *Draft) choose(x *rowDraft, t *TranslationResult) (*choice, noTranslation) {
	c, whyNot := d.bestTranslation(x, t)
	options := &d.sel.Options
	switch {
	case x.override != nil:
		return fromOverride(x, t, c), noTranslation{}
	case x.isSuperseded: // in a move, resolveRow raises this to where the group last left the target
		c = d.fromLogStart(x)
		c.evidence = supersededByMove
		return c, noTranslation{}
	case c == nil, c.problem != nil:
		return c, whyNot
	case x.predatesRewind && options.AllowSkip:
		return uncheckedChoice(x.row, c.basis, c.offset.Value(), rewindAfterSaving), noTranslation{}
	case x.predatesRewind:
		return nil, noTranslation{cause: rewoundSinceSaved}
	case d.restsOnRecreatedTarget(x.row, c):
		return nil, noTranslation{cause: recreatedSinceSaved}
	}

	c = d.belowTargetSigns(x, t, d.keptByJournal(x, t, c))
	c = d.withFinalGrade(x, t, c)
	prefersLogStart := options.Fallback == plan.FallbackEarliest
	if prefersLogStart && options.LacksRequiredProof(c.offset.Grade()) {
		return nil, noTranslation{cause: lackOfProof, unproved: c.offset}
	}
	return c, noTranslation{}
}

// withFinalGrade returns c with its final evidence level, which says how certain it is that no record is skipped. If c
// was lowered to avoid skipping records, and that may cost more than --max-duplicates, --allow-skip replaces it by the
// higher, unverified offset.
func (d *Draft) withFinalGrade(x *rowDraft, t *TranslationResult, c *choice) *choice {
	c = d.withLeftBehind(x, c)
	d.addCaveatsOfEvidence(x, t, c)
	if x.wasDeleted {
		c.offset = proof.Unchecked(c.offset.Value())
		c.evidence = deletedSinceSaved + "; " + c.evidence
	}
	if d.sel.Options.AllowSkip && d.sel.Options.IsCostly(c.obstacle) && !d.readsLeftBehind(c) {
		return beyondObstacle(c)
	}
	return c
}

// addCaveatsOfEvidence adds to c the assumptions and notes that apply however the offset was translated, such as a
// possible truncation of either log.
func (d *Draft) addCaveatsOfEvidence(x *rowDraft, t *TranslationResult, c *choice) {
	row := x.row
	if c.notCompared != "" {
		c.evidence += "; records: " + c.notCompared
		c.notCompared = cmp.Or(t.ReadError, c.notCompared)
	}

	c.offset = t.withEpochCheck(c.offset)
	x.hasDoubtfulSyncs = d.mayRestOnOldTarget(x, t, c)
	passesRecords := c.offset.Value() > row.TargetLogStart // at the log start, nothing can be skipped
	if x.hasDoubtfulSyncs || passesRecords && d.mayLackRecordsOfRecreatedSource(x) {
		c.offset = c.offset.Assuming(proof.AssumeSyncsCurrent)
	}
	if passesRecords && d.mayBeTruncatedSinceStored(x, c.offset.Value()) {
		c.offset = c.offset.Assuming(proof.AssumeTargetNotTruncated)
	}

	// The offset syncs come from a snapshot, and the source offset from a later checkpoint. The source is lost, so
	// nothing shows whether its log was truncated in between.
	isBySavedSyncs := c.basis == plan.BySyncs && t.SyncBounds.SnapshotTime > 0
	if passesRecords && isBySavedSyncs && row.SourceOrigin == plan.FromCheckpoint {
		c.offset = c.offset.Assuming(proof.AssumeSourceNotTruncated)
	}

	allowForEndedEpoch(x, t, c)
	if b := x.sourceBounds; b != nil { // a share group has acknowledged some records beyond its start offset
		c.maxDuplicates += b[1] - b[0]
	}
}

// dropInapplicableSyncs clears t.SyncBounds if the offset syncs predate the recreation of the target topic. If
// --topic-map names a topic that MirrorMaker 2 does not replicate to, it notes in t.Reason that the syncs do not apply.
func (d *Draft) dropInapplicableSyncs(x *rowDraft, t *TranslationResult) {
	hasOnlySyncs := t.SyncBounds != nil && t.RecordMatch == nil
	switch {
	case x.isRemapped && !t.hasRecordMatch():
		t.Reason = describeSyncsOfOtherTopic(x.row, t.RecordMatch)
	case hasOnlySyncs && d.isRecreatedSince(x.row, t.SyncBounds.syncTime()):
		t.SyncBounds = nil
		t.Account = nil
		t.Impacts = nil
		t.Reason = describeSyncsOfOldTopic(x.row)
	}
}
