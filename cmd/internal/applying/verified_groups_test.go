package applying

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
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

func TestTheVerifyCommandFitsWhatWasWritten(t *testing.T) {
	for want, c := range map[string]struct {
		kind string
		late plan.LateSync
	}{
		"mm2doctor diagnose j mm2.properties --group app":        {kind: "classic"},
		"mm2doctor translate verify j mm2.properties":            {kind: "streams"},
		"mm2doctor translate verify j mm2.properties --after 2m": {"classic", plan.LateSync{Groups: []string{"app"}, WaitSeconds: 120}},
	} {
		run := &Run{CommonOptions: &cli.CommonOptions{}, ClusterArgs: []string{"mm2.properties"}}
		run.Files, run.Groups = run.ClusterArgs, []string{"app"}
		rows := []plan.Row{{SourceCommit: plan.OffsetOnly(5)}}
		p := &plan.Plan{Groups: []plan.Group{{Group: "app", TargetGroup: "app", Type: c.kind, Action: plan.ActionCommit, Rows: rows}}}
		out := &apply.Outcome{Wrote: true, Result: apply.ResultDone, Journal: "j", LateSync: c.late}
		out.Groups = []apply.GroupOutcome{{Group: "app", State: apply.StateWritten}}
		if got := run.verifyCommand(p, out); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
