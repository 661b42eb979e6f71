package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// verify compares the committed offsets on the target with the plan. known lists the groups whose changed offsets have
// already been reported, and need no explanation.
func (r *runner) verify(ctx context.Context, p *plan.Plan, known []string) (*apply.Verification, error) {
	v, err := apply.Verify(ctx, p, apply.NewTarget(r.to.client), apply.Options{Now: r.Now})
	if changed, _ := r.changedOffsets(p, v, known); len(changed) > 0 { // only the checkpoints show whether MirrorMaker 2 did it
		s := r.sessionFor(r.move.groupIDs())
		defer s.Close()
		v, err = (&operations.Executor{Session: s}).Verify(ctx, p, 0)
	}
	switch {
	case err != nil:
		return nil, r.to.wrapReadError(err)
	case v.Refusal != nil:
		return nil, r.to.wrapReadError(errors.New(v.Refusal.Reason))
	}
	for _, g := range v.Groups {
		for _, x := range g.Partitions {
			if x.Verdict == apply.VerdictUnreadable {
				return nil, r.to.wrapReadError(fmt.Errorf("group %s: %s", g.Group, x.Reason))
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

// watchTarget records which groups have resumed on the target. It also records an incident if another client has
// changed a group's offsets there before the group resumed.
func (r *runner) watchTarget(ctx, waiting context.Context, p *plan.Plan) error {
	known := r.move.namesIn(ChangedOffsets)
	v, err := r.verify(waiting, p, known)
	if err == nil && r.rewriteLowered(ctx, p, v, known) {
		v, err = r.verify(waiting, p, known)
	}
	if err != nil {
		return err
	}
	changed, reason := r.changedOffsets(p, v, known)
	r.recordIncident(ChangedOffsets, changed, reason)
	r.recordResumed(v)
	return nil
}

// recordResumed records when each group was first seen with members, or with commits of its consumers, on the target.
// It records an incident for those whose offsets are below the planned ones.
func (r *runner) recordResumed(v *apply.Verification) {
	var below []string
	var distance int64
	for _, g := range v.Groups {
		isTakenOver := slices.ContainsFunc(g.Partitions, func(x apply.PartitionVerification) bool {
			return x.Verdict == apply.VerdictTakenOverByConsumers
		})
		i, found := r.move.findGroup(g.Group)
		if !found || !r.move.Groups[i].Resumed.IsZero() || len(g.Members) == 0 && !isTakenOver {
			continue
		}
		r.move.Groups[i].Resumed = r.Now().UTC()
		for _, x := range g.Partitions {
			if isBelowPlan(x) {
				below, distance = append(below, g.Group), distance+x.Planned.Offset-x.Found.Offset
			}
		}
	}
	r.recordIncident(ResumedBelow, below, fmt.Sprintf("by at least %d in all", distance))
}

func isBelowPlan(x apply.PartitionVerification) bool {
	return x.Found != nil && x.Planned != nil && x.Found.Offset < x.Planned.Offset
}

// rewriteLowered applies the plan again to the groups whose offsets a group offset sync has lowered (see maySyncUndoWrite), and reports
// whether there were any. It tries only once for each group. A failure needs no report of its own: the offsets then still differ from
// the plan, which becomes an incident.
func (r *runner) rewriteLowered(ctx context.Context, p *plan.Plan, v *apply.Verification, known []string) (hasTried bool) {
	changed, _ := r.changedOffsets(p, v, known)
	var lowered []string
	for _, g := range v.Groups {
		wasLowered := slices.ContainsFunc(g.Partitions, func(x apply.PartitionVerification) bool {
			return x.Verdict == apply.VerdictOverwrittenByMM2 && isBelowPlan(x)
		})
		if wasLowered && slices.Contains(changed, g.Group) && !slices.Contains(r.rewritten, g.Group) {
			lowered = append(lowered, g.Group)
		}
	}
	if len(lowered) == 0 || !r.hasWritten {
		return false
	}
	r.rewritten = append(r.rewritten, lowered...)
	result, _ := r.apply(ctx, p.OnlyGroups(lowered), func(string, plan.Cluster) error { return nil })
	if result == nil || result.Outcome == nil {
		return true
	}
	var written []string
	for _, g := range result.Outcome.Groups {
		if g.State == apply.StateWritten {
			written = append(written, g.Group)
		}
	}
	if len(written) > 0 {
		r.move.Notes = append(r.move.Notes, "MirrorMaker 2 lowered offsets just after the write; they were written again while these "+
			"groups had no members: "+strings.Join(written, ", "))
		r.report(Event{Kind: EventRewritten, Groups: written})
	}
	return true
}

// changedOffsets returns the groups whose target offsets differ from the plan, and the reason for the first. It skips
// groups that have resumed, and those in known, which were already reported. It also ignores an offset that MirrorMaker
// 2 has advanced, if the plan found that harmless.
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
		if !found || !r.move.Groups[i].Resumed.IsZero() || sortedContains(known, g.Group) {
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

// maySyncUndoWrite reports whether MirrorMaker 2's group offset sync may still overwrite an offset that was just
// written for an idle group. MirrorMaker 2 first reads the target offsets of all groups, and commits afterwards
// (KIP-545, 2.7). A sync that read them before the write would therefore commit its lower checkpoint.
func (r *runner) maySyncUndoWrite(p *plan.Plan) bool {
	return r.Now().Sub(r.move.Times.Written) < r.Quiet && slices.ContainsFunc(p.Groups, func(g plan.Group) bool {
		i, found := r.move.findGroup(g.Group)
		return found && r.move.Groups[i].Resumed.IsZero() && g.Persistence.IsOnlyRaised()
	})
}
