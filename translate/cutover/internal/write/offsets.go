package write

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
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/quiet"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/verify"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// errActiveAgain cancels a write if the moving producers and consumers are no longer known to be inactive once the
// operator has confirmed it.
var errActiveAgain = errors.New("the wave is no longer quiet")

// writeOffsets saves the plan, commits its offsets on the target, and records that in the move. It follows the quiet period,
// in which the moving producers and consumers were seen to be inactive. It returns false, without an error, if
// something has changed since and the move must wait again.
//
// The context waiting limits the verification and the confirmation, while ctx limits the commits.
func writeOffsets(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
	p *plan.Plan, log *quiet.ActivityLog,
) (isWritten bool, _ error) {
	p.SetDigest()
	if err := takeOverFromServices(waiting, s, rec); err != nil {
		return false, err
	}
	// A plan without commits is applied unasked. A failover must ask all the same, since it records that production has moved.
	if p.Summary.ToCommit == 0 && rec.Move.IsFailover() {
		switch err := confirm(waiting, in, s, rec, opts, "No offset has to be set. Record the failover", p.To, log); {
		case errors.Is(err, errActiveAgain):
			return false, nil
		case err != nil:
			return false, err
		}
	}
	// Applying a plan without commits reads nothing from the target. Verify it here, to notice a commit during the
	// quiet period.
	if p.Summary.ToCommit == 0 && !rec.Move.IsProducersOnly() {
		v, err := verify.Offsets(waiting, in, s, rec, p, nil)
		if err != nil {
			return false, err
		}
		if groups, reason := verify.ChangedOffsets(s, rec, p, v, nil); len(groups) > 0 {
			changed := cutover.Wait{Kind: cutover.WaitRefusal, Names: sorted.Set(groups), Detail: reason}
			rec.Report(cutover.Event{Kind: cutover.EventWaiting, Waits: []cutover.Wait{changed}})
			return false, nil
		}
	}

	if err := rec.Store.SavePlan(s.Wave, p); err != nil {
		return false, cutover.Refusef("saving the plan: %w; free some space, then run the same command again", err)
	}
	if rec.Move.IsProducersOnly() {
		rec.AddWrite(s, opts, p, log.Last)
		return true, rec.Save()
	}

	result, err := commit(ctx, in, s, rec, opts, p, func(question string, to plan.Cluster) error {
		return confirm(waiting, in, s, rec, opts, question, to, log)
	})
	switch {
	case errors.Is(err, errActiveAgain):
		return false, nil
	case result == nil || result.Outcome == nil:
		return false, problem.Wrap(cmp.Or(problem.KindOf(err), problem.Incomplete), err)
	case result.Outcome.IsAsPlanned() && err == nil:
		rec.AddWrite(s, opts, p, log.Last)
		rec.Move.Shortfalls = slices.Concat(rec.Move.Shortfalls.WholeGroups(), result.Outcome.Shortfalls)
		discountUnwritten(rec.Move, p, result.Outcome)
		if !rec.Move.IsDrill() {
			rec.Move.SetLateSync(history.LateSync{LateSync: result.Outcome.LateSync, Journal: result.JournalPath})
		}
		return true, rec.Save()
	}

	if changed, ok := changedGroups(result.Outcome); ok {
		if mayBeOutdatedBySync(rec, result.Outcome) {
			if again := quiet.ReplanAfterSync(waiting, in, s, rec, log, p); again != nil {
				return writeConfirmedOffsets(ctx, waiting, in, s, rec, opts, again, log)
			}
		}
		rec.Report(cutover.Event{Kind: cutover.EventWaiting, Waits: []cutover.Wait{changed}})
		return false, nil
	}
	rec.Report(cutover.Event{Kind: cutover.EventRefused, Outcome: result.Outcome})
	if result.Outcome.WillNotLast() {
		return false, problem.Errorf(problem.PartialWrite, "the offsets will not last; do not start the consumers on %q yet. "+
			"Follow the fix that cutover check gives for %s, then continue the move", s.To.Alias, codes.WillBeOverwritten)
	}
	if result.Outcome.Wrote {
		return false, problem.Errorf(problem.PartialWrite, "only some offsets were written; "+
			"do not start the consumers on %q yet", s.To.Alias)
	}
	return false, cutover.Refusef("no offset was written")
}

// mayBeOutdatedBySync is false if a group has had members, and in a drill, which makes its plan after the quiet period anyway.
func mayBeOutdatedBySync(rec *record.Recorder, out *apply.Outcome) bool {
	hadMembers := slices.ContainsFunc(out.Groups, func(g apply.GroupOutcome) bool { return g.Code == codes.RefusedActiveGroup })
	return !hadMembers && !rec.Move.IsDrill()
}

// writeConfirmedOffsets is writeOffsets for a new plan of the offsets that the operator has already confirmed.
func writeConfirmedOffsets(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
	p *plan.Plan, log *quiet.ActivityLog,
) (isWritten bool, _ error) {
	if err := checkFinalPlan(waiting, in, s, rec, p, log.Last); err != nil {
		return false, err
	}
	if opts.Confirm != nil { // nil would be recorded as --yes
		opts.Confirm = func(context.Context, string, plan.Cluster) error { return nil }
	}
	return writeOffsets(ctx, waiting, in, s, rec, opts, p, log)
}

// commit commits a plan's offsets on the target. It logs them in a new journal, the file from which they can be rolled
// back, and records its name in the move. Nothing is written if confirm returns an error.
func commit(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
	p *plan.Plan, confirm func(question string, to plan.Cluster) error,
) (*operations.Result, error) {
	fork := in.SessionFor(rec.Move.GroupIDs())
	defer fork.Close()
	e := operations.Executor{
		Session:     fork,
		JournalPath: rec.Store.FreeJournalPath(s.Wave),
		BeforeWrite: opts.BeforeWrite,
		IsDrill:     rec.Move.IsDrill(),
		Ignored:     s.Ignored,
		Options: apply.Options{
			Tool:              s.Tool,
			IdleCheckDuration: -1, // the quiet period has shown that the groups are idle
			Now:               rec.Now,
			Sleep:             rec.Sleep,
			Progress:          fork.Progress,
		},
	}

	e.Confirm = func(_ context.Context, question string, to plan.Cluster) error {
		if err := confirm(question, to); err != nil {
			return err
		}
		// The journal is recorded before the write, so that a kill cannot lose it.
		rec.Move.Journals = append(rec.Move.Journals, filepath.Base(e.JournalPath))
		return rec.Save()
	}

	result, err := e.Apply(ctx, p)

	// Forget journals that are missing or empty: their attempts ended before they wrote anything.
	rec.Move.Journals = slices.DeleteFunc(rec.Move.Journals, func(name string) bool {
		info, err := os.Stat(rec.Store.Path(name))
		return errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0
	})
	return result, err
}

// confirm asks the operator to confirm the write. The answer may take minutes, so confirm then checks again that no
// producer or consumer has become active.
func confirm(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
	question string, to plan.Cluster, log *quiet.ActivityLog,
) error {
	// Group offset sync goes on during a drill's prompt, and could outdate each plan before the operator has answered.
	if opts.Confirm == nil || rec.IsConfirmed && rec.Move.IsDrill() {
		return nil
	}
	if err := opts.Confirm(ctx, question, to); err != nil {
		return err
	}
	rec.Move.Times.Confirmed = rec.Now().UTC()
	rec.IsConfirmed = true
	if isStill, _ := quiet.Observe(ctx, in, s, rec, log); !isStill { // the next observation reports a failed read
		return errActiveAgain
	}
	return nil
}

// changedGroups returns a Wait with the groups that apply refused because they became active or changed after the plan
// was made. ok is true only if nothing else went wrong and no offset was written, so that the move can try again.
func changedGroups(out *apply.Outcome) (_ cutover.Wait, ok bool) {
	w := cutover.Wait{Kind: cutover.WaitRefusal}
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

// discountUnwritten subtracts from the Written counts the planned commits that proved unnecessary, because group offset
// sync had brought the group to those offsets since the plan was made. A rollback has nothing to restore for such a
// group, and relies on a count of 0 to record it as rolled back with the others.
func discountUnwritten(m *history.Move, p *plan.Plan, out *apply.Outcome) {
	wasCorrect := map[string]bool{}
	for _, g := range out.Groups {
		wasCorrect[g.Group] = g.State == apply.StateAlreadyCorrect
	}
	for g, row := range p.Rows() {
		if moved := m.Group(g.Group); moved != nil && wasCorrect[g.Group] && row.Action == plan.ActionCommit {
			moved.Offsets.Written--
			m.Offsets.Written--
		}
	}
}
