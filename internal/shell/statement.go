// Package shell describes what a step of a fix runs, and writes that in three forms: as a command that stands by itself
// (Inline), as the command that a person would type (Plain), and as functions of a bash script (Script).
package shell

import (
	"slices"
	"time"
)

// Statement is a part of a step. nil does nothing.
type Statement interface{ isStatement() }

// Condition is something that a command can test.
type Condition struct {
	Goal    string // the condition in words, such as "orders has 3 partitions"
	Test    string // a command that exits with 0 only if the condition is known to hold
	Failure string // what to tell the user otherwise
	// Found is a command that prints what Test looks at, and no secret. A script that waits shows its output below
	// Wanted or, without that, below Goal.
	Found, Wanted string
	// Grace is how long a script repeats the test of a guard that can fail for a moment.
	Grace time.Duration
	// Obstacles are states in which it is useless to wait. The Failure of each says what to do about it.
	Obstacles []Condition
	// Refresh is a command that brings what Test reads up to date. A script that waits runs it now and then, and ignores its failure.
	Refresh string
}

type (
	// Sequence runs statements in order, and stops at the first that fails.
	Sequence []Statement

	// Run is a command that a person would type.
	Run string

	// Pipeline is a command that is too intricate for a screen.
	Pipeline string

	// GroupTool is a call of one of Kafka's group tools, which exit with 0 after an error. It fails if the tool prints an
	// error, or no line that matches Success, a regular expression.
	GroupTool struct{ Command, Success string }

	// Require fails unless the condition holds. What follows is unsafe without it.
	Require Condition

	// Await tests a condition until it holds, and fails once the limit has passed.
	Await struct {
		Condition
		Limit time.Duration
		// Steady is how long the condition must then keep holding. Only a script checks that.
		Steady time.Duration
	}

	// UnlessDone succeeds without running Body if that has been run before.
	UnlessDone struct {
		Read      string // prints the current state; if it fails, so does the whole
		IsPending string // a test of that output, which it finds in $now
		Message   string // why Body is skipped
		Body      Statement
		// IsHarmlessTwice is set if a second run of Body would merely fail.
		IsHarmlessTwice bool
	}

	// Request is a change that the operator makes elsewhere, such as in Git. A script asks for it, unless it is there, and waits.
	Request struct {
		Lines   []string
		Arrival Await
		// Shortcut makes the change directly, though not for good. It is the inline form; if it is nil, that only waits.
		Shortcut Statement
		// OnlyIf, unless it is nil, is tested by a script, which runs Shortcut if it does not hold. It may use bash's syntax.
		OnlyIf *Condition
	}
)

// These statements take effect only in a script, which may be run long after it was written, and can ask questions.
type (
	// Expect fails if the state for which the step was written no longer holds. The test may use bash's syntax.
	Expect Condition

	// DoneIf ends a step that was interrupted after it had taken effect.
	DoneIf Condition

	// Confirm asks the operator to vouch for something that no command can test.
	Confirm []string

	// Say prints a line.
	Say string

	// Show is a command that changes nothing, and whose output the operator is to read.
	Show string

	// File is bulk data. A script keeps it beside itself, and reads it wherever a later statement has Print.
	File struct {
		Name  string
		Lines []string
	}
)

func (Sequence) isStatement()   {}
func (Run) isStatement()        {}
func (Pipeline) isStatement()   {}
func (GroupTool) isStatement()  {}
func (Require) isStatement()    {}
func (Await) isStatement()      {}
func (UnlessDone) isStatement() {}
func (Request) isStatement()    {}
func (Expect) isStatement()     {}
func (DoneIf) isStatement()     {}
func (Confirm) isStatement()    {}
func (Say) isStatement()        {}
func (Show) isStatement()       {}
func (File) isStatement()       {}

// Print returns a command that prints the file. printf is built into the shell, so Linux's limit of 128 KiB for an
// argument does not apply.
func (f File) Print() string { return `printf '%s\n' ` + quoteAll(f.Lines, " ") }

// OutputPath returns the word for a file that a step creates: among a script's files, or else in the working directory.
func OutputPath(name string) string { return `"${fix_files:-.}"/` + Quote(name) }

// flatten returns the statements of nested sequences in order.
func flatten(s Statement) (all []Statement) {
	switch s := s.(type) {
	case nil:
		return nil
	case Sequence:
		for _, part := range s {
			all = append(all, flatten(part)...)
		}
		return all
	}
	return []Statement{s}
}

// Waits reports whether the statement's effect comes later than its commands end.
func Waits(s Statement) bool {
	return slices.ContainsFunc(flatten(s), func(part Statement) bool {
		_, isWait := part.(Await)
		return isWait
	})
}

// Expectations returns the Expect statements within s.
func Expectations(s Statement) (expected Sequence) {
	for _, part := range flatten(s) {
		if _, isExpectation := part.(Expect); isExpectation {
			expected = append(expected, part)
		}
	}
	return expected
}

func splitAtFirstChange(s Statement) (checks, changes Sequence) {
	all := flatten(s)
	for i, part := range all {
		switch part.(type) {
		case Require, Expect, Confirm, Say, Show, File:
		default:
			return all[:i], all[i:]
		}
	}
	return all, nil
}
