package lint

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func displayValue(value string) string { return cmp.Or(value, "(empty)") }

// maxQuotedRunes limits how much of a user's text a finding repeats.
const maxQuotedRunes = 80

// printable makes a user's text safe to show: without control characters or secrets, and not too long.
func printable(s string) string {
	s = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '·'
		}
		return r
	}, s)
	s = finding.MaskSecrets(s)
	if r := []rune(s); len(r) > maxQuotedRunes {
		return string(r[:maxQuotedRunes]) + "…"
	}
	return s
}

// sentence capitalizes s, unless s starts with a field name, and adds a final period.
func sentence(s string) string {
	if s == "" {
		return s
	}
	if first, _, _ := strings.Cut(s, " "); strings.ToLower(first) == first && !strings.Contains(first, ".") {
		s = strings.ToUpper(s[:1]) + s[1:]
	}
	if !strings.HasSuffix(s, ".") {
		s += "."
	}
	return s
}

// shortName returns a class name without its package, or "nothing" for an empty value. A value that ends in a dot, such
// as the separator ".", is returned unchanged.
func shortName(value string) string {
	switch {
	case value == "":
		return "nothing"
	case strings.HasSuffix(value, "."):
		return value
	}
	return value[strings.LastIndexByte(value, '.')+1:]
}

func shortVersion(v mm2.Version) string {
	if v.Patch == 0 {
		return fmt.Sprintf("%d.%d", v.Major, v.Minor)
	}
	return v.String()
}

func quotedList(list []string) string {
	var quoted []string
	for _, element := range list {
		quoted = append(quoted, "`"+printable(element)+"`")
	}
	return strings.Join(quoted, " and ")
}

// rewriteTexts passes each text of a finding that may repeat the user's words through rewrite.
func rewriteTexts(f *finding.Finding, rewrite func(string) string) {
	apply := func(texts ...*string) {
		for _, text := range texts {
			*text = rewrite(*text)
		}
	}

	apply(&f.Flow, &f.Cause, &f.CauseSetting, &f.Consequence, &f.Subject.Key)
	for i := range f.Subjects {
		apply(&f.Subjects[i].Key)
	}
	for i := range f.Fixes {
		parts := &f.Fixes[i].Parts
		apply(&f.Fixes[i].Text, &parts.Caution, &parts.Paraphrase, &parts.Alternative)
		for j := range f.Fixes[i].Steps {
			step := &f.Fixes[i].Steps[j]
			apply(&step.Text, &step.Rename, &step.NewKey, &step.Remove)
			for k := range step.Properties {
				apply(&step.Properties[k].Name)
			}
		}
	}
}

// splitWording separates the placeholder for a setting, with which the wording of a cause may begin, from the rest.
func splitWording(cause string) (about, rest string) {
	for _, name := range []string{"{key}", "{prefix}{key}", "{name}"} {
		if strings.HasPrefix(cause, name+" ") {
			return name, cause[len(name):]
		}
	}
	return "", cause
}
