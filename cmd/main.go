// Package cmd implements the mm2doctor command line. Each cobra command parses its flags, calls a library package and passes the result to
// a renderer. Exit codes are defined only here; diagnosis logic and Kafka access belong in other packages.
package cmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// version is set by the release build.
var version = "dev"

// Exit codes, the same for every output format.
const (
	exitOK      = 0 // the status of every stage (replication, offset syncs, checkpoints, ...) is known, and no finding reaches --fail-on
	exitFinding = 1 // a finding at or above --fail-on
	exitUsage   = 2 // bad usage, or unreadable or insufficient input
	// A stage could not be checked, or mm2doctor could not connect. Connection findings (MM2D-001 to 003) do not show that replication is
	// broken, so they never cause exit code 1.
	exitIncomplete  = 3
	exitRefused     = 4   // a safety check refused to write; nothing was changed
	exitPartial     = 5   // some changes were made, but others were refused, failed or did not verify
	exitInterrupted = 130 // interrupted with nothing written
)

// exitError sets the exit code for a result that was already printed. If err is nil, no further message is printed.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string {
	if e.err == nil {
		return ""
	}
	return e.err.Error()
}

func (e *exitError) Unwrap() error { return e.err }

// exitWith ends a command whose result was printed.
func exitWith(code int) error {
	if code == exitOK {
		return nil
	}
	return &exitError{code: code}
}

// exitCodeOf maps an error to its exit code. Errors without a problem.Kind come from command-line parsing.
func exitCodeOf(err error) int {
	if e, ok := errors.AsType[*exitError](err); ok {
		return e.code
	}
	switch problem.KindOf(err) {
	case problem.CheckFailed:
		return exitFinding
	case problem.Incomplete:
		return exitIncomplete
	case problem.WriteRefused:
		return exitRefused
	case problem.PartialWrite:
		return exitPartial
	}
	return exitUsage
}

func Main(args []string, s *term.Streams) (code int) {
	defer func() {
		if p := recover(); p != nil {
			fmt.Fprintln(s.Err, "mm2doctor: "+panicMessage(p, debug.Stack()))
			code = exitIncomplete
		}
	}()
	ctx, stop := interruptibleContext()
	defer stop()
	if s.CanPrompt() {
		fmt.Fprint(s.Err, pluginAdvice(os.Args[0]))
	}
	var last epilogue = func(io.Writer) {}
	ctx = context.WithValue(ctx, epilogueKey{}, &last)
	defer func() { last(s.Err) }()
	defer s.EndProgress()
	root := newRoot(s)
	root.SetArgs(args)
	err := execute(ctx, root, args)
	if lost := s.FirstWriteError(); err == nil && lost != nil {
		err = problem.Usagef("the command finished, but its output is incomplete: %v; redirect the output to a writable destination", lost)
	}
	if err == nil {
		return exitOK
	}
	code = exitCodeOf(err)
	if ctx.Err() != nil {
		fmt.Fprintln(s.Err, "interrupted")
		if code != exitPartial { // exitInterrupted promises that nothing was written, so a partial write keeps exitPartial
			return exitInterrupted
		}
	}
	if text := err.Error(); text != "" {
		fmt.Fprintln(s.Err, "mm2doctor: "+finding.MaskURLPasswords(text))
	}
	return code
}

// secondSignalAfter passes over a signal that arrives twice, as from timeout(1), which sends it to the process and to its group.
const secondSignalAfter = 2 * time.Second

// interruptibleContext ends at the first signal. A later one kills the process, in case it is stuck in a read that cannot be cancelled.
func interruptibleContext() (context.Context, context.CancelFunc) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // asking for it would undo nohup
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	context.AfterFunc(ctx, func() { time.AfterFunc(secondSignalAfter, stop) })
	return ctx, stop
}

func execute(ctx context.Context, root *cobra.Command, args []string) error {
	if handleHelpAll(root, args) {
		return nil
	}
	if err := suggestCommand(root, args); err != nil {
		return err
	}
	return root.ExecuteContext(ctx)
}

var ownStackFrame = lazy.MustCompile(`mm2doctor/mm2doctor/[^\n]*\n\t[^\n]*/((?:cmd|diagnose|formatters|internal|translate)/[\w./-]+\.go:\d+)`)

// panicMessage formats a panic as a one-line bug report with the innermost mm2doctor source line in the stack.
func panicMessage(p any, stack []byte) string {
	at := "an unknown location"
	if _, below, found := bytes.Cut(stack, []byte("\npanic(")); found {
		if m := ownStackFrame.FindSubmatch(below); m != nil {
			at = string(m[1])
		}
	}
	return fmt.Sprintf("the command ended early because of a bug in mm2doctor (%v, at %s), not a problem in your clusters; if it was writing, its journal shows what was written; run it again, and report this line with %s", p, at, versionText())
}
