package outcome

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
)

// acrossFlows turns the outcomes along single flows into those of a deployment with a third cluster. Each then says where its
// group runs, and covers all flows that take the group's records from there to the standby.
func acrossFlows(model *flow.Model, groups []finding.GroupOutcome) []finding.GroupOutcome {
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
	groups = append(groups, unprotected...)
	markPastMoves(model, groups)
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
	g.RunsOn, g.Standby = []string{f.Source}, f.Target
	if e := residence.ElsewhereOf(f, g.Group); len(e.Feeders) > 0 {
		g.RunsOn = e.Homes
		for _, feeder := range e.Feeders {
			hop := d.complete(groupInFlow{feeder, g.Group})
			g.IsIdle = g.IsIdle && hop != nil && hop.IsIdle
			addHop(g, hop)
		}
	}
	if d.addDetours(f, g); g.Outcome == finding.OutcomeResumes {
		g.Text = outcomeText(g, &finding.PartitionResult{})
	}
	return g
}

func (d deployment) addDetours(f *flow.Flow, g *finding.GroupOutcome) {
	for _, row := range f.PartitionsOfGroup(g.Group) {
		detour, exists := residence.DetourOf(row)
		if !exists {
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
			g.Outcome, g.Code, g.DecidingFlow = finding.OutcomeNoOffset, codes.GroupWithoutStandby.String(), ""
			g.Text = fmt.Sprintf("has no offset in %s-%d on %s", detour.Row.TargetTopicName, row.Part, f.Target)
		}
	}
}

// addHop adds the outcome along another flow, which is nil if that was not judged. Counts add up, and the worse outcome stands.
func addHop(g, hop *finding.GroupOutcome) {
	if hop == nil {
		g.Duplicates = g.Duplicates.Plus(nil)
	} else {
		g.Duplicates, g.Skipped = g.Duplicates.Plus(hop.Duplicates), g.Skipped.Plus(hop.Skipped)
		g.Unreplicated, g.AssumesRepeats = g.Unreplicated.Plus(hop.Unreplicated), g.AssumesRepeats || hop.AssumesRepeats
	}
	if hop != nil && isWorse(hop, g) {
		own := *g
		*g = *hop
		g.Flow, g.RunsOn, g.Standby, g.Partitions, g.Affected = own.Flow, own.RunsOn, own.Standby, own.Partitions, min(hop.Affected, own.Partitions)
		g.Duplicates, g.Skipped, g.Unreplicated = own.Duplicates, own.Skipped, own.Unreplicated
		g.Text, g.DecidingFlow = hop.Text+" (in "+hop.Flow+")", cmp.Or(hop.DecidingFlow, hop.Flow)
	}
}

// isWorse also counts what leaves the outcome as it is for now, such as a stop.
func isWorse(a, b *finding.GroupOutcome) bool {
	hasFault := func(g *finding.GroupOutcome) bool { return g.Code != "" || g.Stalled || g.Holdup != "" }
	order := slices.Compare(rankOfGroup(*a), rankOfGroup(*b))
	return order > 0 || order == 0 && hasFault(a) && !hasFault(b)
}

func outcomesWithoutStandby(model *flow.Model) (groups []finding.GroupOutcome) {
	if !model.IsWholeDiagnosis || model.IsForMove {
		return nil
	}
	for _, f := range model.Flows {
		for _, id := range residence.GroupsLeftWithoutStandby(f) {
			if f.Ignores(slugs.GroupWithoutStandby, id, "") {
				continue
			}
			homes := residence.ElsewhereOf(f, id).Homes
			groups = append(groups, finding.GroupOutcome{
				Flow:    f.Name(),
				Group:   id,
				RunsOn:  homes,
				Outcome: finding.OutcomeNoStandby,
				Code:    codes.GroupWithoutStandby.String(),
				Text:    "has moved to " + homes[0] + ", where it has no standby",
				Loss:    finding.Loss{Skipped: &finding.CountRange{}, Unreplicated: &finding.CountRange{}, Missing: &finding.CountRange{}},
			})
		}
	}
	return groups
}

// markPastMoves finds the moves that have gone well, and of whose groups another outcome says what protects them now.
func markPastMoves(model *flow.Model, groups []finding.GroupOutcome) {
	homes := map[string][]string{}
	for _, g := range groups {
		if !g.Moved {
			homes[g.Group] = append(homes[g.Group], g.RunsOn...)
		}
	}
	for i := range groups {
		g := &groups[i]
		isNewHome := func(home string) bool { return model.IsSameCluster(home, g.RunsOn[0]) }
		g.IsPastMove = g.Moved && g.Outcome == finding.OutcomeResumes && g.Code == "" && slices.ContainsFunc(homes[g.Group], isNewHome)
	}
}
