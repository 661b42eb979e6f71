package loader

import (
	"bytes"
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// SyntaxError is an error in the syntax or encoding of a file. Load records it and continues where it can.
type SyntaxError struct {
	Kind SyntaxErrorKind
	At   Position
	// Reason and Fix come from the parser. They are set only if Kind is Unparsable.
	Reason, Fix string
	// IsEmbedded is set if the error is in text that is embedded in another file. A template placeholder in the outer
	// file may then have caused it.
	IsEmbedded bool
}

type SyntaxErrorKind int

const (
	Unparsable SyntaxErrorKind = iota // invalid JSON, YAML or Terraform
	EncodedAsUTF16
	InMarkdownFence
	CommentInJSON
	NoSettings
	NotText
)

func newParseError(f File, err error) SyntaxError {
	e := SyntaxError{Kind: Unparsable, At: Position{f.Name, 1, 1}, Reason: err.Error(), Fix: "correct the syntax here"}
	bad, ok := errors.AsType[*confdoc.SyntaxError](err)
	if !ok {
		return e
	}
	e.Reason, e.Fix = bad.Summary+": "+bad.Reason, bad.Fix
	if bad.Line > 0 {
		e.At.Line, e.At.Column = bad.Line, bad.Column
	}
	if line, column := findStrayQuote(f.Bytes, e.At.Line); line > 0 {
		e.At.Line, e.At.Column = line, column
		e.Reason = bad.Summary + ": this line has a stray quote, which opens a string that ends further down"
		e.Fix = "remove the quote"
	}
	return e
}

var textAfterQuote = lazy.MustCompile(`:\s+(?:"[^"\\]*"|'[^']*')[^\s,}\]#]`)

// findStrayQuote returns the position of a stray quote in YAML, or 0, 0. The YAML parser's error points at a later quote instead.
func findStrayQuote(b []byte, before int) (line, col int) {
	if confdoc.DetectFormat(b) != confdoc.FormatYAML {
		return 0, 0
	}
	for i, text := range bytes.Split(b, []byte("\n")) {
		if i >= before {
			break
		}
		if m := textAfterQuote.FindIndex(text); m != nil {
			return i + 1, m[1]
		}
	}
	return 0, 0
}
