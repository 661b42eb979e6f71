package cutover

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestAdviceNamesTheCommandOfAFlagThatCutoverLacks(t *testing.T) {
	for _, c := range []struct {
		advice  string
		options []option.Option
		added   string
	}{
		{"add --allow-rewind", []option.Option{option.AllowRewind}, ""},
		{"use translate --no-records", nil, ""},
		{"stop the group named --from-file", nil, ""},
		{"specify it: --topic-map a=NAME", []option.Option{option.TopicMap}, " (with mm2doctor translate: cutover has no --topic-map)"},
	} {
		obstacles, notes := planObstacles(&plan.Plan{
			Findings: []finding.Finding{{Severity: finding.Error, Fixes: []finding.Fix{{Text: c.advice, Options: c.options}}}},
			Caveats:  []plan.Caveat{{Kind: plan.CaveatExcludedGroups, Message: c.advice, Options: c.options}},
		})
		if want := c.advice + c.added; obstacles[0].Fix.Text != want || notes[0] != want {
			t.Errorf("got %q and %q, want %q", obstacles[0].Fix.Text, notes[0], want)
		}
	}
}
