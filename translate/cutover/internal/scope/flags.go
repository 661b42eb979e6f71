package scope

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// SelectAmong returns the selected groups with all of their topics, because a group cannot move with only some. Unless
// --group names it, a group is selected only if isFree reports that it can move.
func SelectAmong(v *situation.SourceView, sel history.Selection, isFree func(group string) bool) (history.Set, error) {
	ids := slices.Sorted(maps.Keys(v.TopicsOf))
	groupKind := "group with committed offsets on " + v.Alias
	named, groupErr := NamesMatching("--group", sel.Groups, ids, groupKind)
	excluded, excludedErr := NamesMatching("--exclude-group", sel.ExcludedGroups, ids, groupKind)
	topics, topicErr := NamesMatching("--topic", sel.Topics, v.Topics, "topic on "+v.Alias)
	if err := cmp.Or(groupErr, excludedErr, topicErr); err != nil {
		return history.Set{}, err
	}

	if len(sel.Groups) == 0 {
		named = slices.DeleteFunc(ids, func(id string) bool {
			return !isFree(id) || len(sel.Topics) > 0 && !nameset.Overlaps(v.TopicsOf[id], topics)
		})
	}
	groups := nameset.Without(named, excluded)
	if len(groups) == 0 {
		return history.Set{Topics: topics}, noGroupLeft(v)
	}
	return v.SetOf(groups, topics), nil
}

// noGroupLeft returns ErrNoGroupLeft as a usage error that names the cluster.
func noGroupLeft(v *situation.SourceView) error {
	return problem.Errorf(problem.Usage, "%w on %s; mm2doctor cutover status shows all groups", ErrNoGroupLeft, v.Alias)
}

// NamesMatching returns the names that match any of the patterns, sorted. names must be sorted too. A pattern that
// matches nothing is an error, since a typo would otherwise leave a group behind. flag and what word that error, as in
// "--topic x matches no topic on a".
func NamesMatching(flag string, patterns, names []string, what string) ([]string, error) {
	var out []string
	for _, pattern := range patterns {
		if flow.IsLiteralPattern(pattern) && sorted.Contains(names, pattern) {
			out = append(out, pattern)
			continue
		}
		matches, err := session.CompileNameFilter(flag, []string{pattern})
		if err != nil {
			return nil, err
		}
		found := nameset.Filter(names, matches)
		if len(found) == 0 {
			advice := "check the name, and repeat the flag for each"
			if similar := finding.SimilarNames(names, pattern); len(similar) > 0 {
				advice = "did you mean " + similar[0] + "?"
			}
			return nil, problem.Usagef("%s %s matches no %s; %s", flag, pattern, what, advice)
		}
		out = append(out, found...)
	}
	return sorted.Set(out), nil
}
