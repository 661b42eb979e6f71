package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// updateLogBounds stores the log start, last stable and end offsets that were read while translating. It also stores ResumeAt, which is set
// if the source log was truncated below the committed offset.
func updateLogBounds(r *plan.Row, t *TranslationResult) {
	if t.Target != nil {
		r.TargetLogStart, r.TargetLastStable, r.TargetLogEnd = t.Target.Start, t.Target.LastStable, t.Target.End
	}
	if t.Source != nil && r.SourceOrigin != plan.FromNowhere {
		r.SourceEnd = t.Source.End
	}
	r.ResumeAt, r.HasStaleEpoch = cmp.Or(t.ResumeAt, r.ResumeAt), t.HasStaleEpoch
}

// resolveRow sets the offset to commit for one partition of a group, or refuses the partition.
func (d *Draft) resolveRow(g *groupDraft, x *rowDraft, t *TranslationResult) {
	row := x.row
	if x.refusal = cmp.Or(x.refusal, d.logBoundsRefusal(x, t)); x.refusal != nil {
		return
	}
	defer x.suggestReadBudget(t)
	d.dropInapplicableSyncs(x, t)
	if x.counts = t.Impacts; row.CurrentCommit != nil {
		row.CurrentImpact = t.impactAt(row.CurrentCommit.Offset)
	}

	c, why := d.choose(x, t)
	if c == nil && x.mayStartAtLogStart(d.sel.SourceLost) {
		c = d.fromLogStart(x)
	}
	if c == nil {
		if c, x.refusal = d.fromFallback(x, t, why); c == nil {
			if x.refusal == nil {
				row.Action, row.Reason = plan.ActionLeaveUnchanged, why
			}
			return
		}
	}
	d.addStoredDeletions(x, c)
	c = d.aboveConsumed(x, t, c)
	if g.mayLiveOnTarget {
		c = d.withoutAdvance(g, x, c)
	}
	fillRow(row, c)
	d.countAbsent(x, t, c)
	switch {
	case c.refusal != nil:
		x.refusal = c.refusal
	case d.sel.Options.IsCostly(c.obstacle) && c.skipped == 0 && !c.isStoredHold && !d.sel.AcceptsCostlySafeOffsets:
		x.refusal = costlyRefusal(x)
	case d.sel.Options.LacksRequiredProof(row.Grade):
		x.refusal = d.notProvedRefusal(x)
	default:
		d.checkSkipAndRewind(g, x)
	}
}

// mayStartAtLogStart reports whether a row of a move needs no translation: the group has no commit for it, or has been on
// the target before and can go on from there.
func (x *rowDraft) mayStartAtLogStart(isSourceLost bool) bool {
	hasNoCommit := x.row.SourceOrigin == plan.FromNowhere || x.row.SourceOrigin == plan.FromLogStart
	return hasNoCommit || isSourceLost && x.consumedOnTarget > 0
}

const rewoundSinceSaved = "a newer checkpoint shows that the group was rewound after this offset was saved"

// choose returns the translation, or the offset that the operator has chosen instead. If there is neither, it returns the reason.
func (d *Draft) choose(x *rowDraft, t *TranslationResult) (_ *choice, whyNot string) {
	row, options := x.row, d.sel.Options
	c, why := d.bestTranslation(x, t)
	switch {
	case x.override != nil:
		return fromOverride(x, t, c), ""
	case row.SourceCommit == nil && x.topicOffsets == nil:
		return nil, "the group has no committed offset in this partition"
	case c == nil:
		return nil, cmp.Or(why, "no offset sync, no checkpoint and no matching records")
	case c.refusal != nil:
		return c, ""
	case x.predatesRewind && options.AllowSkip:
		return uncheckedChoice(row, c.basis, c.offset.Value(), rewoundSinceSaved), ""
	case x.predatesRewind:
		return nil, rewoundSinceSaved + " (if this topic was not rewound, --allow-skip uses the saved offset)"
	case d.restsOnRecreatedTarget(row, c):
		return nil, row.TargetTopic + " was recreated since the state file was saved, and the offset syncs may describe the previous topic"
	}
	d.addCaveatsOfEvidence(x, t, c)
	if x.wasDeleted {
		c.offset, c.evidence = proof.Unchecked(c.offset.Value()), deletedSinceSaved+"; "+c.evidence
	}
	if options.IsCostly(c.obstacle) && options.AllowSkip {
		c = beyondObstacle(c)
	}
	if options.LacksRequiredProof(c.offset.Grade()) && options.Fallback == plan.FallbackEarliest {
		return nil, fmt.Sprintf("offset %d is %s, and --require-proof was given", c.offset.Value(), c.offset.Grade().Level)
	}
	return c, ""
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
	if x.hasDoubtfulSyncs || c.offset.Value() > row.TargetLogStart && d.mayLackRecordsOfRecreatedSource(x) {
		c.offset = c.offset.Assuming(proof.AssumeSyncsCurrent)
	}
	if c.offset.Value() > row.TargetLogStart && d.mayBeTruncatedSinceStored(x, c.offset.Value()) {
		c.offset = c.offset.Assuming(proof.AssumeTargetNotTruncated)
	}
	// The offset syncs come from a snapshot, and the source offset from a later checkpoint. The source is lost, so
	// nothing shows whether its log was truncated in between.
	if c.basis == plan.BySyncs && t.SyncBounds.SnapshotTime > 0 && row.SourceOrigin == plan.FromCheckpoint && c.offset.Value() > row.TargetLogStart {
		c.offset = c.offset.Assuming(proof.AssumeSourceNotTruncated)
	}
	allowForEndedEpoch(x, t, c)
	if b := x.sourceBounds; b != nil { // a share group has acknowledged some records beyond its start offset
		c.maxDuplicates += b[1] - b[0]
	}
}

// logBoundsRefusal refuses a partition whose log offsets rule out any translation.
func (d *Draft) logBoundsRefusal(x *rowDraft, t *TranslationResult) *plan.Refusal {
	switch row := x.row; {
	case x.refusal != nil:
	case len(d.sel.GrouplessOffsets) > 0 && x.topicOffsets == nil && row.SourceEnd >= 0 && row.SourceCommit.Offset > row.SourceEnd:
		return &plan.Refusal{
			Code:   codes.Untranslatable,
			Fix:    "specify the offset of the next record to consume on " + d.from.Alias,
			Reason: fmt.Sprintf("%s-%d ends at %d on %s, below the given offset %d", row.Topic, row.Partition, row.SourceEnd, d.from.Alias, row.SourceCommit.Offset),
		}
	case row.TargetLogStart < 0 || row.TargetLogEnd < row.TargetLogStart:
		log, _ := x.target.Get()
		reason := cmp.Or(x.target.Reason(), log.End.Reason(), log.Start.Reason(), notAsked)
		if t.Reason != "" {
			reason = &snapshot.UnknownReason{Code: "failed", Why: t.Reason}
		}
		return refusalForUnknown(codes.Untranslatable, fmt.Sprintf("the log start and end offsets of %s-%d on %s", row.TargetTopic, row.Partition, d.to.Alias), reason)
	}
	return nil
}

// dropInapplicableSyncs clears t.SyncBounds if the offset syncs predate the recreation of the target topic. If --topic-map names a topic
// that MirrorMaker 2 does not replicate to, it notes in t.Reason that the syncs do not apply.
func (d *Draft) dropInapplicableSyncs(x *rowDraft, t *TranslationResult) {
	switch b, name := t.SyncBounds, x.row.TargetTopic; {
	case x.isRemapped && t.RecordMatch == nil:
		t.Reason = "no records were compared, and MirrorMaker 2's offset syncs describe its own target topic, not " + name
	case x.isRemapped && t.RecordMatch.Verdict == search.Unverified:
		t.Reason = t.RecordMatch.Reason + ", and MirrorMaker 2's offset syncs describe its own target topic, not " + name
	case b != nil && t.RecordMatch == nil && d.isRecreatedSince(x.row, b.syncTime()):
		t.SyncBounds, t.Account, t.Impacts = nil, nil, nil
		t.Reason = name + " was recreated, and the offset syncs may describe the previous topic"
	}
}

// checkSkipAndRewind refuses an offset that would skip records without --allow-skip, or rewind the group without --allow-rewind. Otherwise
// it marks the offset as to be committed or already correct.
func (d *Draft) checkSkipAndRewind(g *groupDraft, x *rowDraft) {
	row, o := x.row, d.sel.Options
	to := *row.TargetOffset
	if row.Skipped > 0 && !o.AllowSkip {
		what := finding.CountWithNoun(int(row.Skipped), "record")
		if row.Unknown["skipped"] != "" {
			what = "up to " + what
		}
		next := "specify a lower offset, or use --allow-skip"
		if x.override != nil {
			next = fmt.Sprintf("offsets in the file are not translated: if they are offsets on %s, pass them with --position; otherwise %s", d.from.Alias, next)
		}
		x.refusal = &plan.Refusal{
			Code: codes.PlanWouldSkip,
			Reason: fmt.Sprintf("group %s would skip %s of %s-%d by starting at offset %d "+
				"(%s)", g.group.TargetGroup, what, row.TargetTopic, row.Partition, to, row.Basis.Label()),
			Fix: next,
		}
		return
	}
	mayRewind := d.noteStandbyRewind(g, x) || o.AllowRewind
	if b := row.CurrentCommit; b != nil && to < b.Offset && to < row.TargetLogEnd && !mayRewind && !d.rewindsOnlyMM2Commit(x) {
		duplicates := "up to " + finding.CountWithNoun(int(min(b.Offset, row.TargetLogEnd)-to), "record")
		if c := row.CurrentImpact; c != nil && c.IsExact && row.Verdict == exactness.Exact {
			duplicates = finding.CountWithNoun(int(max(0, c.Skipped-row.Skipped)+max(0, row.Duplicates-c.Duplicates)), "record")
		}
		beyond := ""
		if b.Offset > row.TargetLogEnd {
			beyond = fmt.Sprintf(". The current offset %d cannot be right, because the partition's log end offset "+
				"is %d", b.Offset, row.TargetLogEnd)
		}
		next := fmt.Sprintf("If the group has failed over and really processed these records on %s, do not "+
			"rewind it. Add --allow-rewind if a failover drill or MirrorMaker 2 committed a wrong offset, or if "+
			"the group was rewound on %s. If the current offset is wrong and you keep it, the group skips %s in this "+
			"partition alone. Other groups are not affected", d.to.Alias, d.from.Alias, duplicates)
		c, st := x.checkpoint.Get()
		isCheckpoint := st == snapshot.Known && c.Downstream == b.Offset
		isDoubtful := isCheckpoint && (d.checkpointEvidence(row).Trust(c.Downstream, c.Time) == checkpoint.MaySkip || row.ResumeAt != nil)
		if mayBeRight := !isDoubtful && row.Bound != nil && row.Basis != plan.ByFile && b.Offset <= row.Bound[1]; mayBeRight {
			next = fmt.Sprintf("%d may be correct: the translated offset is between %d and %d. Keep it if translate, follow or a consumer on %s committed it; to be sure that nothing is skipped, use --allow-rewind", b.Offset, to, row.Bound[1], d.to.Alias)
		}
		if row.RewindsOnlyStandby && !isDoubtful {
			next = d.standbyRewindAdvice()
		}
		if isCheckpoint && row.Verdict != exactness.Exact {
			if may, must := d.extrapolates(); may && !must {
				next = fmt.Sprintf("%d is MirrorMaker 2's own checkpoint, and the version that wrote it is unknown: specify it (--mm2-version 3.9.1), because from 3.4.1 on a checkpoint is used as a lower bound unless the logs contradict it; ", b.Offset) + next
			}
		}
		if x.mayHaveStaleEpoch {
			next = "add --allow-rewind if the source log was truncated, or --accept " + plan.AcceptStaleEpoch + " if it was not; see the warning"
		}
		next += x.rewindCost()
		mayBeOfConsumer := !isCheckpoint && !row.RewindsOnlyStandby && b.Offset <= row.TargetLogEnd
		if mayBeOfConsumer || residence.HasAssignments(d.flow) {
			next = d.withHomeFirst(g, next)
		}
		x.refusal = &plan.Refusal{
			Code: codes.PlanWouldRewind,
			Reason: fmt.Sprintf("the plan would rewind group %s in %s-%d from offset %d to %d. The group would "+
				"then consume %s that it may have processed already",
				g.group.TargetGroup, row.TargetTopic, row.Partition, b.Offset, to, duplicates) + beyond,
			Fix:         next,
			IsSeparable: true,
		}
		return
	}
	if x.shareProgress != nil && to < *x.shareProgress && !o.AllowRewind {
		x.refusal = &plan.Refusal{
			Code:   codes.PlanWouldRewind,
			Reason: fmt.Sprintf("share group %s has reached offset %d in %s-%d, and setting its start offset to %d redelivers what it has processed since then, up to %s", g.group.TargetGroup, *x.shareProgress, row.TargetTopic, row.Partition, to, finding.CountWithNoun(int(*x.shareProgress-to), "record")),
			Fix:    fmt.Sprintf("if the processing on %s does not count (a drill), use --allow-rewind; otherwise leave it: other groups are not affected", d.to.Alias),
		}
		return
	}
	if d.isAlreadyCommitted(g, x) {
		row.Action = plan.ActionAlreadyCorrect
	} else if x.refusal = d.checkAdvanceAtHome(g, x); x.refusal == nil {
		row.Action = plan.ActionCommit
	}
}

// rewindsOnlyMM2Commit reports whether --fallback earliest would undo no consumer's progress: the group's target offset is not above its
// checkpoint, so it is taken to be MirrorMaker 2's commit.
// The same holds for any offset of a group that returns, if MirrorMaker 2 has replaced its own.
func (d *Draft) rewindsOnlyMM2Commit(x *rowDraft) bool {
	if x.isRaisedSinceStay {
		return true
	}
	c, st := x.checkpoint.Get()
	return x.row.Basis == plan.ByFallback && d.sel.Options.Fallback == plan.FallbackEarliest && st == snapshot.Known && x.row.CurrentCommit.Offset <= c.Downstream
}

// isAlreadyCommitted reports whether the target group already has the planned offset, with a leader epoch that consumers will accept.
func (d *Draft) isAlreadyCommitted(g *groupDraft, x *rowDraft) bool {
	r := x.row
	b := r.CurrentCommit
	if b == nil || b.Offset != *r.TargetOffset || d.sel.Options.RetentionMs > 0 {
		return false
	}
	if g.isShare { // setting the start offset also clears acknowledgements beyond it
		return x.shareProgress != nil && *x.shareProgress == *r.TargetOffset
	}
	if r.SourceCommit != nil && kafka.IsStreamsMetadata(r.SourceCommit.Metadata) && r.SourceCommit.Metadata != b.Metadata {
		r.Reason = "the offset is correct, but the stream time committed with it is not"
		return false
	}
	if b.LeaderEpoch < 0 {
		return true
	}
	t, _ := x.target.Get()
	for _, e := range t.EpochEnds.ValueOr(nil) {
		if e.RequestedEpoch == b.LeaderEpoch && e.End >= b.Offset {
			return true
		}
	}
	r.Reason = fmt.Sprintf("the offset is correct, but it is not proved that consumers resume there with the committed leader epoch %d", b.LeaderEpoch)
	return false
}
