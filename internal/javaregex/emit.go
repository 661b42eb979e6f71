package javaregex

import (
	"fmt"
	"strings"
	"unicode"
)

// dialect is the Go regular expression engine for which a pattern is written: RE2 or regexp2.
type dialect int

const (
	re2Dialect dialect = iota
	regexp2Dialect
)

// emit converts a syntax tree to a pattern for RE2 or regexp2. Engines disagree about character classes and flags, so the parser has
// already replaced those with explicit character ranges.
func emit(n node, d dialect) string {
	var parts []string
	for _, c := range children(n) {
		parts = append(parts, emit(c, d))
	}
	body := strings.Join(parts, "")
	switch n := n.(type) {
	case alt:
		return "(?:" + strings.Join(parts, "|") + ")"
	case set:
		return emitSet(n.r, d)
	case anchor:
		return `\` + string(n.kind)
	case group:
		if d == regexp2Dialect && n.index > 0 {
			return "(" + body + ")"
		}
		return "(?:" + body + ")"
	case atomic:
		return "(?>" + body + ")"
	case lookaround:
		return "(?" + n.kind + body + ")"
	case backReference:
		return fmt.Sprintf(`(?:\%d)`, n.index)
	case repetition:
		return emitRepetition(n, body)
	}
	return body
}

func emitRepetition(n repetition, body string) string {
	out := fmt.Sprintf("(?:%s){%d,%d}", body, n.min, n.max)
	if n.max == unbounded {
		out = fmt.Sprintf("(?:%s){%d,}", body, n.min)
	}
	switch n.mode {
	case lazy:
		return out + "?"
	case possessive:
		return "(?>" + out + ")"
	}
	return out
}

func emitSet(s charSet, d dialect) string {
	switch {
	case len(s) == 0 && d == regexp2Dialect: // an empty set never matches
		return "(?!)"
	case len(s) == 0:
		return `[^\x{0}-\x{10FFFF}]`
	case len(s) == 1 && s[0].lo == s[0].hi:
		return emitRune(s[0].lo, d)
	case s[0] == span{0, unicode.MaxRune}:
		return `[\s\S]`
	}
	var b strings.Builder
	for _, x := range s {
		b.WriteString(emitRune(x.lo, d) + "-" + emitRune(x.hi, d))
	}
	return "[" + b.String() + "]"
}

func emitRune(r rune, d dialect) string {
	switch {
	case isAlpha(r), r > 0xFFFF:
		return string(r)
	case d == re2Dialect:
		return fmt.Sprintf(`\x{%X}`, r)
	}
	return fmt.Sprintf(`\u%04X`, r)
}
