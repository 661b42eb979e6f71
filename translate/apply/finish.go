package apply

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func (e *engine) fillGroupOutcomes() {
	e.out.Groups, e.out.Summary = []GroupOutcome{}, Summary{}
	for _, j := range e.jobs {
		if e.passesOver(j) {
			continue
		}
		g := j.outcome(e.plan)
		if g.State == StateUntouched && !e.isRollback && j.plan.Action == "" {
			continue
		}
		for _, p := range g.Partitions {
			e.out.Summary.Partitions.add(p.State)
		}
		e.out.Summary.Groups.add(g.State)
		e.out.Groups = append(e.out.Groups, g)
	}
}

// passesOver reports whether an optional group was refused before any write to it, for example because it still commits on
// the source. That decides no result.
func (e *engine) passesOver(j *groupJob) bool {
	isUntouched := !slices.ContainsFunc(j.rows, func(r *partitionJob) bool {
		return r.journaled != nil || r.state != StateUntouched && r.state != StateRefused && r.state != StateAlreadyCorrect
	})
	return j.plan.IsOptional && j.refusal != nil && isUntouched && !e.isRollback && !e.plan.Options.AllOrNothing
}

// remarkOnPassedGroups names the groups that the outcome leaves out.
func (e *engine) remarkOnPassedGroups() {
	for _, j := range lists.Filter(e.jobs, e.passesOver) {
		e.out.Remarks = append(e.out.Remarks, fmt.Sprintf("the offsets of %s, which .mm2doctor.yaml ignores, were not set (%s): %s",
			j.group, j.refusal.Code, j.refusal.Reason))
	}
}

func (e *engine) summary() *Summary {
	e.fillGroupOutcomes()
	s := e.out.Summary
	return &s
}

func (j *groupJob) outcome(applied *plan.Plan) GroupOutcome {
	out := GroupOutcome{
		Group:       j.plan.Group,
		TargetGroup: j.group,
		Type:        j.plan.Type,
		State:       StateUntouched,
		Remarks:     slices.Concat(j.plan.Remarks, j.remarks),
		Partitions:  make([]PartitionOutcome, 0, len(j.rows)),
	}
	out.SkippingCommit, out.Shortfalls = j.plan.Persistence.Skips, j.plan.Shortfalls
	grave := func(s State) {
		if severity[s] > severity[out.State] {
			out.State = s
		}
	}
	done, undone := false, false
	for _, r := range j.rows {
		p := PartitionOutcome{
			Topic:             r.tp.Topic,
			Partition:         r.tp.Partition,
			State:             r.state,
			Before:            r.before,
			To:                r.want,
			Found:             r.found,
			Code:              r.code,
			Reason:            r.why,
			ChangedSinceWrite: r.moved,
			Remark:            cmp.Or(r.remark, r.mm2Remark),
			IsRemarkRoutine:   r.remark == "" && r.mm2Remark != "",
		}
		if j.refusal != nil && r.hasPlannedOffset() && r.state == StateUntouched {
			p.State = StateRefused
		}
		grave(p.State)
		done = done || p.State == StateWritten || p.State == StateOffsetDeleted
		undone = undone || p.State == StateRefused || p.State == StateFailed || p.State == StateUntouched && p.Code != 0
		if p.Code != 0 && (out.Code == 0 || severity[p.State] > 4) {
			out.Code, out.Reason, out.Fix = p.Code, fmt.Sprintf("%s: %s", r.tp, p.Reason), adviceFor(p.Code)
			if p.State == StateUntouched && p.Code == codes.PlanStale { // a rollback skipped this offset because it has changed
				out.Fix = "no action is needed if its consumers moved the offset (translate verify shows what did); to set it anyway, specify your own offset with --from-file FILE --target-offsets"
			}
		}
		out.Partitions = append(out.Partitions, p)
	}
	if j.refusal != nil {
		grave(StateRefused)
		out.Code, out.Reason, out.Fix = j.refusal.Code, j.refusal.Reason, j.refusal.Fix
	}
	if j.deleteErr != nil {
		grave(StateFailed)
		out.Code, out.Reason = findingCodeForWriteError(j.deleteErr), "the group did not exist before and could not be deleted: "+j.deleteErr.Error()
		out.Fix = adviseLaterDeletion(applied, j.group)
	}
	if done && undone && severity[out.State] < severity[StatePartlyWritten] {
		out.State = StatePartlyWritten
	}
	if out.Code == codes.RefusedActiveGroup {
		out.Members = j.members
	}
	return out
}

// finish completes and returns the Outcome: the state of each group, the overall result, and the commands to resume or
// roll back.
func (e *engine) finish() *Outcome {
	e.fillGroupOutcomes()
	e.remarkOnPassedGroups()
	o := e.out
	o.Ended = e.opts.timestamp()
	o.AlreadyCompleted = e.resumed != nil && e.resumed.Completed && o.Refusal == nil && !slices.ContainsFunc(e.jobs, func(j *groupJob) bool { return !e.isFinished(j) })
	s := o.Summary.Partitions
	o.Wrote = s.Written+s.Removed+s.Differs+s.Unknown > 0
	bad := s.Refused + s.Failed + s.Unknown + s.Differs
	if e.isRollback {
		bad += s.Untouched
	}
	for _, g := range o.Groups {
		if severity[g.State] >= severity[StateRefused] {
			bad++
		}
	}
	switch {
	case o.Refusal != nil:
		o.Result = ResultRefused
	case bad == 0 && e.journalFailure == nil:
		o.Result = ResultDone
	case o.Wrote:
		o.Result, o.Partial = ResultPartial, true
	default:
		o.Result = ResultRefused
	}
	if e.opts.DryRun {
		o.DryRun, o.Wrote = true, false
		return o
	}
	if !o.AlreadyCompleted {
		o.LateSync = e.lateSync()
	}
	if e.journalFailure != nil && o.Refusal == nil && !o.Wrote {
		o.Refusal = e.journalFailure
	}
	if e.journalFailure != nil && o.Wrote {
		o.Remarks = append(o.Remarks, e.journalFailure.Reason+"; earlier writes are recorded in it as intents, so resume and rollback still work")
	}
	if p, ok := e.journal.(interface{ Path() string }); ok && (e.journalStarted || o.AlreadyCompleted) {
		o.Journal = p.Path()
	}
	if o.Journal == "" {
		return o
	}
	resume, rollback := e.opts.FollowUpCommands(o.Journal)
	if e.isResumable(o) {
		o.ResumeCommands = append(o.ResumeCommands, resume)
	}
	if o.Wrote {
		o.RollbackCommands = append(o.RollbackCommands, rollback)
	}
	return o
}

// isResumable reports whether resuming could complete any unfinished group. Groups that the plan itself refused need a new plan, and
// so do those whose planned offsets have been passed.
func (e *engine) isResumable(o *Outcome) bool {
	needsNewPlan := map[string]bool{}
	for _, j := range e.jobs {
		if j.plan.Action == plan.ActionRefused || j.isOvertaken {
			needsNewPlan[j.group] = true
		}
		if lacksSecondWrite := e.isInterrupted && j.canBeRewritten(); lacksSecondWrite {
			return true
		}
	}
	return slices.ContainsFunc(o.Groups, func(g GroupOutcome) bool {
		if needsNewPlan[g.TargetGroup] {
			return false
		}
		switch g.State {
		case StateUnknown, StateFailed:
			return true
		case StateRefused, StatePartlyWritten:
			return slices.ContainsFunc(g.Partitions, func(p PartitionOutcome) bool { return p.State == StateFailed }) ||
				slices.Contains([]finding.Code{codes.RefusedActiveGroup, codes.JournalUnwritable, codes.CommitsWithoutMembers, codes.PartlyApplied, codes.GroupCoordinatorUnavailable, codes.EvidenceDenied}, g.Code)
		}
		return false
	})
}

// adviseLaterDeletion is for an empty group that a rollback has left. Its consumers may have moved there by the time it is deleted.
func adviseLaterDeletion(p *plan.Plan, group string) string {
	facts := gate.FactsOfMove(p.From.Alias, p.To.Alias)
	facts.MayLiveThere = true
	return "it has no offsets and is harmless; " + gate.Advise("delete it once the cause is fixed", facts, gate.OnGroups(gate.Delete, p.To.Alias, group)...)
}
