package flow

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/javaregex"
)

// NamePattern is one --group or --topic value: a glob, or a Java regular expression between slashes.
type NamePattern struct {
	Text    string
	Matches func(string) bool
}

func AnyMatch(ms []NamePattern, s string) bool {
	return slices.ContainsFunc(ms, func(m NamePattern) bool { return m.Matches(s) })
}

func matchesGlob(pattern, s string) bool {
	var star, mark = -1, 0
	p, i := 0, 0
	for i < len(s) {
		switch {
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == s[i]) && pattern[p] != '*':
			p++
			i++
		case p < len(pattern) && pattern[p] == '*':
			star, mark = p, i
			p++
		case star >= 0:
			p = star + 1
			mark++
			i = mark
		default:
			return false
		}
	}
	for p < len(pattern) && pattern[p] == '*' {
		p++
	}
	return p == len(pattern)
}

func IsLiteralPattern(text string) bool {
	isRegex := len(text) > 2 && strings.HasPrefix(text, "/") && strings.HasSuffix(text, "/")
	return !isRegex && !strings.ContainsAny(text, "*?")
}

// QuotePattern returns a --group or --topic value that matches only name.
func QuotePattern(name string) string {
	if name == "" { // as an argument, it would get lost
		return "/^$/"
	}
	if IsLiteralPattern(name) {
		return name
	}
	return "/" + regexp.QuoteMeta(name) + "/"
}

// CompilePatterns compiles --group and --topic values: a glob, or a Java regular expression between slashes.
func CompilePatterns(texts []string) ([]NamePattern, []finding.NotChecked) {
	var out []NamePattern
	var bad []finding.NotChecked
	for _, t := range texts {
		if IsLiteralPattern(t) || !strings.HasPrefix(t, "/") {
			out = append(out, NamePattern{t, func(s string) bool { return s == t || matchesGlob(t, s) }})
			continue
		}
		re, err := javaregex.Compile(t[1 : len(t)-1])
		if err != nil {
			bad = append(bad, finding.NotChecked{Check: finding.Code(codes.GroupNotOnSource).String(), Why: fmt.Sprintf("%s is not a valid Java regular expression: %v", t, err)})
			continue
		}
		out = append(out, NamePattern{t, func(s string) bool { m, known := re.MatchWhole(s); return m && known }})
	}
	return out, bad
}

func CompileNameMatcher(texts []string) (func(string) bool, error) {
	patterns, bad := CompilePatterns(texts)
	if len(bad) > 0 {
		return nil, errors.New(bad[0].Why)
	}
	return MatcherOfAny(patterns), nil
}

// NameFilterOf compiles the values of --group or --topic. Without any, or with an invalid one, which a plan refuses, every name matches.
func NameFilterOf(patterns ...string) func(string) bool {
	if matches, err := CompileNameMatcher(patterns); err == nil && len(patterns) > 0 {
		return matches
	}
	return func(string) bool { return true }
}

// MatcherOfAny looks up plain names in a set, because a wave names each of its groups, which may be thousands.
func MatcherOfAny(patterns []NamePattern) func(name string) bool {
	isNamed := map[string]bool{}
	var others []NamePattern
	for _, p := range patterns {
		if IsLiteralPattern(p.Text) {
			isNamed[p.Text] = true
		} else {
			others = append(others, p)
		}
	}
	return func(name string) bool { return isNamed[name] || AnyMatch(others, name) }
}
