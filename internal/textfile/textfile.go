// Package textfile turns the bytes of a file or of standard input into UTF-8 without a byte order mark. Windows editors add
// such a mark, and PowerShell's > writes UTF-16. Whoever reads a file calls this package, and no parser does.
package textfile

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader decodes r as its byte order mark says. Without one, it changes nothing, so a compressed file passes too.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode is NewReader for bytes that have been read.
func Decode(stored []byte) []byte {
	if EncodingOf(stored) == Unmarked {
		return stored // a snapshot is too large to copy
	}
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), stored) // it replaces invalid UTF-16, and never fails
	return text
}

// Encoding is how a file is stored. It matters where another program reads the same file, as Java reads mm2.properties.
type Encoding int

const (
	Unmarked Encoding = iota
	MarkedUTF8
	UTF16
)

const utf8Mark = "\uFEFF"

// EncodingOf returns what the byte order mark at the start of a file says.
func EncodingOf(stored []byte) Encoding {
	switch {
	case bytes.HasPrefix(stored, []byte(utf8Mark)):
		return MarkedUTF8
	case bytes.HasPrefix(stored, []byte{0xFF, 0xFE}), bytes.HasPrefix(stored, []byte{0xFE, 0xFF}):
		return UTF16
	}
	return Unmarked
}

// RestoreMark puts the byte order mark back in front of the text of a UTF-8 file that has one.
func (e Encoding) RestoreMark(text []byte) []byte {
	if e != MarkedUTF8 {
		return text
	}
	return append([]byte(utf8Mark), text...)
}
