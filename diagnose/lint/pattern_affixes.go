package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// affixes are the texts with which every match of a pattern begins and ends. Either may be empty.
type affixes struct{ prefix, suffix string }

// mayMatchAlike reports whether some name can fit an element of each list.
func mayMatchAlike(a, b []affixes) bool {
	for _, p := range a {
		for _, q := range b {
			startAlike := strings.HasPrefix(p.prefix, q.prefix) || strings.HasPrefix(q.prefix, p.prefix)
			if startAlike && (strings.HasSuffix(p.suffix, q.suffix) || strings.HasSuffix(q.suffix, p.suffix)) {
				return true
			}
		}
	}
	return false
}

// includeAffixes returns those of each include pattern, such as the prefix "orders" for "orders.*". It skips fully excluded patterns.
func includeAffixes(filter *mm2.Filter, excluded []string) (all []affixes) {
	for _, pattern := range filter.IncludePatterns() {
		if slices.Contains(excluded, pattern) {
			continue
		}
		parts, ok := expandAlternatives(pattern)
		if !ok {
			return []affixes{{}}
		}
		for _, part := range parts {
			if !isFullyExcluded(part, excluded) {
				all = append(all, affixes{literalPrefix(part), literalSuffix(part)})
			}
		}
	}
	return all
}

var (
	// oneGroup matches a pattern such as (eu|us)\..*, whose only group is neither repeated nor optional, and has all its |.
	oneGroup = lazy.MustCompile(`^([^()|\[]*)\((?:\?:)?([\w.*+|\\-]+)\)([^()|?*+{][^()|]*)?$`)
	// barInClass matches a | that stands for itself.
	barInClass = lazy.MustCompile(`\[[^\]]*\|`)
	// lastLiteral matches the plain characters at the end of a pattern, after a wildcard, a class or an escaped dot.
	lastLiteral = lazy.MustCompile(`(?:^|[.*+?\]})])([\w-]+)\$?$`)
)

// expandAlternatives returns patterns without | that together match the same names, and false if it cannot.
func expandAlternatives(pattern string) (parts []string, ok bool) {
	if m := oneGroup.FindStringSubmatch(pattern); m != nil {
		for alternative := range strings.SplitSeq(m[2], "|") {
			parts = append(parts, m[1]+alternative+m[3])
		}
		return parts, true
	}
	isNested := strings.ContainsAny(pattern, "()") && strings.Contains(pattern, "|") || barInClass.MatchString(pattern)
	return strings.Split(pattern, "|"), !isNested
}

func literalSuffix(pattern string) string {
	m := lastLiteral.FindStringSubmatch(pattern)
	if hasFlags := strings.Contains(pattern, "(?"); m == nil || hasFlags {
		return ""
	}
	return m[1]
}

// literalPrefix returns the text with which every match of the pattern begins.
func literalPrefix(pattern string) string {
	const literalChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	pattern = strings.TrimPrefix(pattern, "^")
	rest := strings.TrimLeft(pattern, literalChars)
	for strings.HasPrefix(rest, `\.`) {
		rest = strings.TrimLeft(rest[len(`\.`):], literalChars)
	}
	prefix := unescapeDots(pattern[:len(pattern)-len(rest)])
	if prefix != "" && hasAnyPrefix(rest, "*", "?", "{") {
		return prefix[:len(prefix)-1] // the quantifier makes the last character optional
	}
	return prefix
}

func unescapeDots(pattern string) string { return strings.ReplaceAll(pattern, `\.`, ".") }

// isFullyExcluded reports whether an exclude pattern cancels an include pattern. It recognizes only an identical pattern,
// and a prefix followed by ".*". For example, excluding "ord.*" cancels "orders-[0-9]+".
func isFullyExcluded(pattern string, excluded []string) bool {
	return slices.ContainsFunc(excluded, func(exclude string) bool {
		stem, isOpen := strings.CutSuffix(exclude, ".*")
		isPrefixPattern := isOpen && unescapeDots(stem) == literalPrefix(stem)
		return exclude == pattern || isPrefixPattern && strings.HasPrefix(literalPrefix(pattern), literalPrefix(stem))
	})
}
