package render

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// printPrecautions comes just before the prompt of a failover. p may be nil.
func (c *Checklist) printPrecautions(w stepWriter, p *cutover.Precautions, m *history.Move) {
	if p == nil {
		return
	}
	if p.StaleState != "" {
		w.line("warn", term.StyleWarning, stepOffsets, "%s", p.StaleState)
	}
	text := fmt.Sprintf("Stop any producers and consumers that still run on %q.", m.From.Alias)
	if p.FlowToStop != "" {
		c.hasAskedToStopFlow = true
		text += fmt.Sprintf(" Stop %s, and keep it stopped: MirrorMaker 2 could change group offsets on %q, "+
			"and append old records after new ones.", p.FlowToStop, m.To.Alias)
	}
	w.line("YOU", term.StyleWarning, stepOffsets, "%s", text)
}

// repeatsPrecaution reports whether a task was asked for before the prompt, and has no command to add to that.
func (c *Checklist) repeatsPrecaution(t *cutover.Task) bool {
	hasCommand := slices.ContainsFunc(t.Fix.Steps, func(s finding.FixStep) bool { return s.Command != "" })
	return c.hasAskedToStopFlow && t.Kind == history.TaskStopFlow && !hasCommand
}
