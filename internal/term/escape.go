package term

import (
	"fmt"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var controlChars = lazy.MustCompile(`[\x00-\x08\x0b-\x1f\x7f-\x9f\x{202a}-\x{202e}\x{2066}-\x{2069}]`)

// NewEscapingWriter returns a writer that escapes control characters, except newline and tab, as \uXXXX. JSON still decodes the same.
func NewEscapingWriter(w io.Writer) io.Writer { return escapingWriter{w} }

type escapingWriter struct{ to io.Writer }

func (w escapingWriter) Write(b []byte) (int, error) {
	escaped := controlChars.ReplaceAllFunc(b, func(char []byte) []byte { return []byte(unicodeEscape([]rune(string(char))[0])) })
	if _, err := w.to.Write(escaped); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Notef prints a remark on standard error. It may contain names from a file or a cluster, so control characters are escaped.
func (s *Streams) Notef(format string, args ...any) {
	s.Messagef("note: %s", fmt.Sprintf(format, args...))
}

// Messagef prints prose on standard error, with control characters escaped. A terminal gets it wrapped at words.
func (s *Streams) Messagef(format string, args ...any) {
	fmt.Fprintln(NewEscapingWriter(s.Err), s.ErrScreen().WrapMessage(fmt.Sprintf(format, args...)))
}

// MachineReadableOut returns stdout for machine-readable output: unchanged in a pipe, and with control characters escaped on a terminal.
func (s *Streams) MachineReadableOut() io.Writer {
	if _, isTerminal := terminalFD(s.Out); isTerminal {
		return NewEscapingWriter(s.Out)
	}
	return s.Out
}
