package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// namesMatching returns the names that match any of the patterns, sorted. names must be sorted too. A pattern that
// matches nothing is an error, since a typo would otherwise leave a group behind. flag and what word that error, as in
// "--topic x matches no topic on a".
func namesMatching(flag string, patterns, names []string, what string) ([]string, error) {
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
		found := filter(names, matches)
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

// filter is lists.Filter, except that it returns nil only for nil: reports and stored waves tell that from an empty list.
func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(element T) bool { return !keep(element) })
}

// intersect returns the names that are in the sorted list.
func intersect(names, list []string) []string {
	return filter(names, func(name string) bool { return sorted.Contains(list, name) })
}

// without returns the names that are not in the sorted list.
func without(names, list []string) []string {
	return filter(names, func(name string) bool { return !sorted.Contains(list, name) })
}

// overlaps reports whether any of the names is in the sorted list.
func overlaps(names, list []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return sorted.Contains(list, name) })
}
