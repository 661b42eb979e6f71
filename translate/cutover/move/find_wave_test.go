package move

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestRunMustAgreeWithItsWave(t *testing.T) {
	for name, c := range map[string]struct {
		times                history.Times
		wave, groups         string
		isReverse, isRefused bool
	}{
		"same groups":              {testwaves.Written, "w", "billing", false, false},
		"no selection":             {testwaves.Written, "w", "", false, false},
		"other groups, written":    {testwaves.Written, "w", "audit", false, true},
		"other groups, pending":    {testwaves.Pending, "w", "audit", false, true},
		"other groups, given up":   {history.Times{GivenUp: testwaves.Pending.Checked}, "w", "audit", false, false},
		"name in another case":     {testwaves.Written, "W", "billing", false, true},
		"failback after a move":    {testwaves.Written, "back", "", true, false},
		"failback before any move": {testwaves.Pending, "back", "", true, true},
	} {
		run := Run{Name: c.wave}
		run.Selection.Groups, run.Planning.Reverse = words(c.groups), c.isReverse
		if _, err := run.findWave([]*history.Wave{testwaves.Of("w", c.times, "billing")}); isRefusal(err) != c.isRefused {
			t.Errorf("%s: %v", name, err)
		}
	}
}
