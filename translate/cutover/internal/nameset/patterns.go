package nameset

import "github.com/mm2doctor/mm2doctor/internal/flow"

// MatchAnyOf returns a function that reports whether a name matches one of the patterns. Without patterns, or with an
// invalid one, the function matches nothing.
func MatchAnyOf(patterns []string) func(string) bool {
	if matches, err := flow.CompileNameMatcher(patterns); err == nil && len(patterns) > 0 {
		return matches
	}
	return func(string) bool { return false } // the readiness check reports an invalid pattern
}

// QuotePatterns returns patterns that each match exactly one of the names.
func QuotePatterns(names []string) []string {
	out := make([]string, len(names))
	for i, name := range names {
		out[i] = flow.QuotePattern(name)
	}
	return out
}
