package repair

import (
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
	var patterns []string
	if current, known := f.Setting(flow.CheckpointConnectorClass, mm2.KeyGroupsExclude).Value(); !known {
		patterns = append(patterns, mm2.DefaultGroupsExclude)
		text += " (keep the existing entries of groups.exclude)"
	} else if current.Value != "" {
		patterns = append(patterns, current.Value)
	}
	for _, group := range slices.Sorted(slices.Values(groups)) {
		patterns = append(patterns, LiteralPattern(group))
	}
	return groupsExcludeFix(f, patterns, text)
}

// UndoGroupExclusionFix returns a fix that takes the entries which ExcludeGroupsFix has added out of groups.exclude.
func UndoGroupExclusionFix(f *flow.Flow, groups []string, text string) Fix {
	wasAdded := map[string]bool{}
	for _, group := range groups {
		wasAdded[LiteralPattern(group)] = true
	}
	current := mm2.SplitList(f.Setting(flow.CheckpointConnectorClass, mm2.KeyGroupsExclude).OrZero().Value)
	return groupsExcludeFix(f, slices.DeleteFunc(current, func(pattern string) bool { return wasAdded[pattern] }), text)
}

func groupsExcludeFix(f *flow.Flow, patterns []string, text string) Fix {
	return Fix{
		Flow:   f,
		Text:   text + DeploymentPhrasesFor(f).ApplyConfigHint + ".",
		WaitMs: RestartToFirstCommitMs(f),
		Steps:  []Step{SetConfigStep(f, mm2.KeyGroupsExclude, strings.Join(patterns, ", "))},
	}
}
