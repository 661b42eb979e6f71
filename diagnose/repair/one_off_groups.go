package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// IgnoreOneOffGroupsLine returns the setting that leaves the groups out of the verdict, and later ones that are named like them.
func IgnoreOneOffGroupsLine(f *flow.Flow, groups []string) string {
	patternOf := map[string]string{} // by prefix, since each takes a pass over all groups
	patterns := sorted.Set(lists.Map(groups, func(group string) string {
		prefix := prefixOfOneOff(group)
		if _, isJudged := patternOf[prefix]; !isJudged {
			patternOf[prefix] = patternFor(f, prefix)
		}
		return cmp.Or(patternOf[prefix], group)
	}))
	return finding.IgnoreLine(lists.Map(patterns, func(pattern string) finding.IgnoreEntry {
		return finding.IgnoreEntry{Group: pattern, Reason: "one-off"}
	})...)
}

// generatedName matches a name that ends in a random ID or a UUID, such as ci-smoke-38750e47, and captures what precedes that.
var generatedName = lazy.MustCompile(`^(.*?[-_.])[0-9a-f]{8}[0-9a-f-]*$`)

// HasGeneratedName reports whether a group's name ends in a random ID.
func HasGeneratedName(group string) bool { return generatedName.MatchString(group) }

// prefixOfOneOff returns a name without its generated ID, or else without its last part.
func prefixOfOneOff(group string) string {
	if match := generatedName.FindStringSubmatch(group); match != nil {
		return match[1]
	}
	return group[:strings.LastIndexAny(group, "-_.")+1]
}

// patternFor returns "" if the prefix also matches a group that may be in use, on either cluster.
func patternFor(f *flow.Flow, prefix string) string {
	mayBeInUse := func(g snapshot.Group) bool {
		return strings.HasPrefix(g.ID, prefix) && !standing.GroupOf(f, g.ID).MayBeOneOff && !isEarlierRun(f, g.ID, prefix)
	}
	isInUse := slices.ContainsFunc(f.Src.Groups().OrZero(), mayBeInUse) || slices.ContainsFunc(f.Dst.Groups().OrZero(), mayBeInUse)
	if isInUse || strings.Trim(prefix, "-_.") == "" {
		return ""
	}
	return prefix + "*"
}

// isEarlierRun reports whether a stopped group differs from a one-off only in its generated ID. MirrorMaker 2 finds such a group
// after some minutes, so its checkpoints are no sign that anybody needs it.
func isEarlierRun(f *flow.Flow, group, prefix string) bool {
	isStopped := !f.Src.GroupHasMembers(group) && !f.Dst.GroupHasMembers(group)
	return isStopped && generatedName.MatchString(group) && prefixOfOneOff(group) == prefix && standing.ScopeOf(f.Model).MayDoWithout(f, group)
}
