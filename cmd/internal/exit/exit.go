// Package exit defines the exit codes of all commands, and maps errors to them.
package exit

import (
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// Exit codes, the same for every output format.
const (
	OK      = 0 // the status of every stage (replication, offset syncs, checkpoints, ...) is known, and no finding reaches --fail-on
	Finding = 1 // a finding at or above --fail-on
	Usage   = 2 // bad usage, or unreadable or insufficient input
	// Incomplete means that a stage (such as replication or checkpoints) could not be checked, or that mm2doctor could
	// not connect. Connection findings (MM2D-001 to 003) do not show that replication is broken, so they never cause
	// exit code 1.
	Incomplete  = 3
	Refused     = 4   // a safety check refused to write; nothing was changed
	Partial     = 5   // some changes were made, but others were refused, failed or did not verify
	Interrupted = 130 // interrupted with nothing written
)

// Error sets the exit code for a result that was already printed. If Err is nil, no further message is printed.
type Error struct {
	Code int
	Err  error
}

func (e *Error) Error() string {
	if e.Err == nil {
		return ""
	}
	return e.Err.Error()
}

func (e *Error) Unwrap() error { return e.Err }

// With returns an error that only sets the exit code, for a command that has already printed its result. It returns nil
// for OK.
func With(code int) error {
	if code == OK {
		return nil
	}
	return &Error{Code: code}
}

// CodeOf maps an error to its exit code. Errors without a problem.Kind come from command-line parsing.
func CodeOf(err error) int {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Code
	}
	switch problem.KindOf(err) {
	case problem.CheckFailed:
		return Finding
	case problem.Incomplete:
		return Incomplete
	case problem.WriteRefused:
		return Refused
	case problem.PartialWrite:
		return Partial
	}
	return Usage
}
