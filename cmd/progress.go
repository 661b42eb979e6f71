package cmd

import (
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// stepsTo is progressTo for steps that are few and may take long: without a terminal each is a line of its own, as a log wants it.
func stepsTo(st *term.Streams, quiet bool, rewriting func(string)) func(string) {
	if quiet || st.ErrScreen().TTY {
		return rewriting
	}
	return func(s string) { fmt.Fprintln(st.Err, s) }
}

// progressTo writes what is being read: one line that rewrites itself on a terminal, nothing elsewhere.
func progressTo(st *term.Streams, quiet bool) func(string) {
	screen := st.ErrScreen()
	if quiet || !screen.TTY {
		return func(string) {}
	}
	start := time.Now()
	return func(s string) {
		if time.Since(start) > 300*time.Millisecond {
			st.Progress(s)
		}
	}
}
