package render

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestFirstScreensHaveOnlyTheCommonLabels(t *testing.T) {
	labels := []term.Label{"", term.LabelCause, term.LabelNext, term.LabelOr, term.LabelVerify, term.LabelNote}
	for _, value := range []any{base(t), running(t), many(t), outcome(), verified(3, 11)} {
		lines := textOf(t, value, false)
		for _, line := range lines[1:] {
			label, _, _ := strings.Cut(line, " ")
			isInMargin := slices.Contains(labels, term.Label(label)) && (label == "" || strings.HasPrefix(line, term.PadRight(label, term.Margin)))
			if !isInMargin && !strings.HasPrefix(line, "Nothing was written") {
				t.Errorf("%q has no common label", line)
			}
		}
		if len(lines) > term.StandardRows {
			t.Errorf("%d rows:\n%s", len(lines), strings.Join(lines, "\n"))
		}
	}
}

func TestTotalOfDuplicatesIsShownOnlyIfTheTableLacksSome(t *testing.T) {
	for duplicates, words := range map[int64]string{0: "(3 offsets exact)", 7: "(2 offsets exact, 1 safe)"} {
		p := base(t)
		kept := &p.Groups[0].Rows[0] // its group has no row in the table
		kept.Duplicates, kept.MaxDuplicates = duplicates, duplicates
		text := strings.Join(textOf(t, p, false), "\n")
		if strings.Contains(text, "Duplicates: ") != (duplicates > 0) || !strings.Contains(text, words) {
			t.Errorf("with %d duplicates:\n%s", duplicates, text)
		}
	}
}

func TestMissingOffsetIsNotShownAsDuplicates(t *testing.T) {
	p := base(t)
	for i := range p.Groups[1].Rows {
		p.Groups[1].Rows[i].CurrentCommit = nil
	}
	want := []string{"    group     to set  duplicates   now on b", "    payments       2           0  no offset"}
	if got := textOf(t, p, false)[2:4]; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStepsOfAFailoverDoNotStartMirrorMaker(t *testing.T) {
	p := base(t)
	p.From.Lost = true
	p.Groups[1].Persistence = plan.OverwriteForecast{Status: plan.StatusOverwritten, Actions: []plan.MM2Action{
		plan.StopGroupOffsetSync, plan.DeleteCheckpoints, plan.ApplySavedPlan, plan.StartGroupOffsetSync,
	}}
	p.ExpandMM2Actions(nil)
	var b strings.Builder
	if err := WritePlanText(&b, p, Options{NextCommands: &NextCommands{ApplySaved: "mm2doctor translate apply plan.json"}}); err != nil {
		t.Fatal(err)
	}
	if text := b.String(); !strings.Contains(text, "apply the saved plan") || strings.Contains(text, string(plan.StartGroupOffsetSync)) {
		t.Error(text)
	}
}

func TestGuardedCommandIsShownByTheStepThatSavesThePlan(t *testing.T) {
	steps := withoutGuardedCommands([]step{
		{text: "save the plan:", lines: []string{"mm2doctor translate --plan-out plan.json"}, savesPlan: true},
		{text: "delete the topic", lines: []string{"(if", "fi)"}, isGuarded: true},
	})
	if steps[0].lines[0] != "mm2doctor translate --plan-out plan.json -v" || steps[1].text != "delete the topic (step 1 shows the command)" {
		t.Errorf("%+v", steps)
	}
}
