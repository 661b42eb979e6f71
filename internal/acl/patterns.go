package acl

import (
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// maxExpandedNames limits how many literal names a pattern expands to. Beyond that, a prefix is used instead.
const maxExpandedNames = 64

// javaOnly matches regex syntax that Go and Java interpret differently: nested character classes, inline flags and backreferences.
var javaOnly = lazy.MustCompile(`\[\]?[^\]]*(\[|&&)|\(\?[a-zA-Z-]|\\\d`)

// ResourcesFor converts a list of topic or group regexes to the narrowest literal and prefixed ACL resources that cover it. The dot in a
// pattern such as "shop.orders" is treated as a plain dot, not as "any character".
func ResourcesFor(kind, list string) []Resource {
	everything := []Resource{{Kind: kind, Name: Wildcard}}
	var out []Resource
	for _, pattern := range mm2.SplitList(list) {
		tree, err := syntax.Parse(pattern, syntax.Perl)
		if err != nil || javaOnly.MatchString(pattern) { // Go cannot analyze this Java regex (a lookahead, say), so it may match any name
			return everything
		}
		for _, r := range expandPattern([]Resource{{Kind: kind}}, tree) {
			if r.Name == "" && r.Prefixed {
				return everything
			}
			if r.Name != "" {
				out = append(out, r)
			}
		}
	}
	return out
}

// expandPattern extends each name with every string that part, a piece of a regex, can match: "a" and (x|y) give "ax" and "ay". If part
// matches too many strings, the name becomes a prefixed ACL resource and is not extended further.
func expandPattern(names []Resource, part *syntax.Regexp) []Resource {
	var out []Resource
	switch part.Op {
	case syntax.OpEmptyMatch, syntax.OpBeginText, syntax.OpEndText:
		return names
	case syntax.OpLiteral:
		if part.Flags&syntax.FoldCase == 0 {
			return appendToLiterals(names, string(part.Rune))
		}
	case syntax.OpCapture, syntax.OpConcat:
		for i, sub := range part.Sub {
			beforeLetter := i+1 < len(part.Sub) && part.Sub[i+1].Op == syntax.OpLiteral
			if sub.Op == syntax.OpAnyCharNotNL && beforeLetter {
				names = appendToLiterals(names, ".")
			} else {
				names = expandPattern(names, sub)
			}
		}
		return names
	case syntax.OpQuest:
		out = slices.Concat(names, expandPattern(names, part.Sub[0]))
	case syntax.OpAlternate:
		for _, sub := range part.Sub {
			out = append(out, expandPattern(names, sub)...)
		}
	case syntax.OpCharClass:
		for span := range slices.Chunk(part.Rune, 2) {
			for letter := span[0]; letter <= span[1] && len(out) <= maxExpandedNames; letter++ {
				out = append(out, appendToLiterals(names, string(letter))...)
			}
		}
	}
	if len(out) > 0 && len(out) <= maxExpandedNames {
		return out
	}
	out = slices.Clone(names)
	for i := range out {
		out[i].Prefixed = true
	}
	return out
}

// appendToLiterals appends text to each literal name. It leaves prefixed names as they are.
func appendToLiterals(names []Resource, text string) []Resource {
	out := slices.Clone(names)
	for i := range out {
		if !out[i].Prefixed {
			out[i].Name += text
		}
	}
	return out
}

// aclsExceedPattern reports whether the ACLs for a regex cover more names than the regex matches. For example, "orders-[0-9]+" needs the prefix
// "orders-".
func aclsExceedPattern(pattern string) bool {
	beginning := ResourcesFor(kindTopic, strings.TrimSuffix(strings.TrimSuffix(pattern, "$"), ".*"))
	return slices.ContainsFunc(beginning, func(r Resource) bool { return r.Prefixed || r.Name == Wildcard })
}
