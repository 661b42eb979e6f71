package apply

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// In a round of group offset sync, MirrorCheckpointTask first reads the target's offsets of all groups, one blocking request at
// a time. That can take minutes. It then sends all higher checkpoints at once, without reading again (KIP-545). So it lowers an
// offset that is written between its read and its commit. The next round reads that offset anew, and leaves it alone.
//
// A run does not wait for commits that may never come, because the consumers are down; see plan.LateSync. If it sees the first
// ones, it lets the others arrive, and writes again.
const (
	syncRoundLull     = 2 * time.Second // once nothing was lowered for this long, the round's commits have all arrived
	syncRoundPatience = 30 * time.Second
)

// outlastSyncRound writes once more the offsets that a round of group offset sync has lowered, after that round.
func (e *engine) outlastSyncRound(ctx context.Context, js []*groupJob) {
	// A second write would not last either where every round overwrites the offsets.
	mayLast := func(j *groupJob) bool { return j.plan.Persistence.Status != plan.StatusOverwritten }
	js = lists.Filter(js, func(j *groupJob) bool { return mayLast(j) && slices.ContainsFunc(j.rows, (*partitionJob).wasSent) })
	if e.isRollback || e.journalFailure != nil || len(js) == 0 {
		return
	}
	lowered := e.markLowered(ctx, js)
	if !slices.ContainsFunc(js, (*groupJob).canBeRewritten) {
		return
	}
	e.opts.Progress(fmt.Sprintf("waiting up to %s for MirrorMaker 2 to end a round of commits", syncRoundPatience))
	for waited := time.Duration(0); waited < syncRoundPatience; waited += syncRoundLull {
		if e.opts.Sleep(ctx, syncRoundLull) != nil {
			return
		}
		previous := lowered
		if lowered = e.markLowered(ctx, js); lowered == previous {
			break
		}
	}
	e.rewrite(ctx, lists.Filter(js, (*groupJob).canBeRewritten))
	e.markLowered(ctx, js)
}

// markLowered reads the groups, and records the offsets that were as planned and have become lower. It returns how many of
// them MirrorMaker 2 has lowered, and not raised again. An interrupt does not end the read, since the result depends on it.
func (e *engine) markLowered(ctx context.Context, js []*groupJob) (count int) {
	groups := e.target.Groups(context.WithoutCancel(ctx), targetGroupIDs(js))
	var entries []JournalEntry
	for _, j := range js {
		g := groups[j.group]
		if g.ReadError() != nil {
			continue
		}
		j.members = g.Members
		entry := JournalEntry{Kind: KindVerified, Group: j.group}
		for _, p := range j.rows {
			now, hasOffset := g.Offsets[p.tp]
			isWatched := p.state == StateWritten || p.state == StateAlreadyCorrect || p.isLoweredByMM2()
			isUnchanged := !hasOffset && p.found == nil || hasOffset && j.sameCommit(&now.CommittedOffset, p.found)
			if !isWatched || p.want == nil || isUnchanged {
				continue
			}
			switch {
			case !hasOffset:
				p.found = nil
				e.markDifferent(j, p)
			case p.isLoweredByMM2() && j.sameCommit(&now.CommittedOffset, p.want): // MirrorMaker 2's next checkpoint is exact
				p.found, p.state, p.code, p.why = &now.CommittedOffset, StateWritten, 0, ""
			case now.Offset < p.want.Offset:
				p.found = &now.CommittedOffset
				e.markDifferent(j, p)
			default:
				continue
			}
			if p.wasSent() { // the journal has results only for its intents
				entry.Partitions = append(entry.Partitions, p.journalPartition(true))
			}
		}
		if len(entry.Partitions) > 0 {
			entries = append(entries, entry)
		}
		count += lists.Count(j.rows, (*partitionJob).isLoweredByMM2)
	}
	e.appendJournal(entries...)
	return count
}

// wasSent reports whether this run, or the one that it resumes, has journaled a commit of the offset.
func (p *partitionJob) wasSent() bool {
	return p.journaled != nil || p.needsWrite && p.state != StateUntouched
}

// isBelowPlan also holds if the offset is gone.
func (p *partitionJob) isBelowPlan() bool {
	return p.want != nil && (p.found == nil || p.found.Offset < p.want.Offset)
}

// isLoweredByMM2 is false for an offset that was already correct, since the plan has no commit to repeat for it.
func (p *partitionJob) isLoweredByMM2() bool {
	return p.wasSent() && p.state == StateReadBackDiffers && p.code == codes.WillBeOverwritten && p.isBelowPlan()
}

// reopenIfLoweredByMM2 makes a resumed run treat a journaled commit that MirrorMaker 2 has replaced like one that has failed.
// The offset is then written again, after the checks of any write.
func (e *engine) reopenIfLoweredByMM2(j *groupJob, p *partitionJob) {
	if p.journaled == nil || p.journaled.result == KindFailed || !p.isBelowPlan() || e.isFinished(j) {
		return
	}
	if why := e.explainMM2CommitSincePlan(j, p, p.found); why != "" {
		p.journaled = &partitionHistory{before: p.found, to: p.want, result: KindFailed}
		p.before, p.mm2Remark = p.found, why
	}
}

// canBeRewritten reports whether MirrorMaker 2 has lowered offsets of a group without members, and nothing else went wrong
// with its writes.
func (j *groupJob) canBeRewritten() bool {
	hasOtherFault := func(p *partitionJob) bool { return severity[p.state] >= severity[StateFailed] && !p.isLoweredByMM2() }
	return len(j.members) == 0 && slices.ContainsFunc(j.rows, (*partitionJob).isLoweredByMM2) && !slices.ContainsFunc(j.rows, hasOtherFault)
}

// rewrite commits the lowered offsets in a run of their own, with the same journal. So they get the checks of any write, and a
// refusal leaves the first run's results as they are.
func (e *engine) rewrite(ctx context.Context, js []*groupJob) {
	second := &engine{plan: e.plan, target: e.target, journal: e.journal, opts: e.opts, journalFailure: e.journalFailure}
	originals := map[*partitionJob]*partitionJob{}
	for _, j := range js {
		// In the journal, a refusal would mean that none of the group's offsets was written.
		retry := &groupJob{plan: j.plan, group: j.group, groupType: j.groupType, refusalJournaled: true}
		for _, p := range lists.Filter(j.rows, (*partitionJob).isLoweredByMM2) {
			row := &partitionJob{plan: p.plan, tp: p.tp, want: p.want, before: p.found, state: StateUntouched}
			retry.rows, originals[row] = append(retry.rows, row), p
		}
		second.jobs = append(second.jobs, retry)
	}
	second.writeBatches(ctx, second.jobs)

	e.journalFailure = second.journalFailure
	for row, p := range originals {
		if mayHaveTakenEffect := row.isDone() || severity[row.state] >= severity[StateUnknown]; mayHaveTakenEffect {
			p.before, p.found, p.state, p.code, p.why = row.before, row.found, row.state, row.code, row.why
		}
	}
}

// lateSync narrows the plan's risk to the offsets that were written. MirrorMaker 2 may have committed a due checkpoint before the
// write, and it cannot commit to a group that has members.
func (e *engine) lateSync() plan.LateSync {
	duplicates := map[string]int64{}
	for _, j := range e.jobs {
		for _, p := range j.rows {
			if p.state == StateWritten && !p.moved && len(j.members) == 0 {
				duplicates[j.group] += p.plan.LateSyncDuplicates(p.before)
			}
		}
	}
	return e.plan.LateSync(func(g *plan.Group) int64 { return duplicates[g.TargetGroup] })
}
