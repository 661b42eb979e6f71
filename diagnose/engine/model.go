package engine

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// modelWithoutLeftoverMembers returns the model in which the groups that have failed over are empty on a source that has
// just returned, as they will be when their sessions time out. It also returns a note for each flow with such groups.
func modelWithoutLeftoverMembers(s *snapshot.Snapshot, o Options) (*flow.Model, []finding.NotChecked) {
	model := newModel(s, o)
	var notes []finding.NotChecked
	for _, f := range model.AllFlows {
		groups := standing.GroupsWithLeftoverMembers(f, o.ReadableSince)
		if len(groups) == 0 {
			continue
		}
		since := "after the failover"
		if standing.PairOf(f).Record != standing.FailedOver {
			since = "that are not seen to commit, and may have died with the cluster"
		}
		s = withEmptyGroups(s, f.Source, groups)
		notes = append(notes, finding.NotChecked{
			Check: codes.GroupActiveOnBoth.String(),
			Flow:  f.Name(),
			Count: len(groups),
			Why: fmt.Sprintf("%s still lists members of %s %s. They are disregarded for one session timeout, "+
				"so check again in a minute", f.Source, flow.JoinTruncated(groups, 3), since),
		})
	}
	if len(notes) > 0 {
		withoutMembers := o.scope()
		withoutMembers.DisregardsMembers = true
		model = newModelFor(s, o, withoutMembers)
	}
	return model, notes
}

// withEmptyGroups takes sorted IDs. It copies what it changes, because whoever writes offsets must still see the members.
func withEmptyGroups(s *snapshot.Snapshot, alias string, ids []string) *snapshot.Snapshot {
	changed := *s
	changed.Clusters = slices.Clone(s.Clusters)
	for i := range changed.Clusters {
		if c := &changed.Clusters[i]; c.Alias == alias {
			c.Groups = withEmptyState(c.Groups, ids)
			c.GroupsBeforeCheckpoints = withEmptyState(c.GroupsBeforeCheckpoints, ids)
		}
	}
	return &changed
}

func withEmptyState(listed snapshot.Fact[[]snapshot.Group], ids []string) snapshot.Fact[[]snapshot.Group] {
	if !listed.Known() {
		return listed
	}
	groups := slices.Clone(listed.OrZero())
	for i := range groups {
		if _, isLeftover := slices.BinarySearch(ids, groups[i].ID); isLeftover {
			g := &groups[i]
			// The checks go by the state. The list of members stays, so that the report still counts them.
			g.State, g.Subscriptions, g.StateSince = snapshot.KnownFact(kafka.StateEmpty), nil, 0
		}
	}
	return snapshot.KnownFact(groups)
}

// newModel returns the model of a snapshot, with the groups selected that the run is about.
func newModel(s *snapshot.Snapshot, o Options) *flow.Model { return newModelFor(s, o, o.scope()) }

// modelWithout returns a function that makes the model again, with fewer group partitions.
func modelWithout(model *flow.Model, o Options) detect.ModelWithout {
	return func(isLeftOut func(flow.GroupPartition) bool) *flow.Model {
		scope := standing.ScopeOf(model)
		scope.IsLeftOut = isLeftOut
		narrower := newModelFor(model.Snap, o, scope)
		standing.Narrow(narrower)
		return narrower
	}
}

func (o Options) scope() standing.Scope {
	expected, _ := flow.CompilePatterns(o.Expect.Groups) // the settings file has refused an invalid one
	return standing.Scope{
		IsForMove:        o.IsForMove,
		IsWholeDiagnosis: o.OnlyCodes == nil,
		ReasonToIgnore:   o.ReasonToIgnoreGroup,
		IsExpected: func(f *flow.Flow, group string) bool {
			return flow.AnyMatch(expected, group) && o.Expect.Along(f.Source, f.Moves).AppliesToGroup(group)
		},
	}
}

// newModelFor sets the options before anything asks for a flow's purpose, which depends on them.
func newModelFor(s *snapshot.Snapshot, o Options, scope standing.Scope) *flow.Model {
	model := flow.NewModel(s)
	model.StateFile, model.LagHistory, model.IgnoreReason = o.StateFile, o.LagHistory, o.ignoreReason
	model.SavedFlows = o.SavedFlows
	model.ExpectedTopics, _ = flow.CompilePatterns(o.Expect.Topics) // the settings file has refused an invalid one
	standing.Prepare(model, scope)
	return model
}
