package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// IgnoreOneOffGroupsLine returns the setting that leaves the groups out of the verdict, and later ones that are named like them.
func IgnoreOneOffGroupsLine(f *flow.Flow, groups []string) string {
	patterns := sorted.Set(lists.Map(groups, func(group string) string { return patternOfOneOff(f, group) }))
	return finding.IgnoreLine(lists.Map(patterns, func(pattern string) finding.IgnoreEntry {
		return finding.IgnoreEntry{Group: pattern, Reason: "one-off"}
	})...)
}

// patternOfOneOff puts * for the last part of a name, unless that would match a group which may be in use.
func patternOfOneOff(f *flow.Flow, group string) string {
	prefix := group[:strings.LastIndexAny(group, "-_.")+1]
	mayBeInUse := func(g snapshot.Group) bool {
		return strings.HasPrefix(g.ID, prefix) && !standing.GroupOf(f, g.ID).MayBeOneOff
	}
	if strings.Trim(prefix, "-_.") == "" || slices.ContainsFunc(f.Src.Groups().OrZero(), mayBeInUse) {
		return group
	}
	return prefix + "*"
}
