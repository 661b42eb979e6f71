package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// printWalks prints MirrorMaker 2's steps in each flow. It lists the needs of the first step without a trace and the
// unmet needs of the others, or with Verbose all that were tested.
func (p *printer) printWalks() {
	for _, w := range p.report.Walks {
		p.Blank()
		p.Line(p.Screen.ApplyStyle(term.StyleBold, p.clean(w.Flow)+": MirrorMaker 2's steps"))
		if !slices.ContainsFunc(w.Steps, func(s finding.WalkStep) bool { return s.HasTrace != tristate.Unknown }) {
			p.Line("  too little was read to tell whether any was done")
			continue
		}
		stop := slices.IndexFunc(w.Steps, func(s finding.WalkStep) bool { return s.HasTrace == tristate.No })
		for i, step := range w.Steps {
			p.printWalkStep(step, i == stop || p.opts.Verbose)
		}
	}
}

func (p *printer) printWalkStep(step finding.WalkStep, listsAllNeeds bool) {
	const labelWidth = 10
	line := func(indent int, label, text string) {
		p.HangingIndent(strings.Repeat(" ", indent)+term.PadRight(label, labelWidth), indent+labelWidth, p.prose(text))
	}
	label, text := "unknown", step.Action
	switch step.HasTrace {
	case tristate.Yes:
		label = "done"
	case tristate.No:
		label, text = "no trace", text+" (expected: "+step.Trace+")"
	}
	if len(step.Codes) > 0 {
		text += " " + nbsp(p.Screen.UnicodeOrASCII("→ ", "-> ")) + strings.Join(step.Codes, ", ")
	}
	line(2, label, text)
	for _, need := range step.Needs {
		if listsAllNeeds || need.State == "unmet" {
			line(2+labelWidth, need.State, need.Text)
		}
	}
	if listsAllNeeds && step.UnlistedNeeds > 0 {
		line(2+labelWidth, "", "and "+finding.CountWithNoun(step.UnlistedNeeds, "more need"))
	}
}
