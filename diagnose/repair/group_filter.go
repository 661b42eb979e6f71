package repair

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// LiteralPattern returns the entry of a filter list that matches one name. A comma would end the entry.
func LiteralPattern(name string) string {
	return strings.ReplaceAll(regexp.QuoteMeta(name), ",", `\x2c`)
}

// ExcludeGroupsFix returns a fix that adds the groups to groups.exclude. Setting that key replaces its default, so the
// fix repeats the current patterns or, if they are unknown, the default ones.
func ExcludeGroupsFix(f *flow.Flow, groups []string, text string) Fix {
	var steps []Step
	for _, own := range f.PerConnector(flow.CheckpointConnectorClass) {
		added := slices.Sorted(slices.Values(groups))
		if own != f {
			if added = slices.DeleteFunc(added, func(id string) bool { return own.GroupFilterDecision(id).IsExcluded() }); len(added) == 0 {
				continue
			}
		}
		var patterns []string
		if current, known := own.Setting(flow.CheckpointConnectorClass, mm2.KeyGroupsExclude).Value(); !known {
			patterns = append(patterns, mm2.DefaultGroupsExclude)
			text += " (keep the existing entries of groups.exclude)"
		} else if current.Value != "" {
			patterns = append(patterns, current.Value)
		}
		steps = append(steps, groupsExcludeStep(f, own, append(patterns, literalPatterns(added)...)))
	}
	return groupsExcludeFix(f, steps, text)
}

// UndoGroupExclusionFix returns a fix that takes the entries which ExcludeGroupsFix has added out of groups.exclude.
func UndoGroupExclusionFix(f *flow.Flow, groups []string, text string) Fix {
	var steps []Step
	for _, own := range f.PerConnector(flow.CheckpointConnectorClass) {
		current := mm2.SplitList(own.Setting(flow.CheckpointConnectorClass, mm2.KeyGroupsExclude).OrZero().Value)
		if kept := without(current, literalPatterns(groups)); own == f || len(kept) < len(current) {
			steps = append(steps, groupsExcludeStep(f, own, kept))
		}
	}
	return groupsExcludeFix(f, steps, text)
}

func groupsExcludeStep(f, own *flow.Flow, patterns []string) Step {
	return OnConnector(f, own, SetConfigStep(own, mm2.KeyGroupsExclude, strings.Join(patterns, ", ")))
}

func groupsExcludeFix(f *flow.Flow, steps []Step, text string) Fix {
	return Fix{Flow: f, Text: text + DeploymentPhrasesFor(f).ApplyConfigHint + ".", WaitMs: RestartToFirstCommitMs(f), Steps: steps}
}

// AskForHomeFix takes the place of a change of the group filters of two opposite flows, while the group's home is unknown.
func AskForHomeFix(f *flow.Flow, group string) Fix {
	fix := SettleHomeFix(f, group)
	fix.Text = fmt.Sprintf("Where does %s run? Declare that in .mm2doctor.yaml, as homes: {%q: %s}, or with %s, or with "+
		"[%[3]s, %[4]s] if each cluster has its own. Change no group filter until then.", group, flow.QuotePattern(group), f.Source, f.Target)
	return fix
}
