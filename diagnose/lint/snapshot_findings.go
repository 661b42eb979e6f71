package lint

import (
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ToSnapshotFindings converts findings for storage in a snapshot. The accepted function gives a finding's suppression reason, or "".
func ToSnapshotFindings(found []finding.Finding, accepted func(*finding.Finding) string) []snapshot.LintFinding {
	out := make([]snapshot.LintFinding, 0, len(found))
	for i := range found {
		f := &found[i]
		if securityKey.MatchString(f.Subject.Key) {
			continue // omit findings about security settings, which a snapshot must not contain
		}
		r := snapshot.LintFinding{Code: int(f.Code), Slug: f.Slug, Severity: f.Severity.String(), Flow: f.Flow,
			File: f.Subject.File, Line: f.Subject.Line, Column: f.Subject.Column, Key: f.Subject.Key,
			Setting: settingOf(f), Connector: f.Subject.Connector, Cause: f.Cause, Consequence: f.Consequence,
			Bugs: f.Bugs, SuppressionReason: accepted(f)}
		for _, x := range f.Fixes {
			p := snapshot.LintFix{Mode: x.Mode, Text: x.Text}
			if len(x.Steps) == 1 {
				p.Where, p.File, p.Properties = x.Steps[0].Text, x.Steps[0].File, x.Steps[0].Properties
			}
			r.Fixes = append(r.Fixes, p)
		}
		out = append(out, r)
	}
	return out
}

var securityKey = lazy.MustCompile(`(?i)\b(?:ssl|sasl|jaas|security|config\.providers)\b|password|secret|credential|token`)

// settingOf returns the connector setting that a finding is about, without prefixes. For a misspelled key it returns the corrected one.
func settingOf(f *finding.Finding) string {
	key := f.Subject.Key
	for _, o := range f.Observed {
		if text, ok := o.Value.(string); ok && o.Name == "meant" {
			key = text
		}
	}
	return unprefixedSetting(key)
}

// unprefixedSetting strips the flow prefix or Strimzi path from key. It returns "" if the rest is not a known MirrorMaker 2 setting.
func unprefixedSetting(key string) string {
	key, _, _ = strings.Cut(key, " ") // key may be a phrase such as "topicsPattern of the mirror"; keep its first word
	if _, rest, ok := strings.Cut(key, "->"); ok {
		key = rest
		for {
			if _, known := conf.LookupMM2Key(key); known || key == "enabled" {
				return key
			}
			if _, rest, ok = strings.Cut(key, "."); !ok {
				return ""
			}
			key = rest
		}
	}
	if i := strings.Index(key, ".config."); i >= 0 && strings.HasPrefix(key, "spec.") {
		key = key[i+len(".config."):]
	} else if strings.HasPrefix(key, "spec.") {
		key = key[strings.LastIndexByte(key, '.')+1:]
	}
	for name, field := range patternFields {
		if field == key {
			key = name
		}
	}
	key = strings.TrimSuffix(key, ",")
	if _, known := conf.LookupMM2Key(key); known {
		return key
	}
	return ""
}

var mirrorPath = lazy.MustCompile(`^spec\.mirrors\[(\d+)\]\.`)

// assignFlows sets the flow of findings that have none, if it can be derived from their location.
func (l *linter) assignFlows() {
	flows := map[string][]*flow{}
	for _, s := range l.setups {
		for _, f := range s.flows {
			if s.mode == mm2.ModeDedicated || s.mode == mm2.ModeStrimzi {
				flows[s.file] = append(flows[s.file], f)
				continue
			}
			seen := map[string]bool{}
			for _, p := range f.at {
				if !seen[p.file] {
					seen[p.file] = true
					flows[p.file] = append(flows[p.file], f)
				}
			}
		}
	}
	for i := range l.findings {
		if f := &l.findings[i]; f.Flow == "" {
			f.Flow = flowAt(f.Subject, flows[f.Subject.File])
		}
	}
}

// flowAt returns the name of the flow that a location belongs to, or "" if that is unknown or ambiguous.
func flowAt(at finding.Subject, flows []*flow) string {
	name, several := "", false
	mirror := mirrorPath.FindStringSubmatch(at.Key)
	for _, f := range flows {
		switch f.setup.mode {
		case mm2.ModeDedicated:
			if strings.HasPrefix(at.Key, f.Name()+".") {
				return f.Name()
			}
		case mm2.ModeStrimzi:
			if mirror != nil && f.at[wholeMirror].line <= at.Line && mirror[1] == strconv.Itoa(f.StrimziMirror.Index) {
				name = f.Name() // a file may hold several resources; the last one that starts above the location wins
			}
		default:
			if name != f.Name() {
				several = several || name != ""
				name = f.Name()
			}
		}
	}
	if several {
		return ""
	}
	return name
}
