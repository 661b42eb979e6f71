package settingsfile

import (
	"maps"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func TestPurposeIsRead(t *testing.T) {
	for text, want := range map[string]mm2.DeclaredPurposes{
		"purpose: records\n":                                 {"*": mm2.RecordsOnly},
		"purpose: Records\r\n":                               {"*": mm2.RecordsOnly},
		"purpose: {a->b: records}\npurpose: {a->c: records}": {"a->b": mm2.RecordsOnly, "a->c": mm2.RecordsOnly},
		"purpose: {a->b: records}\n":                         {"a->b": mm2.RecordsOnly},
		"purpose:\n  a -> b: records\n  'a:c': standby\n":    {"a->b": mm2.RecordsOnly, "a->c": mm2.Standby},
		"purpose: records\n---\npurpose: {a->b: standby}\n":  {"*": mm2.RecordsOnly, "a->b": mm2.Standby},
	} {
		if s, err := Parse("s.yaml", []byte(text)); err != nil || !maps.Equal(s.Purposes, want) {
			t.Errorf("%q: %+v, %v", text, s, err)
		}
	}
}

func TestInvalidPurposeIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"purpose: records-only\n":                  `"records-only" is not a purpose`,
		"purpose: {a->b: being-left}\n":            `"being-left" is not a purpose`,
		"purpose: {a: records}\n":                  `"a" is not the name of a flow`,
		"purpose: {'a->*': records}\n":             `"a->*" is not the name of a flow`,
		"purpose: [records]\n":                     "neither a word nor a map",
		"purpose:\n":                               "neither a word nor a map",
		"purpose: {a->b: records, 'a:b': standby}": "has two purposes",
		"purpose: {a->b: records, a->b: standby}":  "has two purposes",
		"purpose: standby\npurpose: records\n":     "has two purposes",
		"purpose: {a->b:records}\n":                `"a->b:records" has no purpose`,
		"purposes: records\n":                      "did you mean purpose?",
	} {
		if _, err := Parse("s.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestPrintedDeclarationIsRead(t *testing.T) {
	for _, flow := range []string{"a->b", "eu.west-1->dr_2", "old one->new, 2", "#a->{b}"} {
		entry := strings.Split(finding.RecordsOnlyAdvice(flow), "`")[1]
		if s, err := Parse("s.yaml", []byte(entry)); err != nil || !maps.Equal(s.Purposes, mm2.DeclaredPurposes{flow: mm2.RecordsOnly}) {
			t.Errorf("%s: %+v, %v", entry, s, err)
		}
	}
}
