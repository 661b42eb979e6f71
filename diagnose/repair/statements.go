package repair

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// condition is short for the many signatures that have it.
type condition = shell.Condition

func chain(statements ...shell.Statement) shell.Statement { return shell.Sequence(statements) }

// guard returns a statement that runs only if all conditions hold, and otherwise fails with the reason.
func guard(conditions []condition, s shell.Statement) shell.Statement {
	if s == nil {
		return nil
	}
	var checks shell.Sequence
	for _, c := range conditions {
		checks = append(checks, shell.Require(c))
	}
	return append(checks, s)
}

func await(c condition, limit time.Duration) shell.Await {
	return shell.Await{Condition: c, Limit: limit}
}

func unlessDone(read, isPending, message string, body shell.Statement) shell.UnlessDone {
	return shell.UnlessDone{Read: read, IsPending: isPending, Message: message, Body: body}
}

// nowIsNot returns a test of whether $now differs from a value.
func nowIsNot(value any) string { return "! " + outputIsList(`printf %s "$now"`, fmt.Sprint(value)) }

// outputIs returns a test of whether a command prints exactly this value.
func outputIs(command, value string) string {
	return `[ "$(` + command + `)" = ` + shell.Quote(value) + " ]"
}

// outputIsList is outputIs for lists, which people and charts write with or without a space after each comma.
func outputIsList(command, list string) string {
	if !strings.Contains(list, ",") {
		return outputIs(command, list)
	}
	return outputIs(command+" | sed 's/, /,/g'", compactList(list))
}

func compactList(list string) string { return strings.ReplaceAll(list, ", ", ",") }

// membersNamed returns a command that prints one setting from the JSON that read prints, which may also hold passwords.
func membersNamed(key, read string) string {
	return read + " | grep -o " + shell.Quote(`"`+key+`":"[^"]*"`) + " | sort -u"
}

// allHold returns a test that joins others.
func allHold(tests ...string) string { return "{ " + strings.Join(tests, " &&\n  ") + "; }" }

// saveOutput saves what read prints, readable only by the user, since it may hold passwords. A plain redirection would
// empty an earlier copy if read fails, as it does once the original has been deleted.
func saveOutput(read, file string) shell.Statement {
	return shell.Pipeline(fmt.Sprintf("(umask 077; saved=$(%s) && { [ -n \"$saved\" ] || %s; } && printf '%%s\\n' \"$saved\" > %s)",
		read, shell.FailWith("there is nothing to save"), shell.Quote(file)))
}

// pipeThroughJQ returns "read | jq | write", except that write does not run if read or jq fails.
func pipeThroughJQ(read, program, write string) shell.Pipeline {
	return shell.Pipeline(fmt.Sprintf("(json=$(%s) &&\n  json=$(printf %%s \"$json\" | jq %s) &&\n  printf %%s \"$json\" | %s)",
		read, shell.Quote(program), write))
}

// feed runs a command with a file as its input.
func feed(file shell.File, command string) shell.Statement {
	return chain(file, shell.Pipeline(file.Print()+" | "+command))
}

// expectOneOf keeps a script from overwriting a value that somebody has set since the diagnosis. read prints the value.
func expectOneOf(subject, read string, accepted ...string) shell.Expect {
	alternatives := lists.Map(accepted, func(value string) string { return "${now//, /,} == " + shell.Quote(compactList(value)) })
	return expectUnchanged(subject, read, alternatives)
}

// expectedEntry is a setting in the output of a command that prints many.
type expectedEntry struct {
	key          string // the text before its value
	values       []string
	mayBeMissing bool
}

func (e expectedEntry) expect(subject, read string) shell.Expect {
	var alternatives []string
	if e.mayBeMissing {
		alternatives = append(alternatives, "$now != *"+shell.Quote(e.key)+"*")
	}
	for _, value := range e.values {
		alternatives = append(alternatives, "$now == *"+shell.Quote(e.key+value)+"*")
	}
	return expectUnchanged(subject, read, alternatives)
}

func expectUnchanged(subject, read string, alternatives []string) shell.Expect {
	return shell.Expect{
		Goal:    "nobody has changed " + subject,
		Test:    "now=$(" + read + ") &&\n[[ " + strings.Join(slices.Compact(alternatives), " ||\n") + " ]]",
		Failure: subject + " is not as mm2doctor saw it, or could not be read; run mm2doctor again for a new script",
	}
}
