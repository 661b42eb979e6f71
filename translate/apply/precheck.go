package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/proof"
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
	// A rollback has no age limit: it restores only offsets that nobody has changed since mm2doctor wrote them. Resuming an expired plan
	// continues past this check, in order to report the groups that are already finished.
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
			wrong.Fix = "this is the cluster that the source offsets come from, so source and target are swapped: " + wrong.Fix
		}
		return refusalFromPlan(wrong), nil
	}
	return nil, nil
}

func refusalFromPlan(r *plan.Refusal) *Refusal {
	return &Refusal{Code: r.Code, Reason: r.Reason, Fix: r.Fix}
}

// precheck refuses the groups that no longer match the plan. It reads each group twice, to detect clients that still commit offsets.
func (e *engine) precheck(ctx context.Context, js []*groupJob) error {
	js = slices.DeleteFunc(slices.Clone(js), func(j *groupJob) bool { return j.refusal != nil || !j.hasPendingWork() })
	if len(js) == 0 {
		return nil
	}
	// Two reads, IdleCheckDuration apart, show whether a client still commits. Do the first now, so that other reads overlap the wait.
	first := e.target.Groups(ctx, targetGroupIDs(js))
	provedAt := e.opts.Now().Add(e.opts.IdleCheckDuration)
	if err := e.probeSource(ctx, js); err != nil {
		return err
	}
	topics := e.target.Topics(ctx, plannedTargetTopics(js))
	if e.opts.IdleCheckDuration > 0 && slices.ContainsFunc(js, func(j *groupJob) bool { return !e.isFinished(j) }) {
		e.opts.Progress(fmt.Sprintf("watching %s on %s for %s to check that the offsets do not change", finding.CountWithNoun(len(js), "group"), e.plan.To.Alias, e.opts.IdleCheckDuration))
		if err := e.opts.Sleep(ctx, max(0, provedAt.Sub(e.opts.Now()))); err != nil {
			return err
		}
	}
	now := e.target.Groups(ctx, targetGroupIDs(js))
	if err := ctx.Err(); err != nil {
		return err
	}
	for _, j := range js {
		e.checkGroup(j, first[j.group])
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

// isFinished reports whether the journal being resumed has an end entry and leaves nothing to write for the group. A finished group is not
// refused if its offsets have changed since.
func (e *engine) isFinished(j *groupJob) bool {
	if e.resumed == nil || !e.resumed.Completed || j.shouldDelete && !j.deleted {
		return false
	}
	if j.plan.Action == plan.ActionRefused {
		return true
	}
	refused := e.resumed.refused[j.group]
	return !slices.ContainsFunc(j.rows, func(p *partitionJob) bool {
		// A partition without a journal entry already had the planned offset, unless its group was refused.
		return (p.plan.Action == plan.ActionCommit || p.plan.Action == ActionDeleteOffset) && !p.isVerified() && (p.journaled != nil || refused)
	})
}

func (j *groupJob) hasPendingWork() bool {
	return j.shouldDelete && !j.deleted || slices.ContainsFunc(j.rows, func(p *partitionJob) bool { return p.hasPlannedOffset() && p.state == StateUntouched })
}

func targetGroupIDs(js []*groupJob) (out []string) {
	for _, j := range js {
		out = append(out, j.group)
	}
	return out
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

// checkGroup refuses a group that is active or unreadable on the target, or whose type or offsets there are not as expected.
func (e *engine) checkGroup(j *groupJob, now LiveGroup) {
	if j.refusal != nil {
		return
	}
	if now.Err != nil {
		j.refuse(findingCodeForReadError(now.Err), "the group's offsets cannot be read: "+now.Err.Error(), adviceRestoreReadAccess)
		return
	}
	if e.refuseTypeConflict(j, now); j.refusal != nil {
		return
	}
	j.existed = now.Exists
	j.deleted = j.deleted || j.shouldDelete && !now.Exists
	if len(now.Members) > 0 || now.Exists && now.State != kafka.StateEmpty && now.State != kafka.StateDead {
		j.members = now.Members
		who := cmp.Or(formatMembers(now.Members), "the broker reports no members")
		e.resolveActiveGroup(j, now)
		if j.hasPendingWork() {
			j.refuse(codes.RefusedActiveGroup, fmt.Sprintf("the group is %s on this cluster: %s", now.State, who), adviceStopConsumers)
		}
		return
	}
	for _, p := range j.rows {
		if p.hasPlannedOffset() && j.refusal == nil {
			e.checkTargetOffset(j, p, now)
		}
	}
}

// resolveActiveGroup determines, on resume, which earlier writes took effect in a group that now has members. Its offsets cannot be written
// again, and the consumers may have overwritten them.
func (e *engine) resolveActiveGroup(j *groupJob, now LiveGroup) {
	for _, p := range j.rows {
		already := p.journaled == nil && p.hasPlannedOffset() && e.isFinished(j)
		if p.journaled == nil && !already || p.state != StateUntouched {
			continue
		}
		o, ok := now.Offsets[p.tp]
		if p.found = nil; ok && o.Err == nil && !(j.isShareGroup() && o.Offset < 0) {
			p.found = &o.CommittedOffset
		}
		if already {
			if p.state, p.moved = StateAlreadyCorrect, o.Err == nil && !j.sameCommit(p.found, p.want); p.moved {
				p.remark = fmt.Sprintf("its consumers have taken over; the offset is now %s", formatCommit(p.found))
			}
			continue
		}
		written := p.journaled.result == KindWritten || p.journaled.result == KindVerified && p.journaled.state != StateReadBackDiffers
		switch {
		case written || o.Err == nil && j.sameCommit(p.found, p.want):
			p.state = p.stateWhenDone()
			if p.moved = o.Err == nil && !j.sameCommit(p.found, p.want); p.moved || !p.isVerified() {
				p.remark = fmt.Sprintf("its consumers have taken over; the offset is now %s", formatCommit(p.found))
			} else {
				p.remark = "its consumers have taken over, and have not committed a different offset yet"
			}
		case o.Err == nil && !j.sameCommit(p.found, p.before) && p.journaled.result != KindFailed:
			p.state, p.code, p.why = StateUnknown, codes.RefusedActiveGroup, fmt.Sprintf("its consumers have taken over; the offset is now %s, and it is unknown whether they started at %s", formatCommit(p.found), formatCommit(p.want))
		}
	}
}

func (e *engine) refuseTypeConflict(j *groupJob, now LiveGroup) {
	if !now.Exists {
		return
	}
	was := kafka.GroupType(j.plan.TargetType)
	switch {
	case j.isShareGroup() != (now.Type == kafka.TypeShare):
		j.refuse(codes.RefusedGroupType, fmt.Sprintf("the group is of type %s on this cluster, but the offsets are from a %s group: share groups cannot be converted to or from other types", typeNameOrClassic(now.Type), typeNameOrClassic(j.groupType)), "delete the group while it is empty, or map it to a different id with --group-map")
	case now.Type == kafka.TypeStreams && !e.plan.Options.IncludeStreams && !e.isRollback:
		j.refuse(codes.RefusedGroupType, "the group is of type streams on this cluster", "plan with --include-streams if that is intended")
	case j.groupType == kafka.TypeStreams && now.Type == kafka.TypeConsumer:
		j.refuse(codes.RefusedGroupType, "the group is of type consumer on this cluster, which a streams application cannot take over", "delete the group while it is empty, or map it to a different id with --group-map")
	case was != "" && now.Type != "" && was != now.Type && !e.isRollback:
		j.refuse(codes.PlanStale, fmt.Sprintf("the group was of type %s when the plan was created and is now of type %s", was, now.Type), adviceReplan)
	}
}

func typeNameOrClassic(t kafka.GroupType) string { return string(cmp.Or(t, kafka.TypeClassic)) }

func (e *engine) checkTargetOffset(j *groupJob, p *partitionJob, g LiveGroup) {
	o, ok := g.Offsets[p.tp]
	if o.Err != nil {
		j.refuse(findingCodeForReadError(o.Err), fmt.Sprintf("the committed offset of %s cannot be read: %v", p.tp, o.Err), adviceRestoreReadAccess)
		return
	}
	var now *plan.CommittedOffset
	if ok && !(j.isShareGroup() && o.Offset < 0) {
		now = new(o.CommittedOffset)
	}
	seen := p.state != StateUntouched || p.needsWrite // an earlier read has already checked this partition
	before := p.before
	p.found, p.lag = now, o.Lag
	// Write a share group's start offset even if it is already correct: the write discards acknowledgements beyond that offset.
	mustRewrite := j.isShareGroup() && p.plan.Action == plan.ActionCommit && p.journaled == nil && !e.isRollback && j.sameCommit(before, p.want)
	switch {
	case p.isVerified() || p.journaled != nil && p.journaled.result == KindWritten && !e.isRollback:
		// The interrupted run wrote this offset. Do not write it again; only check that it is still committed.
		p.needsWrite, p.code, p.why, p.moved = false, 0, "", false
		p.state = p.stateWhenDone()
		if !j.sameCommit(now, p.want) {
			// The offset has changed since the write. That is no error if the write was verified, or if consumers made the change.
			if v := e.verifyPartition(j, p, g, LiveTopic{}, nil); p.isVerified() || v.Verdict == VerdictTakenOverByConsumers {
				p.found, p.moved, p.remark = now, true, fmt.Sprintf("has since moved to %s: %s", formatCommit(now), v.Reason)
				return
			}
			p.found = now
			p.state, p.code, p.why = StateReadBackDiffers, codes.VerifyMismatch, fmt.Sprintf("%s was written, but the offset is now %s", formatCommit(p.want), formatCommit(now))
		}
	case j.sameCommit(now, p.want) && !mustRewrite, p.plan.Action == plan.ActionAlreadyCorrect && now != nil && p.plan.TargetOffset != nil && now.Offset == *p.plan.TargetOffset:
		p.needsWrite, p.state = false, StateAlreadyCorrect
		if p.journaled != nil {
			p.state = p.stateWhenDone()
		}
	case p.journaled == nil && e.isFinished(j):
		p.state, p.moved, p.remark = StateAlreadyCorrect, true, fmt.Sprintf("has since moved to %s", formatCommit(now))
	case p.plan.Action == plan.ActionAlreadyCorrect && j.sameCommit(now, before) && p.want == nil:
		p.needsWrite, p.state = false, StateAlreadyCorrect
	case j.sameCommit(now, before) && p.plan.Action != plan.ActionAlreadyCorrect:
		p.needsWrite, p.state = true, StateUntouched
	case e.isRollback:
		p.needsWrite, p.state = false, StateUntouched
		p.code, p.why = codes.PlanStale, fmt.Sprintf("the offset is now %s, not the %s that was written: left unchanged", formatCommit(now), formatCommit(before))
	case p.journaled != nil && p.journaled.result != KindFailed && !seen:
		j.refuse(codes.PlanStale, fmt.Sprintf("the offset of %s is %s, neither the previous offset (%s) nor the planned one (%s): another client has committed it since the interrupted run", p.tp, formatCommit(now), formatCommit(before), formatCommit(p.want)), adviceReplan)
	default:
		if why := e.explainMM2CommitSincePlan(j, p, now); why != "" {
			p.before, p.needsWrite, p.state, p.remark = now, true, StateUntouched, why
			return
		}
		if seen && !e.isRollback {
			j.refuse(codes.CommitsWithoutMembers, fmt.Sprintf("%s moved from %s to %s while the group had no members: a consumer that uses assign(), or a tool, is committing offsets", p.tp, formatCommit(before), formatCommit(now)), "find and stop whatever commits for this group on this cluster; the write can then be retried")
			return
		}
		j.refuse(codes.PlanStale, fmt.Sprintf("the offset of %s was %s when the plan was created and is now %s", p.tp, formatCommit(before), formatCommit(now)), adviceReplan)
	}
}

// explainMM2CommitSincePlan returns an explanation if MirrorMaker 2 made the given commit since the plan was created, and "" otherwise. It also
// returns "" for a commit above the planned offset.
func (e *engine) explainMM2CommitSincePlan(j *groupJob, p *partitionJob, now *plan.CommittedOffset) string {
	// MirrorMaker 2 commits through the admin client, without a leader epoch.
	if e.isRollback || j.isShareGroup() || now == nil || p.want == nil || now.LeaderEpoch != kafka.NoLeaderEpoch || now.Offset > p.want.Offset || p.plan.Action != plan.ActionCommit {
		return ""
	}
	if p.plan.MM2Offset != nil && *p.plan.MM2Offset == now.Offset {
		return fmt.Sprintf("MirrorMaker 2 has since committed its own translation %d, replacing %s", now.Offset, formatCommit(p.before))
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
	named := map[string]map[int32]bool{}
	for _, r := range j.rows {
		if !r.hasPlannedOffset() {
			continue
		}
		if named[r.tp.Topic] == nil {
			named[r.tp.Topic] = map[int32]bool{}
		}
		named[r.tp.Topic][r.tp.Partition] = true
		if !r.needsWrite {
			continue
		}
		t := topics[r.tp.Topic]
		part, ok := t.Partitions[r.tp.Partition]
		switch {
		case t.Err != nil && kafkaErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition:
			j.refuse(codes.OffsetFromEarlierTopic, fmt.Sprintf("topic %s no longer exists on this cluster", r.tp.Topic), adviceReplan)
		case t.Err != nil:
			j.refuse(findingCodeForReadError(t.Err), fmt.Sprintf("topic %s cannot be read: %v", r.tp.Topic, t.Err), adviceRestoreReadAccess)
		case r.plan.TargetTopicID != "" && t.ID != "" && r.plan.TargetTopicID != t.ID:
			j.refuse(codes.OffsetFromEarlierTopic, fmt.Sprintf("topic %s was recreated after the plan was created (id %s, now %s): its offsets refer to different records", r.tp.Topic, r.plan.TargetTopicID, t.ID), adviceReplan)
		case !ok:
			j.refuse(codes.PlanStale, fmt.Sprintf("%s no longer exists on this cluster", r.tp), adviceReplan)
		case part.Err != nil:
			j.refuse(findingCodeForReadError(part.Err), fmt.Sprintf("the log start and end offsets of %s cannot be read: %v", r.tp, part.Err), adviceRestoreReadAccess)
		case e.isRollback || r.want == nil || r.journaled != nil:
			// Do not check the offset against the log. A rollback restores it as it was, and a journaled offset was checked before.
		case part.End < r.plan.TargetLogEnd || r.want.Offset > part.End:
			j.refuse(codes.PlanStale, fmt.Sprintf("the log end offset of %s is %d, but was %d when the plan was created: the log was truncated", r.tp, part.End, r.plan.TargetLogEnd), adviceReplan)
		case r.want.Offset < part.LogStart:
			e.raiseToLogStart(r, part.LogStart)
		}
		if was := r.plan.CurrentShareLag; was != nil && r.lag != nil && !e.isRollback && r.journaled == nil && part.Err == nil && part.End-*r.lag > r.plan.TargetLogEnd-*was {
			// The share group has consumed on the target, because its log end offset minus its lag has grown. Newly
			// produced records cannot cause that growth: the plan read the lag before the log end offset, and this
			// check reads the lag after the log end offset.
			j.refuse(codes.PlanStale, fmt.Sprintf("the share group has processed records of %s since the plan was created: its lag was %d at log end offset %d, and is now %d at %d", r.tp, *was, r.plan.TargetLogEnd, *r.lag, part.End), adviceReplan)
		}
		if j.refusal != nil {
			return
		}
		addsEpochs := e.plan.Options.CommitLeaderEpoch && e.plan.Options.RetentionMs <= 0 && !e.isRollback && !j.isShareGroup()
		lacksEpoch := r.want != nil && r.want.LeaderEpoch < 0
		if addsEpochs && lacksEpoch && r.journaled == nil && part.Epoch >= 0 {
			r.want.LeaderEpoch, r.plan.CommitEpoch = part.Epoch, part.Epoch
		}
	}
	if !j.isShareGroup() || e.isRollback {
		return
	}
	// The plan must cover every partition: without an offset, a share group follows share.auto.offset.reset, by default to the log end.
	for topic, parts := range named {
		for p := range topics[topic].Partitions {
			if !parts[p] {
				j.refuse(codes.PlanStale, fmt.Sprintf("the plan does not include %s-%d: without an offset, a share group starts according to share.auto.offset.reset, by default at the log end", topic, p), adviceReplan)
			}
		}
	}
}

func (e *engine) raiseToLogStart(p *partitionJob, to int64) {
	p.remark = fmt.Sprintf("retention has since moved the log start offset to %d, above the planned %d: the records in between were deleted", to, p.want.Offset)
	c := *p.want
	c.Offset = to
	p.want = &c
	p.plan.SetOffset(proof.LogStart(proof.Range{Start: to}))
	p.plan.ClampNote, p.plan.TargetLogStart = p.remark, to
}

// dropWrongEpochs removes planned leader epochs that end below the offset or are unknown to the leader. With such an epoch, a consumer
// would rewind to the epoch's end or read nothing (KIP-320).
func (e *engine) dropWrongEpochs(ctx context.Context, js []*groupJob) {
	var qs []EpochQuery
	var rows []*partitionJob
	for _, j := range js {
		for _, p := range j.partitionsToWrite() {
			if p.want != nil && p.want.LeaderEpoch >= 0 && !e.isRollback && !j.isShareGroup() {
				qs, rows = append(qs, EpochQuery{p.tp, p.want.LeaderEpoch}), append(rows, p)
			}
		}
	}
	if len(qs) == 0 {
		return
	}
	for i, a := range e.target.Epochs(ctx, qs) {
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
