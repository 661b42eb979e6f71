package outcome

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// AcrossFlows turns the outcomes along single flows into those of a deployment with a third cluster. Each then says where its
// group runs, and covers all flows that take the group's records from there to the standby. The worst is first.
func AcrossFlows(model *flow.Model, groups []finding.GroupOutcome) []finding.GroupOutcome {
	unprotected := outcomesWithoutStandby(model)
	if !model.HasThirdCluster() && len(unprotected) == 0 {
		return groups
	}
	d := deployment{outcomes: map[groupInFlow]*finding.GroupOutcome{}, isComplete: map[groupInFlow]bool{}, isMerged: map[groupInFlow]bool{}}
	flows := map[string]*flow.Flow{}
	for _, f := range model.Flows {
		flows[f.Name()] = f
	}
	for i, g := range groups {
		d.outcomes[groupInFlow{flows[g.Flow], g.Group}] = &groups[i]
	}
	for _, g := range groups {
		d.complete(groupInFlow{flows[g.Flow], g.Group})
	}
	groups = slices.DeleteFunc(groups, func(g finding.GroupOutcome) bool { return d.isMerged[groupInFlow{flows[g.Flow], g.Group}] })
	groups = withoutPastMoves(model, append(groups, unprotected...))
	sortGroups(groups)
	return groups
}

type groupInFlow struct {
	flow  *flow.Flow
	group string
}

type deployment struct {
	outcomes   map[groupInFlow]*finding.GroupOutcome
	isComplete map[groupInFlow]bool
	isMerged   map[groupInFlow]bool // it is that of a detour, and now a part of another
}

// complete returns the outcome with what other flows add to it, or nil if the flow has not judged the group.
func (d deployment) complete(key groupInFlow) *finding.GroupOutcome {
	g, f := d.outcomes[key], key.flow
	if g == nil || d.isComplete[key] {
		return g
	}
	d.isComplete[key] = true
	if g.Moved {
		g.RunsOn = []string{f.Target}
		return g
	}
	g.Standby = f.Target
	switch feeders := standing.GroupOf(f, g.Group).Elsewhere.Feeders; {
	case len(feeders) > 0:
		d.addFeeders(g, feeders)
	case len(standing.GroupOf(f, g.Group).UnreadHomes) == 0:
		g.RunsOn = []string{f.Source}
	}
	if d.addDetours(f, g); g.Outcome == finding.OutcomeResumes {
		g.Text = outcomeText(g, &finding.PartitionResult{})
	}
	return g
}

// addFeeders leaves open where the group runs unless all earlier hops were judged, since any cluster may only pass its offsets on.
func (d deployment) addFeeders(g *finding.GroupOutcome, feeders []*flow.Flow) {
	var homes []string
	areKnown := true
	for _, feeder := range feeders {
		hop := d.complete(groupInFlow{feeder, g.Group})
		g.IsIdle = g.IsIdle && hop != nil && hop.IsIdle
		addHop(g, hop)
		if areKnown = areKnown && hop != nil && len(hop.RunsOn) > 0; areKnown {
			homes = append(homes, hop.RunsOn...)
		}
	}
	if areKnown {
		g.RunsOn = sorted.Set(homes)
	}
}

func (d deployment) addDetours(f *flow.Flow, g *finding.GroupOutcome) {
	for _, row := range f.PartitionsOfGroup(g.Group) {
		detour := standing.RowOf(row).Detour
		if detour == nil {
			continue
		}
		key := groupInFlow{detour.Row.Flow, g.Group}
		if !d.isMerged[key] && detour.Row.SourceOffset().Known() {
			d.isMerged[key] = true
			addHop(g, d.outcomes[key])
		}
		g.Duplicates, g.NeedsCutover = g.Duplicates.Plus(detour.ConsumedSince), g.NeedsCutover || detour.IsSaved
		isExcused := detour.IsSaved || f.Ignores(slugs.ProgressNotSynced, g.Group, row.Topic)
		if detour.LacksOffset && !isExcused && Rank(g.Outcome) < Rank(finding.OutcomeNoOffset) {
			g.Outcome, g.Code, g.DecidingFlow = finding.OutcomeNoOffset, codes.GroupWithoutStandby, ""
			g.Text = fmt.Sprintf("has no offset in %s-%d on %s", detour.Row.TargetTopicName, row.Part, f.Target)
		}
	}
}

// addHop adds the outcome along another flow, which is nil if that was not judged. Counts add up, and the worse outcome stands.
func addHop(g, hop *finding.GroupOutcome) {
	if hop == nil {
		g.Duplicates = g.Duplicates.Plus(nil)
		return
	}
	own := *g
	if isWorse(hop, g) {
		*g = *hop
		g.Flow, g.RunsOn, g.Standby, g.Partitions, g.Affected = own.Flow, own.RunsOn, own.Standby, own.Partitions, min(hop.Affected, own.Partitions)
		g.Text, g.DecidingFlow = hop.Text+" (in "+hop.Flow+")", cmp.Or(hop.DecidingFlow, hop.Flow)
		keepOwnFault(g, own)
	}
	g.Duplicates, g.Skipped = own.Duplicates.Plus(hop.Duplicates), own.Skipped.Plus(hop.Skipped)
	g.Unreplicated, g.AssumesRepeats = own.Unreplicated.Plus(hop.Unreplicated), own.AssumesRepeats || hop.AssumesRepeats
}

// keepOwnFault keeps a worse outcome of an earlier hop, such as a wait, from hiding what is wrong with this one.
func keepOwnFault(g *finding.GroupOutcome, own finding.GroupOutcome) {
	if g.Code == 0 && own.Code != 0 {
		g.Code, g.DecidingFlow, g.IsStopped, g.IsOnlyStopped = own.Code, own.DecidingFlow, own.IsStopped, own.IsOnlyStopped
	}
	if own.OpenLink.IsStop() {
		g.OpenLink = own.OpenLink
	}
}

// isWorse also counts what leaves the outcome as it is for now, such as a stop.
func isWorse(a, b *finding.GroupOutcome) bool {
	hasFault := func(g *finding.GroupOutcome) bool {
		return g.Code != 0 || g.Stalled || g.OpenLink.Wait != finding.NoWait
	}
	order := slices.Compare(rankOfGroup(*a), rankOfGroup(*b))
	return order > 0 || order == 0 && hasFault(a) && !hasFault(b)
}

func outcomesWithoutStandby(model *flow.Model) (groups []finding.GroupOutcome) {
	if !standing.ScopeOf(model).IsWholeDiagnosis || standing.ScopeOf(model).IsForMove {
		return nil
	}
	for _, f := range model.Flows {
		for _, id := range standing.RosterOf(f).LeftWithoutStandby {
			if f.Ignores(slugs.GroupWithoutStandby, id, "") {
				continue
			}
			homes := standing.GroupOf(f, id).Elsewhere.Homes
			groups = append(groups, finding.GroupOutcome{
				Flow:    f.Name(),
				Group:   id,
				RunsOn:  homes,
				Outcome: finding.OutcomeNoStandby,
				Code:    codes.GroupWithoutStandby,
				Text:    "has moved to " + homes[0] + ", where it has no standby",
				Loss:    finding.Loss{Skipped: &finding.CountRange{}, Unreplicated: &finding.CountRange{}, Missing: &finding.CountRange{}},
			})
		}
	}
	return groups
}

// withoutPastMoves drops the moves that have gone well, if another outcome says what protects their groups now.
func withoutPastMoves(model *flow.Model, groups []finding.GroupOutcome) []finding.GroupOutcome {
	homes := map[string][]string{}
	for _, g := range groups {
		if !g.Moved {
			homes[g.Group] = append(homes[g.Group], g.RunsOn...)
		}
	}
	return slices.DeleteFunc(groups, func(g finding.GroupOutcome) bool {
		isNewHome := func(home string) bool { return model.IsSameCluster(home, g.RunsOn[0]) }
		return g.Moved && g.Outcome == finding.OutcomeResumes && g.Code == 0 && slices.ContainsFunc(homes[g.Group], isNewHome)
	})
}
