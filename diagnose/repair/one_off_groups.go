package repair

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// IgnoreOneOffGroupsLine returns the setting that leaves the groups out of the verdict, and later ones that are named like them. It
// omits a group that no pattern tells from one in use, and returns "" if none is left.
func IgnoreOneOffGroupsLine(f *flow.Flow, groups []string) string {
	isSafe := map[string]bool{} // by pattern, since each takes a pass over all groups
	var patterns []string
	for _, group := range groups {
		prefix := prefixOfOneOff(group)
		for _, pattern := range []string{withoutBlanks(prefix) + "*", withoutBlanks(group)} {
			if _, isJudged := isSafe[pattern]; !isJudged {
				isSafe[pattern] = pattern == group && !strings.ContainsAny(group, "*?") || matchesOnlyOneOffs(f, pattern, prefix)
			}
			if isSafe[pattern] {
				patterns = append(patterns, pattern)
				break
			}
		}
	}
	if len(patterns) == 0 {
		return ""
	}
	return finding.IgnoreLine(lists.Map(sorted.Set(patterns), func(pattern string) finding.IgnoreEntry {
		return finding.IgnoreEntry{Group: pattern, Reason: "one-off"}
	})...)
}

var blank = lazy.MustCompile(`[\s\p{Z}]`)

// withoutBlanks puts a wildcard for each blank, because the screen joins blanks and the settings file trims them.
func withoutBlanks(name string) string { return blank.ReplaceAllString(name, "?") }

// generatedName matches a name that ends in a random ID, a UUID or the number of a build, such as ci-smoke-38750e47 or ci-4711,
// and captures what precedes that. Shorter numbers tell the instances of one application apart.
var generatedName = lazy.MustCompile(`^(.*?[-_.])(?:[0-9a-f]{8}[0-9a-f-]*|\d{4,})$`)

// HasGeneratedName reports whether a group's name ends in a random ID or the number of a build.
func HasGeneratedName(group string) bool { return generatedName.MatchString(group) }

// prefixOfOneOff returns a name without its generated ID, or else without its last part.
func prefixOfOneOff(group string) string {
	if match := generatedName.FindStringSubmatch(group); match != nil {
		return match[1]
	}
	return group[:strings.LastIndexAny(group, "-_.")+1]
}

// matchesOnlyOneOffs is false if a pattern also matches a group that may be in use, on either cluster, or if it has nothing of a name.
func matchesOnlyOneOffs(f *flow.Flow, pattern, prefix string) bool {
	mayBeInUse := func(g snapshot.Group) bool {
		return settingsfile.MatchWildcards(pattern, g.ID) && !standing.GroupOf(f, g.ID).MayBeOneOff && !isEarlierRun(f, g.ID, prefix)
	}
	isInUse := slices.ContainsFunc(f.Src.Groups().OrZero(), mayBeInUse) || slices.ContainsFunc(f.Dst.Groups().OrZero(), mayBeInUse)
	return !isInUse && strings.Trim(pattern, "-_.*?") != ""
}

// isEarlierRun reports whether a stopped group differs from a one-off only in its generated ID. MirrorMaker 2 finds such a group
// after some minutes, so its checkpoints are no sign that anybody needs it.
func isEarlierRun(f *flow.Flow, group, prefix string) bool {
	isStopped := !f.Src.GroupHasMembers(group) && !f.Dst.GroupHasMembers(group)
	return isStopped && generatedName.MatchString(group) && prefixOfOneOff(group) == prefix && standing.ScopeOf(f.Model).MayDoWithout(f, group)
}
