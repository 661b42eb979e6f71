package formatters

import (
	"bufio"
	"strings"
)

// maxWraps is the number of line breaks that a terminal or a mail program may have put into a record.
const maxWraps = 3

// rejoin completes a formatter's line that was wrapped, and returns how many lines of r that took. It takes none unless they make a
// valid record. A break within a checkpoint's metadata stays, because it may be part of the metadata.
func rejoin(line string, r *bufio.Reader, kind Kind) (whole string, taken int) {
	if text := strings.TrimSpace(line); strings.HasSuffix(text, "}") || !IsText(text) {
		return line, 0
	}
	whole, size := line, 0
	for taken = 1; taken <= maxWraps && !strings.Contains(whole, "data="); taken++ {
		raw := peekLine(r, size)
		below := strings.TrimSpace(raw)
		if below == "" || IsText(below) {
			break
		}
		if strings.HasSuffix(whole, ",") {
			whole += " "
		}
		whole, size = whole+below, size+len(raw)
		e := Entry{Kind: kind}
		if e.decode(whole); e.Err == nil {
			_, _ = r.Discard(size) // discarding buffered bytes cannot fail
			return whole, taken
		}
	}
	return line, 0
}

// peekLine returns the line that begins after the given number of bytes. It waits for no more input than that line.
func peekLine(r *bufio.Reader, from int) string {
	for size := from + 1; ; size++ {
		if b, err := r.Peek(size); err != nil || b[size-1] == '\n' {
			return string(b[from:])
		}
	}
}
