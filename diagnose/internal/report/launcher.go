package report

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// launcher precedes the report's mm2doctor commands. Those of other programs run where the operator is. Its methods return copies.
type launcher string

func (l launcher) command(command string) string {
	if strings.HasPrefix(command, repair.MM2DoctorCommand()) {
		return string(l) + command
	}
	return command
}

func (l launcher) findings(all []finding.Finding) []finding.Finding {
	if l == "" {
		return all
	}
	all = slices.Clone(all)
	for i := range all {
		f := &all[i]
		f.ConfirmCommands, f.Fixes = slices.Clone(f.ConfirmCommands), slices.Clone(f.Fixes)
		for k := range f.ConfirmCommands {
			f.ConfirmCommands[k].Command = l.command(f.ConfirmCommands[k].Command)
		}
		for k := range f.Fixes {
			f.Fixes[k].Steps = l.steps(f.Fixes[k].Steps)
		}
	}
	return all
}

func (l launcher) steps(all []finding.FixStep) []finding.FixStep {
	all = slices.Clone(all)
	for i := range all {
		s := &all[i]
		s.Command, s.Undo, s.UndoCommand = l.command(s.Command), l.command(s.Undo), l.command(s.UndoCommand)
	}
	return all
}

func (l launcher) question(q *finding.OpenQuestion) *finding.OpenQuestion {
	if q == nil {
		return nil
	}
	launched := *q
	launched.Command = l.command(q.Command)
	return &launched
}

func (l launcher) workaround(step *finding.FixStep) *finding.FixStep {
	if step == nil {
		return nil
	}
	return &l.steps([]finding.FixStep{*step})[0]
}
