package output

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
)

// Done is the verdict of a result that lists something and judges nothing.
const Done = "done"

// WithVerdict returns a writer for one indented JSON object, which gets word as its first field, "verdict". The types
// of the results lack the field, because several of them are also stored in files.
func WithVerdict(w io.Writer, word string) io.Writer {
	return &verdictWriter{to: w, verdict: verdictInJSON(word)}
}

type verdictWriter struct {
	to       io.Writer
	verdict  string
	hasBegun bool
}

func (w *verdictWriter) Write(text []byte) (int, error) {
	fields, opensObject := bytes.CutPrefix(text, []byte("{"))
	isStart := opensObject && !w.hasBegun
	w.hasBegun = true
	if !isStart {
		return w.to.Write(text)
	}
	if _, err := fmt.Fprintf(w.to, "{\n  \"verdict\": %q,", w.verdict); err != nil {
		return 0, err
	}
	n, err := w.to.Write(fields)
	return len("{") + n, err
}

// verdictInJSON turns a screen's NOT READY into not-ready.
func verdictInJSON(word string) string { return strings.ReplaceAll(strings.ToLower(word), " ", "-") }

// VerdictOfExit returns the verdict of a command that has ended before it reached one of its own.
func VerdictOfExit(code int) string {
	switch code {
	case exit.OK:
		return "stopped"
	case exit.Incomplete:
		return "unknown"
	case exit.Refused:
		return "refused"
	case exit.Partial:
		return "partial"
	case exit.Interrupted:
		return "interrupted"
	}
	return "failed"
}
