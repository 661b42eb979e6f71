// Package javaregex compiles Java regular expressions and matches whole strings as Java would.
//
// MirrorMaker 2 is configured with Java patterns, and no Go engine agrees with Java on syntax or semantics. Patterns are therefore parsed
// by Java 17's rules, with Java's error messages and indexes, and then translated to RE2, or to regexp2 if they need backtracking. Where
// neither is equivalent, the result is unknown. That depends only on the pattern and the input, never on a timeout.
//
// The package has no knowledge of Kafka topics, groups or pattern lists.
package javaregex

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/dlclark/regexp2/v2"
)

// SyntaxError corresponds to Java's PatternSyntaxException. Index is the error's 0-based character position, or -1. As in Java, it refers
// to the pattern after each \Q...\E has been replaced by escapes.
type SyntaxError struct {
	Pattern string
	Reason  string
	Index   int
}

func (e *SyntaxError) Error() string {
	if e.Index < 0 {
		return fmt.Sprintf("Java rejects the regular expression %q: %s", e.Pattern, e.Reason)
	}
	return fmt.Sprintf("Java rejects the regular expression %q: %s near index %d", e.Pattern, e.Reason, e.Index)
}

// Regexp is a pattern that Java accepts.
type Regexp struct {
	pattern           string
	re2               *regexp.Regexp
	backtracking      *regexp2.Regexp
	unsupportedReason string // empty if the pattern is supported
	limits            inputLimits
}

// inputLimits restricts the inputs for which the translated pattern is equivalent to Java's.
type inputLimits struct {
	ascii   bool // input must be ASCII: the pattern depends on Java's Unicode tables or case rules
	oneLine bool // input must be one line: Java's ^, $, \Z and \R treat line breaks differently
}

// maxBacktrackLength limits the input length for the backtracking engine, whose work is at most quadratic for the accepted patterns. Topic
// names have at most 249 characters.
const maxBacktrackLength = 1000

// Compile parses a pattern. The only possible error is a *SyntaxError, for a pattern that Java rejects.
func Compile(pattern string) (*Regexp, error) {
	if !utf8.ValidString(pattern) {
		return &Regexp{pattern: pattern, unsupportedReason: "the pattern is not valid UTF-8"}, nil
	}
	p := newParser(pattern)
	tree, err := p.parse()
	if err != nil {
		return nil, err
	}
	r := &Regexp{pattern: pattern, limits: p.limits, unsupportedReason: p.unsupportedReason}
	if r.unsupportedReason != "" {
		return r, nil
	}
	if !needsBacktracking(tree) {
		if re, err := regexp.Compile(`\A(?:` + emit(tree, re2Dialect) + `)\z`); err == nil {
			r.re2 = re
			return r, nil
		}
		r.unsupportedReason = "the pattern is too large for the RE2 engine"
		return r, nil
	}
	if !p.hasBoundedBacktracking(tree) {
		r.unsupportedReason = "the pattern has unbounded backtracking"
		return r, nil
	}
	re, err := regexp2.Compile(`\A(?:`+emit(tree, regexp2Dialect)+`)\z`, regexp2.None)
	if err != nil {
		r.unsupportedReason = "the pattern has no equivalent outside Java"
		return r, nil
	}
	r.backtracking = re
	return r, nil
}

func (r *Regexp) String() string { return r.pattern }

// MatchWhole reports whether all of s matches, like Java's Matcher.matches(). If known is false, matched is meaningless.
func (r *Regexp) MatchWhole(s string) (matched, known bool) {
	switch {
	case r.unsupportedReason != "", !utf8.ValidString(s):
		return false, false
	case r.limits.ascii && strings.IndexFunc(s, func(c rune) bool { return c >= utf8.RuneSelf }) >= 0:
		return false, false
	case r.limits.oneLine && strings.ContainsAny(s, "\n\r\u0085\u2028\u2029\v\f"):
		return false, false
	case r.re2 != nil:
		return r.re2.MatchString(s), true
	case len(s) > maxBacktrackLength:
		return false, false
	}
	m, err := r.backtracking.MatchString(s)
	return m && err == nil, err == nil
}
