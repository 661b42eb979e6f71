package mm2

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

var (
	// recordData matches where a message begins to print a record.
	recordData = lazy.MustCompile(`\w*Record(?:\{|\((?:topic|key))|Struct\{|\[Source: |\b(?:key|value) ?= ?`)
	// quotesInput matches the exceptions with which Java rejects a value, and which quote it.
	quotesInput = lazy.MustCompile(`NumberFormat|Parse|IllegalArgument|Mismatch|Malformed`)
	// handlesRecords matches a failure within a converter or transform, whose exceptions may quote the record in any form.
	handlesRecords = []string{"Tolerance exceeded", "Error encountered in task", "DataException", "SerializationException",
		"JsonParseException", "TransformationChain", ".fromConnect"}
)

// IsRecordHandlingFailure reports whether a message or stack trace comes from a converter or transform.
func IsRecordHandlingFailure(text string) bool { return ContainsAny(text, handlesRecords) }

// QuotesItsInput reports whether the message of an exception of this class quotes the value that it rejects.
func QuotesItsInput(class string) bool { return quotesInput.MatchString(class) }

// WithoutRecordData cuts off the part of a message that prints a record.
func WithoutRecordData(s string) string {
	if !strings.ContainsAny(s, "{(:=") { // every match of recordData has one of these, and that search is slow
		return s
	}
	if at := recordData.FindStringIndex(s); at != nil {
		return s[:at[0]] + secret.Mask
	}
	return s
}

// ExceptionWithoutRecordData takes one exception of a stack trace ("class: message"), and removes the part of its
// message that may quote a record.
func ExceptionWithoutRecordData(exception, trace string) string {
	if !IsRecordHandlingFailure(trace) {
		return exception
	}
	end := 0
	for part := range strings.SplitSeq(exception, ": ") {
		if end += len(part); strings.HasSuffix(part, "Exception") && QuotesItsInput(part) {
			return WithoutRecordData(exception[:end])
		}
		end += len(": ")
	}
	return WithoutRecordData(exception)
}
