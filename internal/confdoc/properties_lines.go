package confdoc

import (
	"sort"
	"strconv"
	"strings"
	"unicode/utf16"
)

// lineReader splits a properties file into logical lines, skipping comments and blank lines and joining continuation lines. chars is
// the current logical line, and at[i] is the byte offset of chars[i] in the file.
type lineReader struct {
	b          []byte
	pos        int
	chars      []byte
	at         []int
	end        int // byte offset after the last character of the logical line, excluding the line ending
	valueStart int // index in chars at which the value starts; set by the entry method
}

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\f' }

// next advances to the next logical line. As in Java, it drops a backslash at the end of the file. Lines that hold only a backslash yield
// no entry, except at the very end of the file, where they yield an entry with an empty key.
func (r *lineReader) next() bool {
	r.chars, r.at = r.chars[:0], r.at[:0]
	skipping, continued, escaped := true, false, false
	for r.pos < len(r.b) {
		off := r.pos
		c := r.b[off]
		r.pos++
		if skipping {
			if isSpace(c) || !continued && (c == '\r' || c == '\n') {
				continue
			}
			skipping, continued = false, false
		}
		// # or ! starts a comment while the logical line is empty. Since Java 9, that is so even after a line with only a backslash.
		if len(r.chars) == 0 && (c == '#' || c == '!') {
			for r.pos < len(r.b) && r.b[r.pos] != '\n' && r.b[r.pos] != '\r' {
				r.pos++
			}
			skipping = true
			continue
		}
		if c != '\n' && c != '\r' {
			r.chars, r.at = append(r.chars, c), append(r.at, off)
			r.end = off + 1
			escaped = c == '\\' && !escaped
			continue
		}
		if len(r.chars) == 0 {
			skipping = true
			continue
		}
		if !escaped {
			return true
		}
		if r.pos >= len(r.b) {
			break
		}
		r.chars, r.at = r.chars[:len(r.chars)-1], r.at[:len(r.at)-1]
		skipping, continued, escaped = true, true, false
		if c == '\r' && r.b[r.pos] == '\n' {
			r.pos++
		}
	}
	if len(r.chars) == 0 {
		return false
	}
	if escaped {
		r.chars, r.at = r.chars[:len(r.chars)-1], r.at[:len(r.at)-1]
	}
	return true
}

// startOf returns the byte offset of character i of the logical line, or of the line's end if i is out of range.
func (r *lineReader) startOf(i int) int {
	if i < len(r.at) {
		return r.at[i]
	}
	return r.end
}

// entry splits the logical line into key and value. On a syntax error, it returns the error's byte offset and a description.
func (r *lineReader) entry() (e PropertyEntry, bad int, why string) {
	n := len(r.chars)
	keyEnd, separated, escaped := 0, false, false
	value := n
	for keyEnd < n {
		c := r.chars[keyEnd]
		if !escaped && (c == '=' || c == ':') {
			value, separated = keyEnd+1, true
			break
		}
		if !escaped && isSpace(c) {
			value = keyEnd + 1
			break
		}
		escaped = c == '\\' && !escaped
		keyEnd++
	}
	for value < n {
		c := r.chars[value]
		if !isSpace(c) {
			if separated || c != '=' && c != ':' {
				break
			}
			separated = true
		}
		value++
	}
	r.valueStart = value
	var at int
	if e.Key, at, why = unescape(r.chars[:keyEnd]); why != "" {
		return e, r.startOf(at), why
	}
	if e.Value, at, why = unescape(r.chars[value:]); why != "" {
		return e, r.startOf(value + at), why
	}
	return e, 0, ""
}

// The escape letters that may follow a backslash, and the characters that they represent.
const escapeLetters, escapedChars = `\tnrf`, "\\\t\n\r\f"

// unescape resolves backslash escapes. For a malformed escape, it returns the index of the backslash and a description of the error.
func unescape(c []byte) (s string, at int, why string) {
	units := make([]uint16, 0, len(c))
	for i := 0; i < len(c); i++ {
		if c[i] != '\\' || i+1 >= len(c) {
			units = append(units, uint16(c[i]))
			continue
		}
		start := i
		i++
		switch letter := strings.IndexByte(escapeLetters, c[i]); {
		case c[i] == 'u':
			digits := c[i+1 : min(i+5, len(c))]
			u, err := strconv.ParseUint(string(digits), 16, 16)
			if err != nil || len(digits) < 4 {
				return "", start, "malformed \\u escape (four hexadecimal digits must follow): Java rejects the whole file; " +
					"write a backslash as \\\\"
			}
			units = append(units, uint16(u))
			i += 4
		case letter >= 0:
			units = append(units, uint16(escapedChars[letter]))
		default:
			units = append(units, uint16(c[i]))
		}
	}
	return string(utf16.Decode(units)), 0, ""
}

// lineIndex turns byte offsets into lines and columns. A line ends with \n, \r or \r\n.
type lineIndex struct{ starts []int }

func newLineIndex(b []byte) lineIndex {
	ix := lineIndex{starts: []int{0}}
	for i, c := range b {
		if c == '\n' || c == '\r' && (i+1 == len(b) || b[i+1] != '\n') {
			ix.starts = append(ix.starts, i+1)
		}
	}
	if n := len(ix.starts); n > 1 && ix.starts[n-1] == len(b) {
		ix.starts = ix.starts[:n-1]
	}
	return ix
}

func (ix lineIndex) lines() int { return len(ix.starts) }

func (ix lineIndex) lineStart(line int) int { return ix.starts[line-1] }

func (ix lineIndex) offset(line, column int) int { return ix.starts[line-1] + column - 1 }

func (ix lineIndex) position(off int) (line, column int) {
	line = max(1, sort.SearchInts(ix.starts, off+1))
	return line, off - ix.lineStart(line) + 1
}

// SplitLines splits text at \n, \r and \r\n, as the parsers count lines.
func SplitLines(text []byte) []string {
	return strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)), "\n")
}
