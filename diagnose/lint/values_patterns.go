package lint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/javaregex"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// patternKeys are the settings that hold Java regular expressions.
var patternKeys = []string{
	"topics", "topics.exclude", "topics.blacklist", "groups", "groups.exclude", "groups.blacklist",
	"config.properties.exclude", "config.properties.blacklist",
}

var (
	repetitionRange = lazy.MustCompile(`\{\d+\s*,\s*\d*\}`)
	spacedNames     = lazy.MustCompile(`^\w[\w.*+-]*(?:[ \t]+[\w.][\w.*+-]*)+$`)
	wordOnlyPattern = lazy.MustCompile(`^\^?\[?\\w\]?[*+]\$?$`)
)

// filtered returns what a list of patterns selects: "topics", "groups" or "config".
func (v value) filtered() string {
	what, _, _ := strings.Cut(v.name, ".")
	return what
}

// checkPatterns checks a list of patterns as MirrorMaker 2's filters compile it: split at commas and joined with |.
func (v value) checkPatterns(patterns []string) (found problems) {
	isInclude := v.filtered() == v.name
	if len(patterns) == 0 {
		if isInclude && !v.setup.isOfDisabledFlow(v.at.key) && !v.setup.isOverriddenByAllFlows(v.at.key) {
			return v.invalid(v.emptyIncludeFault(), valueFacts{})
		}
		return nil
	}
	if _, err := javaregex.Compile(strings.Join(patterns, "|")); err != nil {
		return v.explainRejectedPatterns(patterns, err)
	}
	if hasCommaInBrackets(v.text) {
		found = append(found, commaInBrackets{v})
	}
	for _, pattern := range patterns {
		if invalid := v.checkPattern(pattern); invalid != nil {
			return append(found, invalid...)
		}
		if isInclude && wordOnlyPattern.MatchString(pattern) {
			found = append(found, wordCharsOnlyPattern{v, pattern})
		}
	}
	return found
}

func (v value) emptyIncludeFault() valueFault {
	if v.name == mm2.KeyGroups {
		return noGroups
	}
	return emptyInclude
}

// isEmptyList reports whether a list is empty, or is only a pair of quotes. Kafka reads those as a pattern, which selects
// nothing either.
func isEmptyList(text string) bool {
	return slices.Contains([]string{"", `""`, "''"}, strings.TrimSpace(text))
}

// isOfDisabledFlow reports whether a key of mm2.properties belongs to a flow that is explicitly disabled.
func (s *setup) isOfDisabledFlow(key string) bool {
	return slices.ContainsFunc(s.flows, func(f *flow) bool {
		if f.Enabled || !strings.HasPrefix(key, f.Name()+".") {
			return false
		}
		enabled := f.enabledSetting()
		return !enabled.IsDefault() && strings.EqualFold(strings.TrimSpace(enabled.Value), "false")
	})
}

// isOverriddenByAllFlows reports whether each enabled flow of mm2.properties has its own line for a key without a prefix.
func (s *setup) isOverriddenByAllFlows(key string) bool {
	isEnabled := func(f *flow) bool { return f.Enabled }
	inherits := func(f *flow) bool {
		_, hasOwn := s.props.Lookup(f.Name() + "." + key)
		return f.Enabled && !hasOwn
	}
	return s.props != nil && slices.ContainsFunc(s.flows, isEnabled) && !slices.ContainsFunc(s.flows, inherits)
}

func (v value) explainRejectedPatterns(patterns []string, err error) problems {
	facts := valueFacts{reason: err.Error()}
	if syntax := (*javaregex.SyntaxError)(nil); errors.As(err, &syntax) {
		facts.reason = syntax.Reason
	}
	_, errIfNotSplit := javaregex.Compile(v.text)
	if repetitionRange.MatchString(v.text) || strings.Contains(v.text, ",") && errIfNotSplit == nil {
		return v.invalid(patternCutByComma, facts)
	}
	corrected := slices.Clone(patterns)
	for i, pattern := range patterns {
		if isGlob := strings.HasPrefix(pattern, "*"); isGlob {
			corrected[i] = "." + pattern
		}
	}
	if !slices.Equal(corrected, patterns) {
		joined := strings.Join(corrected, ",")
		facts.correction = &joined
	}
	return v.invalid(invalidPattern, facts)
}

// checkPattern finds a pattern that Java accepts, but that cannot match what was meant.
func (v value) checkPattern(pattern string) problems {
	facts := valueFacts{element: pattern}
	if v.filtered() != "config" {
		written := strings.TrimSuffix(pattern, secret.Mask) // the mask would be taken for a character class
		facts.reason = unmatchableChar(written, v.filtered() == "topics")
	}
	switch {
	case strings.HasPrefix(pattern, "#"):
		return v.invalid(commentAsPattern, facts)
	case facts.reason == "/", facts.reason == "=":
		if isDelimited := len(pattern) > 2 && pattern[0] == '/' && strings.HasSuffix(pattern, "/"); isDelimited {
			corrected := strings.Replace(v.text, pattern, strings.Trim(pattern, "/"), 1)
			facts.correction = &corrected
		}
		return v.invalid(illegalCharInPattern, facts)
	case facts.reason != "":
		return v.invalid(unmatchablePattern, facts)
	case v.filtered() == mm2.KeyGroups && spacedNames.MatchString(pattern):
		corrected := strings.Replace(v.text, pattern, strings.Join(strings.Fields(pattern), ", "), 1)
		facts.correction = &corrected
		return v.invalid(groupsWithSpaces, facts)
	case len(pattern) > 1 && hasAnyPrefix(pattern, `"`, "'"):
		unquoted := strings.NewReplacer(`"`, "", `'`, "").Replace(v.text)
		facts.correction = &unquoted
		return v.invalid(quotedPattern, facts)
	}
	if meant, isGlob := mm2.CorrectGlob(pattern); isGlob {
		corrected := strings.Replace(v.text, pattern, meant, 1)
		facts.correction = &corrected
		return v.invalid(globPattern, facts)
	}
	return nil
}

// unmatchableChar names a literal character that keeps a pattern from matching, such as "a semicolon", or returns "". A
// group ID may contain anything, so for groups it names only likely separator mistakes, as in "a;b" or "a | b".
func unmatchableChar(pattern string, isOfTopics bool) string {
	isFreeSpacing := strings.HasPrefix(pattern, "(?") && strings.Contains(pattern, "x)")
	mayBeComment := !isOfTopics && strings.Contains(pattern, "#")
	if strings.ContainsAny(pattern, `\["'`) || isFreeSpacing || mayBeComment {
		return "" // too complex to judge: a semicolon or space may be syntax here, as in [^; ]
	}
	switch illegal := strings.IndexAny(pattern, "/="); {
	case strings.Contains(pattern, ";"):
		return "a semicolon"
	case isOfTopics && strings.ContainsAny(pattern, " \t"), strings.Contains(pattern, " |"), strings.Contains(pattern, "| "):
		return "a space"
	case isOfTopics && illegal >= 0 && !strings.Contains(pattern, "(?="):
		return pattern[illegal : illegal+1]
	}
	return ""
}

func hasCommaInBrackets(s string) bool {
	depth := 0
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			depth--
		case ',':
			if depth > 0 {
				return true
			}
		}
	}
	return false
}

type commaInBrackets struct{ value }

func (p commaInBrackets) describe() draft {
	return draft{
		slug:     slugs.RegexComma,
		severity: finding.Info,
		at:       p.at,
		cause: fmt.Sprintf("A comma always separates patterns, even inside brackets. The list is read as %s and joined "+
			"with |, which only happens to form a valid pattern here.", quotedList(mm2.SplitList(p.text))),
		fixes: p.setup.textOnlyFix("Separate alternatives with |."),
	}
}

// wordCharsOnlyPattern is a pattern such as \w+, which was probably meant to match everything.
type wordCharsOnlyPattern struct {
	value
	pattern string
}

func (p wordCharsOnlyPattern) describe() draft {
	return draft{
		slug:     slugs.FilterTooNarrow,
		severity: finding.Info,
		at:       p.at,
		cause:    printable(p.pattern) + " does not match names that contain a dot or a hyphen: the whole name must match.",
		fixes:    p.setup.textOnlyFix("Use .* to match all %s.", p.filtered()),
	}
}
