// Package problem defines the error that ends an mm2doctor command: its kind, its cause and, if known, a finding code and advice. Package
// cmd derives exit codes from the kind.
package problem

import (
	"errors"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// Kind is the category of an error. It determines the exit code.
type Kind int

const (
	Usage        Kind = iota + 1 // an option is invalid, or an input is unreadable or lacks what is needed
	CheckFailed                  // the command completed and found something wrong
	Incomplete                   // a cluster or a Connect worker could not be read, so the result is unknown
	WriteRefused                 // a safety check stopped the command before anything was written to Kafka
	PartialWrite                 // some writes to Kafka succeeded, and something else failed
)

// Error is the error that ends a command. Cause and Advice are separate, because JSON output reports them in separate fields.
type Error struct {
	Kind     Kind
	Code     finding.Code // zero if no finding code applies
	Cause    error
	Advice   string // may be empty
	ShowCode bool   // start the message with the finding code
	// Alternative is set only if the source is unreachable. It says what to do if the source is lost for good.
	Alternative string
}

func (e *Error) Error() string {
	text := ""
	if e.Cause != nil {
		text = e.Cause.Error()
	}
	if e.ShowCode {
		text = e.Code.String() + ": " + text
	}
	if advice := e.FullAdvice(); advice != "" {
		text += "; " + advice
	}
	return text
}

// FullAdvice returns the advice, followed by the alternative.
func (e *Error) FullAdvice() string {
	if e.Alternative == "" {
		return e.Advice
	}
	return strings.TrimSuffix(e.Advice, ".") + ". " + e.Alternative
}

func (e *Error) Unwrap() error { return e.Cause }

func New(kind Kind, code finding.Code, cause, advice string) *Error {
	return &Error{Kind: kind, Code: code, Cause: errors.New(cause), Advice: advice}
}

// Wrap gives err a kind and leaves its message unchanged.
func Wrap(kind Kind, err error) error { return &Error{Kind: kind, Cause: err} }

func Errorf(kind Kind, format string, args ...any) error {
	return Wrap(kind, fmt.Errorf(format, args...))
}

func Usagef(format string, args ...any) error { return Errorf(Usage, format, args...) }

// KindOf returns the kind of the outermost Error in err's chain, or zero if there is none.
func KindOf(err error) Kind {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Kind
	}
	return 0
}

// FirstWithFindingCode returns the outermost Error in err's chain that has a finding code, or nil.
func FirstWithFindingCode(err error) *Error {
	e, ok := errors.AsType[*Error](err)
	if ok && e.Code == 0 {
		return FirstWithFindingCode(e.Cause)
	}
	return e
}
