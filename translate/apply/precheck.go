package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// checkPlan returns a refusal if the plan as a whole must not be applied: it is invalid, is too old, or was made for
// another target cluster.
func (e *engine) checkPlan(ctx context.Context) (*Refusal, error) {
	p := e.plan
	if err := p.CheckVersionAndDigest(); err != nil {
		return &Refusal{Code: codes.PlanStale, Reason: err.Error(), Fix: adviceReplan}, nil
	}
	seen := map[string]bool{}
	for _, j := range newJobs(p, nil) {
		if seen[j.group] {
			return &Refusal{
				Code:   codes.PlanStale,
				Reason: fmt.Sprintf("the plan lists target group %s twice", j.group),
				Fix:    adviceReplan,
			}, nil
		}
		seen[j.group] = true
	}
	// A rollback has no age limit: it restores only offsets that nobody has changed since mm2doctor wrote them.
	// Resuming an expired plan continues past this check, in order to report the groups that are already finished.
	if old := p.CheckAge(e.opts.Now(), e.opts.MaxPlanAge); old != nil && !e.isRollback {
		e.planAgeRefusal = refusalFromPlan(old)
		if e.resumed == nil {
			return e.planAgeRefusal, nil
		}
	}
	id, err := e.target.ClusterID(ctx)
	if err != nil {
		return nil, err
	}
	if wrong := p.CheckClusterID(id); wrong != nil {
		if id != "" && id == p.From.ID {
			wrong.Fix = "this is the cluster that the source offsets come from, so source and target are swapped: " +
				wrong.Fix
		}
		return refusalFromPlan(wrong), nil
	}
	return nil, nil
}

func refusalFromPlan(r *plan.Refusal) *Refusal {
	return &Refusal{Code: r.Code, Reason: r.Reason, Fix: r.Fix}
}

// precheck refuses the groups that no longer match the plan. It watches each group, to detect clients that still
// commit offsets. plannedAt is when this process read the offsets that the jobs expect, or zero.
func (e *engine) precheck(ctx context.Context, js []*groupJob, plannedAt time.Time) error {
	js = slices.DeleteFunc(slices.Clone(js), func(j *groupJob) bool {
		return j.refusal != nil || !j.hasPendingWork()
	})
	if len(js) == 0 {
		return nil
	}
	// Reads during IdleCheckDuration show whether a client still commits. Do the first now, so that other reads
	// overlap the wait.
	first := e.target.Groups(ctx, targetGroupIDs(js))
	firstRead := cmp.Or(plannedAt, e.opts.Now())
	if err := e.probeSource(ctx, js); err != nil {
		return err
	}
	for _, j := range js {
		e.checkGroup(j, first[j.group])
	}
	topics := e.target.Topics(ctx, plannedTargetTopics(js))
	if err := e.watch(ctx, js, firstRead); err != nil {
		return err
	}
	now := e.target.Groups(ctx, targetGroupIDs(js))
	if err := ctx.Err(); err != nil {
		return err
	}
	for _, j := range js {
		e.checkGroup(j, now[j.group])
		e.checkTargetLogs(j, topics)
	}
	e.refuseTruncated(ctx, js, topics)
	if err := e.checkSourceOffsets(ctx, js); err != nil {
		return err
	}
	e.dropWrongEpochs(ctx, js)
	return nil
}

// isVerified reports whether the journal shows the offset as written and read back, regardless of later changes.
func (p *partitionJob) isVerified() bool {
	return p.journaled != nil && p.journaled.result == KindVerified && p.journaled.state != StateReadBackDiffers
}

func (p *partitionJob) stateWhenDone() State {
	if p.want == nil {
		return StateOffsetDeleted
	}
	return StateWritten
}

// isFinished reports whether the journal being resumed has an end entry and leaves nothing to write for the group. A
// finished group is not refused if its offsets have changed since.
func (e *engine) isFinished(j *groupJob) bool {
	if e.resumed == nil || !e.resumed.Completed || j.awaitsDeletion() {
		return false
	}
	if j.plan.Action == plan.ActionRefused {
		return true
	}
	refused := e.resumed.refused[j.group]
	return !slices.ContainsFunc(j.rows, func(p *partitionJob) bool {
		changesOffset := p.plan.Action == plan.ActionCommit || p.plan.Action == ActionDeleteOffset
		// A partition without a journal entry already had the planned offset, unless its group was refused.
		wasAlreadyCorrect := p.journaled == nil && !refused
		return changesOffset && !p.isVerified() && !wasAlreadyCorrect
	})
}

// awaitsDeletion reports whether a rollback has yet to delete the group.
func (j *groupJob) awaitsDeletion() bool { return j.shouldDelete && !j.deleted }

func (j *groupJob) hasPendingWork() bool {
	return j.awaitsDeletion() || slices.ContainsFunc(j.rows, func(p *partitionJob) bool {
		return p.hasPlannedOffset() && p.state == StateUntouched
	})
}

// isUnsetShareOffset reports whether o is the negative start offset that a share group has in a partition without
// an offset.
func (j *groupJob) isUnsetShareOffset(o LiveOffset) bool { return j.isShareGroup() && o.Offset < 0 }

func targetGroupIDs(js []*groupJob) []string {
	return lists.Map(js, func(j *groupJob) string { return j.group })
}

func plannedTargetTopics(js []*groupJob) (out []string) {
	for _, j := range js {
		for _, p := range j.rows {
			if p.hasPlannedOffset() {
				out = append(out, p.tp.Topic)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// checkGroup refuses a group that is active or unreadable on the target, or whose type or offsets there are not as
// expected.
func (e *engine) checkGroup(j *groupJob, now LiveGroup) {
	if j.refusal != nil {
		return
	}
	if now.Err != nil {
		j.refuse(findingCodeForReadError(now.Err), "the group's offsets cannot be read: "+now.Err.Error(),
			adviceRestoreReadAccess)
		return
	}
	if e.refuseTypeConflict(j, now); j.refusal != nil {
		return
	}
	j.existed = now.Exists
	j.deleted = j.deleted || j.shouldDelete && !now.Exists
	hasActiveState := now.Exists && now.State != kafka.StateEmpty && now.State != kafka.StateDead
	if len(now.Members) > 0 || hasActiveState {
		j.members = now.Members
		who := cmp.Or(formatMembers(now.Members), "the broker reports no members")
		e.resolveActiveGroup(j, now)
		if j.hasPendingWork() {
			j.refuse(codes.RefusedActiveGroup, fmt.Sprintf("the group is %s on this cluster: %s", now.State, who),
				adviceStopConsumers)
		}
		return
	}
	for _, p := range j.rows {
		if p.hasPlannedOffset() && j.refusal == nil {
			e.checkTargetOffset(j, p, now)
		}
	}
}

// resolveActiveGroup determines, on resume, which earlier writes took effect in a group that now has members. Its
// offsets cannot be written again, and the consumers may have overwritten them.
func (e *engine) resolveActiveGroup(j *groupJob, now LiveGroup) {
	for _, p := range j.rows {
		wasAlreadyCorrect := p.journaled == nil && p.hasPlannedOffset() && e.isFinished(j)
		hasEarlierResult := p.journaled != nil || wasAlreadyCorrect
		if !hasEarlierResult || p.state != StateUntouched {
			continue
		}
		o, ok := now.Offsets[p.tp]
		isRead := o.Err == nil
		if p.found = nil; ok && isRead && !j.isUnsetShareOffset(o) {
			p.found = &o.CommittedOffset
		}
		if !wasAlreadyCorrect {
			j.resolveJournaledWrite(p, isRead)
		} else if p.state, p.moved = StateAlreadyCorrect, isRead && !j.sameCommit(p.found, p.want); p.moved {
			p.remark = takenOverRemark(p.found)
		}
		e.markIfBelowPlan(j, p)
	}
}

// resolveJournaledWrite decides whether a commit in the journal took effect before consumers joined the group. isRead
// says whether the current offset, p.found, could be read.
func (j *groupJob) resolveJournaledWrite(p *partitionJob, isRead bool) {
	isWritten := p.journaled.result == KindWritten || p.isVerified()
	switch {
	case isWritten || isRead && j.sameCommit(p.found, p.want):
		p.state = p.stateWhenDone()
		if p.moved = isRead && !j.sameCommit(p.found, p.want); p.moved || !p.isVerified() {
			p.remark = takenOverRemark(p.found)
		} else {
			p.remark = "its consumers have taken over, and have not committed a different offset yet"
		}
	case isRead && !j.sameCommit(p.found, p.before) && p.journaled.result != KindFailed:
		p.state, p.code = StateUnknown, codes.RefusedActiveGroup
		p.why = fmt.Sprintf("its consumers have taken over; the offset is now %s, "+
			"and it is unknown whether they started at %s", formatCommit(p.found), formatCommit(p.want))
	}
}

func takenOverRemark(now *plan.CommittedOffset) string {
	return fmt.Sprintf("its consumers have taken over; the offset is now %s", formatCommit(now))
}

func (e *engine) refuseTypeConflict(j *groupJob, now LiveGroup) {
	if !now.Exists {
		return
	}
	const adviceDeleteOrMap = "delete the group while it is empty, or map it to a different id with --group-map"
	was := kafka.GroupType(j.plan.TargetType)
	hasTypeChanged := was != "" && now.Type != "" && was != now.Type
	switch {
	case j.isShareGroup() != (now.Type == kafka.TypeShare):
		reason := fmt.Sprintf("the group is of type %s on this cluster, but the offsets are from a %s group: "+
			"share groups cannot be converted to or from other types",
			typeNameOrClassic(now.Type), typeNameOrClassic(j.groupType))
		j.refuse(codes.RefusedGroupType, reason, adviceDeleteOrMap)
	case now.Type == kafka.TypeStreams && j.groupType != kafka.TypeStreams && !e.plan.Options.IncludeStreams && !e.isRollback:
		j.refuse(codes.RefusedGroupType, "the group is of type streams on this cluster",
			"plan with --include-streams if that is intended")
	case j.groupType == kafka.TypeStreams && now.Type == kafka.TypeConsumer:
		reason := "the group is of type consumer on this cluster, which a streams application cannot take over"
		j.refuse(codes.RefusedGroupType, reason, adviceDeleteOrMap)
	case hasTypeChanged && !e.isRollback:
		reason := fmt.Sprintf("the group was of type %s when the plan was created and is now of type %s", was, now.Type)
		j.refuse(codes.PlanStale, reason, adviceReplan)
	}
}

func typeNameOrClassic(t kafka.GroupType) string { return string(cmp.Or(t, kafka.TypeClassic)) }

// checkTargetOffset compares a group's current offset in one target partition with the previous and the planned one.
// It decides whether the offset must be written, and refuses the group if another client has changed it.
func (e *engine) checkTargetOffset(j *groupJob, p *partitionJob, g LiveGroup) {
	o, ok := g.Offsets[p.tp]
	if o.Err != nil {
		reason := fmt.Sprintf("the committed offset of %s cannot be read: %v", p.tp, o.Err)
		j.refuse(findingCodeForReadError(o.Err), reason, adviceRestoreReadAccess)
		return
	}
	var now *plan.CommittedOffset
	if ok && !j.isUnsetShareOffset(o) {
		now = new(o.CommittedOffset)
	}
	p.found, p.lag = now, o.Lag
	e.reopenIfLoweredByMM2(j, p)
	isJournaledAsWritten := p.journaled != nil && p.journaled.result == KindWritten
	isPlannedAsCorrect := p.plan.Action == plan.ActionAlreadyCorrect
	hasPlannedValue := now != nil && p.plan.TargetOffset != nil && now.Offset == *p.plan.TargetOffset
	switch {
	case p.isVerified(), isJournaledAsWritten && !e.isRollback:
		e.recheckWrittenOffset(j, p, g, now)
	case j.sameCommit(now, p.want) && !e.mustRewriteShareOffset(j, p), isPlannedAsCorrect && hasPlannedValue:
		p.needsWrite, p.state = false, StateAlreadyCorrect
		if p.journaled != nil {
			p.state = p.stateWhenDone()
		}
	case p.journaled == nil && e.isFinished(j):
		p.state, p.moved, p.remark = StateAlreadyCorrect, true, fmt.Sprintf("has since moved to %s", formatCommit(now))
		e.markIfBelowPlan(j, p)
	case isPlannedAsCorrect && j.sameCommit(now, p.before) && p.want == nil:
		p.needsWrite, p.state = false, StateAlreadyCorrect
	case j.sameCommit(now, p.before) && !isPlannedAsCorrect:
		p.needsWrite, p.state = true, StateUntouched
	case e.isRollback:
		p.needsWrite, p.state, p.code = false, StateUntouched, codes.PlanStale
		p.why = fmt.Sprintf("the offset is now %s, not the %s that was written: left unchanged",
			formatCommit(now), formatCommit(p.before))
	default:
		e.handleUnexpectedOffset(j, p, now)
	}
}

// mustRewriteShareOffset reports whether a share group's start offset must be written although it is already correct.
// The write is needed because it discards the acknowledgements beyond that offset.
func (e *engine) mustRewriteShareOffset(j *groupJob, p *partitionJob) bool {
	isNewCommit := p.plan.Action == plan.ActionCommit && p.journaled == nil && !e.isRollback
	return j.isShareGroup() && isNewCommit && j.sameCommit(p.before, p.want)
}

// recheckWrittenOffset checks that an offset written by the interrupted apply or rollback is still committed.
func (e *engine) recheckWrittenOffset(j *groupJob, p *partitionJob, g LiveGroup, now *plan.CommittedOffset) {
	p.needsWrite, p.code, p.why, p.moved = false, 0, "", false
	p.state = p.stateWhenDone()
	if j.sameCommit(now, p.want) {
		return
	}
	v := e.verifyPartition(j, p, g, LiveTopic{}, nil)
	p.found = now
	// The offset has changed since the write. That is no error if the write was verified, or if consumers made the
	// change, unless the offset is lower now.
	if p.isVerified() || v.Verdict == VerdictTakenOverByConsumers {
		p.moved, p.remark = true, fmt.Sprintf("has since moved to %s: %s", formatCommit(now), v.Reason)
		e.markIfBelowPlan(j, p)
		return
	}
	p.state, p.code = StateReadBackDiffers, codes.VerifyMismatch
	p.why = fmt.Sprintf("%s was written, but the offset is now %s", formatCommit(p.want), formatCommit(now))
}

// markIfBelowPlan takes an offset that has moved since the run that is being resumed. If it is now lower than planned, or
// gone, the group gets duplicates or follows auto.offset.reset, whoever has changed it.
func (e *engine) markIfBelowPlan(j *groupJob, p *partitionJob) {
	if p.moved && !e.isRollback && p.isBelowPlan() {
		e.markDifferent(j, p)
	}
}

// handleUnexpectedOffset refuses a group whose target offset another client has changed. It makes an exception for a
// commit by MirrorMaker 2 at or below the planned offset, which is then overwritten.
func (e *engine) handleUnexpectedOffset(j *groupJob, p *partitionJob, now *plan.CommittedOffset) {
	wasCheckedBefore := p.state != StateUntouched || p.needsWrite // by an earlier read of this process
	if p.journaled != nil && p.journaled.result != KindFailed && !wasCheckedBefore {
		reason := fmt.Sprintf("the offset of %s is %s, neither the previous offset (%s) nor the planned one (%s): "+
			"another client has committed it since the interrupted run",
			p.tp, formatCommit(now), formatCommit(p.before), formatCommit(p.want))
		j.refuse(codes.PlanStale, reason, adviceReplan)
		return
	}
	if why := e.explainMM2CommitSincePlan(j, p, now); why != "" {
		p.before, p.needsWrite, p.state, p.mm2Remark = now, true, StateUntouched, why
		return
	}
	if e.mayBeOvertakenBySync(j, p, now) {
		e.refuseOvertaken(j, p, now, wasCheckedBefore)
		return
	}
	if isForetoldOverwrite(j, p, now) {
		reason := fmt.Sprintf("%s moved from %s to %s, which fits the commit of MirrorMaker 2 that the plan has warned of",
			p.tp, formatCommit(p.before), formatCommit(now))
		j.refuse(codes.WillBeOverwritten, reason, "follow the steps that translate prints without --apply")
		return
	}
	if isPlanFresh := !e.opts.PlanReadAt.IsZero(); wasCheckedBefore || isPlanFresh {
		reason := fmt.Sprintf("%s moved from %s to %s while the group had no members: "+
			"a consumer that uses assign(), or a tool, is committing offsets",
			p.tp, formatCommit(p.before), formatCommit(now))
		j.refuse(codes.CommitsWithoutMembers, reason,
			"find and stop whatever commits for this group on this cluster; the write can then be retried")
		return
	}
	reason := fmt.Sprintf("the offset of %s was %s when the plan was created and is now %s",
		p.tp, formatCommit(p.before), formatCommit(now))
	j.refuse(codes.PlanStale, reason, adviceReplan)
}

// explainMM2CommitSincePlan returns an explanation if MirrorMaker 2 made the given commit since the plan was created,
// and "" otherwise. It also returns "" for a commit above the planned offset.
func (e *engine) explainMM2CommitSincePlan(j *groupJob, p *partitionJob, now *plan.CommittedOffset) string {
	if e.isRollback || j.isShareGroup() || p.plan.Action != plan.ActionCommit {
		return ""
	}
	if now == nil || p.want == nil {
		return ""
	}
	author := p.authorOf(*now, LiveGroup{})
	if !author.MayBe(committer.MirrorMaker) || now.Offset > p.want.Offset {
		return ""
	}
	if author.Is(committer.MirrorMaker) {
		return fmt.Sprintf("MirrorMaker 2 has since committed its own translation %d, replacing %s",
			now.Offset, formatCommit(p.before))
	}
	if e.opts.ExplainMM2Commit != nil {
		return e.opts.ExplainMM2Commit(j.group, *p.plan, *now)
	}
	return ""
}

// checkTargetLogs refuses the group if its target topics were deleted, recreated or truncated since the plan was made.
func (e *engine) checkTargetLogs(j *groupJob, topics map[string]LiveTopic) {
	if j.refusal != nil {
		return
	}
	for _, p := range j.rows {
		if !p.hasPlannedOffset() || !p.needsWrite {
			continue
		}
		topic := topics[p.tp.Topic]
		log := topic.Partitions[p.tp.Partition]
		e.checkTargetLog(j, p, topic)
		e.refuseConsumedShareGroup(j, p, log)
		if j.refusal != nil {
			return
		}
		e.addLeaderEpoch(j, p, log)
	}
	if j.isShareGroup() && !e.isRollback {
		j.refuseUnplannedPartitions(topics)
	}
}

// checkTargetLog refuses the group if one of its target partitions is unreadable, or was deleted, recreated or
// truncated. If retention has deleted the planned offset, it raises that offset to the log start offset.
func (e *engine) checkTargetLog(j *groupJob, p *partitionJob, t LiveTopic) {
	log, exists := t.Partitions[p.tp.Partition]
	switch {
	case t.Err != nil && kafkaErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition:
		reason := fmt.Sprintf("topic %s no longer exists on this cluster", p.tp.Topic)
		j.refuse(codes.OffsetFromEarlierTopic, reason, adviceReplan)
	case t.Err != nil:
		reason := fmt.Sprintf("topic %s cannot be read: %v", p.tp.Topic, t.Err)
		j.refuse(findingCodeForReadError(t.Err), reason, adviceRestoreReadAccess)
	case p.plan.TargetTopicID != "" && t.ID != "" && p.plan.TargetTopicID != t.ID:
		reason := fmt.Sprintf("topic %s was recreated after the plan was created (id %s, now %s): "+
			"its offsets refer to different records", p.tp.Topic, p.plan.TargetTopicID, t.ID)
		j.refuse(codes.OffsetFromEarlierTopic, reason, adviceReplan)
	case !exists:
		j.refuse(codes.PlanStale, fmt.Sprintf("%s no longer exists on this cluster", p.tp), adviceReplan)
	case log.Err != nil:
		reason := fmt.Sprintf("the log start and end offsets of %s cannot be read: %v", p.tp, log.Err)
		j.refuse(findingCodeForReadError(log.Err), reason, adviceRestoreReadAccess)
	case e.isRollback || p.want == nil || p.journaled != nil:
		// Do not check the offset against the log. A rollback restores it as it was, and a journaled offset was
		// checked before.
	case log.End < p.plan.TargetLogEnd || p.want.Offset > log.End:
		reason := fmt.Sprintf("the log end offset of %s is %d, but was %d when the plan was created: "+
			"the log was truncated", p.tp, log.End, p.plan.TargetLogEnd)
		j.refuse(codes.PlanStale, reason, adviceReplan)
	case p.want.Offset < log.LogStart:
		e.raiseToLogStart(p, log.LogStart)
	}
}

// refuseConsumedShareGroup refuses a share group that has consumed on the target since the plan was made. The sign is
// that the log end offset minus the group's lag has grown. Newly produced records cannot cause that growth: the plan
// read the lag before the log end offset, and this check reads the lag after the log end offset.
func (e *engine) refuseConsumedShareGroup(j *groupJob, p *partitionJob, log LivePartition) {
	plannedLag := p.plan.CurrentShareLag
	isComparable := plannedLag != nil && p.lag != nil && log.Err == nil
	if !isComparable || e.isRollback || p.journaled != nil {
		return
	}
	if log.End-*p.lag > p.plan.TargetLogEnd-*plannedLag {
		reason := fmt.Sprintf("the share group has processed records of %s since the plan was created: "+
			"its lag was %s at log end offset %d, and is now %s at %d",
			p.tp, finding.FormatCount(*plannedLag), p.plan.TargetLogEnd, finding.FormatCount(*p.lag), log.End)
		j.refuse(codes.PlanStale, reason, adviceReplan)
	}
}

// addLeaderEpoch gives a planned commit the partition's current leader epoch, if the plan asks for leader epochs and
// has none for this partition.
func (e *engine) addLeaderEpoch(j *groupJob, p *partitionJob, log LivePartition) {
	planWantsEpochs := e.plan.Options.CommitLeaderEpoch && e.plan.Options.RetentionMs <= 0
	if !planWantsEpochs || !e.managesLeaderEpochs(j) {
		return
	}
	lacksEpoch := p.want != nil && p.want.LeaderEpoch < 0
	if lacksEpoch && p.journaled == nil && log.Epoch >= 0 {
		p.want.LeaderEpoch, p.plan.CommitEpoch = log.Epoch, log.Epoch
	}
}

// managesLeaderEpochs reports whether leader epochs are added and validated for the group's commits. A rollback
// restores them as they were, and a share group's start offsets are written without them.
func (e *engine) managesLeaderEpochs(j *groupJob) bool { return !e.isRollback && !j.isShareGroup() }

// refuseUnplannedPartitions refuses a share group unless the plan covers every partition of its topics. In a partition
// without an offset, a share group follows share.auto.offset.reset, by default to the log end.
func (j *groupJob) refuseUnplannedPartitions(topics map[string]LiveTopic) {
	planned := map[string]map[int32]bool{}
	for _, p := range j.rows {
		if !p.hasPlannedOffset() {
			continue
		}
		if planned[p.tp.Topic] == nil {
			planned[p.tp.Topic] = map[int32]bool{}
		}
		planned[p.tp.Topic][p.tp.Partition] = true
	}
	for topic, isPlanned := range planned {
		for partition := range topics[topic].Partitions {
			if !isPlanned[partition] {
				reason := fmt.Sprintf("the plan does not include %s-%d: without an offset, a share group starts "+
					"according to share.auto.offset.reset, by default at the log end", topic, partition)
				j.refuse(codes.PlanStale, reason, adviceReplan)
			}
		}
	}
}

func (e *engine) raiseToLogStart(p *partitionJob, to int64) {
	p.remark = fmt.Sprintf("retention has since moved the log start offset to %d, above the planned %d: "+
		"the records in between were deleted", to, p.want.Offset)
	c := *p.want
	c.Offset = to
	p.want = &c
	p.plan.SetOffset(proof.LogStart(proof.Range{Start: to}))
	p.plan.ClampNote, p.plan.TargetLogStart = p.remark, to
}

// dropWrongEpochs removes planned leader epochs that end below the offset or are unknown to the leader. With such an
// epoch, a consumer would rewind to the epoch's end or read nothing (KIP-320).
func (e *engine) dropWrongEpochs(ctx context.Context, js []*groupJob) {
	rows, ends := e.readEpochEnds(ctx, js, func(p *partitionJob) bool { return p.want != nil })
	for i, a := range ends {
		p := rows[i]
		if a.Err == nil && a.End >= p.want.Offset {
			continue
		}
		why := fmt.Sprintf("leader epoch %d ends at %d, below %d", p.want.LeaderEpoch, a.End, p.want.Offset)
		if a.Err != nil {
			why = fmt.Sprintf("the end offset of leader epoch %d cannot be read (%v)", p.want.LeaderEpoch, a.Err)
		} else if a.End < 0 {
			why = fmt.Sprintf("the log has no leader epoch %d", p.want.LeaderEpoch)
		}
		c := *p.want
		c.LeaderEpoch = kafka.NoLeaderEpoch
		p.want, p.plan.CommitEpoch = &c, kafka.NoLeaderEpoch
		p.remark = why + ": committed without a leader epoch, which is always safe"
	}
}

// readEpochEnds returns those of the wanted partitions whose commit has a leader epoch, and where each of these epochs ends.
func (e *engine) readEpochEnds(ctx context.Context, js []*groupJob, isWanted func(*partitionJob) bool) ([]*partitionJob, []EpochEnd) {
	rows := lists.FlatMap(lists.Filter(js, e.managesLeaderEpochs), (*groupJob).partitionsToWrite)
	rows = lists.Filter(rows, func(p *partitionJob) bool { return isWanted(p) && p.want.LeaderEpoch >= 0 })
	if len(rows) == 0 {
		return nil, nil
	}
	queries := lists.Map(rows, func(p *partitionJob) EpochQuery { return EpochQuery{p.tp, p.want.LeaderEpoch} })
	return rows, e.target.Epochs(ctx, queries)
}
