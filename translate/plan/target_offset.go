package plan

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/match"
	"github.com/mm2doctor/mm2doctor/translate/proof"
)

// updateLogBounds stores the log start, last stable and end offsets that were read while translating. It also stores ResumeAt, which is set
// if the source log was truncated below the committed offset.
func (r *Row) updateLogBounds(t *TranslationResult) {
	if t.Target != nil {
		r.TargetLogStart, r.TargetLastStable, r.TargetLogEnd = t.Target.Start, t.Target.LastStable, t.Target.End
	}
	if t.Source != nil {
		r.SourceEnd = t.Source.End
	}
	r.ResumeAt = cmp.Or(t.ResumeAt, r.ResumeAt)
}

// resolveRow sets the offset to commit for one partition of a group, or refuses the partition. If the translation is inexact, it takes the
// lower bound, which skips nothing.
func (d *Draft) resolveRow(g *groupDraft, x *rowDraft, a *TranslationResult) {
	row := x.row
	switch {
	case x.refusal != nil:
		return
	case len(d.sel.GrouplessOffsets) > 0 && x.topicOffsets == nil && row.SourceEnd >= 0 && row.SourceCommit.Offset > row.SourceEnd:
		x.refusal = &Refusal{Code: CodeUntranslatable, Reason: fmt.Sprintf("%s-%d ends at %d on %s, below the given offset %d", row.Topic, row.Partition, row.SourceEnd, d.from.Alias, row.SourceCommit.Offset),
			Fix: "specify the offset of the next record to consume on " + d.from.Alias}
		return
	case row.TargetLogStart < 0 || row.TargetLogEnd < row.TargetLogStart:
		t, _ := x.target.Get()
		reason := cmp.Or(x.target.Reason(), t.End.Reason(), t.Start.Reason(), notAsked)
		if a.Reason != "" {
			reason = &snapshot.UnknownReason{Code: "failed", Why: a.Reason}
		}
		x.refusal = refusalForUnknown(CodeUntranslatable, fmt.Sprintf("the log start and end offsets of %s-%d on %s", row.TargetTopic, row.Partition, d.to.Alias), reason)
		return
	}
	defer x.suggestReadBudget(a)
	d.dropInapplicableSyncs(x, a)
	x.counts = a.Impacts
	for i := range a.Impacts {
		if row.CurrentCommit != nil && a.Impacts[i].Offset == row.CurrentCommit.Offset {
			row.CurrentImpact = new(a.Impacts[i])
		}
	}
	offset, ok := d.bestTranslation(x, a)
	if ok {
		offset = d.tighten(x, a, offset)
		if row.NotComparedReason != "" {
			row.Evidence += "; records: " + row.NotComparedReason
			row.NotComparedReason = cmp.Or(a.ReadError, row.NotComparedReason)
		}
		row.Grade = a.withEpochCheck(row.Grade)
		if x.isRemapped && row.Basis == ByRecords && !d.confirmedMaps[row.Topic] && offset > row.TargetLogStart {
			row.Grade = unverified // --topic-map may be wrong: unrelated topics can share a few records
		}
		if offset > row.TargetLogStart && d.hadElectionSinceStored(x) {
			row.Grade = row.WithAssumptions(proof.AssumeTargetNotTruncated)
		}
		if row.ResumeAt != nil {
			row.Evidence = fmt.Sprintf("the source log was truncated, so %d was translated instead of %d; %s", *row.ResumeAt, row.SourceCommit.Offset, row.Evidence)
		}
	}
	if ok && d.lacksRequiredProof(row) && d.sel.Options.Fallback == "earliest" && x.override == nil {
		a.Reason, ok = fmt.Sprintf("offset %d is %s, and --require-proof was given", offset, row.Level), false
		row.Bound, row.Sync, row.Duplicates, row.DeletedOnTarget = nil, nil, 0, 0
	}
	if x.override != nil {
		offset, ok = d.useOverride(x, a), true
	}
	if !ok {
		if x.refusal == nil {
			offset, ok = d.fallback(x, a)
		}
		if !ok {
			return
		}
	}
	row.setTargetOffset(offset)
	if x.sourceBounds != nil && row.Basis != ByFile {
		row.MaxDuplicates = min(row.MaxDuplicates+x.sourceBounds[1]-x.sourceBounds[0], row.TargetLogEnd-*row.TargetOffset)
	}
	if d.lacksRequiredProof(row) {
		x.refusal = d.notProvedRefusal(x)
		return
	}
	d.checkSkipAndRewind(g, x)
}

// dropInapplicableSyncs clears t.SyncBounds if the offset syncs predate the recreation of the target topic. If --topic-map names a topic
// that MirrorMaker 2 does not replicate to, it notes in t.Reason that the syncs do not apply.
func (d *Draft) dropInapplicableSyncs(x *rowDraft, t *TranslationResult) {
	switch b, name := t.SyncBounds, x.row.TargetTopic; {
	case x.isRemapped && t.RecordMatch == nil:
		t.Reason = "no records were compared, and MirrorMaker 2's offset syncs describe its own target topic, not " + name
	case x.isRemapped && t.RecordMatch.Verdict == match.Unverified:
		t.Reason = t.RecordMatch.Reason + ", and MirrorMaker 2's offset syncs describe its own target topic, not " + name
	case b != nil && t.RecordMatch == nil && d.isRecreatedSince(x.row, b.syncTime()):
		t.SyncBounds, t.Impacts, t.Reason = nil, nil, name+" was recreated, and the offset syncs may describe the previous topic"
	}
}

// bestTranslation picks the target offset from the strongest evidence available: compared records, the state file, offset syncs, and
// finally MirrorMaker 2's own translation.
func (d *Draft) bestTranslation(x *rowDraft, t *TranslationResult) (int64, bool) {
	r := x.row
	if r.SourceCommit == nil && x.topicOffsets == nil {
		return 0, false
	}
	if found := t.RecordMatch; found != nil && found.Verdict != match.Unverified {
		r.Basis, r.Verdict, r.Evidence = ByRecords, verdictsOfRecords[found.Verdict], found.Reason
		r.Bound = &[2]int64{found.Low, found.High}
		r.Grade, r.MaxDuplicates = found.WithDefaultLevel(), found.MaxDuplicates
		r.Missing, r.MaxMissing = found.Missing, max(found.Missing, found.MaxMissing)
		if found.AnchorSync != nil {
			r.Sync = &SyncRef{found.AnchorSync.Upstream, found.AnchorSync.Downstream, found.AnchorSync.Offset}
		}
		switch found.Verdict {
		case match.NotReplicated:
			r.Basis, r.Unreplicated = ByLogEnd, found.Unreplicated
			if d.sel.Reverse {
				lack := fmt.Sprintf("group %s has consumed %s of %s-%d on %s that are not on %s: %s", x.owner.group.Group, finding.CountWithNoun(int(found.Unreplicated), "record"), r.Topic, r.Partition, d.from.Alias, d.to.Alias, found.Reason)
				if x.Syncs.IsFailback {
					lack = fmt.Sprintf("%s of %s-%d on %s, whether or not group %s has consumed them, are not on %s: %s", finding.CountWithNoun(int(found.Unreplicated), "record"), r.Topic, r.Partition, d.from.Alias, x.owner.group.Group, d.to.Alias, found.Reason)
				}
				x.refusal = &Refusal{Code: CodeUntranslatable, Slug: "not-mirrored-back", Reason: lack,
					Fix: fmt.Sprintf("wait until they are replicated back, then plan again; records produced on %s to a topic that no flow replicates back will never arrive", d.from.Alias)}
				return 0, false
			}
		case match.Exact, match.ExactMayRepeat:
			if keeps := x.Syncs.Replication.PreservedFields; keeps != 0 && keeps&(match.FieldKey|match.FieldValue) != match.FieldKey|match.FieldValue {
				r.Verdict, r.Evidence = VerdictExactOnComparedFields, found.Reason+"; only "+keeps.String()+" compared"
			}
			if isGoneOnBoth := found.Missing > 0 && t.Source != nil && r.SourceCommit != nil && r.sourceOffset() < t.Source.Start; isGoneOnBoth {
				r.Basis, r.Verdict, r.DeletedOnTarget = ByLogStart, VerdictDeletedOnTarget, found.Missing
				r.Missing, r.MaxMissing = 0, r.MaxMissing-found.Missing
			}
		case match.DeletedOnTarget:
			r.Basis = ByLogStart
			r.DeletedOnTarget = cmp.Or(found.DeletedOnTarget, r.TargetLogStart-lowerBoundOf(t, r.TargetLogStart))
		}
		return found.Offset, true
	}
	if d.sel.TargetCandidates != nil {
		if t.Reason = cmp.Or(d.unmatchedReasons[r.Topic], t.Reason); t.RecordMatch != nil {
			t.Reason = t.RecordMatch.Reason
		}
		if t.RecordMatch != nil && t.RecordMatch.Misplaced == match.MaybeInOtherPartition {
			return d.acceptPossiblyMoved(x, t)
		}
		return 0, false
	}
	stored := d.storedTranslation(x)
	if stored != nil && stored.Offset == r.sourceOffset() {
		r.Basis, r.Verdict, r.Evidence = ByState, stored.Verdict, fmt.Sprintf("translated %s ago, while both clusters were reachable", finding.FormatAge(max(0, d.now-stored.Time)))
		r.Bound, r.Grade = &[2]int64{stored.Target, stored.Target}, stored.WithDefaultLevel()
		if r.MaxDuplicates = storedDuplicates(stored, r.TargetLogEnd); stored.Verdict == VerdictAmbiguous {
			r.Bound[1] = r.TargetLogEnd
		}
		if t.SyncBounds != nil && t.SyncBounds.IsReplicatedAgain && stored.isExact() { // duplicates may be newer than the state file
			r.Verdict = VerdictExactMayRepeat
		}
		return stored.Target, true
	}
	if stored != nil && isAtLeastSyncBound(t, stored.Target) {
		high := r.TargetLogEnd
		if t.SyncBounds != nil {
			high = max(stored.Target, t.SyncBounds.High)
		}
		r.Basis, r.Verdict, r.Grade = ByState, VerdictLowerBound, asLowerBound(stored.Grade)
		r.Bound, r.MaxDuplicates = &[2]int64{stored.Target, high}, max(0, high-stored.Target)
		r.Evidence = fmt.Sprintf("the state file has a translation of the earlier offset %d, from %s ago", stored.Offset, finding.FormatAge(max(0, d.now-stored.Time)))
		return stored.Target, true
	}
	if b := t.SyncBounds; b != nil {
		r.Basis, r.Verdict, r.Grade = BySyncs, VerdictLowerBound, t.rangeGrade()
		if b.Low == b.High {
			r.Verdict = VerdictExact
		}
		r.Bound, r.MaxDuplicates = &[2]int64{b.Low, max(b.Low, b.High)}, max(0, b.High-b.Low)
		r.Evidence = fmt.Sprintf("bounded by %s", finding.CountWithNoun(b.SyncCount, "offset sync"))
		if b.SnapshotTime > 0 {
			r.Evidence += fmt.Sprintf(" from the snapshot, %s old", finding.FormatAge(max(0, d.now-b.SnapshotTime)))
			if b.Low == b.High { // MirrorMaker 2 may have added duplicates since the snapshot
				r.Verdict = VerdictExactMayRepeat
			}
		}
		if b.IsNarrowedByCount {
			r.Evidence += " and the target's records between them"
		}
		if b.SyncBelow != nil {
			r.Sync = &SyncRef{b.SyncBelow.Upstream, b.SyncBelow.Downstream, b.SyncBelow.Offset}
		}
		if t.RecordMatch != nil {
			r.NotComparedReason = t.RecordMatch.Reason
		} else {
			r.NotComparedReason = t.Reason
		}
		return b.Low, true
	}
	if found := t.RecordMatch; found != nil && found.AreSyncsRefuted {
		t.Reason = cmp.Or(t.Reason, "records contradict this partition's offset syncs, on which MirrorMaker 2's own translation is also based: "+found.Reason)
		return 0, false
	}
	if t.HasStaleSyncs && !x.Syncs.IsFailback {
		t.Reason += ", and MirrorMaker 2's own offset may come from offset syncs of a log that was truncated or recreated"
		return 0, false
	}
	return d.useMM2Translation(x, t)
}

// lowerBoundOf returns the translation's lower bound from the offset syncs, capped at end. Without offset syncs it returns end.
func lowerBoundOf(t *TranslationResult, end int64) int64 {
	if t.SyncBounds != nil {
		return min(t.SyncBounds.Low, end)
	}
	return end
}

// useMM2Translation falls back to MirrorMaker 2's own translation of this or an earlier offset. From 3.4.1 on that never skips records;
// earlier releases extrapolate and may.
func (d *Draft) useMM2Translation(x *rowDraft, t *TranslationResult) (int64, bool) {
	r := x.row
	if !d.isOfGroupSyncFlow(x) {
		return 0, false
	}
	take := func(basis TranslationMethod, at, written int64, evidence string) (int64, bool) {
		r.Basis, r.Verdict, r.Evidence, r.Grade = basis, VerdictLowerBound, evidence, bounded
		r.Bound, r.MaxDuplicates = &[2]int64{at, max(at, r.TargetLogEnd)}, max(0, r.TargetLogEnd-at)
		if d.mayBeExtrapolated(written) && at > r.TargetLogStart {
			return at, d.acceptUnproved(x, at)
		}
		return at, true
	}
	if r.MM2Offset != nil && !x.isMM2Outdated && r.ResumeAt == nil {
		return take(ByMM2, *r.MM2Offset, d.now, "MirrorMaker 2's own translation: "+cmp.Or(t.Reason, "nothing better was found"))
	}
	if c, st := x.checkpoint.Get(); st == snapshot.Known && c.Upstream <= r.sourceOffset() && c.Downstream >= 0 && !d.isRecreatedSince(r, c.Time) {
		what := fmt.Sprintf("equal to MirrorMaker 2's last checkpoint, %s old: nothing better is available", finding.FormatAge(d.now-c.Time))
		if c.Upstream < r.SourceCommit.Offset {
			what = fmt.Sprintf("MirrorMaker 2's last checkpoint, %s old, for an earlier source offset (%d): nothing better is available", finding.FormatAge(d.now-c.Time), c.Upstream)
		}
		return take(ByCheckpoint, c.Downstream, c.Time, what)
	}
	if c := d.lowerBoundCheckpoint(x, t); c != nil {
		return take(ByCheckpoint, c.Downstream, c.Time, fmt.Sprintf("MirrorMaker 2's checkpoint %d -> %d of group %s, %s old: nothing better is available", c.Upstream, c.Downstream, c.Group, finding.FormatAge(max(0, d.now-c.Time))))
	}
	return 0, false
}

// useOverride returns the target offset given with --from-file, and counts the duplicates and skipped records it would cause.
func (d *Draft) useOverride(x *rowDraft, t *TranslationResult) int64 {
	r, at := x.row, *x.override
	low, proved := r.TargetLogStart, false
	if r.Bound != nil {
		low, proved = r.Bound[0], true
	}
	found := r.Basis.Label()
	*r = Row{Topic: r.Topic, TargetTopic: r.TargetTopic, Partition: r.Partition, TopicID: r.TopicID, TargetTopicID: r.TargetTopicID, SourceCommit: r.SourceCommit, SourceOrigin: FromFile, CurrentCommit: r.CurrentCommit, CurrentImpact: r.CurrentImpact, CommitEpoch: r.CommitEpoch,
		ResumeAt: r.ResumeAt, Grade: unverified, Missing: r.Missing, MaxMissing: r.MaxMissing,
		Basis: ByFile, Bound: r.Bound, Sync: r.Sync, MM2Offset: r.MM2Offset, NoMM2OffsetReason: r.NoMM2OffsetReason, Unknown: r.Unknown, Verdict: r.Verdict, TargetLogStart: r.TargetLogStart, TargetLastStable: r.TargetLastStable, TargetLogEnd: r.TargetLogEnd, SourceEnd: r.SourceEnd}
	x.refusal = nil
	to := r.clampToTargetLog(at)
	skip, counted := to > low, false
	for _, c := range t.Impacts {
		if c.Offset == at {
			r.Duplicates, r.MaxDuplicates, r.Skipped = c.Duplicates, c.Duplicates, c.Skipped
			skip, counted = c.Skipped > 0, c.IsExact
			if !c.IsExact {
				r.Duplicates = 0
				r.Evidence = "upper bound, calculated from offsets"
			}
			proved = true
		}
	}
	if r.Bound != nil && r.Evidence == "" {
		r.Evidence = fmt.Sprintf("based on %s, the translated offset is in [%d, %d]", found, r.Bound[0], r.Bound[1])
	}
	switch {
	case !proved:
		r.Skipped = max(0, to-low)
		r.MaxDuplicates = max(0, r.TargetLogEnd-to)
		r.Evidence = "the group's translated offset is unknown: the number of skipped records is an upper bound, calculated from offsets"
	case skip && r.Skipped == 0:
		r.Skipped = to - low
		r.Evidence = cmp.Or(r.Evidence, "upper bound, calculated from offsets")
	}
	if !counted {
		r.skipsAtMost(r.Skipped, "calculated from offsets")
	}
	return at
}

func (d *Draft) fallback(x *rowDraft, t *TranslationResult) (int64, bool) {
	r := x.row
	why := cmp.Or(t.Reason, "no offset sync, no checkpoint and no matching records")
	if r.SourceCommit == nil && x.override == nil && x.topicOffsets == nil {
		why = "the group has no committed offset in this partition"
	}
	name := cmp.Or(d.sel.Options.Fallback, "")
	take := func(at int64) (int64, bool) {
		r.Basis, r.Verdict, r.Grade = ByFallback, VerdictUnverified, unverified
		if name == "earliest" {
			r.Grade = bounded
		}
		r.Evidence = "--fallback " + name + ": " + why
		r.skipsAtMost(at-r.TargetLogStart, "the group's translated offset is unknown")
		r.MaxDuplicates = max(0, r.TargetLogEnd-at)
		return at, true
	}
	switch ms, timed := fallbackTime(name); {
	case t.Failure != nil && !t.Failure.Denied && r.SourceCommit != nil: // the read failed, so a translation may exist: do not fall back
		what := fmt.Sprintf("the translation of offset %d of %s-%d to %s", r.SourceCommit.Offset, r.Topic, r.Partition, d.to.Alias)
		x.refusal = refusalForUnknown(CodeUntranslatable, what, &snapshot.UnknownReason{Code: "failed", Why: t.Failure.Reason})
		return 0, false
	case t.Failure != nil && !t.Failure.Denied && x.topicOffsets != nil:
		x.refusal = refusalForUnknown(CodeUntranslatable, "the location of the unconsumed records of "+r.Topic+" on "+d.to.Alias, &snapshot.UnknownReason{Code: "failed", Why: t.Failure.Reason})
		return 0, false
	case name == "earliest":
		return take(r.TargetLogStart)
	case name == "latest":
		return take(r.TargetLogEnd)
	case timed && t.OffsetAtTimestamp != nil:
		return take(*t.OffsetAtTimestamp)
	case timed:
		x.refusal = refusalForUnknown(CodeUntranslatable, fmt.Sprintf("the first offset of %s-%d at or after %s", r.TargetTopic, r.Partition, formatTime(ms)), &snapshot.UnknownReason{Code: "failed", Why: cmp.Or(t.Reason, "no response")})
		return 0, false
	case name == "leave" && t.SourceUnreadReason != "" && r.SourceCommit != nil && x.override == nil:
		x.refusal = refusalForUnknown(CodeUntranslatable, fmt.Sprintf("the translation of offset %d of %s-%d to %s", r.SourceCommit.Offset, r.Topic, r.Partition, d.to.Alias), &snapshot.UnknownReason{Code: "failed", Why: t.SourceUnreadReason})
		return 0, false
	case name == "leave":
		r.Action, r.Reason = ActionLeaveUnchanged, why
		return 0, false
	}
	x.refusal = &Refusal{Code: CodeUntranslatable, Reason: fmt.Sprintf("the offset in %s-%d cannot be translated to %s-%d: %s", r.Topic, r.Partition, r.TargetTopic, r.Partition, why),
		Fix: "--fallback earliest reprocesses the whole partition; latest and timestamp:TIME skip all earlier records; leave writes nothing, so that auto.offset.reset applies"}
	return 0, false
}

func (r *Row) clampToTargetLog(o int64) int64 {
	return match.Bounds{Start: r.TargetLogStart, End: r.TargetLogEnd}.Clamp(o)
}

func (r *Row) setTargetOffset(at int64) {
	to := r.clampToTargetLog(at)
	switch {
	case at < r.TargetLogStart:
		r.DeletedOnTarget = max(r.DeletedOnTarget, r.TargetLogStart-at)
		r.ClampNote = fmt.Sprintf("raised from %d to the log start offset %d: earlier records were deleted (at most %d)", at, r.TargetLogStart, r.TargetLogStart-at)
	case at > r.TargetLogEnd:
		r.ClampNote = fmt.Sprintf("lowered from %d to the log end offset %d", at, r.TargetLogEnd)
	case r.DeletedOnTarget > 0:
		r.ClampNote = fmt.Sprintf("at the log start offset %d: earlier records were deleted", r.TargetLogStart)
	}
	r.MaxDuplicates = max(r.Duplicates, min(r.MaxDuplicates, r.TargetLogEnd-to))
	r.TargetOffset = &to
}

// checkSkipAndRewind refuses an offset that would skip records without --allow-skip, or rewind the group without --allow-rewind. Otherwise
// it marks the offset as to be committed or already correct.
func (d *Draft) checkSkipAndRewind(g *groupDraft, x *rowDraft) {
	row, o := x.row, d.sel.Options
	row.keepEquivalentOffset()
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
		x.refusal = &Refusal{Code: CodeWouldSkip, Reason: fmt.Sprintf("group %s would skip %s of %s-%d before offset %d (%s)", g.group.TargetGroup, what, row.TargetTopic, row.Partition, to, row.Basis.Label()), Fix: next}
		return
	}
	if b := row.CurrentCommit; b != nil && to < b.Offset && to < row.TargetLogEnd && !o.AllowRewind && !d.rewindsOnlyMM2Commit(x) {
		duplicates := "up to " + finding.CountWithNoun(int(min(b.Offset, row.TargetLogEnd)-to), "record")
		if c := row.CurrentImpact; c != nil && c.IsExact && row.Verdict == VerdictExact {
			duplicates = finding.CountWithNoun(int(max(0, c.Skipped-row.Skipped)+max(0, row.Duplicates-c.Duplicates)), "record")
		}
		beyond := ""
		if b.Offset > row.TargetLogEnd {
			beyond = fmt.Sprintf("; %d is beyond the log end offset %d, where nothing has been consumed yet", b.Offset, row.TargetLogEnd)
		}
		next := fmt.Sprintf("if the group has failed over and really processed these records on %s, leave it. Otherwise (after a drill, a rewind on %s, or a wrong commit by MirrorMaker 2) it would skip them: add --allow-rewind; other groups are not affected", d.to.Alias, d.from.Alias)
		c, st := x.checkpoint.Get()
		isCheckpoint := st == snapshot.Known && c.Downstream == b.Offset
		isDoubtful := isCheckpoint && (d.mayBeExtrapolated(c.Time) || row.ResumeAt != nil)
		if mayBeRight := !isDoubtful && row.Bound != nil && row.Basis != ByFile && b.Offset <= row.Bound[1]; mayBeRight {
			next = fmt.Sprintf("%d may be correct: the translated offset is between %d and %d. Keep it if translate, follow, MirrorMaker 2 3.4.1 or later, or a consumer on %s committed it; to be sure that nothing is skipped, use --allow-rewind", b.Offset, to, row.Bound[1], d.to.Alias)
		}
		if isCheckpoint && row.Verdict != VerdictExact {
			if may, must := d.extrapolates(); may && !must {
				next = fmt.Sprintf("%d is MirrorMaker 2's own checkpoint, and the version that wrote it is unknown: specify it (--mm2-version 3.9.1), because from 3.4.1 on a checkpoint skips nothing and is used as a lower bound; ", b.Offset) + next
			}
		}
		x.refusal = &Refusal{Code: CodeWouldRewind, Reason: fmt.Sprintf("group %s would be rewound in %s-%d from %d to %d, and consume %s there (possibly again)", g.group.TargetGroup, row.TargetTopic, row.Partition, b.Offset, to, duplicates) + beyond, Fix: next + x.rewindCost(), isSeparable: true}
		return
	}
	if x.shareProgress != nil && to < *x.shareProgress && !o.AllowRewind {
		x.refusal = &Refusal{Code: CodeWouldRewind, Reason: fmt.Sprintf("share group %s has reached offset %d in %s-%d, and setting its start offset to %d redelivers what it has processed since then, up to %s", g.group.TargetGroup, *x.shareProgress, row.TargetTopic, row.Partition, to, finding.CountWithNoun(int(*x.shareProgress-to), "record")), Fix: fmt.Sprintf("if the processing on %s does not count (a drill), use --allow-rewind; otherwise leave it: other groups are not affected", d.to.Alias)}
		return
	}
	row.Action = ActionCommit
	if d.isAlreadyCommitted(g, x) {
		row.Action = ActionAlreadyCorrect
	}
}

// keepEquivalentOffset plans the current offset instead of a lower one that leads to the same record, as when a consumer has committed past
// a transaction marker. That would be refused as a rewind.
func (r *Row) keepEquivalentOffset() {
	c := r.CurrentImpact
	isEquivalent := c != nil && c.IsExact && c.Skipped == 0 && c.Duplicates == 0 && r.Basis == ByRecords && r.Verdict == VerdictExact
	if isEquivalent && *r.TargetOffset < c.Offset && c.Offset <= r.TargetLastStable {
		r.TargetOffset, r.Bound = new(c.Offset), &[2]int64{c.Offset, c.Offset}
	}
}

// rewindsOnlyMM2Commit reports whether --fallback earliest would undo no consumer's progress: the group's target offset is not above its
// checkpoint, so it is taken to be MirrorMaker 2's commit.
func (d *Draft) rewindsOnlyMM2Commit(x *rowDraft) bool {
	c, st := x.checkpoint.Get()
	return x.row.Basis == ByFallback && d.sel.Options.Fallback == "earliest" && st == snapshot.Known && x.row.CurrentCommit.Offset <= c.Downstream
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
