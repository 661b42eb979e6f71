package read

import (
	"cmp"
	"context"
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// ForgetSource treats the source as lost for the rest of the run, as --source-lost does, so that it is not contacted.
func (r *Reader) ForgetSource(s *situation.Situation) { r.Source, s.From.Lost = nil, true }

// Explain runs a read on which no offset depends. A failover waits for it only briefly, and goes on if it panics.
func (r *Reader) Explain(
	ctx context.Context, s *situation.Situation, what string, read func(context.Context),
) (bug *snapshot.UnknownReason) {
	if !s.IsSourceLost() {
		read(ctx)
		return nil
	}
	return r.session.Request.SlowReads.Explain(ctx, what+" on "+s.To.Alias, read)
}

// PlanOfAllGroups plans a failover of every group whose offsets are known, since only that shows what a lost source had. It
// sets s.SourceTopics to what the state file has.
func (r *Reader) PlanOfAllGroups(ctx context.Context, s *situation.Situation) (*plan.Plan, error) {
	fork := r.session.Fork()
	defer fork.Close()
	allGroups := planner.Selection{Move: moveOf(s, s.History.GroupsOn(s.From.Alias))}
	p, err := r.planWith(ctx, s, fork, allGroups, ForCheck)
	if err != nil {
		return nil, err
	}
	// Without a state file, only the plan that brought the groups says what they read on the target.
	if unread := s.History.PlanErrors(); len(unread) > 0 && s.State == nil {
		return nil, unread[0]
	}
	s.SourceTopics = cmp.Or(s.SavedInventory(), &saved.Inventory{}).Consumed
	return p, nil
}

// StateFromSource sets s.State to the groups' present offsets on the source, and their translations. Without groups, it
// takes those that the wave selects.
func (r *Reader) StateFromSource(ctx context.Context, s *situation.Situation, groups []string) error {
	live := s.WithSource
	if s.State == nil {
		facts := operations.FactsReader(r.session, s.Direction())(ctx, statefile.Facts{})
		if facts.Inventory == nil || len(facts.Inventory.Unread) > 0 {
			return readErrorOf(s.From.Alias, errors.New("not all of its groups could be read; mm2doctor diagnose shows why"))
		}
		s.State, live.SourceTopics = &statefile.State{Facts: facts}, facts.Inventory.Consumed
	}
	view := situation.NewSourceView(s.From.Alias, s.State.Inventory)
	set := view.SetOf(nameset.Filter(groups, view.HasGroup), nil)
	if len(groups) == 0 {
		var err error
		if set, err = scope.SelectAmong(view, history.Selection{Groups: s.Wave.Selection.Groups}, view.HasGroup); err != nil {
			return err
		}
	}

	rewinding := *r
	rewinding.planOptions.AllowRewind = true // a refused row would lose its translation; the drill's own plan has that guard
	p, err := rewinding.Plan(ctx, live, set, ForCheck)
	if err != nil {
		return err
	}
	if p.HasConnectionErrors() {
		return problem.Errorf(problem.Incomplete, "%s", p.Findings[0].Cause)
	}
	state := operations.StateOf(p, r.planning.Ledgers)
	state.Flow, state.Facts = s.Direction().String(), s.State.Facts
	s.State = state
	return nil
}
