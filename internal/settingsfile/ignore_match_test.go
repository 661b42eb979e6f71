package settingsfile

import (
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

func TestEntryCoversOnlyWhatItNames(t *testing.T) {
	now := time.Date(2027, 3, 31, 12, 0, 0, 0, time.UTC)
	lacked := Fault{Code: codes.GroupTopicFilteredOut, Flow: "a->b", Group: "billing", Topic: "refunds"}
	gap := Fault{Code: codes.RecordsDropped, Flow: "a->b", Topic: "orders", OccurredMs: now.UnixMilli()}
	unconsumed := gap
	unconsumed.Group = "billing"
	for _, c := range []struct {
		fields string
		fault  Fault
		want   bool
	}{
		{"rules: [MM2D-204]", lacked, true},
		{"rules: [group-topic-filtered-out], flow: 'a:b', group: bill*, topic: 'refund?'", lacked, true},
		{"rules: [MM2D-203], group: billing, topic: refunds", lacked, false},
		{"rules: [MM2D-204], group: shipping, topic: refunds", lacked, false},
		{"rules: [MM2D-204], group: billing, topic: orders", lacked, false},
		{"rules: [MM2D-204], flow: b->a", lacked, false},
		{"rules: [MM2D-204], path: envs/**", lacked, false},
		{"rules: [MM2D-204], expires: 2027-03-31", lacked, true},
		{"rules: [MM2D-204], expires: 2027-03-30", lacked, false},
		{"rules: [MM2D-204], before: 2027-03-31T12:00:01Z", lacked, false},
		{"rules: [MM2D-123], before: 2027-03-31T12:00:01Z", gap, true},
		{"rules: [MM2D-123], before: 2027-03-31T12:00:00Z", gap, false},
		{"rules: [MM2D-123], group: '*'", gap, false},
		{"rules: [MM2D-123], before: 2027-03-31T12:00:01Z", unconsumed, false},
		{"rules: [MM2D-123], before: 2027-03-31T12:00:01Z, group: billing", unconsumed, true},
		{"rules: [MM2D-123], before: 2027-03-31T12:00:00Z, group: billing", unconsumed, false},
	} {
		s, err := Parse("s.yaml", []byte("ignore: [{reason: r, "+c.fields+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Ignore[0].Covers(c.fault, now); got != c.want {
			t.Errorf("{%s} covers %+v: %v", c.fields, c.fault, got)
		}
	}
}

// An empty pattern matches everything, so a list must not be read as one.
func TestScopeOfAnEntryIsOnePattern(t *testing.T) {
	for field, want := range map[string]string{
		"group: [billing, shipping]":      "group is not one name or pattern",
		"topic: ''":                       "topic is not one name or pattern",
		"flow: [a->b]":                    "flow is not one name or pattern",
		"path: ''":                        "path is not one name or pattern",
		"group: billing, group: shipping": `"group" is set twice`,
	} {
		_, err := Parse("s.yaml", []byte("ignore: [{rules: [MM2D-204], reason: r, "+field+"}]"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", field, err)
		}
	}
}

func TestEntryWithoutRulesLeavesOutGroups(t *testing.T) {
	for fields, want := range map[string]string{
		"group: ci-*":                      "r",
		"group: ci-*, flow: 'a:b'":         "r",
		"group: ci-*, flow: b->a":          "",
		"group: ci-*, expires: 2027-03-30": "",
		"group: debug-*":                   "",
		"group: ci-*, rules: [MM2D-206]":   "",
	} {
		s, err := Parse("s.yaml", []byte("ignore: [{reason: r, "+fields+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		if got := s.ReasonToIgnoreGroup("a->b", "ci-17", "2027-03-31"); got != want {
			t.Errorf("%s: got %q, want %q", fields, got, want)
		}
	}
}

func TestEntryWithoutRulesMustNameGroups(t *testing.T) {
	for fields, want := range map[string]string{
		"flow: a->b":                 "the entry has no rules",
		"group: '*'":                 "would leave every group out",
		"group: '?*'":                "would leave every group out",
		"group: ci-*, topic: orders": "leaves out whole groups",
	} {
		if _, err := Parse("s.yaml", []byte("ignore: [{reason: r, "+fields+"}]")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", fields, err, want)
		}
	}
}

// --group and expect take this form, so people try it here too.
func TestRegularExpressionInAnEntryIsNoted(t *testing.T) {
	s, err := Parse("s.yaml", []byte(`ignore: [{group: "/debug-.*/", reason: r}, {group: "debug-*", reason: r}]`))
	if err != nil || len(s.Warnings) != 1 || !strings.HasPrefix(s.Warnings[0], "s.yaml:1: /debug-.*/ is not read as a regular expression") {
		t.Errorf("got %+v, %v", s, err)
	}
}
