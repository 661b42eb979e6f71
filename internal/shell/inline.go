package shell

import (
	"fmt"
	"strings"
)

const andThen = " &&\n"

// Inline returns a command for any POSIX shell that is safe to paste. Whatever calls exit does so in a subshell, which
// leaves the user's shell open. It avoids set -e, which has no effect if the user joins commands with &&. The command
// may have several lines, and means the same if they are joined with spaces.
func Inline(s Statement) string {
	var commands []string
	for _, part := range flatten(s) {
		if command := inlineOne(part); command != "" {
			commands = append(commands, command)
		}
	}
	return strings.Join(commands, andThen)
}

func inlineOne(s Statement) string {
	switch s := s.(type) {
	case Run:
		return string(s)
	case Pipeline:
		return string(s)
	case GroupTool:
		program := "{ print } /" + s.Success + "/ { ok = 1; next } /(^| )Error: / { bad = 1 } END { exit bad || !ok }"
		return s.Command + " 2>&1 |\n  awk " + Quote(program)
	case Require:
		return "(" + s.Test + " || " + FailWith("nothing was changed: "+s.Failure) + ")"
	case Await:
		return fmt.Sprintf("(end=$(($(date +%%s) + %d)); until %s; do\n  [ $(date +%%s) -lt $end ] || %s; sleep 2; done)",
			int(s.Limit.Seconds()), s.Test, FailWith("timed out: "+s.Failure))
	case UnlessDone:
		return fmt.Sprintf("(now=$(%s) && if %s; then\n%s;\nelse echo %s >&2; fi)",
			s.Read, s.IsPending, Inline(s.Body), Quote("skipped: "+s.Message))
	case Request:
		if s.Shortcut == nil {
			return Inline(s.Arrival)
		}
		return Inline(s.Shortcut)
	}
	return ""
}

// FailWith returns a command that prints a message, and ends the subshell in which it runs.
func FailWith(message string) string { return "{ echo " + Quote(message) + " >&2; exit 1; }" }

// Plain returns the commands that a person would type, who reads their output and waits for their effect. It is empty
// if the statement needs a guard, a pipeline or a report of its progress.
func Plain(s Statement) string {
	var commands []string
	for _, part := range flatten(s) {
		switch part := part.(type) {
		case Run:
			commands = append(commands, string(part))
		case GroupTool:
			commands = append(commands, part.Command)
		case UnlessDone:
			body := Plain(part.Body)
			if body == "" || !part.IsHarmlessTwice {
				return ""
			}
			commands = append(commands, body)
		case Pipeline, Require, Request, Confirm, Say:
			return ""
		}
	}
	return strings.Join(commands, andThen)
}
