package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ToSnapshotFindings converts findings for storage in a snapshot. suppressionOf gives the reason why the user accepts a
// finding, or "".
func ToSnapshotFindings(found []finding.Finding, suppressionOf func(*finding.Finding) string) []snapshot.LintFinding {
	stored := make([]snapshot.LintFinding, 0, len(found))
	for i := range found {
		f := &found[i]
		if securityKey.MatchString(f.Subject.Key) {
			if f = withoutLogin(*f); f == nil {
				continue // a snapshot must not contain security settings
			}
		}
		if f.Slug == slugs.ConfigurationUnreadable {
			continue // it is a limit of check, and no fault of the deployment
		}
		code, slug := storedKind(f)
		stored = append(stored, snapshot.LintFinding{
			Code:              int(code),
			Slug:              slug,
			Severity:          f.Severity.String(),
			Flow:              f.Flow,
			File:              f.Subject.File,
			Line:              f.Subject.Line,
			Column:            f.Subject.Column,
			Key:               f.Subject.Key,
			Setting:           settingOf(f),
			Connector:         f.Subject.Connector,
			Cause:             f.Cause,
			Consequence:       f.Consequence,
			Bugs:              f.Bugs,
			SuppressionReason: suppressionOf(f),
			Fixes:             toSnapshotFixes(f.Fixes),
		})
	}
	return stored
}

// withoutLogin keeps of a login that cannot work only that fact, in words that quote nothing of it. It returns nil for other findings.
func withoutLogin(f finding.Finding) *finding.Finding {
	if f.Severity != finding.Error || !isJAASKey(f.Subject.Key) {
		return nil
	}
	switch f.Slug {
	case slugs.MalformedValue:
		f.Cause = "The login is malformed, so Kafka's clients do not start."
		f.Fixes = []finding.Fix{{Mode: mm2.ModeKafka, Text: "Write it as one login module with its options, and end it with a semicolon."}}
	case slugs.CredentialsMissing: // its texts name only connectors, clusters, keys and protocols
	default:
		return nil
	}
	return &f
}

// IsAboutLogin reports whether a stored finding is about a login that cannot work.
func IsAboutLogin(f snapshot.LintFinding) bool { return isJAASKey(f.Key) }

// storedKind returns the code and slug by which diagnose matches a finding with what it sees on the clusters. A snapshot
// stores no consequences, so one that keeps a connector from starting takes the place of the wrong key behind it.
func storedKind(f *finding.Finding) (finding.Code, finding.Slug) {
	for _, effect := range f.Consequences {
		if finding.LintRuleOf(effect.Slug).Has(finding.MayPreventStart) {
			return finding.LookupSlug(effect.Slug).Code, effect.Slug
		}
	}
	return f.Code, f.Slug
}

func toSnapshotFixes(fixes []finding.Fix) (stored []snapshot.LintFix) {
	for _, fix := range fixes {
		s := snapshot.LintFix{Mode: fix.Mode, Text: fix.Text}
		isRemoval := func(step finding.FixStep) bool { return step.Remove != "" } // the text says all about it
		if steps := slices.DeleteFunc(slices.Clone(fix.Steps), isRemoval); len(steps) == 1 {
			s.Where, s.File, s.Properties = steps[0].Text, steps[0].File, steps[0].Properties
		}
		stored = append(stored, s)
	}
	return stored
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
