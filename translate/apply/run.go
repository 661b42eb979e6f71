package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/progress"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// engine holds the state of one apply, resume, rollback or verification of a plan.
type engine struct {
	// plan may be adjusted until the first write. The journal header stores the adjusted plan.
	plan           *plan.Plan
	target         Target
	source         Source
	journal        Journal
	opts           Options
	resumed        *JournalContents
	header         JournalHeader
	isRollback     bool
	planAgeRefusal *Refusal
	out            *Outcome
	jobs           []*groupJob
	journalStarted bool // the header or resume entry is in the journal
	journalFailure *Refusal
	isInterrupted  bool
}

// Run commits a plan's offsets on the target. Refusals are reported in the outcome. An error means that a cluster was
// unreachable or the context ended before anything was written. The journal stays empty until just before the first
// write.
func Run(ctx context.Context, p *plan.Plan, t Target, s Source, j Journal, o Options) (*Outcome, error) {
	e := &engine{
		plan:    clonePlan(p),
		target:  t,
		source:  s,
		journal: j,
		opts:    o,
		header:  JournalHeader{SchemaVersion: JournalVersion, Command: "apply", Tool: o.Tool, PlanDigest: p.Digest},
	}
	return e.run(ctx, "apply")
}

// Resume completes an interrupted apply or rollback. l and j must be the same journal, as returned by OpenJournal. If
// the journal has no result for a commit, Resume reads the offset on the target. The new offset means that the commit
// succeeded. The old one, or a lower one of MirrorMaker 2, means that it must be sent again.
// Any other offset leaves the group unchanged, with an error.
func Resume(ctx context.Context, l *JournalContents, t Target, s Source, j Journal, o Options) (*Outcome, error) {
	e := &engine{
		plan:       clonePlan(l.Header.Plan),
		target:     t,
		source:     s,
		journal:    j,
		opts:       o,
		resumed:    l,
		header:     l.Header,
		isRollback: l.Header.Command == rollbackCommand,
	}
	return e.run(ctx, "resume")
}

func (e *engine) run(ctx context.Context, command string) (*Outcome, error) {
	e.opts.setDefaults()
	p := e.plan
	e.out = &Outcome{
		SchemaVersion: SchemaVersion,
		Tool:          e.opts.Tool,
		Command:       command,
		Flow:          p.Flow,
		Direction:     p.Direction,
		Cluster:       p.To,
		PlanDigest:    cmp.Or(e.header.PlanDigest, p.Digest),
		Started:       e.opts.timestamp(),
	}
	reading := cmp.Or(e.opts.ReadContext, ctx)
	ref, err := e.checkPlan(reading)
	if err != nil {
		return nil, err
	}
	if ref != nil {
		e.out.Refusal = ref
		e.jobs = newJobs(p, e.resumed)
		for _, j := range e.jobs {
			j.refuse(ref.Code, ref.Reason, ref.Fix)
		}
		return e.finish(), nil
	}
	if p.Options.CommitLeaderEpoch && p.Options.RetentionMs > 0 {
		e.out.Remarks = append(e.out.Remarks, "an explicit retention period needs an OffsetCommit version without "+
			"leader epochs: committed without one, which is always safe")
	}
	e.jobs = newJobs(p, e.resumed)
	if e.resumed == nil {
		markForDeletion(e.jobs, e.header.DeleteGroups)
	}
	if err = e.precheck(reading, e.jobs, e.opts.PlanReadAt); err == nil {
		err = e.replanChangedGroups(reading)
	}
	if err = cmp.Or(context.Cause(reading), err); err != nil {
		return nil, err
	}
	e.enforcePlanAge()
	e.enforceAllOrNothing()
	if e.opts.DryRun {
		e.predictDryRunStates()
	} else {
		e.write(ctx)
	}
	return e.finish(), nil
}

// enforcePlanAge refuses the groups that still have offsets to write, if an expired plan is being resumed.
func (e *engine) enforcePlanAge() {
	if e.planAgeRefusal == nil {
		return
	}
	for _, j := range e.jobs {
		if len(j.partitionsToWrite()) > 0 {
			j.refusal = e.planAgeRefusal
		}
	}
}

// isDone reports whether the planned commit or deletion of the offset has taken effect.
func (p *partitionJob) isDone() bool { return p.state == StateWritten || p.state == StateOffsetDeleted }

func (e *engine) predictDryRunStates() {
	for _, j := range e.jobs {
		for _, p := range j.rows {
			if p.isDone() { // written by the interrupted run that is being resumed
				p.state = StateAlreadyCorrect
			}
		}
		for _, p := range j.partitionsToWrite() {
			p.state = p.stateWhenDone()
		}
		if j.needsDelete() {
			j.remarks = append(j.remarks,
				"the group did not exist before, and would be deleted unless it has other offsets")
		}
	}
}

func (e *engine) replanChangedGroups(ctx context.Context) error {
	var ids []string
	for _, j := range e.jobs {
		if j.sourceMoved && !slices.ContainsFunc(j.rows, func(p *partitionJob) bool { return p.journaled != nil }) {
			ids = append(ids, j.plan.Group)
		}
	}
	if e.opts.Replan == nil || len(ids) == 0 {
		return nil
	}
	e.opts.Progress(fmt.Sprintf("replanning %s: source offsets changed", finding.CountWithNoun(len(ids), "group")))
	made, err := e.opts.Replan(ctx, ids)
	if err != nil {
		return fmt.Errorf("replanning groups whose source offsets changed: %w", err)
	}
	replanned, index := map[string]bool{}, map[[2]string]int{}
	for i, g := range slices.Backward(e.plan.Groups) {
		index[[2]string{g.Group, g.TargetGroup}] = i
	}
	for _, g := range made {
		if i, isPlanned := index[[2]string{g.Group, g.TargetGroup}]; isPlanned {
			e.plan.Groups[i], replanned[e.jobs[i].group] = g, true
		}
	}
	all := newJobs(e.plan, e.resumed)
	var again []*groupJob
	for i, j := range all {
		if replanned[j.group] {
			j.remarks = append(j.remarks, "replanned: its source offset had changed")
			e.jobs[i] = j
			again = append(again, j)
		}
	}
	e.opts.AreQuiet = nil // their source offsets have just changed
	return e.precheck(ctx, again, time.Time{})
}

func (e *engine) enforceAllOrNothing() {
	if !e.plan.Options.AllOrNothing {
		return
	}
	i := slices.IndexFunc(e.jobs, func(j *groupJob) bool {
		return j.refusal != nil || slices.ContainsFunc(j.rows, func(p *partitionJob) bool {
			return p.state == StateRefused || p.state == StateReadBackDiffers
		})
	})
	if i < 0 {
		return
	}
	for _, j := range e.jobs {
		if len(j.partitionsToWrite()) > 0 {
			reason := fmt.Sprintf("group %s is refused, and --all-or-nothing was given", e.jobs[i].group)
			j.refuse(codes.PartlyApplied, reason, "fix that group, or omit --all-or-nothing")
		}
	}
}

func (e *engine) write(ctx context.Context) {
	todo := jobsToSend(e.jobs)
	settled := e.recoveredResults()
	if len(todo) == 0 && len(settled) == 0 {
		return
	}
	if e.beginJournal(settled); e.journalFailure != nil {
		e.refuseRemaining(todo)
		return
	}
	e.writeBatches(ctx, todo)
	e.outlastSyncRound(ctx, e.jobs)
	e.isInterrupted = ctx.Err() != nil
	if e.journalFailure == nil {
		e.appendJournal(append(e.newRefusalEntries(), JournalEntry{Kind: KindEnd, Summary: e.summary()})...)
	}
}

func (e *engine) writeBatches(ctx context.Context, todo []*groupJob) {
	n := e.opts.BatchSize
	if e.plan.Options.AllOrNothing {
		n = max(len(todo), 1)
	}
	done, begun := 0, e.opts.Now()
	for part := range slices.Chunk(todo, n) {
		if e.journalFailure != nil || ctx.Err() != nil {
			e.refuseRemaining(part)
			continue
		}
		e.writeBatch(ctx, part)
		done += len(part)
		if slices.ContainsFunc(part, func(j *groupJob) bool { return len(j.partitionsToWrite()) > 0 }) {
			text := fmt.Sprintf("groups written: %s of %s", finding.FormatCount(done), finding.FormatCount(len(todo)))
			if done < len(todo) {
				text += " (" + progress.Describe(int64(done), int64(len(todo)), e.opts.Now().Sub(begun)) + ")"
			}
			e.opts.Progress(text)
		}
	}
}

// recoveredResults returns KindVerified entries for the commits that Resume has read back but the journal does not yet
// show as verified.
func (e *engine) recoveredResults() (out []JournalEntry) {
	for _, j := range e.jobs {
		var done []JournalPartition
		for _, p := range j.rows {
			lacksVerifiedEntry := p.journaled != nil && p.journaled.result != KindVerified
			wasReadBack := p.isDone() || p.state == StateReadBackDiffers
			if lacksVerifiedEntry && wasReadBack {
				done = append(done, p.journalPartition(true))
			}
		}
		if len(done) > 0 {
			out = append(out, JournalEntry{Kind: KindVerified, Group: j.group, Partitions: done})
		}
	}
	return out
}

// beginJournal writes the header or resume entry. This detects an unwritable journal before any write request is sent.
func (e *engine) beginJournal(settled []JournalEntry) {
	if e.resumed != nil {
		e.appendJournal(append([]JournalEntry{{Kind: KindResume}}, settled...)...)
	} else {
		e.plan.SetDigest()
		e.header.Plan = e.plan
		e.appendJournal(JournalEntry{Kind: KindHeader, Header: &e.header})
	}
	e.journalStarted = e.journalFailure == nil
}

// appendJournal appends entries to the journal. After the first failure, nothing more is written to the journal or to
// Kafka.
func (e *engine) appendJournal(es ...JournalEntry) {
	if e.journalFailure != nil || len(es) == 0 {
		return
	}
	for i := range es {
		es[i].Time = e.opts.timestamp()
	}
	if err := e.journal.Append(es...); err != nil {
		e.journalFailure = refusalFromPlan(plan.UnwritableJournalRefusal(err))
	}
}

// refuseRemaining refuses the groups that an interrupt or a journal failure kept from being written.
func (e *engine) refuseRemaining(js []*groupJob) {
	for _, j := range js {
		if e.journalFailure != nil {
			j.refuse(e.journalFailure.Code, e.journalFailure.Reason, e.journalFailure.Fix)
		} else {
			j.refuse(codes.PartlyApplied, "the run was interrupted before this group",
				"resume the run from its journal")
		}
	}
}

func (e *engine) newRefusalEntries() (out []JournalEntry) {
	for _, j := range e.jobs {
		if j.refusal != nil && !j.refusalJournaled {
			j.refusalJournaled = true
			out = append(out, JournalEntry{
				Kind:   KindRefused,
				Group:  j.group,
				Code:   j.refusal.Code,
				Reason: j.refusal.Reason,
			})
		}
	}
	return out
}

func (e *engine) journalIntents(js []*groupJob) error {
	es := e.newRefusalEntries()
	for _, j := range js {
		es = append(es, JournalEntry{
			Kind:        KindIntent,
			Group:       j.group,
			Existed:     j.existed,
			DeleteGroup: j.shouldDelete,
			Partitions:  j.plannedWrites(),
		})
	}
	if e.appendJournal(es...); e.journalFailure != nil {
		return errors.New(e.journalFailure.Reason)
	}
	return nil
}

func (e *engine) writeBatch(ctx context.Context, js []*groupJob) {
	sent, err := e.checkJournalAndSend(ctx, js, e.journalIntents)
	if err != nil || len(sent) == 0 { // a journal error is already recorded in each group's refusal
		return
	}
	uncancelable := context.WithoutCancel(ctx)
	afterWrite := e.target.Groups(uncancelable, targetGroupIDs(sent))
	e.journalResponses(sent)
	for _, j := range sent {
		j.readBack(e, afterWrite[j.group])
	}
	e.deleteCreatedGroups(uncancelable, sent, afterWrite)
	e.recheckEpochs(uncancelable, sent)
	e.journalVerifiedOffsets(sent)
}

// journalVerifiedOffsets records the offsets that were read back, except where the commit failed or its effect is
// unknown.
func (e *engine) journalVerifiedOffsets(js []*groupJob) {
	var es []JournalEntry
	for _, j := range js {
		v := JournalEntry{Kind: KindVerified, Group: j.group}
		for _, p := range j.rows {
			if p.needsWrite && p.state != StateUnknown && p.state != StateFailed {
				v.Partitions = append(v.Partitions, p.journalPartition(true))
			}
		}
		if len(v.Partitions) > 0 {
			es = append(es, v)
		}
	}
	e.appendJournal(es...)
}

func (e *engine) journalResponses(js []*groupJob) {
	var es []JournalEntry
	for _, j := range js {
		by := map[EntryKind][]JournalPartition{}
		for _, p := range j.partitionsToWrite() {
			k := KindWritten
			if p.writeErr != nil {
				if k = KindUnknown; isDefiniteFailure(p.writeErr) {
					k = KindFailed
				}
			}
			by[k] = append(by[k], p.journalPartition(false))
		}
		for _, k := range []EntryKind{KindWritten, KindFailed, KindUnknown} {
			if len(by[k]) > 0 {
				es = append(es, JournalEntry{Kind: k, Group: j.group, Partitions: by[k]})
			}
		}
	}
	e.appendJournal(es...)
}

func (p *partitionJob) journalPartition(found bool) JournalPartition {
	out := JournalPartition{Topic: p.tp.Topic, Partition: p.tp.Partition}
	if found {
		out.Found, out.State = p.found, p.state
	}
	if p.writeErr != nil {
		out.Error = p.writeErr.Error()
	}
	return out
}

// readBack sets the state of each written partition by comparing the offset that was sent with the one on the target.
// now is the group as it was read after the write.
func (j *groupJob) readBack(e *engine, now LiveGroup) {
	j.members = now.Members
	for _, p := range j.partitionsToWrite() {
		o, ok := now.Offsets[p.tp]
		err := cmp.Or(now.Err, o.Err)
		if p.found = nil; ok && err == nil && !j.isUnsetShareOffset(o) {
			p.found = &o.CommittedOffset
		}
		switch {
		case err != nil:
			p.state, p.code = StateUnknown, findingCodeForReadError(err)
			p.why = "the commit was sent, but cannot be read back: " + err.Error()
			if p.writeErr != nil {
				p.why = p.writeErr.Error() + "; and the offset cannot be read back: " + err.Error()
			}
		case j.sameCommit(p.found, p.want):
			p.state = p.stateWhenDone()
		case p.writeErr == nil:
			e.markDifferent(j, p)
		case j.sameCommit(p.found, p.before) && isDefiniteFailure(p.writeErr):
			p.state, p.code, p.why = StateFailed, findingCodeForWriteError(p.writeErr), p.writeErr.Error()
		case j.sameCommit(p.found, p.before):
			p.state, p.code = StateUnknown, findingCodeForWriteError(p.writeErr)
			p.why = p.writeErr.Error() + "; the offset has not been written yet, and the request may still be in flight"
		default:
			p.state, p.code = StateReadBackDiffers, codes.VerifyMismatch
			p.why = fmt.Sprintf("%v; the offset is %s, neither the previous offset (%s) nor the one sent (%s)",
				p.writeErr, formatCommit(p.found), formatCommit(p.before), formatCommit(p.want))
		}
	}
}

// markDifferent records that p.found has replaced a commit that the broker accepted.
func (e *engine) markDifferent(j *groupJob, p *partitionJob) {
	p.state, p.code = StateReadBackDiffers, codes.VerifyMismatch
	p.why = fmt.Sprintf("%s was sent, but the offset is %s", formatCommit(p.want), formatCommit(p.found))
	if why := e.explainOverwrite(j, p); why != "" {
		p.code, p.why = codes.WillBeOverwritten, p.why+": "+why
	}
}

func (e *engine) explainOverwrite(j *groupJob, p *partitionJob) string {
	if e.isRollback || p.found == nil {
		return ""
	}
	author := p.authorOf(*p.found, LiveGroup{})
	if author.Is(committer.MirrorMaker) {
		return "MirrorMaker 2 overwrote it with its own translation; stop its group offset sync first"
	}
	if author.MayBe(committer.MirrorMaker) && e.opts.ExplainMM2Commit != nil {
		return e.opts.ExplainMM2Commit(j.group, *p.plan, *p.found)
	}
	return ""
}

// deleteCreatedGroups deletes, in a rollback, the groups that the apply created, provided they have no members or
// offsets left.
func (e *engine) deleteCreatedGroups(ctx context.Context, js []*groupJob, back map[string]LiveGroup) {
	for _, j := range js {
		now := back[j.group]
		isKnownToExist := now.Exists && now.Err == nil
		isEmpty := len(now.Members) == 0 && now.State == kafka.StateEmpty
		if !j.shouldDelete || !isKnownToExist || !isEmpty {
			j.deleted = j.shouldDelete && now.Err == nil && !now.Exists
			continue
		}
		left := 0
		for _, o := range now.Offsets {
			if !j.isUnsetShareOffset(o) {
				left++
			}
		}
		if left > 0 {
			j.remarks = append(j.remarks, fmt.Sprintf("the group did not exist before, but was kept: "+
				"it has %s committed by other clients", finding.CountWithNoun(left, "offset")))
			continue
		}
		if j.deleteErr = e.target.DeleteGroup(ctx, j.group); j.deleteErr == nil {
			j.deleted = true
			j.remarks = append(j.remarks, "the group did not exist before and was deleted")
		}
	}
}

// recheckEpochs validates the committed leader epochs again after the write, since a leader election may have truncated
// the log meanwhile.
func (e *engine) recheckEpochs(ctx context.Context, js []*groupJob) {
	rows, ends := e.readEpochEnds(ctx, js, func(p *partitionJob) bool { return p.state == StateWritten })
	for i, a := range ends {
		if p := rows[i]; a.Err != nil {
			p.remark = fmt.Sprintf("the end offset of leader epoch %d could not be read after the write: %v",
				p.want.LeaderEpoch, a.Err)
		} else if a.End < p.want.Offset {
			p.state, p.code = StateReadBackDiffers, codes.TargetLeaderEpochWrong
			p.why = fmt.Sprintf("leader epoch %d now ends at %d, below %d: consumers would start there",
				p.want.LeaderEpoch, a.End, p.want.Offset)
		}
	}
}
