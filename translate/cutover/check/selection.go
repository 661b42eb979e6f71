package check

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/note"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// TakeInventory returns the source's groups and topics. If the source is lost, they come from the state file and the
// checkpoints, and found.Plan is set to a plan for all of them.
func TakeInventory(ctx context.Context, in *read.Reader, s *situation.Situation, found *Result) (*situation.SourceView, error) {
	if !s.IsSourceLost() {
		view, err := in.Inventory(ctx, s)
		if err == nil {
			found.Inventory = view.Inventory
		}
		return view, err
	}
	all, err := in.PlanOfAllGroups(ctx, s)
	if err != nil {
		return nil, err
	}
	found.Plan = all
	found.UnsetGroups = lists.Filter(all.UnsetGroups, func(unset plan.Shortfall) bool { return scope.WouldFailOver(s, unset.Group) })
	found.AddNotes(note.UnknownSource(s, all, found.UnsetGroups)...)
	return scope.RecallInventory(s, all), nil
}

// selectWave sets the groups and topics that move.
func selectWave(s *situation.Situation, found *Result, view *situation.SourceView) error {
	chosen, err := scope.Choose(s, view)
	if err != nil {
		return err
	}
	found.Set, found.TakesAll, found.selectedGroups = chosen.Set, chosen.TakesAll, chosen.Groups
	s.Previous, s.Outputs = chosen.Previous, chosen.Outputs
	if len(chosen.Added) > 0 && len(s.AddedTopics) == 0 { // a failback replicates only the topics that its history has
		s.AddedTopics = session.NamesWithoutWildcards(s.Wave.Selection.Topics)
	}
	return nil
}

// settleTopics adds the topics that a failback must bring along, and removes those of the groups' other parts.
func settleTopics(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *Result, view *situation.SourceView, save SaveWave,
) error {
	if err := addLackingTopics(ctx, in, s, found.Readiness, view, save); err != nil {
		return err
	}
	divided := thirdcluster.GroupsWithOtherParts(s, found.Groups, view)
	live, err := in.SourceGroups(ctx, s, divided)
	if err != nil {
		return err
	}
	found.Topics, s.SourceTopics = scope.NarrowToMovingParts(s, found.Set, view, divided, live)
	found.Staying = thirdcluster.StayingSubscriptions(s, found.Groups)
	found.AddNotes(note.StayingParts(s, found.Staying)...)
	if !found.IsConsumersOnly {
		found.LinkedSets = view.LinkedSets(found.Groups)
	}
	return nil
}
