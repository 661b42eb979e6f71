package logs

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// MaxWraps is the number of line breaks that a terminal or a mail program may have put into a pasted log line.
const MaxWraps = 3

// Unwrappings returns text as it is, then with up to wraps of its first line breaks undone. A break may have replaced a space or
// split a word, and the text does not show which.
func Unwrappings(text string, wraps int) []string {
	readings := []string{text}
	first, rest, isWrapped := strings.Cut(text, "\n")
	if !isWrapped || wraps == 0 {
		return readings
	}
	for _, gap := range []string{" ", ""} {
		joined := strings.TrimSpace(first) + gap + strings.TrimSpace(rest)
		readings = append(readings, Unwrappings(joined, wraps-1)...)
	}
	return readings
}

// Rejoin appends to a warning or error as many of the lines below it as make it a known message, or a more specific one. It returns
// how many it took.
func Rejoin(message string, below []string) (whole string, taken int) {
	text, wraps := message, 0
	for _, line := range below[:min(len(below), MaxWraps)] {
		if strings.TrimSpace(line) == "" || line[0] == '\t' || traceStart.MatchString(line) {
			break
		}
		text, wraps = text+"\n"+line, wraps+1
	}
	whole = message
	for _, reading := range Unwrappings(text, wraps)[1:] {
		if first, _, _ := strings.Cut(reading, "\n"); isMoreSpecific(first, whole) {
			whole, taken = first, wraps-strings.Count(reading, "\n")
		}
	}
	return whole, taken
}

func isMoreSpecific(reading, other string) bool {
	known, otherKnown := mm2.MatchWarnOrErrorLog(reading, ""), mm2.MatchWarnOrErrorLog(other, "")
	if known == nil || otherKnown == nil {
		return known != nil
	}
	if known != otherKnown {
		return len(known.Codes) < len(otherKnown.Codes)
	}
	hasWholeGroupID := func(message string) bool {
		id := known.ExtractGroupID(message)
		return id != "" && !strings.Contains(id, " ")
	}
	return hasWholeGroupID(reading) && !hasWholeGroupID(other)
}

// rejoin moves the rest of a wrapped message out of the stack trace. A line that ends with its logger is whole.
func (e *event) rejoin() {
	if e.logger != "" || e.trace == "" || e.lacksLevel {
		return
	}
	below := strings.SplitN(e.trace, "\n", MaxWraps+1)
	if whole, taken := Rejoin(e.message, below); taken > 0 {
		e.message, e.trace = whole, strings.Join(below[taken:], "\n")
	}
}
