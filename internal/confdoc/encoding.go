package confdoc

import (
	"bytes"
	"slices"
)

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
	b = bytes.TrimSpace(b)
	if len(b) == 0 || b[0] != '/' && b[0] != '#' {
		return startsLikeJSON(b)
	}
	text, _, _ := StripJSONComments(b)
	return startsLikeJSON(text)
}

// StripMarkdownFence blanks the ``` lines around JSON or YAML that was copied from a Markdown page, and reports whether b had them.
func StripMarkdownFence(b []byte) (text []byte, fenced bool) {
	fence, trimmed := []byte("```"), bytes.TrimSpace(b)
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
