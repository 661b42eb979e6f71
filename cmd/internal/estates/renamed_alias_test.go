package estates

import (
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// The new flow is sound, so only the topics of the earlier alias show that an application would get no more records.
func TestRenamedAliasIsAQuestion(t *testing.T) {
	s := flows.DrawWith(flows.CauseNamed("the source's alias is renamed"), 1)
	isWanted := func(v view, m moment) bool {
		return v.input != flows.TwoAddresses && !v.isForGroup && m == moment{delay: 10 * time.Minute}
	}
	r, err := play(s, t.TempDir(), isWanted, false)
	if err != nil {
		t.Fatal(err)
	}
	// A known failure: a question marks no row, so the groups keep their tick below it. The right grade is "right".
	const known = "ticks a victim of: the source's alias is renamed (billing)"
	l := r.looks[0]
	isAsked := strings.HasPrefix(l.screen, "UNKNOWN  main->b: the topics of the earlier alias a get no more records (MM2D-106)\n")
	if !isAsked || !strings.Contains(l.screen, "exit 3") || l.grade != wrong || l.why != known {
		t.Errorf("%s (%s):\n%s", l.grade, l.why, l.screen)
	}
}
