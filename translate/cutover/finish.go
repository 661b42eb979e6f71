package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/failover"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// finish watches the consumers resume on the target. Meanwhile it compares the records, as far as the logs went during the pause.
func (r *runner) finish(ctx context.Context) error {
	p, err := r.Store.readPlan(r.wave)
	if err != nil {
		return err
	}
	comparing, stop := context.WithCancel(ctx)
	defer stop()
	compared := make(chan *Comparison, 1)
	wantsComparison := r.move.Comparison == nil && r.from != nil && !r.NoComparison
	if wantsComparison {
		var previous []TopicMove
		if r.previous != nil {
			previous = r.previous.Topics
		}
		go func() { compared <- compareEnds(comparing, r.from, r.to, r.move.Topics, previous) }()
	}
	if err := r.awaitConsumers(ctx, p); err != nil {
		return err
	}
	r.report(Event{Kind: EventResumed})
	if wantsComparison {
		r.Session.Progress("comparing the records of both clusters")
		c := <-compared
		if ctx.Err() != nil {
			return problem.Wrap(problem.Incomplete, context.Cause(ctx))
		}
		if c != nil {
			r.move.Comparison, c.Time = c, r.Now().UTC()
			r.report(Event{Kind: EventCompared})
		}
	}
	r.move.Times.Finished = r.Now().UTC()
	if err := r.save(); err != nil {
		return err
	}
	r.report(Event{Kind: EventFinished})
	return nil
}

func (r *runner) awaitConsumers(ctx context.Context, p *plan.Plan) error {
	for previous := r.Now(); ; {
		now := r.Now()
		r.to.client.RecoverFromBrokerFailures(previous)
		r.watchSource(ctx, p, previous)
		err := r.watchTarget(ctx, p)
		previous = now
		wait := Wait{Kind: WaitResume}
		awaitsAll := r.move.From.Lost && r.mayResumeMore()
		for _, g := range r.move.Groups {
			if g.isAwaited() || awaitsAll && g.Resumed.IsZero() {
				wait.Names = append(wait.Names, g.ID)
			}
		}
		switch {
		case ctx.Err() != nil:
			return problem.Wrap(problem.Incomplete, context.Cause(ctx))
		case err != nil:
			wait = unreadable(err)
		case len(wait.Names) > 0:
		case r.maySyncUndoWrite(p):
			wait.Kind = WaitOffsetSync
		default:
			return nil
		}
		r.report(Event{Kind: EventWaiting, Waits: []Wait{wait}})
		if err := r.pause(ctx, r.Poll); err != nil {
			return err
		}
	}
}

// maySyncUndoWrite reports whether a group offset sync may still be under way that has read an idle group's offsets before the write.
// It would then commit its lower checkpoint, since MirrorMaker 2 first reads all groups, and commits afterwards (KIP-545, 2.7).
func (r *runner) maySyncUndoWrite(p *plan.Plan) bool {
	return r.Now().Sub(r.move.Times.Written) < r.Quiet && slices.ContainsFunc(p.Groups, func(g plan.Group) bool {
		i, found := r.move.findGroup(g.Group)
		return found && r.move.Groups[i].Resumed.IsZero() && g.Persistence.IsOnlyRaised()
	})
}

// mayResumeMore reports whether no group has resumed yet, or the last one less than a quiet period ago. Without the source it is unknown
// which groups are idle, and would be awaited for ever.
func (r *runner) mayResumeMore() bool {
	var last time.Time
	for _, g := range r.move.Groups {
		last = later(last, g.Resumed)
	}
	return last.IsZero() || r.Now().Sub(last) < r.Quiet
}

// sourcePatience limits the wait for a source that may be shut down by now, and must not keep the move from finishing.
const sourcePatience = 5 * time.Second

// watchSource records producers and consumers that have become active on the source again.
func (r *runner) watchSource(ctx context.Context, p *plan.Plan, previous time.Time) {
	ctx, cancel := context.WithTimeout(ctx, sourcePatience)
	defer cancel()
	topics, _ := r.move.topicNames()
	a, err := r.from.observe(ctx, r.move.groupIDs(), topics, previous)
	if err != nil {
		r.move.Notes = sortedSet(append(r.move.Notes,
			"the source could not always be read after the write, so later activity there may have been missed"))
		return
	}
	groups := a.runningGroups()
	for g, row := range p.Rows() {
		o, ok := a.groups[g.Group].Offsets[kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}]
		if ok && row.SourceCommit != nil && o.Offset != row.SourceCommit.Offset && g.Type != string(kafka.TypeShare) {
			groups = append(groups, g.Group)
		}
	}
	r.recordIncident(LateConsumers, groups, "")
	r.recordIncident(LateRecords, a.grownTopics(endsOf(r.move.Topics, true)), "")
}

// verify reads the offsets on the target. Groups in known have been reported as changed before.
func (r *runner) verify(ctx context.Context, p *plan.Plan, known []string) (*apply.Verification, error) {
	v, err := apply.Verify(ctx, p, apply.NewTarget(r.to.client), apply.Options{Now: r.Now})
	if changed, _ := r.changedOffsets(p, v, known); len(changed) > 0 { // only the checkpoints show whether MirrorMaker 2 did it
		s := r.sessionFor(r.move.groupIDs())
		defer s.Close()
		v, err = (&failover.Executor{Session: s}).Verify(ctx, p, 0)
	}
	switch {
	case err != nil:
		return nil, r.to.failure(err)
	case v.Refusal != nil:
		return nil, r.to.failure(errors.New(v.Refusal.Reason))
	}
	for _, g := range v.Groups {
		for _, x := range g.Partitions {
			if x.Verdict == apply.VerdictUnreadable {
				return nil, r.to.failure(fmt.Errorf("group %s: %s", g.Group, x.Reason))
			}
		}
	}
	return v, nil
}

// recheckOffsets fails if offsets that an earlier run has written were since rolled back or overwritten.
func (r *runner) recheckOffsets(ctx context.Context) error {
	p, err := r.Store.readPlan(r.wave)
	if err != nil {
		return err
	}
	v, err := r.verify(ctx, p, nil)
	changed, reason := r.changedOffsets(p, v, nil)
	if len(changed) == 0 {
		return err
	}
	r.recordIncident(ChangedOffsets, slices.Clone(changed), reason)
	return problem.Errorf(problem.CheckFailed, "the offsets of %s on %q are no longer those that were written; do not start these groups "+
		"before mm2doctor translate --apply has set them again", flow.JoinTruncated(sortedSet(changed), 5), r.toInfo.Alias)
}

// watchTarget records the groups that have resumed, and offsets that someone else has changed before they did.
func (r *runner) watchTarget(ctx context.Context, p *plan.Plan) error {
	known := r.move.namesIn(ChangedOffsets)
	v, err := r.verify(ctx, p, known)
	if err != nil {
		return err
	}
	changed, reason := r.changedOffsets(p, v, known)
	r.recordIncident(ChangedOffsets, changed, reason)
	for _, g := range v.Groups {
		isTakenOver := slices.ContainsFunc(g.Partitions, func(x apply.PartitionVerification) bool {
			return x.Verdict == apply.VerdictTakenOverByConsumers
		})
		if i, found := r.move.findGroup(g.Group); found && r.move.Groups[i].Resumed.IsZero() && (len(g.Members) > 0 || isTakenOver) {
			r.move.Groups[i].Resumed = r.Now().UTC()
		}
	}
	return nil
}

// changedOffsets returns the groups, neither resumed nor known, whose offsets differ from the plan, and the first reason. It ignores
// MirrorMaker 2 advancing an offset, where the plan has found that harmless.
func (r *runner) changedOffsets(p *plan.Plan, v *apply.Verification, known []string) (groups []string, reason string) {
	if v == nil {
		return nil, ""
	}
	mayBeRaised := map[string]bool{}
	for _, g := range p.Groups {
		mayBeRaised[g.Group] = g.Persistence.IsOnlyRaised()
	}
	for _, g := range v.Groups {
		i, found := r.move.findGroup(g.Group)
		if !found || !r.move.Groups[i].Resumed.IsZero() || has(known, g.Group) {
			continue
		}
		for _, x := range g.Partitions {
			switch x.Verdict {
			case apply.VerdictAsPlanned, apply.VerdictTakenOverByConsumers, apply.VerdictUnreadable:
			default:
				if isRaised := x.Verdict == apply.VerdictOverwrittenByMM2 && x.Found.Offset > x.Planned.Offset; !isRaised || !mayBeRaised[g.Group] {
					groups, reason = append(groups, g.Group), cmp.Or(reason, x.Reason)
				}
			}
		}
	}
	return groups, reason
}

func (r *runner) recordIncident(kind IncidentKind, names []string, detail string) {
	known := r.move.namesIn(kind)
	if names = slices.DeleteFunc(sortedSet(names), func(name string) bool { return has(known, name) }); len(names) > 0 {
		incident := Incident{kind, r.Now().UTC(), names, detail}
		r.move.Incidents = append(r.move.Incidents, incident)
		r.report(Event{Kind: EventIncident, Incident: &incident})
	}
}
