package cli

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// ProgressReporterForWrites returns the progress callback for a command that writes to Kafka. On a terminal, or if quiet is
// set, it returns rewriting, the command's usual callback. Otherwise it returns one that prints each message on its own
// line, which suits log files.
func ProgressReporterForWrites(st *term.Streams, quiet bool, rewriting func(string)) func(string) {
	if quiet || st.ErrScreen().TTY {
		return rewriting
	}
	return func(s string) { fmt.Fprintln(st.Err, s) }
}

// ProgressReporter returns a callback that updates a single progress line on a terminal, and prints nothing otherwise.
func ProgressReporter(st *term.Streams, quiet bool) func(string) {
	if quiet || !st.ErrScreen().TTY || st.Env != nil && st.Env("TERM") == "dumb" {
		return func(string) {}
	}
	return st.ShowProgress
}
