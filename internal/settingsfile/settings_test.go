package settingsfile

import (
	"fmt"
	"strings"
	"testing"
)

func TestInvalidSettingsAreRejected(t *testing.T) {
	for _, tc := range []struct {
		text         string
		line, column int
		contains     string
	}{
		{"ignore:\n- rules: MM2D-301\n", 2, 3, "no reason"},
		{"ignore:\n- reason: why\n", 2, 3, "no rule"},
		{"ignore:\n- rules: MM2D-999\n  reason: x\n", 2, 10, "MM2D-999"},
		{"ignore:\n- rules: [MM2D-301, no-such-slug]\n  reason: x\n", 2, 21, "no-such-slug"},
		{"ignore:\n- {rules: MM2D-301, reason: x, expires: tomorrow}\n", 2, 41, "not a date"},
		{"ignore:\n- {rules: MM2D-123, reason: x, before: 2027-03-31}\n", 2, 40, "not a time"},
		{"ignore:\n- {rules: MM2D-301, reason: x, until: 1}\n", 2, 32, "until"},
		{"ignores: []\n", 1, 1, "ignores"},
		{"severity: {MM2D-301: off}\n", 1, 22, "entry with a reason"},
		{"minSeverity: high\n", 1, 14, "high"},
		{"- a\n", 1, 1, "not a map"},
	} {
		_, err := Parse("s.yaml", []byte(tc.text))
		if err == nil || !strings.HasPrefix(err.Error(), fmt.Sprintf("s.yaml:%d:%d: ", tc.line, tc.column)) || !strings.Contains(err.Error(), tc.contains) {
			t.Errorf("%q: %v", tc.text, err)
		}
	}
}

func TestExpectWithAnUnknownKey(t *testing.T) {
	s, err := Parse("f", []byte("expect:\n  topics: orders\n  group: [billing]\n"))
	if err != nil || fmt.Sprint(s.Expect.Topics) != "[orders]" || len(s.Warnings) != 1 || !strings.HasPrefix(s.Warnings[0], `f:3: "group" has no effect`) {
		t.Errorf("%+v, %v", s, err)
	}
}
