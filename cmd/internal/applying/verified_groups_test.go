package applying

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/apply"
)

func TestGroupArgs(t *testing.T) {
	few := []apply.GroupOutcome{{Group: "x*", State: apply.StateWritten}, {Group: "y", State: apply.StateAlreadyCorrect}}
	var many []apply.GroupOutcome
	var names []string
	for i := range maxGroupArgs + 1 {
		names = append(names, fmt.Sprint("app-", i))
		many = append(many, apply.GroupOutcome{Group: names[i], State: apply.StateWritten})
	}
	for _, c := range []struct {
		out   apply.Outcome
		typed []string
		want  string
	}{
		{apply.Outcome{Command: "apply", Groups: few}, []string{"*"}, `--group /x\*/`},
		{apply.Outcome{Command: "resume", Groups: few}, nil, `--group /x\*/ --group y`},
		{apply.Outcome{Command: "apply", Groups: many}, []string{"app-*"}, "--group app-*"},
		{apply.Outcome{Command: "apply", Groups: many}, names, ""},
		{apply.Outcome{Command: "apply", Groups: many}, nil, ""},
	} {
		if got := strings.Join(groupArgs(&c.out, c.typed), " "); got != c.want {
			t.Errorf("%s of %d groups, selected by %q: %q, want %q", c.out.Command, len(c.out.Groups), c.typed, got, c.want)
		}
	}
}
