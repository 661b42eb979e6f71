package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// A series is a run of instructions that do the same to one group, partition or ACL after the other. A long one becomes
// a single step, so that neither the steps of a script nor its questions multiply with the groups.

const longestListedSeries = 3

// joinSeries takes the name of each instruction's series, or "" for none.
func joinSeries(instructions []finding.FixStep, series []string) (out []finding.FixStep) {
	for start, end := 0, 0; start < len(instructions); start = end {
		for end < len(instructions) && series[end] == series[start] {
			end++
		}
		if run := instructions[start:end]; series[start] != "" && len(run) > longestListedSeries {
			out = append(out, joinInstructions(run))
		} else {
			out = append(out, run...)
		}
	}
	return out
}

// joinInstructions keeps the order in the undo too. If an active group has stopped the step, the undo thus restores
// the groups before it.
func joinInstructions(run []finding.FixStep) finding.FixStep {
	joined := finding.FixStep{Text: fmt.Sprintf("%s (and %d more like it)", run[0].Text, len(run)-1)}
	var program, undo shell.Sequence
	var manualUndos []string
	for i, part := range run {
		program = append(program, shell.Say(fmt.Sprintf("%d of %d: %s", i+1, len(run), part.Text)), part.Program)
		undo = append(undo, part.UndoProgram)
		joined.Effects, joined.OnlyIf = append(joined.Effects, part.Effects...), joined.OnlyIf.With(part.OnlyIf...)
		joined.Destructive = joined.Destructive || part.Destructive
		if part.HasUndo() && part.UndoProgram == nil {
			manualUndos = append(manualUndos, part.Undo)
		}
	}
	joined.Program, joined.Command, joined.Undo = program, shell.Inline(program), run[0].Undo
	if joined.UndoCommand = shell.Inline(undo); joined.UndoCommand != "" {
		joined = withUndoCommand(joined, undo)
	}
	if len(manualUndos) > 0 {
		joined.Undo = strings.Join(slices.Compact(manualUndos), "; ")
	}
	return joined
}

// repeatedStep is a step that a fix takes for each of many subjects. It must have a program.
type repeatedStep struct{ ManualStep }

func (s repeatedStep) plan(m *flowModel) action {
	a := s.ManualStep.plan(m)
	a.series = s.Text
	return a
}
