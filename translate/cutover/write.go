package cutover

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// errActiveAgain cancels a write if the moving producers and consumers are no longer known to be inactive once the
// operator has confirmed it.
var errActiveAgain = errors.New("the wave is no longer quiet")

// write saves the plan, commits its offsets on the target, and records that in the move. It follows the quiet period,
// in which the moving producers and consumers were seen to be inactive. It returns false, without an error, if
// something has changed since and the move must wait again.
//
// The context waiting limits the verification and the confirmation, while ctx limits the commits.
func (r *runner) write(ctx, waiting context.Context, p *plan.Plan, log *activityLog) (isWritten bool, _ error) {
	p.SetDigest()
	if err := r.takeOverFromServices(waiting); err != nil {
		return false, err
	}
	// A plan without commits is applied unasked. A failover must ask all the same, since it records that production has moved.
	if p.Summary.ToCommit == 0 && r.move.IsFailover() {
		switch err := r.confirm(waiting, "No offset has to be set. Record the failover", p.To, log); {
		case errors.Is(err, errActiveAgain):
			return false, nil
		case err != nil:
			return false, err
		}
	}
	// Applying a plan without commits reads nothing from the target. Verify it here, to notice a commit during the
	// quiet period.
	if p.Summary.ToCommit == 0 && !r.move.IsProducersOnly() {
		v, err := r.verify(waiting, p, nil)
		if err != nil {
			return false, err
		}
		if groups, reason := r.changedOffsets(p, v, nil); len(groups) > 0 {
			changed := Wait{Kind: WaitRefusal, Names: sorted.Set(groups), Detail: reason}
			r.report(Event{Kind: EventWaiting, Waits: []Wait{changed}})
			return false, nil
		}
	}

	if err := r.Store.SavePlan(r.wave, p); err != nil {
		return false, refusef("saving the plan: %w; free some space, then run the same command again", err)
	}
	if r.move.IsProducersOnly() {
		r.recordWrite(p, log.last)
		return true, r.save()
	}

	result, err := r.apply(ctx, p, func(question string, to plan.Cluster) error {
		return r.confirm(waiting, question, to, log)
	})
	switch {
	case errors.Is(err, errActiveAgain):
		return false, nil
	case result == nil || result.Outcome == nil:
		return false, problem.Wrap(cmp.Or(problem.KindOf(err), problem.Incomplete), err)
	case result.Outcome.IsAsPlanned() && err == nil:
		r.recordWrite(p, log.last)
		r.move.Shortfalls = slices.Concat(r.move.Shortfalls.WholeGroups(), result.Outcome.Shortfalls)
		discountUnwritten(r.move, p, result.Outcome)
		if !r.move.IsDrill() {
			r.move.SetLateSync(history.LateSync{LateSync: result.Outcome.LateSync, Journal: result.JournalPath})
		}
		return true, r.save()
	}

	if changed, ok := changedGroups(result.Outcome); ok {
		r.report(Event{Kind: EventWaiting, Waits: []Wait{changed}})
		return false, nil
	}
	r.report(Event{Kind: EventRefused, Outcome: result.Outcome})
	if result.Outcome.WillNotLast() {
		return false, problem.Errorf(problem.PartialWrite, "the offsets will not last; do not start the consumers on %q yet. "+
			"Follow the fix that cutover check gives for %s, then continue the move", r.toInfo.Alias, codes.WillBeOverwritten)
	}
	if result.Outcome.Wrote {
		return false, problem.Errorf(problem.PartialWrite, "only some offsets were written; "+
			"do not start the consumers on %q yet", r.toInfo.Alias)
	}
	return false, refusef("no offset was written")
}

// apply commits a plan's offsets on the target. It logs them in a new journal, the file from which they can be rolled
// back, and records its name in the move. Nothing is written if confirm returns an error.
func (r *runner) apply(
	ctx context.Context, p *plan.Plan, confirm func(question string, to plan.Cluster) error,
) (*operations.Result, error) {
	s := r.sessionFor(r.move.GroupIDs())
	defer s.Close()
	e := operations.Executor{
		Session:     s,
		JournalPath: r.Store.FreeJournalPath(r.wave),
		BeforeWrite: r.BeforeWrite,
		IsDrill:     r.move.IsDrill(),
		Ignored:     r.Planning.Ignored,
		Options: apply.Options{
			Tool:              r.Planning.Tool,
			IdleCheckDuration: -1, // the quiet period has shown that the groups are idle
			Now:               r.Now,
			Sleep:             r.Sleep,
			Progress:          s.Progress,
		},
	}

	e.Confirm = func(_ context.Context, question string, to plan.Cluster) error {
		if err := confirm(question, to); err != nil {
			return err
		}
		// The journal is recorded before the write, so that a kill cannot lose it.
		r.move.Journals = append(r.move.Journals, filepath.Base(e.JournalPath))
		return r.save()
	}

	result, err := e.Apply(ctx, p)

	// Forget journals that are missing or empty: their attempts ended before they wrote anything.
	r.move.Journals = slices.DeleteFunc(r.move.Journals, func(name string) bool {
		info, err := os.Stat(r.Store.Path(name))
		return errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0
	})
	return result, err
}

// confirm asks the operator to confirm the write. The answer may take minutes, so confirm then checks again that no
// producer or consumer has become active.
func (r *runner) confirm(ctx context.Context, question string, to plan.Cluster, log *activityLog) error {
	// Group offset sync goes on during a drill's prompt, and could outdate each plan before the operator has answered.
	if r.Confirm == nil || r.isConfirmed && r.move.IsDrill() {
		return nil
	}
	if err := r.Confirm(ctx, question, to); err != nil {
		return err
	}
	r.move.Times.Confirmed = r.Now().UTC()
	r.isConfirmed = true
	if isStill, _ := r.observe(ctx, log); !isStill { // the next observation reports a failed read
		return errActiveAgain
	}
	return nil
}

// changedGroups returns a Wait with the groups that apply refused because they became active or changed after the plan
// was made. ok is true only if nothing else went wrong and no offset was written, so that the move can try again.
func changedGroups(out *apply.Outcome) (_ Wait, ok bool) {
	w := Wait{Kind: WaitRefusal}
	for _, g := range out.Groups {
		switch g.Code {
		case codes.RefusedActiveGroup, codes.PlanStale, codes.CommitsWithoutMembers:
			w.Names = append(w.Names, g.Group)
			w.Detail = cmp.Or(w.Detail, g.Reason)
		case 0, codes.PartlyApplied:
		default:
			return w, false
		}
	}
	return w, len(w.Names) > 0 && !out.Wrote
}
