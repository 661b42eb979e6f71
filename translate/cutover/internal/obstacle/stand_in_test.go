package obstacle

import (
	"errors"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

func TestStandIn(t *testing.T) {
	refused := errors.New("login refused")
	for name, c := range map[string]struct {
		trial *cutover.StandInTrial
		want  outcome
		note  string
	}{
		"no trial": {},
		"passed":   {&cutover.StandInTrial{HasPassed: true, IsConfigurationRemote: true}, outcome{}, "was also reached"},
		"failed, remote": {
			&cutover.StandInTrial{Err: refused, IsConfigurationRemote: true},
			outcome{"needs-configuration[][]", "refused"}, "",
		},
		"failed, local":   {&cutover.StandInTrial{Err: refused}, outcome{}, "cannot stand in for it: login refused"},
		"no file, remote": {&cutover.StandInTrial{IsConfigurationRemote: true}, outcome{}, "A state file of this release"},
		"no file, local":  {&cutover.StandInTrial{}, outcome{}, "Keep the configuration"},
	} {
		s := aToB()
		s.StandIn = c.trial
		c.want.check(t, name, StandIn(s))
		_, notes := StandInNotes(s)
		if got := strings.Join(notes, "\n"); !strings.Contains(got, c.note) || (got == "") != (c.note == "") {
			t.Errorf("%s: notes %q, want %q", name, got, c.note)
		}
	}
}
