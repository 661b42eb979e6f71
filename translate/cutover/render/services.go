package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// printServices says, before a failover writes, whether watch and follow must be stopped.
func (c *Checklist) printServices(w stepWriter) {
	var commands []string
	for _, service := range c.Services {
		commands = append(commands, service.Command)
	}
	switch {
	case len(commands) > 0:
		w.ok(stepCheck, "the %s using this history can keep running; stop any other",
			strings.Join(slices.Compact(commands), " and "))
	case c.IsDryRun:
		w.line("note", term.StylePlain, stepCheck, "No watch or follow is seen to use this history. "+
			"In a real failover, stop any that runs.")
	default:
		w.line("YOU", term.StyleWarning, stepCheck, "Stop any mm2doctor watch or follow: none is seen to use this history.")
	}
}
