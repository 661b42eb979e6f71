package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

var (
	trailingComment = lazy.MustCompile(`\s+(?:#|//|;)(?:\s|\S*$|.*\s)`)
	escapeSequence  = lazy.MustCompile(`\\(.)`)
)

// checkSyntax reports syntax that works in other file formats but not here: a doubled =, a comment after the value, and
// quotes. In Java properties, everything after the first separator is the value.
func (v value) checkSyntax() problems {
	switch {
	case v.setup.isProperties() && strings.HasPrefix(v.text, "="):
		return v.correctable(secondSeparator, strings.TrimLeft(v.text, "= "))
	case v.setup.isProperties() && v.hasTrailingComment():
		return v.correctable(commentInValue, strings.TrimSpace(v.raw[:trailingComment.FindStringIndex(v.raw)[0]]))
	case v.isTyped && v.name == mm2.KeyGroups && isEmptyList(v.text):
		return v.checkPatterns(nil)
	case v.isTyped && v.isQuoted():
		unquoted := strings.TrimSpace(strings.ReplaceAll(v.text, v.text[:1], ""))
		acceptsAnyText := v.isText() && len(v.constraints()) == 0 && v.name != "clusters" && !strings.HasSuffix(v.name, "bootstrap.servers")
		return v.invalid(quotedValue, valueFacts{correction: &unquoted, isOnlyPossible: acceptsAnyText})
	}
	return nil
}

func (v value) isText() bool { return v.typ == conf.String || v.typ == conf.List }

// hasTrailingComment reports whether the value ends in a comment. In a string or list setting only " #" starts one,
// because "//" and ";" may be part of the value.
func (v value) hasTrailingComment() bool {
	hasNumberSign := strings.Contains(v.raw, " #") || strings.Contains(v.raw, "\t#")
	return trailingComment.MatchString(v.raw) && (hasNumberSign || !v.isText())
}

func (v value) isQuoted() bool {
	return len(v.text) > 1 && hasAnyPrefix(v.text, `"`, "'") && strings.HasSuffix(v.text, v.text[:1])
}

func (v value) isBrokenByTrailingSpace() bool {
	hasTrailingSpace := v.text != "" && strings.TrimRight(v.raw, " \t\f") != v.raw
	return v.entry != nil && hasTrailingSpace && isParsedUntrimmed(v.at.key)
}

// isParsedUntrimmed reports whether connect-mirror-maker parses the key's value without trimming it. It does so for
// emit.heartbeats.enabled, a->b.enabled and a->b.emit.heartbeats.enabled.
func isParsedUntrimmed(key string) bool {
	_, rest, isOfFlow := strings.Cut(key, "->")
	if !isOfFlow {
		return key == mm2.KeyEmitHeartbeatsEnabled
	}
	target, ok := strings.CutSuffix(rest, ".enabled")
	if !ok || strings.Contains(target, ".enabled") {
		return false
	}
	return strings.HasSuffix(target, ".emit.heartbeats") || !strings.Contains(target, ".")
}

type trailingSpace struct{ value }

func (p trailingSpace) describe() draft {
	return draft{
		slug:     slugs.TrailingWhitespace,
		severity: finding.Info,
		at:       p.at,
		cause: fmt.Sprintf("Trailing whitespace is part of the value. connect-mirror-maker does not trim %s when deciding "+
			"whether the flow needs a worker, and treats %q as false there; the connectors do trim it.", p.at.key, p.raw),
		fixes: p.setup.trimFix(p.at, p.text),
	}
}

// findLostBackslash reports single backslashes in a pattern or path, which must be doubled in a properties file.
func (v value) findLostBackslash() problems {
	isPattern, isPath := slices.Contains(patternKeys, v.name), strings.HasSuffix(v.name, ".location")
	if v.entry == nil || !isPattern && !isPath {
		return nil
	}
	lost := lostEscapes(v.entry)
	if len(lost) == 0 {
		return nil
	}
	isClassOrControl := func(escape string) bool { return strings.ContainsAny(escape[1:], "dwsbDWSBtnfr") }
	return problems{lostBackslash{value: v, escape: lost[0], changesMeaning: isPath || slices.ContainsFunc(lost, isClassOrControl)}}
}

// lostEscapes returns the escapes in a value that Java's properties parser consumes, although they were meant for a
// pattern or a path.
func lostEscapes(e *confdoc.PropertyEntry) (lost []string) {
	afterKey := e.Raw[max(strings.IndexAny(e.Raw, "=:"), 0):]
	joined := strings.NewReplacer("\\\r\n", "", "\\\n", "").Replace(afterKey)
	for _, m := range escapeSequence.FindAllStringSubmatch(joined, -1) {
		if !strings.ContainsAny(m[1], `\ :=#!`) {
			lost = append(lost, m[0])
		}
	}
	return lost
}

type lostBackslash struct {
	value
	escape         string
	changesMeaning bool // false if the pattern merely matches more than intended
}

func (p lostBackslash) describe() draft {
	severity, effect := finding.Info, `so \. in a pattern matches any character`
	if p.changesMeaning {
		severity, effect = finding.Warning, `so \d becomes the letter d, and \t a tab`
	}
	return draft{
		slug:     slugs.BackslashLost,
		severity: severity,
		at:       p.at,
		cause: fmt.Sprintf("Java's properties parser removes the backslash from %s (%s). The value is %q.",
			p.escape, effect, printable(p.raw)),
		fixes: p.setup.textOnlyFix(`Double the backslash: \%s`, p.escape),
	}
}
