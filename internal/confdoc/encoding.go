package confdoc

import (
	"bytes"
	"slices"
	"unicode/utf16"
)

// DecodeUTF16 converts UTF-16 text, as written by PowerShell's > operator, to UTF-8 and reports whether it did. Other text is returned as is.
func DecodeUTF16(b []byte) (text []byte, wide bool) {
	high, ok := detectUTF16(b)
	if !ok {
		return b, false
	}
	units := make([]uint16, 0, len(b)/2)
	for i := 0; i+1 < len(b); i += 2 {
		units = append(units, uint16(b[i+high])<<8|uint16(b[i+1-high]))
	}
	return bytes.TrimPrefix([]byte(string(utf16.Decode(units))), []byte("\uFEFF")), true
}

// PlainText returns a text file as UTF-8 without a byte order mark, whichever way a Windows editor or PowerShell saved it.
func PlainText(b []byte) []byte {
	text, _ := DecodeUTF16(b)
	return bytes.TrimPrefix(text, []byte("\uFEFF"))
}

// detectUTF16 detects UTF-16 and returns the index (0 or 1) of the high byte in each code unit. Without a byte order mark, it relies on the
// zero bytes of the first characters, which are ASCII in a configuration file.
func detectUTF16(b []byte) (at int, ok bool) {
	switch {
	case bytes.HasPrefix(b, []byte{0xFF, 0xFE}):
		return 1, true
	case bytes.HasPrefix(b, []byte{0xFE, 0xFF}):
		return 0, true
	case len(b) >= 8 && b[1] == 0 && b[3] == 0 && b[5] == 0 && b[0] != 0 && b[2] != 0 && b[4] != 0:
		return 1, true
	case len(b) >= 8 && b[0] == 0 && b[2] == 0 && b[4] == 0 && b[1] != 0 && b[3] != 0 && b[5] != 0:
		return 0, true
	}
	return 0, false
}

// StripJSONComments replaces the comments in JSON text with spaces and returns the position of the first one; line is 0 if there is none.
func StripJSONComments(b []byte) (text []byte, line, column int) {
	first := -1
	text = b
	blank := func(from, to int) {
		if first < 0 {
			first, text = from, bytes.Clone(b)
		}
		for i := from; i < to; i++ {
			if text[i] != '\n' && text[i] != '\r' {
				text[i] = ' '
			}
		}
	}
	for i := 0; i < len(b); i++ {
		switch {
		case b[i] == '"':
			for i++; i < len(b) && b[i] != '"' && b[i] != '\n'; i++ {
				if b[i] == '\\' {
					i++
				}
			}
		case b[i] == '#', bytes.HasPrefix(b[i:], []byte("//")):
			end := len(b)
			if n := bytes.IndexByte(b[i:], '\n'); n >= 0 {
				end = i + n
			}
			blank(i, end)
			i = end
		case bytes.HasPrefix(b[i:], []byte("/*")):
			end := len(b)
			if n := bytes.Index(b[i+2:], []byte("*/")); n >= 0 { // the star of "/*" cannot also close the comment
				end = i + 2 + n + 2
			}
			blank(i, end)
			i = end - 1
		}
	}
	if first < 0 {
		return b, 0, 0
	}
	line, column = newLineIndex(b).position(first)
	return text, line, column
}

// StartsAsJSON reports whether b starts like JSON, ignoring leading comments.
func StartsAsJSON(b []byte) bool {
	b = bytes.TrimSpace(StripBOM(b))
	if len(b) == 0 || b[0] != '/' && b[0] != '#' {
		return startsLikeJSON(b)
	}
	text, _, _ := StripJSONComments(b)
	return startsLikeJSON(text)
}

// StripMarkdownFence blanks the ``` lines around JSON or YAML that was copied from a Markdown page, and reports whether b had them.
func StripMarkdownFence(b []byte) (text []byte, fenced bool) {
	fence, trimmed := []byte("```"), bytes.TrimSpace(StripBOM(b))
	if !bytes.HasPrefix(trimmed, fence) || !bytes.HasSuffix(trimmed, fence) || bytes.Count(trimmed, fence) != 2 {
		return b, false
	}
	before, _, _ := bytes.Cut(b, fence)
	_, body, _ := bytes.Cut(trimmed, []byte("\n"))
	text = slices.Concat(before, []byte("\n"), bytes.TrimSuffix(body, fence))
	if format := DetectFormat(text); format != FormatJSON && format != FormatYAML {
		return b, false
	}
	return text, true
}
