package lint

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func codeOf(slug finding.Slug) finding.Code {
	if e := finding.LookupSlug(slug); e != nil {
		return e.Code
	}
	return 0
}

// draft holds the parts of a finding that a lint rule supplies. linter.add fills in the rest.
type draft struct {
	slug           finding.Slug
	severity       finding.Severity
	at             location
	flow           string
	cause          string
	consequence    string
	observed       finding.NamedValues
	bugs           []string
	fixes          []finding.Fix
	otherLocations []location // other locations of the same problem
}

// add records a finding, unless one with the same slug, line and key already exists.
func (l *linter) add(s draft) {
	id := fmt.Sprintf("%s\x00%s\x00%d\x00%s", s.slug, s.at.file, s.at.line, s.at.key)
	if l.seen[id] {
		return
	}
	l.seen[id] = true
	code := codeOf(s.slug)
	f := finding.Finding{Code: code, ID: code.String(), CodeText: code.String(), Slug: s.slug, Severity: s.severity,
		Stage: finding.StageNone, Flow: s.flow,
		Subject: s.at.subject(), SubjectCount: 1 + len(s.otherLocations), Observed: s.observed, Cause: s.cause,
		Consequence: s.consequence, Bugs: s.bugs, Fixes: s.fixes}
	if e := finding.LookupCode(code); e != nil {
		f.Stage = e.Stage
	}
	if len(s.otherLocations) > 0 {
		f.Subjects = []finding.Subject{f.Subject}
		for _, p := range s.otherLocations[:min(len(s.otherLocations), 99)] {
			f.Subjects = append(f.Subjects, p.subject())
		}
	}
	l.findings = append(l.findings, f)
}

func (l location) subject() finding.Subject {
	return finding.Subject{File: l.file, Line: l.line, Column: l.col, Key: l.key}
}

func (l location) String() string {
	if l.line == 0 {
		return l.file
	}
	return fmt.Sprintf("%s:%d", l.file, l.line)
}

func props(pairs ...string) finding.NamedValues {
	var out finding.NamedValues
	for i := 0; i+1 < len(pairs); i += 2 {
		out = append(out, snapshot.NameValue{Name: pairs[i], Value: pairs[i+1]})
	}
	return out
}

func (s *setup) changeValueFix(at location, value string) []finding.Fix {
	return []finding.Fix{{Mode: s.mode, Text: fmt.Sprintf("Set %s = %s", at.key, s.escapeValue(value)),
		Steps: []finding.FixStep{{Text: fmt.Sprintf("in %s set", at), Properties: props(at.key, value), File: at.file}}}}
}

func textFix(mode mm2.DeploymentMode, text string) []finding.Fix {
	return []finding.Fix{{Mode: mode, Text: text}}
}

func (s *setup) textOnlyFix(format string, args ...any) []finding.Fix {
	return []finding.Fix{{Mode: s.mode, Text: fmt.Sprintf(format, args...)}}
}

// addSettingFix returns a fix that adds a setting to one connector of the flow, in the syntax of the deployment mode.
func (f *flow) addSettingFix(component conf.Component, key, value string) []finding.Fix {
	at := f.at[component]
	if at.file == "" {
		at = f.at[f.firstConnector()]
	}
	step := finding.FixStep{File: at.file, Properties: props(key, value)}
	switch f.setup.mode {
	case mm2.ModeDedicated:
		step.Properties = props(f.Name()+"."+key, value)
		step.Text = "add to " + at.file
		return []finding.Fix{{Mode: mm2.ModeDedicated,
			Text:  fmt.Sprintf("Set %s.%s = %s and restart MirrorMaker 2.", f.Name(), key, f.setup.escapeValue(value)),
			Steps: []finding.FixStep{step}}}
	case mm2.ModeStrimzi:
		step.Text = "under " + sectionOf(component) + ".config of the mirror"
		return []finding.Fix{{Mode: mm2.ModeStrimzi,
			Text: fmt.Sprintf("Set %s: %s under %s.config of the mirror %s.", key, displayValue(value), sectionOf(component),
				f.Name()), Steps: []finding.FixStep{step}}}
	}
	step.Text = "in the configuration of " + component.String()
	return []finding.Fix{{Mode: f.setup.mode, Text: fmt.Sprintf("Set %s = %s on the %s.", key, displayValue(value), component),
		Steps: []finding.FixStep{step}}}
}

func sectionOf(component conf.Component) string {
	switch component {
	case conf.CheckpointConnector:
		return "checkpointConnector"
	case conf.HeartbeatConnector:
		return "heartbeatConnector"
	}
	return "sourceConnector"
}

func displayValue(value string) string {
	if value == "" {
		return "(empty)"
	}
	return value
}

// escapeValue escapes value for the configuration file; properties files need doubled backslashes.
func (s *setup) escapeValue(value string) string {
	if s.mode == mm2.ModeDedicated || s.standalone {
		value = strings.ReplaceAll(value, `\`, `\\`)
	}
	return displayValue(value)
}

func printable(s string) string {
	s = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '·'
		}
		return r
	}, s)
	s = finding.MaskSecrets(s)
	if r := []rune(s); len(r) > 80 {
		return string(r[:80]) + "…"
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
