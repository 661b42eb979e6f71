package follow

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// inexactRetryDelay is the delay before an inexact translation is tried again.
const inexactRetryDelay = time.Minute

// unprovedRecheckDelay is how long --require-proof refuses an offset before it is checked without earlier results.
const unprovedRecheckDelay = time.Minute

const manualRewindHint = "mm2doctor translate --allow-rewind --apply rewinds it"

func (g *group) resetEvaluation(now time.Time) {
	g.isDue, g.retryAt, g.status, g.planned = false, time.Time{}, GroupStatus{}, 0
	g.logStarts, g.leavesPartition, g.isStopped = nil, false, false
	if g.recheckAt.IsZero() || isTimeReached(g.recheckAt, now) {
		g.recheckAt = now.Add(recheckEvery/2 + g.jitter(recheckEvery)).Truncate(recheckBatch)
	}
}

// jitter returns a delay below d that is derived from the group id, to spread groups over time.
func (g *group) jitter(d time.Duration) time.Duration {
	return time.Duration(crc32.ChecksumIEEE([]byte(g.id))) * time.Second % d
}

func (g *group) scheduleRecheck(at time.Time) {
	if g.recheckAt.IsZero() || at.Before(g.recheckAt) {
		g.recheckAt = at
	}
}

// evaluate stores a group's new translations and sets its status. It removes from planned.Rows the partitions that need
// no commit.
func (f *Follower) evaluate(g *group, planned *plan.Group, found lookupResults, now time.Time) {
	blocked := f.blockingStatus(g, planned, now)
	stop := f.unexplainedStatus(g, planned.Rows)
	g.status, g.isStopped = GroupStatus{State: StateExact}, stop.State != "" || g.isWritten() && g.wouldOverwriteConsumers(planned)
	translations, rows := g.translations, planned.Rows
	isSamePartition := func(t translation, r plan.Row) bool { return t.Partition == r.Partition && t.Topic == r.Topic }
	if !slices.EqualFunc(translations, rows, isSamePartition) {
		translations = make([]translation, len(rows))
	}
	planned.Rows = rows[:0]
	var absent GroupStatus
	for i := range rows {
		r, t := &rows[i], &translations[i]
		a := found.resultFor(r)
		if isNextTopic := i == 0 || r.Topic != rows[i-1].Topic; isNextTopic {
			f.watchTargetTopic(r)
		}
		if f.isRepartitioned(r.Topic) {
			*t = translation{}
			g.status.worsen(repartitionedStatus(r.Topic))
			continue
		}
		if r.SourceCommit == nil {
			continue
		}
		*t = f.translationOf(g, r, a, now)
		if blocked.State != "" || !g.isWritten() {
			continue
		}
		status, write := f.evaluateRow(g, r, a, t, now)
		if a.MayHaveStaleEpoch(r.SourceCommit.Offset) {
			status = endedEpochStatus(status, r)
		}
		if r.RefusalCode == codes.PlanWouldSkip && t.isCurrent {
			status.worsen(unprovedStatus(r, t, write))
			g.scheduleRecheck(now.Add(unprovedRecheckDelay))
		}
		if withheld := f.withheldStatus(g, r); withheld.State != "" {
			status.worsen(withheld)
			write = false
		}
		g.status.worsen(status)
		absent.worsen(f.absentStatus(g, r, a))
		g.isDue = g.isDue || status.State == StateWaitingForReplication
		if write && !g.isStopped && r.Action != plan.ActionRefused {
			planned.Rows = append(planned.Rows, *r)
		}
	}
	g.translations = slices.DeleteFunc(translations, func(t translation) bool { return t.Topic == "" })
	g.planned = len(planned.Rows)
	g.status = cmp.Or(blocked, g.status.withLoss(absent).withStop(stop))
	if !g.isWritten() {
		g.status = f.unwrittenStatus(g)
	} else if g.residence.IsAway() && g.status.State == StateInUseOnTarget {
		g.status.Reason, g.status.Fix = g.residence.Describe(f.pair), adviceIfMoved(g.residence)
	} else if g.isStopped && g.status.State == StateInUseOnTarget {
		g.status.Fix = adviceIfMoved(g.residence) + "; after a test, once its consumers there have stopped, " + manualRewindHint
	}
}

func repartitionedStatus(topic string) GroupStatus {
	return GroupStatus{
		State:  StateRefused,
		Code:   codes.Untranslatable,
		Reason: "the target topic of " + topic + " is partitioned differently, which follow does not support",
		Fix:    "migrate the group with mm2doctor translate at cutover",
	}
}

func (f *Follower) watchTargetTopic(r *plan.Row) {
	if r.TargetTopic != "" {
		f.target.inUse[r.TargetTopic], f.sourceTopics[r.TargetTopic] = true, r.Topic
	}
}

func (g *group) scheduleRetry(now time.Time) {
	switch s := g.status.State; {
	case s == StateInexact, s == StateRecordsMissing:
		g.retryAt = now.Add(inexactRetryDelay)
	case s != "" && !s.IsHealthy():
		g.retryAt = now.Add(idlePeriod)
	}
}

// blockingStatus returns the reason why none of a group's offsets may be committed, or the zero value.
func (f *Follower) blockingStatus(g *group, planned *plan.Group, now time.Time) GroupStatus {
	switch {
	case g.kind == kafka.TypeShare:
		return GroupStatus{
			State:  StateRefused,
			Code:   codes.RefusedGroupType,
			Reason: "share groups are not followed: each write would erase their acknowledgements",
			Fix:    "migrate it with mm2doctor translate at cutover",
		}
	case planned.RefusalCode == codes.RefusedActiveGroup:
		return inUseStatus(codes.RefusedActiveGroup, planned.Reason)
	case planned.Action == plan.ActionRefused:
		return GroupStatus{StateRefused, planned.RefusalCode, planned.Reason, planned.Fix}
	case now.Sub(g.consumedAt) < idlePeriod:
		return inUseStatus(codes.CommitsWithoutMembers,
			"it has no members on the target, but a consumer is committing to it there, "+
				"as consumers that use assign() do")
	case g.hasFailedOver && len(g.target) == 0:
		return f.deletedAfterMoveStatus(g, StateFailedOver)
	case g.wouldOverwriteConsumers(planned):
		return GroupStatus{
			State: StateFailedOver,
			Code:  codes.CommitsWithoutMembers,
			Reason: "its consumers have run on the target, and nothing shows that it is back on the source, " +
				"so it is left unchanged",
			Fix: "this is expected after a failover; after a drill, a failover would skip the records they consumed, " +
				"and " + manualRewindHint + "; if it stays failed-over, " + declareHomeHint,
		}
	}
	return GroupStatus{}
}

// wouldOverwriteConsumers reports whether consumers have run on the target, and the plan would change the offsets that they have there.
func (g *group) wouldOverwriteConsumers(planned *plan.Group) bool {
	return g.hasFailedOver && len(g.target) > 0 && slices.ContainsFunc(planned.Rows, differsOnTarget)
}

func differsOnTarget(r plan.Row) bool {
	to := r.TranslatedOffset()
	return to != nil && (r.CurrentCommit == nil || r.CurrentCommit.Offset != *to)
}

// translationOf builds a group's translation for one partition.
func (f *Follower) translationOf(g *group, r *plan.Row, a *planner.TranslationResult, now time.Time) translation {
	var t translation
	if was := g.translationFor(r.Topic, r.Partition); was != nil && f.hasSameTopics(was, r.TargetTopic) {
		t = *was
	}
	t.notePace(r.SourceCommit.Offset, now)
	isNotRewound := t.Topic != "" && r.SourceCommit.Offset >= t.Offset
	t.wasRewound = t.wasRewound || t.Topic != "" && !isNotRewound
	to := r.TranslatedOffset()
	wasAtOffsetSync, counted := t.isAtOffsetSyncFor(r.SourceCommit.Offset), t.countedCommit()
	isSameCommit := t.isExactFor(r.SourceCommit.Offset) || wasAtOffsetSync
	isRead := a.Target != nil && (a.Failure == nil || a.Failure.IsLasting())
	found, isFound := a.BestTranslation(r.SourceCommit.Offset)
	t.isCurrent = to != nil && isRead && isFound
	t.isCommitted, t.distance = false, unknownDistance
	if !t.isCurrent && isNotRewound && t.Target >= 0 {
		return t // the translation failed, so keep the previous one
	}
	// A cached result keeps its assumptions, but not the sign that spoke against them.
	staysSuspect := t.isSuspect && r.Assumptions != 0 && r.Assumptions == t.Assumptions
	t.isSuspect = staysSuspect || r.IsSkippedUnknown()
	earlierDoubt := t.Harm.Doubt
	t.Entry = statefile.Entry{
		Group:         g.id,
		Topic:         r.Topic,
		TargetTopic:   r.TargetTopic,
		Partition:     r.Partition,
		TopicID:       r.TopicID,
		TargetTopicID: r.TargetTopicID,
		Offset:        r.SourceCommit.Offset,
		Metadata:      r.SourceCommit.Metadata,
		Target:        kafka.NoOffset,
		Time:          now.UnixMilli(),
	}
	if a.ResumeAt != nil {
		t.Offset, t.TruncatedCommit = *a.ResumeAt, r.SourceCommit.Offset
	}
	if a.ResumeAt != nil || a.HasStaleEpoch {
		t.endedEpoch, t.hasStaleEpoch = new(r.SourceCommit.LeaderEpoch), a.HasStaleEpoch
	}
	if !isSameCommit {
		t.sourceEpoch = f.source.leaders[t.from()].epoch
		t.searchedInEpoch = t.sourceEpoch
	}
	t.targetEpoch, t.targetEnd, t.isOutdated = f.target.leaders[t.to()].epoch, r.TargetLogEnd, false
	if t.isCurrent {
		r.StoreTranslation(&t.Entry)
		t.holes, t.inexact = a.Holes, nil
		if f.shared != nil && !t.Entry.IsExact() {
			t.inexact = a.RecordMatch
		}
		if staysSuspect {
			t.Harm.Doubt = cmp.Or(t.Harm.Doubt, earlierDoubt)
		}
		// If the plan chose an equivalent offset past a transaction marker, use the evidence for that offset, if there
		// is any.
		if t.Target, t.safe = *to, found.Safe; found.Offset != *to {
			t.safe = *cmp.Or(safeOffsetAt(a, *to), &found.Safe)
		}
		if wasAtOffsetSync && t.isAtOffsetSync() {
			t.Repeats = max(0, t.countedCommit()-counted)
		}
		if b := r.CurrentCommit; b != nil {
			t.distance = max(b.Offset-*to, *to-b.Offset+r.Unreplicated+r.MaxDuplicates)
			t.isWithinLimit = r.TargetLogStart <= b.Offset && b.Offset <= *to && t.distance <= f.config.Selection.Options.DuplicatesLimit()
		}
	}
	return t
}

// evaluateRow returns whether a group's offset in one partition must be committed, and the status that the partition
// has afterwards.
func (f *Follower) evaluateRow(
	g *group, r *plan.Row, a *planner.TranslationResult, t *translation, now time.Time,
) (s GroupStatus, write bool) {
	if !t.isCurrent {
		s = untranslatedStatus(r, a)
		if t.wasRewound && r.CurrentCommit != nil {
			s.State = StateWouldSkipRecords
			s.Reason = "it was rewound on the source, so a failover would skip records, " +
				"and its new translated offset is unknown: " + s.Reason
		}
		return s, false
	}
	x := partitionEvaluation{
		group:       g,
		row:         r,
		result:      a,
		translation: t,
		tp:          r.TargetPartition(),
		current:     kafka.NoOffset,
	}
	if r.CurrentCommit != nil {
		x.current = r.CurrentCommit.Offset
	}
	checkpoint, isCheckpointed := g.checkpoints[x.tp]
	x.checkpoint, x.isCheckpointed = checkpoint, isCheckpointed
	if x.skipsAt(x.current) && !x.skipsAt(x.checkpoint) && f.mayBeWhereItLeft(&x) {
		return x.keepWhereItLeft(), false
	}
	if status, wouldSkip := f.checkForSkippedRecords(&x, now); wouldSkip {
		return status, false
	}
	write = x.decideCommit()
	if isCheckpointed && checkpoint < t.Target && f.mm2.cannotDescribe[g.targetInfo.Type] {
		because := fmt.Sprintf("this MirrorMaker 2 version cannot describe a %s group, "+
			"and rewinds it to its checkpoint on every sync", g.targetInfo.Type)
		return GroupStatus{StateOverwrittenByMM2, codes.WillBeOverwritten, because, disableSyncHint}, write
	}
	if f.config.Selection.Options.IsCostly(r.Obstacle) {
		return heldBackStatus(r, t), write
	}
	isCompacted := f.source.isCompacted(r.Topic) || f.target.isCompacted(r.TargetTopic)
	if isCompacted && isNearlyExact(r, a, f.config.Selection.Options.DuplicatesLimit()) {
		return GroupStatus{State: StateCompacted}, write
	}
	if s = translatedStatus(r, t); s.State == StateInexact && g.isAbandoned(r, a) {
		s = GroupStatus{State: StateAtLogStart}
	}
	return s, write
}

// partitionEvaluation holds what is needed to decide whether to commit a group's translated offset in one partition.
type partitionEvaluation struct {
	group          *group
	row            *plan.Row
	result         *planner.TranslationResult
	translation    *translation
	tp             kafka.TopicPartition // on the target
	current        int64                // the group's offset on the target, or kafka.NoOffset
	checkpoint     int64                // the target offset in MirrorMaker 2's checkpoint, or 0
	isCheckpointed bool
}

// skipsAt reports whether resuming at a target offset is known to skip records. If the group was rewound on the
// source, a possible skip is enough, because its target offset predates the rewind.
func (x *partitionEvaluation) skipsAt(offset int64) bool {
	impacts := x.result.Impacts
	return x.row.MaySkipAt(offset, impacts) && (x.translation.wasRewound || x.row.IsKnownToSkipAt(offset, impacts))
}

// whyHeld returns sentences, to append to a reason, on why the translated offset was lowered. It is "" if it was not.
func (x *partitionEvaluation) whyHeld() string {
	if x.row.Obstacle == nil {
		return ""
	}
	return ". " + x.row.DescribeObstacle(x.translation.Target)
}

// checkForSkippedRecords reports whether a failover would skip records and follow cannot correct that now: the group's
// target offset is too high and may not be rewound, or MirrorMaker 2's checkpoint is too high.
func (f *Follower) checkForSkippedRecords(x *partitionEvaluation, now time.Time) (_ GroupStatus, wouldSkip bool) {
	g, t := x.group, x.translation
	isHeld := x.row.Obstacle != nil && !t.wasRewound
	isMovedByMM2 := x.isCheckpointed && (!g.usedOnTarget || x.current == x.checkpoint)
	if isHeld && isMovedByMM2 && x.skipsAt(x.current) && x.skipsAt(x.checkpoint) {
		because := fmt.Sprintf("%v is at offset %d, so a failover would skip records. follow cannot hold it at %d, "+
			"because MirrorMaker 2 moves it to its checkpoint %d%s", x.tp, x.current, t.Target, x.checkpoint, x.whyHeld())
		next := disableSyncHint + "; then " + manualRewindHint + x.row.IgnoreTargetOnlyHint()
		return GroupStatus{StateWouldSkipRecords, codes.PlanWouldRewind, because, next}, true
	}
	mayBeCommitByMM2 := x.isCheckpointed && !g.usedOnTarget && !t.wasRewound
	if mayBeCommitByMM2 && x.skipsAt(x.current) && x.skipsAt(x.checkpoint) {
		// Without an earlier commit to compare with, a rewind on the source looks the same as a wrong checkpoint.
		because := fmt.Sprintf("%v is at offset %d, above the translated offset %d, so a failover would skip records. "+
			"MirrorMaker 2's checkpoint is %d: it has moved the group too far, or the group was rewound on the source",
			x.tp, x.current, t.Target, x.checkpoint)
		next := disableSyncHint + "; then " + manualRewindHint
		return GroupStatus{StateWouldSkipRecords, codes.PlanWouldRewind, because, next}, true
	}
	if x.skipsAt(x.current) {
		if next := f.rewindBlockedAdvice(g, now); next != "" {
			because := fmt.Sprintf("%v is at offset %d, above the translated offset %d: "+
				"a failover would skip the records in between%s", x.tp, x.current, t.Target, x.whyHeld())
			return GroupStatus{StateWouldSkipRecords, codes.PlanWouldRewind, because, next}, true
		}
	}
	if x.skipsAt(x.checkpoint) || x.row.UndoesLoweringAt(x.checkpoint, x.result.Impacts) {
		because := fmt.Sprintf("MirrorMaker 2's checkpoint offset for %v is %d, above the translated offset %d: "+
			"it overwrites any lower offset, and a failover would skip records%s", x.tp, x.checkpoint, t.Target, x.whyHeld())
		next := "if its next checkpoint does not resolve this, " + disableSyncHint
		return GroupStatus{StateOverwrittenByMM2, codes.WillBeOverwritten, because, next}, true
	}
	return GroupStatus{}, false
}

// decideCommit reports whether an offset must be committed. It marks the translation as committed if the group's
// target offset can stay, and may replace the planned offset with MirrorMaker 2's checkpoint.
func (x *partitionEvaluation) decideCommit() (write bool) {
	r, t := x.row, x.translation
	switch {
	case x.current > t.Target && !x.skipsAt(x.current),
		r.Action == plan.ActionAlreadyCorrect,
		x.current == t.Target && (x.group.usedOnTarget || r.Action == plan.ActionRefused):
		t.isCommitted, t.wasRewound, t.distance = true, false, r.Unreplicated+r.MaxDuplicates
		return false
	case x.checkpoint <= t.Target:
		return true
	case t.isExact() && r.Bound[1] == t.Target && safeOffsetAt(x.result, x.checkpoint) != nil:
		// MirrorMaker 2's checkpoint is higher but resumes at the same record, so commit the checkpoint's offset.
		r.SetOffset(safeOffsetAt(x.result, x.checkpoint).Assuming(r.Assumptions))
		return true
	}
	// The checkpoint is higher and is not proved correct. Commit nothing, and leave this partition to MirrorMaker 2.
	return false
}

// safeOffsetAt returns a target offset above the translated one with its evidence level, if a.Impacts shows that
// resuming there skips no record either. Otherwise it returns nil.
func safeOffsetAt(a *planner.TranslationResult, offset int64) *proof.Offset {
	for _, impact := range a.Impacts {
		if impact.Offset == offset {
			return impact.Safe
		}
	}
	return nil
}

// heldBackStatus returns the status of a group whose target offset is kept below records that it may not have consumed,
// such as target-only records, although that causes more duplicates than --max-duplicates allows.
func heldBackStatus(r *plan.Row, t *translation) GroupStatus {
	where := fmt.Sprint("the group is held at offset ", t.Target)
	if t.isCommitted && r.CurrentCommit.Offset > t.Target {
		where = fmt.Sprintf("the group is already at offset %d, and follow does not advance it", r.CurrentCommit.Offset)
	}
	return GroupStatus{
		State:  StateRefused,
		Code:   codes.PlanWouldSkip,
		Reason: r.DescribeObstacle(t.Target),
		Fix:    where + "; raise --max-duplicates if the consumers tolerate the duplicates" + r.IgnoreTargetOnlyHint(),
	}
}

// rewindBlockedAdvice returns "" if the group may be rewound on the target now. Otherwise it returns advice for the
// operator.
func (f *Follower) rewindBlockedAdvice(g *group, now time.Time) string {
	switch allowed := f.config.Selection.Options.AllowRewind; {
	case g.isStopped:
		return "do not fail over with this offset"
	case g.usedOnTarget && allowed:
		return "it was last used on the target: after a failover, leave it; after a drill, " +
			"it is rewound once it is seen to be back on the source, or " + manualRewindHint
	case g.usedOnTarget:
		return "it was last used on the target: after a failover, leave it; after a drill, " + manualRewindHint
	case !allowed:
		return "after a drill, a rewind on the source or a wrong commit by MirrorMaker 2, " + manualRewindHint +
			", and so does follow when run with --allow-rewind"
	case now.Sub(g.firstSeen) < idlePeriod:
		return fmt.Sprintf("it will be rewound once it has been idle on the target for %s", idlePeriod)
	}
	return ""
}

func translatedStatus(r *plan.Row, t *translation) GroupStatus {
	switch {
	case t.isExact(), hasSameRecordsOnBoth(r):
		return GroupStatus{State: StateExact}
	case r.Verdict == exactness.ExactOnComparedFields:
		return GroupStatus{State: StateExactOnComparedFields}
	case r.Verdict == exactness.Unreplicated, t.isBusy() && t.Unreplicated > 0:
		return GroupStatus{State: StateWaitingForReplication}
	case t.isBusy():
		return GroupStatus{State: StateBusy}
	}
	cost := "up to " + finding.CountWithNoun(int(r.MaxDuplicates), "record") + " would be consumed again"
	if r.Verdict == exactness.DeletedOnTarget {
		cost = "unconsumed records may not be on the target: deleted there, or never replicated"
	} else if t.isCommitted && r.CurrentCommit.Offset > t.Target {
		cost = fmt.Sprintf("offset %d could not be proved safe and was not changed; "+
			"only offsets up to %d are proved to skip nothing", r.CurrentCommit.Offset, t.Target)
	}
	return GroupStatus{
		State:  StateInexact,
		Reason: fmt.Sprintf("%s-%d: %s (%s)", r.TargetTopic, r.Partition, cost, r.Evidence),
		Fix:    "mm2doctor translate -v shows each partition",
	}
}

// unprovedStatus returns the status of a partition whose offset is not committed because --require-proof rejects its
// evidence.
func unprovedStatus(r *plan.Row, t *translation, wouldWrite bool) GroupStatus {
	state := StateRefused
	if wouldRewind := wouldWrite && r.CurrentCommit != nil && r.CurrentCommit.Offset > t.Target; wouldRewind {
		state = StateWouldSkipRecords
	}
	fix := "raise --read-budget, or omit --require-proof to accept this offset"
	if plan.IsUnknowable(t.Grade) {
		fix = plan.AcceptOriginsDeletedHint
	}
	return GroupStatus{
		State: state,
		Code:  codes.PlanWouldSkip,
		Reason: fmt.Sprintf("%v is not written because of --require-proof: offset %d is %s",
			t.to(), t.Target, describeEvidence(t.Grade)),
		Fix: "its other partitions are followed; " + fix,
	}
}

func describeEvidence(g proof.Grade) string {
	if g.Assumptions == 0 {
		return string(plan.SafetyOf(g.Level, false))
	}
	return fmt.Sprintf("%s to skip nothing, which holds if %s", g.Level, plan.SummarizeAssumptions(g.Assumptions))
}

func untranslatedStatus(r *plan.Row, a *planner.TranslationResult) GroupStatus {
	if a.Failure != nil && a.Failure.OldFormat {
		return GroupStatus{StateReadOrCommitFailed, codes.APIUnsupported, a.Failure.Reason, planner.OldFormatAdvice}
	}
	if a.Failure != nil {
		return failedStatus(a.Failure.Reason, a.Failure.Denied)
	}
	because := fmt.Sprintf("neither records nor offset syncs give a translation for offset %d of %s-%d",
		r.SourceCommit.Offset, r.Topic, r.Partition)
	if r.Action == plan.ActionRefused && r.RefusedOffset == nil {
		because = r.Reason
	} else if r.TargetLogEnd == r.TargetLogStart {
		because += ": the target partition contains no records"
	}
	return GroupStatus{
		State:  StateRefused,
		Code:   codes.Untranslatable,
		Reason: because,
		Fix:    "its other partitions are followed; mm2doctor translate shows what to do for this one",
	}
}
