package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestAnOutcomeSaysHowToRuleOutALateSync(t *testing.T) {
	const command = "mm2doctor translate verify j --after 2m"
	out := &apply.Outcome{Command: "apply", Result: apply.ResultDone, Wrote: true}
	out.Summary.Partitions.Written = 1
	out.LateSync = plan.LateSync{Groups: []string{"billing"}, MaxDuplicates: 40, WaitSeconds: 120}
	var screen strings.Builder
	if err := WriteOutcomeText(&screen, out, Options{VerifyCommand: command}); err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(screen.String()), " ")
	for _, want := range []string{"but MirrorMaker 2 may still lower offsets", "for billing", "up to 40 duplicates", command} {
		if strings.Count(text, want) != 1 {
			t.Errorf("%q is not there once:\n%s", want, &screen)
		}
	}
}
