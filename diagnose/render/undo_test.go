package render

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestPastedStepDoesNotRunItsUndo(t *testing.T) {
	host.Need(t, host.Shell("bash"))
	step := &finding.FixStep{
		Text:        "print the group's state; echo title",
		Command:     "echo done",
		Undo:        strings.Repeat("take it back; echo note; ", 10),
		UndoCommand: "echo undone &&\n(until true; do\n  sleep 2; done; echo waited)",
	}
	run := func(block string) string {
		out, _ := exec.Command("bash", "-c", block).CombinedOutput()
		return string(out)
	}
	p := &printer{}
	p.printSteps(labelWidth, &finding.Fix{Steps: []finding.FixStep{*step}}, withFullCommands)
	screen := p.String()
	if got := run(screen); got != "done\n" {
		t.Errorf("pasting\n%s\nprinted %q", screen, got)
	}
	undo := screen[strings.LastIndex(screen, "# ")+2:]
	if got := run(undo); got != "undone\nwaited\n" {
		t.Errorf("the undo %q printed %q", undo, got)
	}
}
