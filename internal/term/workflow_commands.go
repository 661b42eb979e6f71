package term

import "io"

// NewWorkflowCommandGuard returns a writer for text that quotes untrusted names. A GitHub Actions runner executes output lines that begin
// with "::", even if indented, or that contain "##[". The writer escapes the last character of either, in a way that JSON decodes the same.
func NewWorkflowCommandGuard(w io.Writer) io.Writer { return &workflowCommandGuard{to: w} }

type workflowCommandGuard struct {
	to   io.Writer
	last [2]byte
	// visible counts the visible ASCII characters in the current line. Other bytes do not count, because they may be
	// white space that the GitHub Actions runner trims.
	visible int
}

func (g *workflowCommandGuard) Write(b []byte) (int, error) {
	out := make([]byte, 0, len(b))
	for _, c := range b {
		if c == ':' && g.last[1] == ':' && g.visible == 1 || c == '[' && g.last == [2]byte{'#', '#'} {
			out = append(out, unicodeEscape(rune(c))...)
		} else {
			out = append(out, c)
		}
		g.last = [2]byte{g.last[1], c}
		if c == '\n' || c == '\r' {
			g.visible = 0
		} else if c > ' ' && c <= '~' {
			g.visible++
		}
	}
	if _, err := g.to.Write(out); err != nil {
		return 0, err
	}
	return len(b), nil
}
