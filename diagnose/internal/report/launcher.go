package report

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// addLauncher puts Options.Launcher before the report's mm2doctor commands. Those of other programs run where the
// operator is.
func addLauncher(r *finding.Report, launcher string) {
	if launcher == "" {
		return
	}
	add := func(command *string) {
		if strings.HasPrefix(*command, repair.MM2DoctorCommand()) {
			*command = launcher + *command
		}
	}
	if r.OpenQuestion != nil {
		add(&r.OpenQuestion.Command)
	}
	if r.Workaround != nil {
		add(&r.Workaround.Command)
	}
	for _, f := range r.Findings {
		for i := range f.ConfirmCommands {
			add(&f.ConfirmCommands[i].Command)
		}
		for _, fix := range f.Fixes {
			for i := range fix.Steps {
				add(&fix.Steps[i].Command)
				add(&fix.Steps[i].Undo)
				add(&fix.Steps[i].UndoCommand)
			}
		}
	}
}
