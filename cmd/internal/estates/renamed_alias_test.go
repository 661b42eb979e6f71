package estates

import (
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
	if l := r.looks[0]; l.grade != right {
		t.Errorf("%s (%s):\n%s", l.grade, l.why, l.screen)
	}
}

func TestTwoAddressesMayAskForTheRenamedAlias(t *testing.T) {
	s := flows.DrawWith(flows.CauseNamed("the source's alias is renamed"), 1)
	isWanted := func(v view, m moment) bool {
		return v == view{input: flows.TwoAddresses} && m == moment{delay: 10 * time.Minute}
	}
	r, err := play(s, t.TempDir(), isWanted, false)
	if err != nil {
		t.Fatal(err)
	}
	if l := r.looks[0]; l.grade != deciding && l.grade != right {
		t.Errorf("%s (%s):\n%s", l.grade, l.why, l.screen)
	}
}
